import { setTimeout } from 'node:timers/promises';
import { recordAction, subjectOfOrder, type Author } from '../db/audit-log';
import { forgetHandledExecutions } from '../db/executions/waiting-executions';
import {
  countUnfinished,
  findFailure,
  nameRuns,
  recordFailures,
  recordFinding,
  type Finding,
  type OrderRunId,
} from '../db/orders/failing-runs';
import { listOpenOrders, type OpenOrder } from '../db/orders/open-orders';
import { listStuckOrders, noteOverdueOrders, retryStuckOrders } from '../db/recovery/overdue-orders';
import { beginRepair, takeOverRepairs, type Repair } from '../db/orders/repairs';
import { orderWorkflowId, type OrderKey } from '../domain/order';
import { FAILURES_OF_A_STOP, REPAIR_RATE, weightOfFailure } from '../domain/repair';
import { forEachLimited } from '../platform/limiter';
import { pollUntil } from '../platform/repeat';
import { listRuns } from '../temporal/list-runs';
import { findPendingTask, findRunState, revealFailures, wakeRun } from '../temporal/run-tasks';
import { readPages } from './recovery-parts';
import { carryOutRepair, examineHistory, withOrderKeys, type RepairParts } from './repair-run';

/** `unanswered`: no worker has run its task in time. `overdue`: its tasks succeed, but its order doesn't go on. */
export type RunOutcome = 'working' | 'repaired' | 'unreadable' | 'unanswered' | 'overdue';

export interface RepairRequest {
  readonly author: Author;
  /** How long to wait if no further run goes on or stops. */
  readonly patienceMs: number;
  /** A workflow that is overdue may have had another outcome before. */
  readonly onOutcome: (run: Pick<OrderRunId, 'workflowId'>, outcome: RunOutcome) => void;
}

const MAX_RUNS = 1_000_000;
/** The tasks of real fills wait behind those of the woken runs. */
const MAX_WOKEN_RUNS = 100;
export const PARALLEL_RUNS = 10;
const POLL_INTERVAL_MS = 500;
/** Longer than the rate's period, and than the time after which a crashed repair is taken over. */
const TURN_WAIT = { timeoutMs: 60_000, intervalMs: POLL_INTERVAL_MS };

/**
 * Gives every open run a task, and repairs those at which the present workers keep failing, whatever their release is and however
 * often they were repaired before. A resting order would otherwise show that only with its next fill or cancel.
 */
export async function repairOnRequest(parts: RepairParts, request: RepairRequest): Promise<void> {
  await finishCrashedRepairs(parts, request);
  const listed = withOrderKeys(
    await listRuns(parts.temporal, parts, `ExecutionStatus = 'Running'`, MAX_RUNS),
  );
  const unwoken = [...listed, ...(await findUnlistedRuns(parts, request, listed))];
  let waiting: OrderRunId[] = [];
  let progressMs = performance.now();
  while (waiting.length + unwoken.length > 0 && performance.now() - progressMs < request.patienceMs) {
    const next = unwoken.splice(0, MAX_WOKEN_RUNS - waiting.length);
    await forEachLimited(next, PARALLEL_RUNS, (run) => wakeRun(parts, run));
    await setTimeout(POLL_INTERVAL_MS);
    const woken = [...waiting, ...next];
    waiting = await decide(parts, request, woken);
    if (waiting.length < woken.length) progressMs = performance.now();
  }
  for (const run of [...waiting, ...unwoken]) request.onOutcome(run, 'unanswered');
  for (const key of await retryOverdue(parts, request.patienceMs))
    request.onOutcome({ workflowId: orderWorkflowId(key) }, 'overdue');
}

/** Lets order-worker try the stuck orders again, and returns those that stay stuck. */
async function retryOverdue({ pool, limits }: RepairParts, patienceMs: number): Promise<OrderKey[]> {
  await retryStuckOrders(pool);
  const isFree = async (): Promise<true | undefined> => {
    await forgetHandledExecutions(pool);
    await noteOverdueOrders(pool, limits);
    return (await listStuckOrders(pool, 1)).length === 0 || undefined;
  };
  await pollUntil(isFree, { timeoutMs: patienceMs, intervalMs: POLL_INTERVAL_MS });
  return listStuckOrders(pool, MAX_RUNS);
}

/**
 * Returns the runs of open orders that Temporal's list lacks, because it is behind. A workflow that has ended is started again, and so
 * is the first one of a group's order. One that Temporal has lost is left to `tekil recover`.
 */
async function findUnlistedRuns(
  parts: RepairParts,
  { author, onOutcome }: RepairRequest,
  listed: readonly OrderRunId[],
): Promise<OrderRunId[]> {
  const known = new Set(listed.map(({ workflowId }) => workflowId));
  const found: OrderRunId[] = [];
  for await (const page of readPages<OpenOrder>((range) => listOpenOrders(parts.pool, {}, range))) {
    const unlisted = page.filter((order) => !known.has(orderWorkflowId(order)));
    await forEachLimited(unlisted, PARALLEL_RUNS, async ({ accountId, clientOrderId, mayBeUnstarted }) => {
      const key = { accountId, clientOrderId };
      const workflowId = orderWorkflowId(key);
      const { state, runId } = await findRunState(parts, workflowId);
      if (runId === undefined && !mayBeUnstarted) return;
      if (runId !== undefined && state !== 'ended') found.push({ ...key, workflowId, runId });
      else if ((await parts.workflows.resume(key)) === 'started') {
        const change = { before: { runId, workflow: 'ended' }, after: { workflow: 'started again' } };
        await recordAction(parts.pool, {
          ...author,
          action: 'repair order',
          subject: subjectOfOrder(key),
          ...change,
        });
        onOutcome({ workflowId }, 'repaired');
      }
    });
  }
  return found;
}

async function finishCrashedRepairs(parts: RepairParts, request: RepairRequest): Promise<void> {
  const isDone = await pollUntil(async () => {
    const repairs = await takeOverRepairs(parts.pool, REPAIR_RATE.count, true);
    await forEachLimited(repairs, PARALLEL_RUNS, (repair) => finish(parts, request, repair));
    return (await countUnfinished(parts.pool)).has('begun') ? undefined : true;
  }, TURN_WAIT);
  if (isDone === undefined)
    throw new Error('another process is repairing workflows; try again when it has ended');
}

/** Repairs the runs that have stopped, and returns those whose task is still undecided. */
async function decide(
  parts: RepairParts,
  request: RepairRequest,
  runs: readonly OrderRunId[],
): Promise<OrderRunId[]> {
  const [urgent, others, undecided]: [OrderRunId[], OrderRunId[], OrderRunId[]] = [[], [], []];
  await forEachLimited(runs, PARALLEL_RUNS, async (run) => {
    const finding = await inspect(parts, run);
    if (finding === undefined) undecided.push(run);
    else if ('hasExecutions' in finding) (finding.hasExecutions ? urgent : others).push(run);
    else request.onOutcome(run, (await isRepaired(parts, run)) ? 'repaired' : finding.state);
  });
  await forEachLimited([...urgent, ...others], PARALLEL_RUNS, async (run) => {
    const repair = await pollUntil(async () => {
      const begun = await beginRepair(parts.pool, run, request.author);
      return begun === 'limited' ? undefined : begun;
    }, TURN_WAIT);
    if (typeof repair === 'object') await finish(parts, request, repair);
    else undecided.push(run);
  });
  return undecided;
}

/** order-worker repairs the woken runs, too, and may be faster. */
async function isRepaired({ pool }: RepairParts, { runId }: OrderRunId): Promise<boolean> {
  const state = (await findFailure(pool, runId))?.state;
  return state === 'begun' || state === 'done';
}

/** Returns undefined while the run's task has neither succeeded nor failed often enough. */
async function inspect(parts: RepairParts, run: OrderRunId): Promise<Finding | undefined> {
  const { pool } = parts;
  const task = await findPendingTask(parts, run);
  const cause = task?.failures.at(-1);
  let finding: Finding = { state: 'working' };
  if (task !== undefined) {
    await revealFailures(parts, run, task);
    if (cause === undefined) return undefined;
    const failures = weightOfFailure(cause) + task.failures.length - 1 + task.attempt - 1;
    if (failures < FAILURES_OF_A_STOP) return undefined;
    finding = await examineHistory(parts, task.events);
    await recordFailures(pool, [{ runId: run.runId, failures, cause }]);
    await nameRuns(pool, [run]);
  }
  await recordFinding(pool, run, finding);
  return finding;
}

async function finish(parts: RepairParts, { onOutcome }: RepairRequest, repair: Repair): Promise<void> {
  await carryOutRepair(parts, repair);
  onOutcome(repair, 'repaired');
}
