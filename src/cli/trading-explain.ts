import { Option, type Command } from 'commander';
import type { TradingRule } from '../contracts/trading';
import { decimalField, symbolField } from '../contracts/fields';
import { noteUnknownNames } from '../db/known-names';
import { listTradingRules } from '../db/trading/trading-rules';
import { findRoute, findTightestLimit, type IntendedOrder } from '../db/orders/allowed-quantity';
import { explainRefusal } from '../db/orders/explain-refusal';
import { SIDES } from '../domain/order';
import { quoteOf } from '../domain/quote-gate';
import type { BrokenRule } from '../domain/trading-rules';
import type { Route } from '../domain/venue';
import { createGateClient } from '../quotes/client/gate-client';
import {
  accountOption,
  databaseUrlOption,
  gateUrlOption,
  parseField,
  printable,
  printNotes,
  withPool,
} from './shared';

const GATE_TIMEOUT_MS = 3_000;

interface ExplainOptions extends Omit<IntendedOrder, 'accountId'> {
  readonly account: string;
  readonly databaseUrl: string;
  readonly gateUrl: string;
}

/** `tekil trading explain` */
export function registerExplain(group: Command): void {
  group
    .command('explain')
    .description('show how much an account may trade now, and which limit allows no more')
    .addOption(accountOption('the account').makeOptionMandatory())
    .addOption(new Option('--symbol <symbol>').argParser(parseField(symbolField)).makeOptionMandatory())
    .addOption(new Option('--side <side>').choices(SIDES).makeOptionMandatory())
    .addOption(
      new Option('--limit-price <price>', 'default: a market order').argParser(parseField(decimalField)),
    )
    .addOption(databaseUrlOption())
    .addOption(gateUrlOption())
    .action(({ account, databaseUrl, gateUrl, ...order }: ExplainOptions) =>
      withPool('trading', databaseUrl, async (pool) => {
        const { askGate } = createGateClient({ url: gateUrl, timeoutMs: GATE_TIMEOUT_MS });
        const verdict = await askGate(order.symbol);
        const quote = quoteOf(verdict);
        const symbol = quote === undefined ? order.symbol : undefined;
        printNotes(await noteUnknownNames(pool, { accountId: account, symbol }));
        const what = `${account} can ${order.side}`;
        if (quote === undefined) {
          console.log(`${what} no ${order.symbol} now: the quote gate is closed, ${verdict.reason}`);
          return;
        }
        const intended = { accountId: account, ...order };
        const limit = await findTightestLimit(pool, intended, quote, async (other) =>
          quoteOf(await askGate(other)),
        );
        if (limit === undefined) console.log(`${what} any quantity of ${order.symbol} now`);
        else {
          const reason =
            limit.code === 'LIMIT_EXCEEDED'
              ? describeLimit(limit, intended, await listTradingRules(pool))
              : await explainRefusal(pool, intended, limit);
          console.log(printable(`${what} ${quantityOf(limit)} ${order.symbol} now: ${reason}`));
        }
        const route = await findRoute(pool, intended);
        if (route !== undefined) console.log(describeRoute(route, route.closable));
      }),
    );
}

function describeRoute({ venue, routedBy }: Route, closable: string): string {
  if (routedBy === 'position')
    return `an order of up to ${closable} goes to ${venue}, which holds the position; a larger one may have to name its venue`;
  return `an order goes to ${venue}, the first listed venue${routedBy === 'failover' ? ' that can take it' : ''}`;
}

function quantityOf(limit: BrokenRule): string {
  const allowed = 'allowedQuantity' in limit ? limit.allowedQuantity : null;
  return allowed === null || allowed === '0' ? 'no' : `up to ${allowed}`;
}

function describeLimit(
  { limit, maximum, value }: Extract<BrokenRule, { code: 'LIMIT_EXCEEDED' }>,
  { accountId, symbol }: IntendedOrder,
  rules: readonly TradingRule[],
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
