import { assert } from '../../domain/assert';
import { FIRM_SOURCE, WRITE_OFF_PREFIX } from '../../domain/money';
import {
  dueWriteOffs,
  reviseWriteOffs,
  shrinkingRevisions,
  type BookedWriteOff,
  type WriteOffRevision,
} from '../../domain/write-offs';
import { ARE_BOOKS_COMPLETE } from '../books';
import { IS_PENDING_CHECK } from '../money/balances';
import { postFirmMovements, type FirmMovement } from '../money/firm-movements';
import { isUnconfirmed, requestTotals } from '../orders/totals';
import { allRows, firstRow, growingPause, type Pool, type PoolClient, type Queryable } from '../pool';
import { defineQueue } from '../queue';
import { inTransaction } from '../transaction';
import { readHistory, wholeMs } from './write-off-history';

/** Books the write-offs of negative balance protection. They are calculated in a snapshot, and posted by a short transaction. */

const MAX_SCREENED = 2_000;
const [FIRST_PAUSE_MS, MAX_PAUSE_MS] = [2_000, 60_000];
/** A decision at a present price is made again this often, until its day has a closing price. */
const PROVISIONAL_MS = 300_000;
/** A write-off that has waited for this many checks, about ten minutes, counts as a failure of its account. */
const PATIENT_CHECKS = 15;
const LOCK_TIMEOUT_MS = 1_000;
/** An order that ended this long before a write-off no longer holds it up. Its fill would still revise it. */
const UNCONFIRMED_FOR = `interval '1 day'`;
/** How far an exchange rate may be from the one that decides, without screening out a debt. */
const RATE_MARGIN = '0.25';

export const WRITE_OFF_CHECKS = defineQueue({
  table: 'write_off_checks',
  time: 'check_at',
  lease: { firstMs: FIRST_PAUSE_MS, doubling: { counter: 'tries', mostMs: MAX_PAUSE_MS } },
  marginMs: PROVISIONAL_MS,
  duringRecovery: 'waits',
});

/** True unless the account of the row `c` was clearly in credit ever since, even without what it has received meanwhile. */
const MAY_HAVE_OWED = `(
  select (sum(case when b.currency = r.margin_currency or lowest = 0 then lowest
                   else coalesce(value - ${RATE_MARGIN} * abs(value), case when lowest > 0 then 0 else '-Infinity'::numeric end) end) >= 0) is not true
  from balances b left join trading_rules r on (r.account_id, r.symbol) = (b.account_id, ''), lateral (
    select b.balance - coalesce(sum(amount), 0) as lowest from money_entries
    where (account_id, currency) = (b.account_id, b.currency) and occurred_at >= c.since and amount > 0) e
  left join lateral (select converted(lowest, price, divides) as value from exchange_rate(b.currency, r.margin_currency)) x on true
  where b.account_id = c.account_id)`;

/**
 * Drops the checks that can't lead to a write-off, such as those for a small loss in a foreign currency. The others become due.
 * @returns true if there may be more
 */
export async function screenChecks(pool: Pool): Promise<boolean> {
  const statement = {
    text: `
      with next as materialized (
        select id, account_id, since from write_off_checks where id > 0 and since is not null
        order by id limit ${MAX_SCREENED} for update skip locked
      ), owing as materialized (
        select account_id from (select account_id, min(since) as since from next group by account_id) c where ${MAY_HAVE_OWED}
      ), dropped as (
        delete from write_off_checks where id = any (array(select id from next where account_id not in (select * from owing)))
      ), kept as (
        update write_off_checks set since = null where id = any (array(select id from next join owing using (account_id)))
      )
      select from next having count(*) = ${MAX_SCREENED}`,
  };
  return (await inTransaction(pool, (each) => firstRow(each, statement), { readsByKey: true })) !== undefined;
}

export async function takeDueChecks(queryable: Queryable, limit: number): Promise<string[]> {
  const rows = await allRows<{ accountId: string }>(queryable, {
    text: `
      with next as materialized (
        select id from write_off_checks c where ${WRITE_OFF_CHECKS.isDue('c')} and since is null
        order by check_at limit $1::integer for update skip locked)
      update write_off_checks c set ${WRITE_OFF_CHECKS.renew('c')} from next where c.id = next.id
      returning c.account_id as "accountId"`,
    values: [limit],
  });
  return [...new Set(rows.map(({ accountId }) => accountId))];
}

/** Makes the protected accounts due whose money has moved since a time, because their plans were different then. */
export async function checkAccountsSince(queryable: Queryable, since: string): Promise<void> {
  await queryable.query({
    text: `
      insert into write_off_checks (account_id, since)
      select distinct account_id, $1::timestamptz from plan_members m
      where plan in (select plan from plan_write_offs)
        and exists (select from balances b where b.account_id = m.account_id and updated_at >= $1::timestamptz)`,
    values: [since],
  });
}

/** Lists those of some accounts whose write-offs before a time may differ from what is booked. */
export async function listPendingWriteOffs(
  queryable: Queryable,
  accountIds: readonly string[],
  beforeMs: number,
): Promise<string[]> {
  const rows = await allRows<{ accountId: string }>(queryable, {
    text: `
      select distinct account_id as "accountId" from write_off_checks
      where account_id = any ($1::text[]) and ${IS_PENDING_CHECK} and (since >= $2::timestamptz) is not true`,
    values: [accountIds, new Date(beforeMs)],
  });
  return rows.map(({ accountId }) => accountId);
}

interface Calculated {
  /** The checks whose changes the snapshot includes. */
  readonly checks: readonly string[];
  readonly revisions: readonly WriteOffRevision[];
  readonly waitsFor: string | null;
  readonly unconfirmed: readonly { readonly id: string }[];
  readonly isProvisional: boolean;
}

/** Books what is due for an account. Safe to retry, and to run twice at once. @throws if it has waited for too long */
export async function checkWriteOffs(pool: Pool, accountId: string): Promise<void> {
  const found = await inTransaction(pool, (connection) => calculate(connection, accountId), {
    readsByKey: true,
  });
  if (found === undefined) return;
  const waits = await inTransaction(pool, (connection) => post(connection, accountId, found), {
    lockTimeoutMs: LOCK_TIMEOUT_MS,
  });
  if (waits >= PATIENT_CHECKS) throw new Error(`its write-off waits for ${found.waitsFor}`);
}

async function calculate(connection: PoolClient, accountId: string): Promise<Calculated | undefined> {
  await connection.query('set transaction isolation level repeatable read');
  const { checks, booked } = await readBooked(connection, accountId);
  if (checks.length === 0) return undefined;
  const { writeOffs, isProvisional, missingPair } = dueWriteOffs(await readHistory(connection, accountId));
  const nothing = { checks, isProvisional, revisions: [], waitsFor: null, unconfirmed: [] };
  if (missingPair !== undefined) return { ...nothing, waitsFor: `a price of ${missingPair}` };
  const revisions = reviseWriteOffs(writeOffs, booked);
  if (revisions[0] === undefined) return nothing;
  const doubts = await findDoubts(connection, accountId, revisions[0].atMs);
  if (doubts.waitsFor === null) return { ...nothing, revisions };
  const shrinking = shrinkingRevisions(revisions);
  return shrinking.length > 0 ? { ...nothing, revisions: shrinking } : { ...nothing, ...doubts };
}

async function readBooked(
  queryable: Queryable,
  accountId: string,
): Promise<{ checks: string[]; booked: BookedWriteOff[] }> {
  const row = await firstRow<{ checks: string[]; booked: BookedWriteOff[] }>(queryable, {
    text: `
      select array(select id::text from write_off_checks where account_id = $1::text and ${ARE_BOOKS_COMPLETE}) as "checks", array(
        select json_build_object(
          'atMs', ${wholeMs('occurred_at')}, 'currency', currency, 'amount', trim_scale(amount)::text, 'revision', revision)
        from current_movements where account_id = $1::text and source = '${FIRM_SOURCE}' and kind = 'CORRECTION') as "booked"`,
    values: [accountId],
  });
  assert(row !== undefined, 'it selects one row');
  return row;
}

/** Finds what makes the fills of an account uncertain. */
async function findDoubts(
  queryable: Queryable,
  accountId: string,
  sinceMs: number,
): Promise<Pick<Calculated, 'waitsFor' | 'unconfirmed'>> {
  const row = await firstRow<Pick<Calculated, 'waitsFor' | 'unconfirmed'>>(queryable, {
    text: `
      with unconfirmed as materialized (
        select id::text, client_order_id from orders
        where account_id = $1::text and updated_at >= $2::timestamptz - ${UNCONFIRMED_FOR} and ${isUnconfirmed('orders')})
      select array(select json_build_object('id', id) from unconfirmed) as "unconfirmed", coalesce(
        'a decision, because ' || impossible_fill_of($1::text),
        (select 'a quarantined report' from quarantined_events where account_id = $1::text and decision_id is null limit 1),
        (select 'a report of the unknown order ' || min(client_order_id) from parked_executions
         where account_id = $1::text and decision_id is null),
        (select 'the missing fills of the order ' || min(client_order_id) from (
           select client_order_id from orders where account_id = $1::text and missing_quantity is not null offset 0) o),
        (select 'the total of the order ' || min(client_order_id) from unconfirmed)) as "waitsFor"`,
    values: [accountId, new Date(sinceMs)],
  });
  assert(row !== undefined, 'it selects one row');
  return row;
}

/**
 * Posts only if all checks of the snapshot are still there, and removes them. So of two runs that have read the same, one posts.
 * @returns how many checks in a row have had to wait
 */
async function post(connection: PoolClient, accountId: string, found: Calculated): Promise<number> {
  const { checks, revisions, waitsFor, isProvisional } = found;
  const held = await allRows<{ waits: number }>(connection, {
    text: `
      select case when waits_for is null then 0 else tries end as "waits" from write_off_checks
      where id = any ($1::bigint[]) and ${ARE_BOOKS_COMPLETE} order by id for update`,
    values: [checks],
  });
  if (held.length < checks.length) return 0;
  const waits = waitsFor === null ? 0 : held.reduce((most, each) => Math.max(most, each.waits), 0);
  await connection.query({
    text: `
      with done as (delete from write_off_checks where id = any ($1::bigint[]))
      insert into write_off_checks (account_id, is_checked, waits_for, tries, check_at)
      select $2::text, true, $3::text, $4::integer, now() + case when $3::text is null then interval '${PROVISIONAL_MS} ms'
               else ${growingPause('$4::integer', FIRST_PAUSE_MS, MAX_PAUSE_MS)} end
      where $3::text is not null or $5::boolean`,
    values: [checks, accountId, waitsFor, waits, isProvisional],
  });
  await requestTotals(connection, found.unconfirmed, 'close');
  await postFirmMovements(
    connection,
    revisions.map((each) => movementOf(accountId, each)),
  );
  return waits;
}

/** It occurs in the last microsecond of its trade's millisecond. */
function movementOf(accountId: string, { atMs, ...revision }: WriteOffRevision): FirmMovement {
  const at = new Date(atMs).toISOString();
  const reference = `${WRITE_OFF_PREFIX}:${at}:${revision.currency}`;
  return { ...revision, accountId, kind: 'CORRECTION', reference, occurredAt: at.replace('Z', '999Z') };
}
