import type { TradingRule, TradingRuleChange } from '../../contracts/trading';
import { SAMPLES_AUTHOR } from '../audit-log';
import { FieldRefusedError, type Noted } from '../known-names';
import { allRows, firstRow, type Pool, type PoolClient, type Queryable } from '../pool';
import { atomically, inTransaction, setSavepoint, withoutDeferring, type Database } from '../transaction';
import { isOpen } from '../order-status';
import { PAGE_SIZE, PLAN_FOR_PAGES, type Assumed } from './dangers';
import { judge, valuePages, type Comparison, type Consent } from './guard';
import { certain, readLastKnown, withPrices } from './price-views';
import { findImpossibleFill } from './uncertain-money';

/**
 * Brings each kind of change to the guard. The accounts that it touches are valued with and without it, at one snapshot of the last known
 * prices. So neither a closed gate nor a price that moves meanwhile decides. Call these without the exclusive lock of the rules.
 */

type Request = Consent & Pick<TradingRuleChange, 'state'>;

const policyOf = ({ allowCloseOut, state }: Request) => ({ allowCloseOut, halts: state === 'HALTED' });

export function valuing(connection: PoolClient, assumed: Assumed): Comparison['before'] {
  return async (accountIds) => (await valuePages(connection, accountIds, assumed)).troubled;
}

/** Values accounts without a change that is stored already. */
function valuingWithout(
  connection: PoolClient,
  assumed: Assumed,
  { undo, redo }: Record<'undo' | 'redo', () => Promise<void>>,
): Comparison['before'] {
  return async (accountIds) => {
    await undo();
    const { troubled } = await valuePages(connection, accountIds, assumed);
    await redo();
    return troubled;
  };
}

/** The argument of `margin_rules`: a rule as it will be. */
export function draftOf(current: TradingRule | undefined, change: TradingRuleChange): object {
  return { ...current, ...change, accountId: change.accountId ?? '', symbol: change.symbol ?? '' };
}

/** Judges a change of a rule before it is stored, and returns notes. @throws {FieldRefusedError} */
export async function judgeRule(pool: Pool, change: TradingRuleChange, draft: object): Promise<string[]> {
  const { accountId, symbol } = change;
  // No note is worth delaying a halt.
  if (change.state === 'HALTED' && accountId === undefined && change.allowCloseOut === true) return [];
  return inTransaction(pool, async (connection) => {
    const prices = await readLastKnown(connection);
    const accounts =
      accountId === undefined
        ? await listTouched(connection, symbol === undefined ? null : [symbol])
        : [accountId];
    return judge(connection, accounts, policyOf(change), {
      before: valuing(connection, { prices }),
      after: { prices, draft },
    });
  });
}

/**
 * Judges a new plan or new terms for each of some accounts before they are stored, and returns notes.
 * @param assume stores what else changes. It is undone
 * @throws {FieldRefusedError}
 */
export async function judgeAccounts(
  database: Database,
  changes: ReadonlyMap<string, object>,
  assume?: (connection: PoolClient) => Promise<void>,
  consent: Request = {},
): Promise<string[]> {
  if (changes.size === 0) return [];
  return atomically(database, async (connection) => {
    const prices = await readLastKnown(connection);
    let rollBack: () => Promise<void>;
    const undo = (): Promise<void> => rollBack();
    const redo = async (): Promise<void> => {
      rollBack = await setSavepoint(connection, 'assumed');
      await assume?.(connection);
    };
    await redo();
    const comparison = {
      before: valuingWithout(connection, { prices }, { undo, redo }),
      after: { prices, changes },
    };
    const notes = await judge(connection, [...changes.keys()], policyOf(consent), comparison);
    await undo();
    return notes;
  });
}

/** Judges an operator's price before it is stored, and returns notes. @throws {FieldRefusedError} */
export function judgePrice(
  database: Database,
  change: Consent & { readonly symbol: string; readonly price: string },
): Promise<string[]> {
  const { symbol, price } = change;
  return atomically(database, async (connection) => {
    const prices = await readLastKnown(connection);
    const own = prices.present[symbol];
    const pair = (await readSymbols(connection)).get(symbol)?.pair;
    const accounts = await listTouched(connection, [symbol], [pair]);
    const text = `select from trading_rules where account_id = '' and symbol = $1::text and state = 'HALTED'`;
    return judge(connection, accounts, change, {
      // A doubtful price closes nobody out, so even its confirmation is a change.
      before: valuing(connection, {
        prices: withPrices(prices, own?.isDoubtful === true ? { [symbol]: own } : {}),
      }),
      after: { prices: withPrices(prices, { [symbol]: certain(price) }) },
      releases: (await firstRow(connection, { text, values: [symbol] })) !== undefined,
    });
  });
}

/**
 * Makes a change of instruments or pairs, and judges it with the entries that it posts. `change` may be undone and called again.
 * @param options `restated` are symbols whose accounts may change although their terms don't
 * @throws {FieldRefusedError}
 */
export async function withoutCloseOuts<T>(
  connection: PoolClient,
  options: Consent & { readonly restated?: readonly string[]; readonly isJudged?: boolean },
  change: () => Promise<T>,
): Promise<Noted<{ readonly result: T }>> {
  if (options.isJudged === false || !(await hasMarginAccounts(connection, '')))
    return { result: await change(), notes: [] };
  const assumed = { prices: await readLastKnown(connection) };
  const before = await readSymbols(connection);
  const undo = await setSavepoint(connection, 'unjudged');
  let result = await withoutDeferring(connection, change);
  const after = await readSymbols(connection);
  const changed = (name: keyof ValuedSymbol): string[] =>
    [...new Map([...before, ...after]).keys()].filter(
      (key) => before.get(key)?.[name] !== after.get(key)?.[name],
    );
  const accounts = await listTouched(
    connection,
    [...changed('terms'), ...(options.restated ?? [])],
    changed('pair').flatMap((symbol) => [before.get(symbol)?.pair, after.get(symbol)?.pair]),
  );
  const redo = async (): Promise<void> => {
    result = await withoutDeferring(connection, change);
  };
  const notes = await judge(connection, accounts, options, {
    before: valuingWithout(connection, assumed, { undo, redo }),
    after: assumed,
  });
  return { result, notes };
}

/**
 * Values an account before a booking. The result judges it afterwards, once its entries are posted: it returns notes, or throws a
 * `FieldRefusedError`.
 */
export async function watchAccount(
  connection: PoolClient,
  accountId: string | null | undefined,
): Promise<(consent: Consent) => Promise<string[]>> {
  const text = 'select from trading_rules where account_id = $1::text and margin_currency is not null';
  if (accountId == null || (await firstRow(connection, { text, values: [accountId] })) === undefined)
    return () => Promise.resolve([]);
  const after = { prices: await readLastKnown(connection) };
  const { troubled } = await valuePages(connection, [accountId], after);
  return async (consent) => {
    if (consent.allowCloseOut !== true) await requireCertainEquity(connection, accountId);
    return judge(connection, [accountId], consent, { before: () => Promise.resolve(troubled), after });
  };
}

/** A gain from an impossible fill would hide that a booking closes the account out. @throws {FieldRefusedError} */
async function requireCertainEquity(connection: PoolClient, accountId: string): Promise<void> {
  const doubt = await findImpossibleFill(connection, accountId);
  if (doubt !== undefined)
    throw new FieldRefusedError(
      'allowCloseOut',
      `is needed, because this may close out ${accountId}: ${doubt}`,
    );
}

/**
 * Lists the margin accounts that have ever held one of the symbols or have an open order in one, or that convert between a pair's
 * currencies. Null: all symbols.
 */
export async function listTouched(
  connection: PoolClient,
  symbols: readonly string[] | null,
  pairs: readonly (string | null | undefined)[] = [],
): Promise<string[]> {
  const touched: string[] = [];
  await connection.query(PLAN_FOR_PAGES);
  let after = symbols?.length === 0 && pairs.length === 0 ? undefined : '';
  while (after !== undefined) {
    const page = await allRows<{ id: string; isTouched: boolean }>(connection, {
      text: `
        select account_id as "id", $2::text[] is null or exists (
          select from positions p where p.account_id = r.account_id and (p.symbol = any ($2::text[])) is true offset 0
        ) or exists (
          select from orders o where o.account_id = r.account_id and ${isOpen('o')} and (o.symbol = any ($2::text[])) is true offset 0
        ) or $3::text[] <> '{}' and exists (
          select from (
            select currency from balances b where b.account_id = r.account_id
            union all
            select quote_currency from positions p join instrument_terms using (symbol) where p.account_id = r.account_id) held
          where currency || ' ' || r.margin_currency = any ($3::text[]) or r.margin_currency || ' ' || currency = any ($3::text[])
          offset 0) as "isTouched"
        from trading_rules r where margin_currency is not null and account_id > $1::text order by account_id limit ${PAGE_SIZE}`,
      values: [after, symbols, pairs.filter((pair) => pair != null)],
    });
    touched.push(...page.filter(({ isTouched }) => isTouched).map(({ id }) => id));
    after = page[PAGE_SIZE - 1]?.id;
  }
  return touched;
}

/** What valuations know of a symbol: its terms with its rates, and the currencies that it converts. */
type ValuedSymbol = Readonly<Record<'terms' | 'pair', string | null>>;

async function readSymbols(queryable: Queryable): Promise<Map<string, ValuedSymbol>> {
  const rows = await allRows<ValuedSymbol & { symbol: string }>(queryable, {
    text: `
      select symbol as "symbol", (t.quote_currency, t.base_currency, t.multiplier, t.settlement, t.margin_rate, t.maintenance_rate,
                                  t.min_margin)::text as "terms",
             (select i.base_currency || ' ' || i.quote_currency from exchange_rate(i.base_currency, i.quote_currency) x
              where x.symbol = i.symbol) as "pair"
      from instruments i full join instrument_terms t using (symbol)`,
  });
  return new Map(rows.map((row) => [row.symbol, row]));
}

/** By default, the sample of a new installation doesn't count until an operator has changed its rule. */
export async function hasMarginAccounts(queryable: Queryable, exceptBy = SAMPLES_AUTHOR): Promise<boolean> {
  const text =
    'select from trading_rules where margin_currency is not null and changed_by <> $1::text limit 1';
  return (await firstRow(queryable, { text, values: [exceptBy] })) !== undefined;
}
