import { isDeepStrictEqual } from 'node:util';
import type { Instrument } from '../../contracts/instruments';
import { areEqualTerms, sumOf, totalOf, type MoneyTerms, type Settled } from '../../domain/settlement';
import { recordAction, subjectOfAll, type Author } from '../audit-log';
import { allRows, type PoolClient } from '../pool';
import { lockPosition, type PositionKey } from './positions';
import { postForPosition, recomputeSettled } from './settle-position';
import { findTerms, lockTerms, markSampleTerms, storeTerms, withoutSampleTerms } from '../money/terms';

/** Nothing was changed. The message is meant for the operator. */
export class TermsRefusedError extends Error {
  override readonly name = 'TermsRefusedError';
}

type TermsBySymbol = ReadonlyMap<string, MoneyTerms>;

/**
 * Stores the terms in a file of instruments. Those that it leaves out stay as they are.
 * @param restate allows other terms for a symbol that was traded, and also posts what is missing under unchanged ones
 * @throws {TermsRefusedError}
 */
export async function importTerms(
  connection: PoolClient,
  instruments: readonly Instrument[],
  author: Author,
  restate: boolean,
): Promise<void> {
  const stored = await findTerms(
    connection,
    instruments.map(({ symbol }) => symbol),
  );
  const wanted = instruments
    .filter(
      ({ symbol, multiplier, settlement }) => (stored.get(symbol) ?? multiplier ?? settlement) !== undefined,
    )
    .map((line) => [line.symbol, termsOf(line, stored.get(line.symbol))] as const)
    .filter(([symbol, terms]) => restate || differs(terms, stored.get(symbol)));
  const changed = wanted
    .filter(([symbol, terms]) => !areEqualTerms(terms, stored.get(symbol)))
    .map(([symbol]) => symbol);
  if (wanted.length > 0) {
    await lockTerms(connection, 'change');
    if (!restate) await refuseTraded(connection, await withoutSampleTerms(connection, changed));
    await changeTerms(connection, new Map(wanted), author);
    await refuseUnequalRenamings(connection, changed);
  }
  const stated = instruments.filter(({ multiplier, settlement }) => (multiplier ?? settlement) !== undefined);
  await markSampleTerms(
    connection,
    stated.map(({ symbol }) => symbol),
    false,
  );
}

/**
 * Returns true if both symbols of a renaming have equal terms. Unless a user has given one of them terms, the samples of one are
 * given to the other.
 */
export async function alignTerms(
  connection: PoolClient,
  symbols: readonly [string, string],
  author: Author,
): Promise<boolean> {
  await lockTerms(connection, 'copy');
  const stored = await findTerms(connection, symbols);
  const [old, renamed] = symbols.map((symbol) => stored.get(symbol));
  const terms = old ?? renamed;
  if (terms === undefined || areEqualTerms(old, renamed)) return true;
  if ((await withoutSampleTerms(connection, [...stored.keys()])).length > 0) return false;
  await changeTerms(connection, new Map([[symbols[old === undefined ? 0 : 1], terms]]), author);
  await markSampleTerms(connection, symbols, true);
  return true;
}

function differs(terms: MoneyTerms, stored: MoneyTerms | undefined): boolean {
  return !isDeepStrictEqual(terms, stored);
}

function termsOf(line: Instrument, stored: MoneyTerms | undefined): MoneyTerms {
  const { baseCurrency, quoteCurrency, multiplier = stored?.multiplier ?? '1' } = line;
  const { settlement = 'none', moneyDecimals } = line.settlement === undefined ? { ...stored } : line;
  const rounding = settlement === 'none' ? {} : { moneyDecimals: Number(moneyDecimals) };
  return { baseCurrency, quoteCurrency, multiplier, settlement, ...rounding };
}

/** Sets terms, and posts for each position the difference that they make over its whole history. */
export async function changeTerms(
  connection: PoolClient,
  terms: TermsBySymbol,
  author: Author,
): Promise<void> {
  const symbols = [...terms.keys()];
  await lockTerms(connection, 'change');
  const before = await findTerms(connection, symbols);
  await storeTerms(connection, terms);
  for (const key of await listPositionKeys(connection, symbols)) {
    const own = terms.get(key.symbol);
    if (own !== undefined) await restatePosition(connection, key, own);
  }
  if (![...terms].some(([symbol, own]) => differs(own, before.get(symbol)))) return;
  await recordAction(connection, {
    ...author,
    action: 'set instrument terms',
    subject: subjectOfAll(symbols, 'instruments'),
    before: Object.fromEntries(before),
    after: Object.fromEntries(terms),
    input: { symbols },
  });
}

async function restatePosition(connection: PoolClient, key: PositionKey, terms: MoneyTerms): Promise<void> {
  const position = await lockPosition(connection, key);
  const settled = await recomputeSettled(connection, key, terms, position);
  const difference = sumOf([totalOf(settled)], totalOf(position.settled));
  postForPosition(connection, key, { kind: 'RESTATEMENT', reference: key.symbol }, difference);
  await storeSettled(connection, key, settled);
}

async function storeSettled(connection: PoolClient, key: PositionKey, settled: Settled): Promise<void> {
  await connection.query({
    text: 'update positions set settled = $3::jsonb where account_id = $1::text and symbol = $2::text',
    values: [key.accountId, key.symbol, settled],
  });
}

function listPositionKeys(connection: PoolClient, symbols: readonly string[]): Promise<PositionKey[]> {
  return allRows<PositionKey>(connection, {
    text: `
      select account_id as "accountId", symbol as "symbol" from positions
      where symbol = any ($1::text[]) order by account_id, symbol collate "C"`,
    values: [symbols],
  });
}

async function refuseTraded(connection: PoolClient, symbols: readonly string[]): Promise<void> {
  const traded = new Set((await listPositionKeys(connection, symbols)).map(({ symbol }) => symbol));
  if (traded.size === 0) return;
  throw new TermsRefusedError(
    `nothing was imported: the file changes what past trades in ${subjectOfAll([...traded], 'symbols')} are worth. ` +
      'With --restate, their P&L is recalculated and the difference is posted to the balances',
  );
}

/** What was bought under the old name is sold under the new one. */
async function refuseUnequalRenamings(connection: PoolClient, symbols: readonly string[]): Promise<void> {
  const renamings = await allRows<{ from: string; to: string }>(connection, {
    text: `
      select distinct symbol as "from", terms ->> 'newSymbol' as "to" from adjustments
      where kind = 'RENAMING' and (decision ->> 'isBooked')::boolean and array[symbol, terms ->> 'newSymbol'] && $1::text[]`,
    values: [symbols],
  });
  const terms = await findTerms(
    connection,
    renamings.flatMap(({ from, to }) => [from, to]),
  );
  const unequal = renamings.find(({ from, to }) => !areEqualTerms(terms.get(from), terms.get(to)));
  if (unequal === undefined) return;
  throw new TermsRefusedError(
    `nothing was imported: ${unequal.from} was renamed to ${unequal.to}, so the file must give both the same terms. ` +
      `You can remove ${unequal.from} afterwards`,
  );
}
