import type { PairRequest, PriceBody } from '../../contracts/prices';
import { lockSubject, recordAction, type Author } from '../audit-log';
import { FieldRefusedError, type Noted } from '../known-names';
import { allRows, firstRow, type PoolClient } from '../pool';
import { atomically, type Database } from '../transaction';
import { listTouched, withoutCloseOuts } from './change-checks';
import { requirePrice } from './operator-prices';
import { SYMBOLS_IN_USE } from './prices';

/** The instrument that converts between two currencies. A trigger makes the first choice, and the next if that one is removed. */

const MAX_NOTES = 10;

const currenciesOf = (row: string): string =>
  `least(${row}.base_currency, ${row}.quote_currency), greatest(${row}.base_currency, ${row}.quote_currency)`;

/** Joins the pair `p` of the currencies of the instrument `i`. */
const JOIN_PAIR = `join currency_pairs p on (${currenciesOf('p')}) = (${currenciesOf('i')})`;
const PAIR_COLUMNS = `p.symbol as "symbol", concat_ws(' and ', ${currenciesOf('p')}) as "currencies"`;

interface Pair {
  readonly symbol: string;
  /** Such as `GBP and USD`. */
  readonly currencies: string;
}

/** Finds the pair of an instrument's currencies. It stays as it is until the transaction ends. */
export async function lockPair(connection: PoolClient, symbol: string): Promise<Pair | undefined> {
  await lockSubject(connection, 'instruments');
  return firstRow<Pair>(connection, {
    text: `select ${PAIR_COLUMNS} from instruments i ${JOIN_PAIR} where i.symbol = $1::text`,
    values: [symbol],
  });
}

/** Makes an instrument the one that converts between its currencies. @throws {FieldRefusedError} */
export function setPair(
  database: Database,
  { reason, ...input }: PairRequest,
  by: string,
): Promise<Noted<PriceBody>> {
  const { symbol } = input;
  return atomically(database, async (connection) => {
    const before = await lockPair(connection, symbol);
    await requirePrice(connection, symbol);
    if (before === undefined)
      throw new FieldRefusedError('symbol', 'must be an instrument with two different currencies');
    const { notes } = await withoutCloseOuts(connection, input, () =>
      replacePair(connection, before, symbol),
    );
    const after = { ...before, symbol };
    await recordAction(connection, {
      action: 'set converting instrument',
      subject: symbol,
      by,
      reason,
      before,
      after,
      input,
    });
    return { ...(await requirePrice(connection, symbol)), notes };
  });
}

async function replacePair(connection: PoolClient, before: Pair, symbol: string): Promise<void> {
  await connection.query({
    text: `
      update currency_pairs p set symbol = i.symbol, base_currency = i.base_currency, quote_currency = i.quote_currency, chosen_at = null
      from instruments i where p.symbol = $1::text and i.symbol = $2::text`,
    values: [before.symbol, symbol],
  });
}

const isFuture = (row: string): string =>
  `exists (select from instrument_terms t where t.symbol = ${row}.symbol and t.multiplier <> 1)`;

/** Lets imported pairs replace a future that was chosen only because it came first, while no margin account depends on it. Returns notes. */
export async function preferPairs(
  connection: PoolClient,
  symbols: readonly string[],
  author: Author,
): Promise<string[]> {
  const rows = await allRows<Pair & Record<'better' | 'pair', string>>(connection, {
    text: `
      select ${PAIR_COLUMNS}, min(i.symbol) as "better", p.base_currency || ' ' || p.quote_currency as "pair"
      from instruments i ${JOIN_PAIR}
      where i.symbol = any ($1::text[]) and p.chosen_at is not null and ${isFuture('p')} and not ${isFuture('i')}
      group by p.symbol order by 1`,
    values: [symbols],
  });
  const notes: string[] = [];
  for (const { better: symbol, pair, ...before } of rows) {
    if ((await listTouched(connection, [], [pair])).length > 0) continue;
    await replacePair(connection, before, symbol);
    // A recovery can't decide this again, because accounts may depend on the choice by then.
    const values = { before, after: { ...before, symbol }, input: { symbol } };
    await recordAction(connection, {
      ...author,
      action: 'set converting instrument',
      subject: symbol,
      ...values,
    });
    notes.push(`${symbol} converts between ${before.currencies}, instead of ${before.symbol}`);
  }
  return notes.slice(0, MAX_NOTES);
}

/** Names the pairs in use that this transaction has chosen, and any that one of the symbols could replace. */
export async function notePairs(connection: PoolClient, symbols: readonly string[]): Promise<string[]> {
  const rows = await allRows<Pair & { rival: string | null }>(connection, {
    text: `
      with ${SYMBOLS_IN_USE}
      select ${PAIR_COLUMNS}, min(nullif(i.symbol, p.symbol)) as "rival" from instruments i ${JOIN_PAIR}
      where (p.chosen_at = now() and i.symbol in (select symbol from converting) or i.symbol = any ($1::text[]) and i.symbol <> p.symbol)
        and (exists (select from instrument_terms where margin_rate is not null and not is_sample)
             or ${isFuture('p')} and not ${isFuture('i')})
      group by p.symbol order by 3, 1 limit ${MAX_NOTES}`,
    values: [symbols],
  });
  return rows.map(
    ({ symbol, currencies, rival }) =>
      `${symbol} converts between ${currencies}${rival === null ? '' : `. To use ${rival} instead, run "tekil price pair ${rival}"`}`,
  );
}
