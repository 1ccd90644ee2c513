import { Option, type Command } from 'commander';
import { decimalField, symbolField } from '../contracts/fields';
import { noteUnknownNames } from '../db/known-names';
import { listPlanRules } from '../db/trading/plan-limits';
import { listTradingRules } from '../db/trading/trading-rules';
import { findRoute, findTightestLimit, type IntendedOrder } from '../db/orders/allowed-quantity';
import { explainRefusal, withClosedHours } from '../db/orders/explain-refusal';
import type { Pool } from '../db/pool';
import { SIDES } from '../domain/order';
import { quoteOf } from '../domain/quote-gate';
import type { ComparedRule } from '../domain/rule-precedence';
import type { BrokenRule } from '../domain/trading-rules';
import type { Route } from '../domain/venue';
import { createGateClient } from '../quotes/client/gate-client';
import { jsonOption, printOne, type ReadOptions } from './output';
import { accountOption, databaseUrlOption, gateUrlOption, parseField, printNotes, withPool } from './shared';

const GATE_TIMEOUT_MS = 3_000;

interface ExplainOptions extends Omit<IntendedOrder, 'accountId'>, ReadOptions {
  readonly account: string;
  readonly gateUrl: string;
}

interface Explanation extends IntendedOrder {
  /** Null: any quantity. */
  readonly allowedQuantity: string | null;
  /** The code with which a larger order would be refused. */
  readonly code?: string | undefined;
  readonly reason?: string;
  readonly route?: Awaited<ReturnType<typeof findRoute>>;
}

/** `tekil trading explain` */
export function registerExplain(group: Command): void {
  group
    .command('explain')
    .description('show how much an account may trade now, and which limit allows no more')
    .addOption(accountOption('the account').makeOptionMandatory())
    .addOption(
      new Option('--symbol <symbol>', 'symbol of the order')
        .argParser(parseField(symbolField))
        .makeOptionMandatory(),
    )
    .addOption(new Option('--side <side>').choices(SIDES).makeOptionMandatory())
    .addOption(
      new Option('--limit-price <price>', 'default: a market order').argParser(parseField(decimalField)),
    )
    .addOption(databaseUrlOption())
    .addOption(gateUrlOption())
    .addOption(jsonOption())
    .action(({ account, databaseUrl, gateUrl, json, ...order }: ExplainOptions) =>
      withPool('trading', databaseUrl, async (pool) => {
        printOne(
          { json },
          await explain(pool, gateUrl, { accountId: account, ...order }),
          describeExplanation,
        );
      }),
    );
}

async function explain(pool: Pool, gateUrl: string, order: IntendedOrder): Promise<Explanation> {
  const { askGate } = createGateClient({ url: gateUrl, timeoutMs: GATE_TIMEOUT_MS });
  const verdict = await askGate(order.symbol);
  const quote = quoteOf(verdict);
  const symbol = quote === undefined ? order.symbol : undefined;
  printNotes(await noteUnknownNames(pool, { accountId: order.accountId, symbol }));
  if (quote === undefined) {
    const reason = await withClosedHours(pool, order.symbol, `the quote gate is closed, ${verdict.reason}`);
    return { ...order, allowedQuantity: '0', code: verdict.code, reason };
  }
  const limit = await findTightestLimit(pool, order, quote, async (other) => quoteOf(await askGate(other)));
  const route = await findRoute(pool, order);
  if (limit === undefined) return { ...order, allowedQuantity: null, route };
  const { allowedQuantity, code } = limit;
  return { ...order, allowedQuantity, code, reason: await reasonOf(pool, order, limit), route };
}

async function reasonOf(pool: Pool, order: IntendedOrder, limit: BrokenRule): Promise<string> {
  if (limit.code === 'LIMIT_EXCEEDED')
    return describeLimit(limit, order, [
      ...(await listTradingRules(pool, { accountIds: [order.accountId], symbol: order.symbol })),
      ...(await listPlanRules(pool, order.accountId)),
    ]);
  // In such a refusal, the quantity would be described as the one that closes the position.
  return explainRefusal(
    pool,
    order,
    limit.code === 'INVALID_FOR_SYMBOL' ? { ...limit, allowedQuantity: null } : limit,
  );
}

function describeExplanation({
  accountId,
  side,
  symbol,
  allowedQuantity,
  reason,
  route,
}: Explanation): string {
  const quantity = allowedQuantity === '0' ? 'no' : `up to ${allowedQuantity}`;
  const what =
    allowedQuantity === null ? `any quantity of ${symbol} now` : `${quantity} ${symbol} now: ${reason}`;
  const where =
    route === undefined || allowedQuantity === '0' ? '' : `\n${describeRoute(route, route.closable)}`;
  return `${accountId} can ${side} ${what}${where}`;
}

function describeRoute({ venue, routedBy }: Route, closable: string): string {
  if (routedBy === 'position' && closable === '0')
    return `a small order goes to ${venue}, which holds the position; open orders cover it already`;
  if (routedBy === 'position')
    return `an order of up to ${closable} goes to ${venue}, which holds the position; a larger one may have to name its venue`;
  return `an order goes to ${venue}, the first listed venue${routedBy === 'failover' ? ' that can take it' : ''}`;
}

function describeLimit(
  { limit, maximum, value }: Extract<BrokenRule, { code: 'LIMIT_EXCEEDED' }>,
  { accountId, symbol }: IntendedOrder,
  rules: readonly (ComparedRule & { readonly reason: string })[],
): string {
  const source = rules.find(
    (rule) =>
      [null, accountId].includes(rule.accountId) &&
      [null, symbol].includes(rule.symbol) &&
      String(rule[limit]) === maximum,
  );
  const use = value === null ? 'the value of an order is not known' : `${value} of it is used`;
  return `${limit} is ${maximum} (${source?.reason}), and ${use}`;
}
