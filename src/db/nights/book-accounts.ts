import { reviseNights, type Revision } from '../../domain/nights/night';
import { rateFinder } from '../../domain/nights/swap';
import { planByKey } from '../../platform/postgres-pool';
import { databaseFault } from '../errors';
import { addedBy, postFirmMovements } from '../money/firm-movements';
import type { PoolClient } from '../pool';
import { atomically, type Database } from '../transaction';
import { findDayEnds, readAccounts } from './day-ends';
import { claimMarks, readMarks, type Mark } from './marks';
import { listEnds, readNights } from './nights';
import { holdPayouts } from './payouts';
import { findProgress, type Progress } from './revisions';
import { listSwapRates } from './swap-rates';

/** Nights are calculated in a snapshot, without locks. Balances are only locked for the last statement of a short transaction. */

/** An account is read again if another run has booked it meanwhile, if it has had a payout, or if its balance stays locked. */
const MAX_ATTEMPTS = 10;
/** A transaction takes no further account once it has this many entries. */
const TRANSACTION_ENTRIES = 450;
/** Fills of other accounts wait for the balances that are locked, so neither a lock nor a frozen process may last. */
const WRITE_LIMITS = `set local lock_timeout = '1s'; set local idle_in_transaction_session_timeout = '5s'`;

interface Booking {
  readonly mark: Mark;
  readonly revisions: readonly Revision[];
}

export interface Booked {
  readonly entries: number;
  /** Why the rest was not booked. */
  readonly obstacle: string | null;
  readonly heldEntries?: number;
}

/** Books all that is due for some accounts. Safe to retry, and to run twice at once. */
export async function bookAccounts(database: Database, accountIds: readonly string[]): Promise<Booked> {
  const ifBusy = (error: unknown): Booking[] => {
    // Inside a caller's transaction, another attempt would have the same snapshot.
    if (databaseFault(error) === 'retryable' && !('release' in database)) return [];
    throw error;
  };
  let entries = 0;
  const left = new Set(accountIds);
  for (let attempt = 1; attempt <= MAX_ATTEMPTS; attempt += 1) {
    const { progress, bookings } = await atomically(database, async (connection) => {
      await connection.query(`set transaction isolation level repeatable read; ${planByKey('local')}`);
      return calculate(connection, [...left]);
    });
    if (progress.obstacle !== null)
      return { entries, obstacle: progress.obstacle, heldEntries: countEntries(bookings) };
    for (const { mark } of bookings) if (mark.from === null) left.delete(mark.accountId);
    for (const batch of batchesOf(bookings.filter(({ mark }) => left.has(mark.accountId)))) {
      for (const { mark, revisions } of await atomically(database, (each) =>
        post(each, batch, progress),
      ).catch(ifBusy)) {
        left.delete(mark.accountId);
        entries += revisions.length;
      }
    }
    if (left.size === 0) return { entries, obstacle: null };
  }
  throw new Error(
    `booking ${[...left][0]} has met a lock or another run in each of ${MAX_ATTEMPTS} attempts`,
  );
}

/** Finds what is due. Call it in a snapshot. */
export async function calculate(
  connection: PoolClient,
  accountIds: readonly string[],
): Promise<{ progress: Progress; bookings: Booking[] }> {
  const progress = await findProgress(connection);
  const marks = await readMarks(connection, accountIds);
  const bookings = new Map(marks.map((mark): [string, Booking] => [mark.accountId, { mark, revisions: [] }]));
  const [from] = marks.flatMap((mark) => mark.from ?? []).toSorted();
  if (from === undefined) return { progress, bookings: [...bookings.values()] };
  const accounts = await readAccounts(connection, marks);
  const symbols = [...new Set(accounts.flatMap(({ positions }) => positions.map(({ symbol }) => symbol)))];
  const nights = await readNights(connection, await listEnds(connection, from), symbols);
  const rateOf = rateFinder(await listSwapRates(connection, { from, symbols }));
  const endsOf = await findDayEnds(connection, accounts, nights);
  for (const mark of marks) {
    const account = accounts.find(({ accountId }) => accountId === mark.accountId);
    if (account === undefined) continue;
    const { revisions, waits, spentFrom } = reviseNights(endsOf(account), rateOf);
    const earlier = mark.waits.filter(({ day }) => day < account.from);
    bookings.set(mark.accountId, { mark: { ...mark, spentFrom, waits: [...earlier, ...waits] }, revisions });
  }
  return { progress, bookings: [...bookings.values()] };
}

function countEntries(bookings: readonly Booking[]): number {
  return bookings.reduce((sum, { revisions }) => sum + revisions.length, 0);
}

function* batchesOf(bookings: readonly Booking[]): Generator<Booking[]> {
  const batch: Booking[] = [];
  for (const booking of bookings) {
    batch.push(booking);
    if (countEntries(batch) >= TRANSACTION_ENTRIES) yield batch.splice(0);
  }
  if (batch.length > 0) yield batch;
}

function spendsBalance({ revisions }: Booking): boolean {
  return revisions.some(({ reference, amount }) => reference.endsWith(':from') && amount.startsWith('-'));
}

/** Returns the bookings that were still right. */
async function post(
  connection: PoolClient,
  bookings: readonly Booking[],
  progress: Progress,
): Promise<Booking[]> {
  await connection.query(WRITE_LIMITS);
  const paidOut = await holdPayouts(
    connection,
    bookings.filter(spendsBalance).map(({ mark }) => mark),
  );
  const claimed = await claimMarks(
    connection,
    bookings.map(({ mark }) => mark).filter(({ accountId }) => !paidOut.has(accountId)),
    progress,
  );
  const posted = bookings.filter(({ mark }) => claimed.has(mark.accountId));
  const movements = posted.flatMap(({ mark: { accountId }, revisions }) =>
    revisions.map((each) => ({ accountId, ...each })),
  );
  await connection.query({
    text: `
      insert into night_totals as t (day, currency, swaps, conversion_fees, converted)
      select day, currency, coalesce(-sum(added) filter (where kind = 'FINANCING'), 0), coalesce(-sum(added) filter (where kind = 'FEE'), 0),
             coalesce(-sum(added) filter (where kind = 'CONVERSION'), 0)
      from unnest($1::date[], $2::text[], $3::text[], $4::numeric[]) m (day, currency, kind, added) group by 1, 2 order by 1, 2
      on conflict on constraint night_totals_pkey do update
      set swaps = t.swaps + excluded.swaps, conversion_fees = t.conversion_fees + excluded.conversion_fees,
          converted = t.converted + excluded.converted`,
    values: [
      ...(['day', 'currency', 'kind'] as const).map((column) => movements.map((each) => each[column])),
      movements.map(addedBy),
    ],
  });
  await postFirmMovements(connection, movements);
  return posted;
}
