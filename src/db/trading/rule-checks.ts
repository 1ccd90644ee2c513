import type { TradingRuleChange } from '../../contracts/trading';
import { assert } from '../../domain/assert';
import { similarNames } from '../../domain/similar-names';
import { ORDER_LIMITS } from '../../domain/trading-rules';
import { allRows, firstRow, type Queryable } from '../pool';

/** An operator has named something that doesn't exist. */
export class UnknownNameError extends Error {
  override readonly name = 'UnknownNameError';
  /** The member at fault. */
  readonly field: 'accountId' | 'symbol' | 'valueCurrency';

  constructor(field: UnknownNameError['field'], message: string) {
    super(message);
    this.field = field;
  }
}

/** Finds the symbols with quotes that contain a text, in either case. Rejects if the quote gate doesn't answer. */
export type FindQuotedSymbols = (filter: string) => Promise<readonly string[]>;

/**
 * Refuses a change that would stop no orders, because it names an account or a symbol that doesn't exist. Limits for a new account
 * are possible, and whoever has a rule can also be halted, unless a similar name is more likely.
 * @returns what the operator should know although the change is possible
 * @throws {UnknownNameError}
 */
export async function checkRuleChange(
  queryable: Queryable,
  { accountId, symbol, ...change }: TradingRuleChange,
  findQuotedSymbols: FindQuotedSymbols,
): Promise<string[]> {
  const stops = change.state !== undefined && change.state !== 'ACTIVE';
  const limits = ORDER_LIMITS.some((name) => change[name] != null);
  return [
    ...(accountId === undefined ? [] : await checkAccount(queryable, accountId, stops)),
    ...(symbol === undefined || !(stops || limits)
      ? []
      : await checkSymbol(queryable, symbol, findQuotedSymbols)),
    ...(change.valueCurrency == null ? [] : await checkCurrency(queryable, change.valueCurrency)),
  ];
}

/** Refuses an account that nobody has used, because it is probably misspelt. @throws {UnknownNameError} */
export async function requireAccount(queryable: Queryable, accountId: string): Promise<void> {
  await checkAccount(queryable, accountId, true);
}

async function checkAccount(queryable: Queryable, accountId: string, stops: boolean): Promise<string[]> {
  const { used, hasRule } = await findAccounts(queryable, accountId);
  if (used.includes(accountId)) return [];
  const hint = hintOf(accountId, used);
  if (stops && (!hasRule || hint !== '')) throw new UnknownNameError('accountId', `does not exist${hint}`);
  return [`the account ${accountId} has no key and no orders yet${hint}`];
}

async function checkSymbol(
  queryable: Queryable,
  symbol: string,
  findQuotedSymbols: FindQuotedSymbols,
): Promise<string[]> {
  const traded = await listTradedSymbols(queryable);
  if (traded.includes(symbol)) return [];
  const quoted = await findQuotedSymbols(symbol).catch(() => undefined);
  if (quoted?.includes(symbol) === true) return [];
  const hint = hintOf(symbol, [...traded, ...(quoted ?? [])]);
  // A halt must be possible while the gate is down.
  if (quoted === undefined && hint === '')
    return [`the quote gate does not answer, so it is unknown if there is a symbol ${symbol}`];
  throw new UnknownNameError('symbol', `has no quotes, no instrument and no position${hint}`);
}

/** The value of an order is known in the currencies of its instrument, and in those to which the quote of another one leads. */
async function checkCurrency(queryable: Queryable, currency: string): Promise<string[]> {
  const instruments = await allRows<{ symbol: string; isOwn: boolean; isKnown: boolean }>(queryable, {
    text: `
      select symbol as "symbol", is_own as "isOwn", is_own or converting_symbol(symbol, $1::text) is not null as "isKnown"
      from instruments, lateral (select $1::text in (base_currency, quote_currency) as is_own) own order by symbol`,
    values: [currency],
  });
  if (!instruments.some(({ isOwn }) => isOwn))
    throw new UnknownNameError(
      'valueCurrency',
      'is not a currency of any instrument, so no order has a value in it',
    );
  const others = instruments.filter(({ isKnown }) => !isKnown).map(({ symbol }) => symbol);
  if (others.length === 0) return [];
  return [
    `the value in ${currency} is not known for ${others.join(', ')}: only orders that reduce a position are accepted there, ` +
      'unless the account has an exception with the symbol',
  ];
}

function hintOf(name: string, known: readonly string[]): string {
  const similar = similarNames(name, known);
  return similar.length === 0 ? '' : `; did you mean ${similar.join(' or ')}?`;
}

/** Finds the accounts with a key or a position, and the given one if it has orders. */
async function findAccounts(
  queryable: Queryable,
  accountId: string,
): Promise<{ readonly used: readonly string[]; readonly hasRule: boolean }> {
  const row = await firstRow<{ used: string[]; hasRule: boolean }>(queryable, {
    text: `
      select array(select account_id from api_keys union select account_id from positions
                   union (select account_id from orders where account_id = $1::text limit 1)) as "used",
             exists (select from trading_rules where account_id = $1::text) as "hasRule"`,
    values: [accountId],
  });
  assert(row !== undefined, 'a query without a table returns one row');
  return row;
}

/** Lists the symbols with an instrument, a position or an open order. */
async function listTradedSymbols(queryable: Queryable): Promise<string[]> {
  const rows = await allRows<{ symbol: string }>(queryable, {
    text: `
      select symbol as "symbol" from instruments union select symbol from positions
      union select symbol from orders where status in ('PENDING_NEW', 'NEW', 'UNACKNOWLEDGED', 'PARTIALLY_FILLED')`,
  });
  return rows.map(({ symbol }) => symbol);
}
