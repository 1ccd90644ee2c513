import { nounFor } from '../../domain/noun-for';
import { namesOf } from '../../domain/names-of';
import { databaseFault } from '../errors';
import { addedBy } from '../money/firm-movements';
import type { Night } from '../../domain/nights/closing-prices';
import { firstRow, type PoolClient } from '../pool';
import { atomically } from '../transaction';
import { listTouched, valuing } from '../valuation/change-checks';
import type { DueAmount } from '../valuation/dangers';
import { judge, type Consent } from '../valuation/guard';
import { readLastKnown } from '../valuation/price-views';
import { calculate } from './book-accounts';
import { listEnds, readNights, setClosingPrices } from './nights';
import { importSwaps } from './swap-rates';

/** Rates and prices of past days change money only with the next run of the night. The guard counts what that run will post. */

/** Each account can have a month of nights to calculate. */
const PAGE_ACCOUNTS = 40;
const MAX_NAMED = 10;

type AfterDatabase<Change> = Change extends (database: never, ...rest: infer Rest) => unknown ? Rest : never;

/** `importSwaps` with the guard. @throws {FieldRefusedError} */
export async function importJudgedSwaps(
  connection: PoolClient,
  ...[request, ...rest]: AfterDatabase<typeof importSwaps>
): ReturnType<typeof importSwaps> {
  const { rates, notes } = await importSwaps(connection, request, ...rest);
  const symbols = rates.flatMap(({ symbol }) => symbol ?? []);
  const judged = await judgeRevision(connection, symbols.length < rates.length ? null : symbols, request);
  return { rates, notes: [...notes, ...judged] };
}

/** Sets closing prices, and checks which accounts the revision would close out. Returns notes. @throws {FieldRefusedError} */
export async function setJudgedPrices(
  connection: PoolClient,
  ...[request, ...rest]: AfterDatabase<typeof setClosingPrices>
): Promise<string[]> {
  const notes = await setClosingPrices(connection, request, ...rest);
  const symbols = request.prices.map(({ symbol }) => symbol);
  return [...notes, ...(await judgeRevision(connection, symbols, request))];
}

/** Judges the revision that an operator has caused in this transaction, if any. Null: all symbols. */
async function judgeRevision(
  connection: PoolClient,
  symbols: readonly string[] | null,
  consent: Consent,
): Promise<string[]> {
  const ends = await listEnds(connection, await findRevisedFrom(connection));
  if (ends[0] === undefined) return [];
  const [night] = await readNights(connection, [ends[0]], []);
  const accounts = await listTouched(connection, symbols, pairsAmong(night, symbols));
  const prices = await readLastKnown(connection);
  const failed = new Set<string>();
  const notes = await judge(connection, accounts, consent, {
    after: { prices, findDue: (ids) => findDue(connection, ids, failed) },
    before: valuing(connection, { prices }),
    pageSize: PAGE_ACCOUNTS,
  });
  if (failed.size > 0)
    notes.push(`the nights of ${namesOf([...failed], MAX_NAMED)} can't be calculated, and were not checked`);
  return [`this revises ${ends.length} ${nounFor(ends.length, 'night')}, from ${ends[0].day} on`, ...notes];
}

/** A rate for days without a night opens them, which also adds revisions. */
async function findRevisedFrom(connection: PoolClient): Promise<string> {
  const row = await firstRow<{ day: string | null }>(connection, {
    text: 'select min(from_day)::text as "day" from night_revisions where booked_to is not null and created_at = now()',
  });
  return row?.day ?? 'infinity';
}

function pairsAmong(night: Night | undefined, symbols: readonly string[] | null): string[] {
  return (night?.pairs ?? [])
    .filter(({ symbol }) => symbols?.includes(symbol) === true)
    .map(({ terms }) => `${terms.baseCurrency} ${terms.quoteCurrency}`);
}

/** An account that can't be calculated is added to `failed`, and holds up no other. */
async function findDue(
  connection: PoolClient,
  accountIds: readonly string[],
  failed: Set<string>,
): Promise<DueAmount[]> {
  try {
    const { bookings } = await atomically(connection, () => calculate(connection, accountIds));
    return bookings.flatMap(({ mark: { accountId }, revisions }) =>
      revisions.map((each) => ({
        accountId,
        currency: each.currency,
        amount: addedBy({ accountId, ...each }),
      })),
    );
  } catch (error) {
    if (databaseFault(error) !== 'permanent') throw error;
    const due: DueAmount[] = [];
    for (const id of accountIds) {
      if (accountIds.length === 1) failed.add(id);
      else due.push(...(await findDue(connection, [id], failed)));
    }
    return due;
  }
}
