import type { TradingRule, TradingRuleChange } from '../../contracts/trading';
import type { PriceSnapshot, SymbolPrice } from '../../domain/margin/valuation';
import { SAMPLES_AUTHOR } from '../audit-log';
import { FieldRefusedError, type Noted } from '../known-names';
import { allRows, firstRow, type Pool, type PoolClient, type Queryable } from '../pool';
import { atomically, inTransaction, setSavepoint, withoutDeferring, type Database } from '../transaction';

/**
 * The guard behind `allowCloseOut`. It values the accounts that a change touches, with and without the change, at one snapshot of the last
 * known prices. So neither a closed gate nor a price that moves meanwhile decides. Call it without the lock of the rules.
 */

const PAGE_SIZE = 1_000;
const MAX_NAMED_ACCOUNTS = 100;
const MAX_NOTES = 10;

/** Compiling a valuation takes longer than running it, and the statistics of a new table can make it scan for each account. */
const PLAN_FOR_PAGES = 'set local jit = off; set local enable_seqscan = off';

interface Consent {
  readonly allowCloseOut?: boolean | undefined;
}

/** What a valuation takes in the place of what is stored. */
interface Assumed {
  readonly prices: PriceSnapshot;
  readonly draft?: object;
  /** Instead of `draft`: the plan and the terms of each account. */
  readonly changes?: ReadonlyMap<string, object>;
}

/** The argument of `margin_rules`: a rule as it will be. */
export function draftOf(current: TradingRule | undefined, change: TradingRuleChange): object {
  return { ...current, ...change, accountId: change.accountId ?? '', symbol: change.symbol ?? '' };
}

/** Judges a change of a rule before it is stored, and returns notes. @throws {FieldRefusedError} */
export async function judgeRule(pool: Pool, change: TradingRuleChange, draft: object): Promise<string[]> {
  const { accountId, symbol } = change;
  // Such a rule has only rates, which make no level unknown.
  if (accountId === undefined && change.allowCloseOut === true) return [];
  return inTransaction(pool, async (connection) => {
    const prices = lastKnown(await readPrices(connection));
    const accounts =
      accountId === undefined
        ? await listTouched(connection, symbol === undefined ? null : [symbol])
        : [accountId];
    return judge(connection, accounts, change, { before: { prices }, after: { prices, draft } });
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
  consent: Consent = {},
): Promise<string[]> {
  if (changes.size === 0) return [];
  return atomically(database, async (connection) => {
    const prices = lastKnown(await readPrices(connection));
    let rollBack: () => Promise<void>;
    const undo = (): Promise<void> => rollBack();
    const redo = async (): Promise<void> => {
      rollBack = await setSavepoint(connection, 'assumed');
      await assume?.(connection);
    };
    await redo();
    const comparison = { before: { prices }, after: { prices, changes }, undo, redo };
    const notes = await judge(connection, [...changes.keys()], consent, comparison);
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
    const stored = await readPrices(connection);
    const prices = lastKnown(stored);
    const pair = (await readSymbols(connection)).get(symbol)?.pair;
    const accounts = await listTouched(connection, [symbol], [pair]);
    const doubtful = Object.entries(stored).filter(([, own]) => own.isDoubtful);
    // An account that fails at another doubtful price may be sound, so it is also judged with all doubts.
    if (change.allowCloseOut !== true && doubtful.some(([other]) => other !== symbol)) {
      const doubted = { ...prices, ...Object.fromEntries(doubtful) };
      await judge(connection, accounts, change, {
        before: { prices: doubted },
        after: { prices: { ...doubted, [symbol]: certain(price) } },
      });
    }
    return judge(connection, accounts, change, {
      // A doubtful price closes nobody out, so even its confirmation is a change.
      before: {
        prices: stored[symbol]?.isDoubtful === true ? { ...prices, [symbol]: stored[symbol] } : prices,
      },
      after: { prices: { ...prices, [symbol]: certain(price) } },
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
  const assumed = { prices: lastKnown(await readPrices(connection)) };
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
  const notes = await judge(connection, accounts, options, { before: assumed, after: assumed, undo, redo });
  return { result, notes };
}

/** Warns if an account is below its maintenance margin, and will be closed out. */
export function noteDueCloseOut(pool: Pool, accountId: string): Promise<string[]> {
  return inTransaction(pool, async (connection) => {
    if (!(await hasMarginAccounts(connection, ''))) return [];
    const prices = lastKnown(await readPrices(connection));
    return failing(await listTroubled(connection, [accountId], { prices })).map(
      (id) =>
        `${id} is now below its maintenance margin, so a close-out is due. A halt of the account stops it`,
    );
  });
}

interface Comparison {
  readonly before: Assumed;
  readonly after: Assumed;
  /** Only for a change that is stored already. */
  readonly undo?: () => Promise<void>;
  readonly redo?: () => Promise<void>;
}

async function judge(
  connection: PoolClient,
  accounts: readonly string[],
  { allowCloseOut = false }: Consent,
  { before, after, undo, redo }: Comparison,
): Promise<string[]> {
  const troubled = await listTroubled(connection, accounts, after);
  const suspects = failing(troubled);
  if (suspects.length > 0 && !allowCloseOut) {
    await undo?.();
    const anyway = new Set(failing(await listTroubled(connection, suspects, before)));
    await redo?.();
    // A deposit or a close-out may have saved an account between the two valuations.
    const others = suspects.filter((id) => !anyway.has(id));
    const closed = failing(await listTroubled(connection, others, after));
    if (closed.length > 0)
      throw new FieldRefusedError(
        'allowCloseOut',
        `is needed, because this would close out ${namesOf(closed)}`,
      );
  }
  const causes = [...new Set(troubled.flatMap(({ missing }) => missing ?? []))].toSorted();
  return causes.slice(0, MAX_NOTES).map((cause) => {
    const unknown = troubled.filter(({ missing }) => missing === cause).map(({ accountId }) => accountId);
    return `the margin level of ${namesOf(unknown)} is UNKNOWN without ${cause}. A margin call or a close-out may follow once it is known`;
  });
}

/** An account that would be closed out, or that can't be valued without `missing`. */
interface Troubled {
  readonly accountId: string;
  readonly fails: boolean;
  readonly missing: string | null;
}

function failing(accounts: readonly Troubled[]): string[] {
  return accounts.filter(({ fails }) => fails).map(({ accountId }) => accountId);
}

/** The accounts $1 that have a position, each with the draft for its change in $3. A draft keeps the rates that its change leaves out. */
const OWN_DRAFTS = `(
  select id, jsonb_build_object('accountId', id, 'symbol', '', 'marginRate', margin_rate, 'minMarginRate', min_margin_rate)
             || ($3::jsonb -> (place::integer - 1)) as own_draft
  from unnest($1::text[]) with ordinality given (id, place)
  left join lateral (select margin_rate, min_margin_rate from trading_rules where account_id = id and symbol = '' offset 0) r on true
  where exists (select from positions where account_id = id and quantity <> 0 offset 0) offset 0) drafted`;

/** At prices without a band and without doubt, the best case differs only if the figures are unknown. */
async function listTroubled(
  connection: PoolClient,
  accounts: readonly string[],
  { prices, draft, changes }: Assumed,
): Promise<Troubled[]> {
  const troubled: Troubled[] = [];
  const [source, assumed] =
    changes === undefined ? ['unnest($1::text[]) id', '$3::jsonb'] : [OWN_DRAFTS, 'own_draft'];
  await connection.query(PLAN_FOR_PAGES);
  for (let start = 0; start < accounts.length; start += PAGE_SIZE) {
    const ids = accounts.slice(start, start + PAGE_SIZE);
    const page = await allRows<Troubled>(connection, {
      text: `
        select id as "accountId", case when v.equity is null then v.missing end as "missing", r.close_out is true and exists (
          select from value_account(id, false, valued => 'best', prices => $2::jsonb, draft => ${assumed}) best
          where best.equity < best.maintenance_margin) as "fails"
        from ${source}, lateral (
          select close_out from margin_rules(${assumed}) where account_id = id and symbol = '' and margin_currency is not null offset 0
        ) r, value_account(id, false, prices => $2::jsonb, draft => ${assumed}) v
        where not v.is_flat and (v.equity >= v.maintenance_margin) is not true order by id`,
      values: [ids, prices, changes === undefined ? draft : JSON.stringify(ids.map((id) => changes.get(id)))],
    });
    troubled.push(...page);
  }
  return troubled;
}

/** Lists the margin accounts that have ever held one of the symbols, or that convert between a pair's currencies. Null: all symbols. */
async function listTouched(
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

async function readPrices(queryable: Queryable): Promise<PriceSnapshot> {
  const text = 'select price_snapshot(array(select symbol from margin_prices)) as "prices"';
  return (await firstRow<{ prices: PriceSnapshot }>(queryable, { text }))?.prices ?? {};
}

function lastKnown(prices: PriceSnapshot): PriceSnapshot {
  return Object.fromEntries(
    Object.entries(prices).map(([symbol, own]) => [
      symbol,
      own.lastPrice === null ? own : certain(own.lastPrice),
    ]),
  );
}

function certain(price: string): SymbolPrice {
  const band = { low: price, high: price, lowMid: price, highMid: price, bid: price, ask: price };
  return { price, lastPrice: price, ...band, isDoubtful: false, drift: '0' };
}

/** By default, the sample of a new installation doesn't count until an operator has changed its rule. */
export async function hasMarginAccounts(queryable: Queryable, exceptBy = SAMPLES_AUTHOR): Promise<boolean> {
  const text =
    'select from trading_rules where margin_currency is not null and changed_by <> $1::text limit 1';
  return (await firstRow(queryable, { text, values: [exceptBy] })) !== undefined;
}

export function namesOf(names: readonly string[], most = MAX_NAMED_ACCOUNTS, total = names.length): string {
  return names.slice(0, most).join(', ') + (total > most ? ` and ${total - most} more` : '');
}
