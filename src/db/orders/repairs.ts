import { isHeld, REPAIR_RATE } from '../../domain/repair';
import { lockSubject, recordAction, subjectOfOrder, type Author } from '../audit-log';
import { allRows, firstRow, type Pool, type PoolClient, type Queryable } from '../pool';
import { defineQueue } from '../queue';
import { inTransaction } from '../transaction';
import { hasCancel, lockState, RUN_COLUMNS, showStop, type OrderRunId } from './failing-runs';
import { lockOrder, updateOrder } from './order-updates';

/** The rows of `order_repairs` from the beginning of a repair. */

export interface Repair extends OrderRunId {
  /** The message of the run's latest failure. */
  readonly cause: string;
}

const REPAIR_COLUMNS = `${RUN_COLUMNS}, cause as "cause"`;
const TAKE_OVER_AFTER_MS = 15_000;
const MAX_LEASE_MS = 480_000;

/**
 * A repair that has not ended within its lease has crashed. If it is only slow, two processes do the same, which is safe. The lease
 * doubles, because the repair may only be waiting for a busy worker.
 */
export const REPAIRS = defineQueue({
  table: 'order_repairs',
  time: 'begun_at',
  isStartOfLease: true,
  where: (row) => `${row}.state = 'begun'`,
  lease: { firstMs: TAKE_OVER_AFTER_MS, doubling: { counter: 'takeovers', mostMs: MAX_LEASE_MS } },
  duringRecovery: 'goes on',
});

const REQUESTED_REPAIRS = defineQueue({ ...REPAIRS, lease: { firstMs: TAKE_OVER_AFTER_MS } });
/** The number of repairs of unsettled orders that the rate allows now, as SQL. One far ahead is from before the clock was put back. */
const FREE_REPAIRS = `(
  select greatest(${REPAIR_RATE.count} - count(*), 0) from order_repairs
  where not is_settled and begun_at > now() - interval '${REPAIR_RATE.periodMs} ms'
    and begun_at <= clock_timestamp() + interval '${MAX_LEASE_MS} ms')`;

/** Lists the runs that wait for their repair. Those with a cancel go first, then those with executions. */
export function listStoppedRuns(queryable: Queryable, limit: number): Promise<OrderRunId[]> {
  const byUrgency = `order by not ${hasCancel('r')}, not has_executions, inspected_at`;
  return allRows<OrderRunId>(queryable, {
    text: `
      select ${RUN_COLUMNS} from (
        (select * from order_repairs r where state = 'stopped' and not is_settled ${byUrgency} limit ${FREE_REPAIRS})
        union all
        select * from order_repairs where state = 'stopped' and is_settled
      ) r ${byUrgency} limit $1::integer`,
    values: [limit],
  });
}

/**
 * Records that the repair of a run begins. From then on, it is carried out even if this process dies.
 * @param author the operator who has asked for it; unset if Tekil has decided
 * @returns `limited` if the rate allows no further repair now, and `taken` if the run isn't waiting any more
 */
export function beginRepair(
  pool: Pool,
  run: OrderRunId,
  author?: Author,
): Promise<Repair | 'limited' | 'taken'> {
  return inTransaction(pool, async (connection) => {
    await lockSubject(connection, 'order repairs');
    const state = await lockState(connection, run.runId);
    if (state === undefined || state === 'begun' || state === 'done') return 'taken';
    const repair = await firstRow<Repair>(connection, {
      text: `
        update order_repairs set state = 'begun', begun_at = clock_timestamp()
        where run_id = $1::text and (is_settled or ${FREE_REPAIRS} > 0) returning ${REPAIR_COLUMNS}`,
      values: [run.runId],
    });
    if (repair === undefined) return 'limited';
    if (isHeld(state)) await showStop(connection, run, false);
    await addToTimeline(connection, run);
    if (author !== undefined) {
      const values = {
        before: { runId: run.runId, workflow: 'stopped' },
        after: { workflow: 'started again' },
      };
      await recordAction(connection, {
        ...author,
        action: 'repair order',
        subject: subjectOfOrder(run),
        ...values,
      });
    }
    return repair;
  });
}

/**
 * Takes over repairs that have crashed.
 * @param isRequested true if an operator waits for it, so that the pause doesn't grow
 */
export function takeOverRepairs(queryable: Queryable, limit: number, isRequested = false): Promise<Repair[]> {
  return allRows<Repair>(queryable, {
    text: `
      update order_repairs r set ${REPAIRS.renew('r')}
      where run_id = any (array(
        select run_id from order_repairs r where ${(isRequested ? REQUESTED_REPAIRS : REPAIRS).isDue('r')}
        order by begun_at limit $1::integer for update skip locked))
      returning ${REPAIR_COLUMNS}`,
    values: [limit],
  });
}

/** Records the end of a repair. Returns false if another process has done so. */
export function finishRepair(pool: Pool, run: OrderRunId): Promise<boolean> {
  return inTransaction(pool, async (connection) => {
    const { rowCount } = await connection.query({
      text: `update order_repairs set state = 'done' where run_id = $1::text and state = 'begun'`,
      values: [run.runId],
    });
    await addToTimeline(connection, run);
    return rowCount === 1;
  });
}

/** Adds the repair to the order's timeline, once, if the order exists. Clients read it, so it doesn't contain the cause. */
async function addToTimeline(connection: PoolClient, run: OrderRunId): Promise<void> {
  const order = await lockOrder(connection, run);
  if (order === undefined) return;
  const { rowCount } = await connection.query({
    text: 'update order_repairs set is_in_timeline = true where run_id = $1::text and not is_in_timeline',
    values: [run.runId],
  });
  if (rowCount === 1)
    await updateOrder(connection, order, order, [{ type: 'REPAIRED', detail: { runId: run.runId } }]);
}
