import { withoutReason, withReasons } from '../../domain/attention';
import type { OrderKey } from '../../domain/order';
import {
  FAILURES_OF_A_STOP,
  HELD_STATES,
  isHeld,
  REPAIRS_OF_A_WORKFLOW,
  type HeldState,
  type RepairState,
} from '../../domain/repair';
import { allRows, firstRow, type Pool, type PoolClient, type Queryable } from '../pool';
import { defineQueue } from '../queue';
import { inTransaction } from '../transaction';
import { storeAttention } from './attention';
import { lockOrder } from './order-updates';
import { isSettled } from './settled-orders';

/** The rows of `order_repairs` before a repair begins. */

/** A run of an order's workflow, or of the one for its late executions. */
export interface OrderRunId extends OrderKey {
  readonly workflowId: string;
  readonly runId: string;
}

export interface TaskFailures {
  readonly runId: string;
  readonly failures: number;
  /** The message of the latest one. */
  readonly cause: string;
}

export const RUN_COLUMNS = `run_id as "runId", workflow_id as "workflowId", account_id as "accountId",
  client_order_id as "clientOrderId"`;

/** True if the order of a repair has a cancel that the venue hasn't answered. */
export const hasCancel = (repair: string): string => `exists (
  select from orders repaired
  where (repaired.account_id, repaired.client_order_id) = (${repair}.account_id, ${repair}.client_order_id)
    and repaired.cancel_requested_at is not null offset 0)`;

const MAX_CAUSE_LENGTH = 1_000;
/** Temporal repeats a failing task at least every ten minutes. */
const FORGET_AFTER_MS = 3_600_000;

/** A stopped run can go on by itself, or receive a fill, while it waits. So it is inspected again after each lease. */
export const INSPECTIONS = defineQueue({
  table: 'order_repairs',
  time: 'inspected_at',
  isStartOfLease: true,
  isDueWithoutTime: true,
  where: (row) =>
    `${row}.state not in ('begun', 'done') and ${row}.workflow_id is not null and ${row}.failures >= ${FAILURES_OF_A_STOP}`,
  lease: { firstMs: 10_000 },
  duringRecovery: 'goes on',
});

/** Adds failures of workflow tasks. Each run may occur once. */
export async function recordFailures(queryable: Queryable, runs: readonly TaskFailures[]): Promise<void> {
  await queryable.query({
    text: `
      insert into order_repairs (run_id, failures, cause)
      select * from unnest($1::text[], $2::integer[], $3::text[]) order by 1
      on conflict (run_id) do update
      set failures = order_repairs.failures + excluded.failures, cause = excluded.cause, failed_at = excluded.failed_at`,
    values: [
      runs.map(({ runId }) => runId),
      runs.map(({ failures }) => failures),
      runs.map(({ cause }) => cause.replaceAll('\0', '').slice(0, MAX_CAUSE_LENGTH)),
    ],
  });
}

/** Returns the cause of a run's latest failure, and how far its repair is. */
export function findFailure(
  queryable: Queryable,
  runId: string,
): Promise<{ cause: string; state: RepairState } | undefined> {
  const text = 'select cause as "cause", state as "state" from order_repairs where run_id = $1::text';
  return firstRow(queryable, { text, values: [runId] });
}

/** Counts the runs in each state but `done`. States without a run are missing. */
export async function countUnfinished(queryable: Queryable): Promise<Map<RepairState, number>> {
  const rows = await allRows<{ state: RepairState; count: number }>(queryable, {
    name: 'count-unfinished-repairs',
    text: `select state as "state", count(*)::integer as "count" from order_repairs where state <> 'done' group by state`,
  });
  return new Map(rows.map(({ state, count }) => [state, count]));
}

/** Lists the ids of runs whose workflow isn't known yet, latest failure first. */
export async function listUnnamedRuns(queryable: Queryable, limit: number): Promise<string[]> {
  const rows = await allRows<{ runId: string }>(queryable, {
    text: `
      select run_id as "runId" from order_repairs where state = 'failing' and workflow_id is null
      order by failed_at desc limit $1::integer`,
    values: [limit],
  });
  return rows.map(({ runId }) => runId);
}

export async function nameRuns(queryable: Queryable, runs: readonly OrderRunId[]): Promise<void> {
  await queryable.query({
    text: `
      update order_repairs
      set workflow_id = n."workflowId", account_id = n."accountId", client_order_id = n."clientOrderId"
      from jsonb_to_recordset($1::jsonb) as n ("runId" text, "workflowId" text, "accountId" text, "clientOrderId" text)
      where run_id = n."runId"`,
    values: [JSON.stringify(runs)],
  });
}

/** Deletes the runs whose failures have not continued. */
export async function forgetOldFailures(queryable: Queryable): Promise<void> {
  await queryable.query({
    text: `
      delete from order_repairs
      where state = 'failing' and failed_at < clock_timestamp() - $1::integer * interval '1 ms'`,
    values: [FORGET_AFTER_MS],
  });
}

/** Takes the runs that have failed often enough and are next to be compared with what Temporal says. */
export function takeRunsToInspect(queryable: Queryable, limit: number): Promise<OrderRunId[]> {
  return allRows<OrderRunId>(queryable, {
    text: `
      update order_repairs set ${INSPECTIONS.renew('order_repairs')}
      where run_id = any (array(
        select run_id from order_repairs where ${INSPECTIONS.isDue('order_repairs')}
        order by inspected_at nulls first, not ${hasCancel('order_repairs')}, failed_at limit $1::integer
        for update skip locked))
      returning ${RUN_COLUMNS}`,
    values: [limit],
  });
}

/** Counts the repairs of a workflow that count against its limit. */
export async function countRecentRepairs(queryable: Queryable, workflowId: string): Promise<number> {
  const row = await firstRow<{ count: number }>(queryable, {
    text: `
      select count(*)::integer as "count" from order_repairs
      where workflow_id = $1::text and begun_at > clock_timestamp() - $2::integer * interval '1 ms'`,
    values: [workflowId, REPAIRS_OF_A_WORKFLOW.periodMs],
  });
  return row?.count ?? 0;
}

/** `working`: the run has gone on or ended. */
export type Finding =
  | { readonly state: 'working' | 'unreadable' }
  | { readonly state: 'stopped' | 'exhausted'; readonly hasExecutions: boolean };

/**
 * Stores what an inspection has found, unless the repair has begun. The order has attention while its run needs a person.
 * @returns true if the state has changed
 */
export function recordFinding(pool: Pool, run: OrderRunId, finding: Finding): Promise<boolean> {
  return inTransaction(pool, async (connection) => {
    const before = await lockState(connection, run.runId);
    if (before === undefined || before === 'begun' || before === 'done') return false;
    const { state } = finding;
    await (state === 'working'
      ? deleteRun(connection, run.runId)
      : storeFinding(connection, run.runId, finding));
    const needsPerson = state !== 'working' && isHeld(state);
    if (needsPerson !== isHeld(before)) await showStop(connection, run, needsPerson);
    return state !== before;
  });
}

/** Lock order: a transaction locks the row of the run first and the order second. */
export async function lockState(connection: PoolClient, runId: string): Promise<RepairState | undefined> {
  const row = await firstRow<{ state: RepairState }>(connection, {
    text: 'select state as "state" from order_repairs where run_id = $1::text for update',
    values: [runId],
  });
  return row?.state;
}

async function deleteRun(queryable: Queryable, runId: string): Promise<void> {
  await queryable.query({ text: 'delete from order_repairs where run_id = $1::text', values: [runId] });
}

async function storeFinding(queryable: Queryable, runId: string, finding: Finding): Promise<void> {
  await queryable.query({
    text: `
      update order_repairs r
      set state = $2::text, has_executions = $3::boolean, is_settled = ${isSettled('r.account_id', 'r.client_order_id')}
      where run_id = $1::text`,
    values: [runId, finding.state, 'hasExecutions' in finding && finding.hasExecutions],
  });
}

/** Adds the reason for attention to the order, or removes it. A run that has stopped before the acceptance has no order. */
export async function showStop(connection: PoolClient, key: OrderKey, isShown: boolean): Promise<void> {
  const order = await lockOrder(connection, key);
  if (order === undefined) return;
  const change = isShown ? withReasons : withoutReason;
  await storeAttention(connection, key, change(order.attention, 'stopped'));
}

export interface HeldRun {
  readonly workflowId: string;
  readonly state: HeldState;
}

/** Lists the runs that need a person. */
export function listHeldRuns(queryable: Queryable, limit: number): Promise<HeldRun[]> {
  return allRows<HeldRun>(queryable, {
    text: `
      select workflow_id as "workflowId", state as "state" from order_repairs
      where state <> 'done' and state = any ($1::text[]) order by workflow_id limit $2::integer`,
    values: [HELD_STATES, limit],
  });
}
