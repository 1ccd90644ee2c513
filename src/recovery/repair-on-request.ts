import { setTimeout } from 'node:timers/promises';
import type { Author } from '../db/audit-log';
import {
  countUnfinished,
  nameRuns,
  recordFailures,
  recordFinding,
  type Finding,
  type OrderRunId,
} from '../db/orders/failing-runs';
import { beginRepair, takeOverRepairs, type Repair } from '../db/orders/repairs';
import { FAILURES_OF_A_STOP, REPAIR_RATE } from '../domain/repair';
import { forEachLimited } from '../platform/limiter';
import { pollUntil } from '../platform/repeat';
import { listRuns } from '../temporal/list-runs';
import { findPendingTask, revealFailures, wakeRun } from '../temporal/run-tasks';
import { carryOutRepair, examineHistory, withOrderKeys, type RepairParts } from './repair-run';

/** `unanswered`: no worker has run its task in time. */
export type RunOutcome = 'working' | 'repaired' | 'unreadable' | 'unanswered';

export interface RepairRequest {
  readonly author: Author;
  /** How long to wait if no further run goes on or stops. */
  readonly patienceMs: number;
  readonly onOutcome: (run: OrderRunId, outcome: RunOutcome) => void;
}

const MAX_RUNS = 1_000_000;
const PARALLEL_RUNS = 10;
const POLL_INTERVAL_MS = 500;
/** Longer than the rate's period, and than the time after which a crashed repair is taken over. */
const TURN_WAIT = { timeoutMs: 60_000, intervalMs: POLL_INTERVAL_MS };

/**
 * Gives every open run a task, and repairs those at which the present workers keep failing, whatever their release is and however
 * often they were repaired before. A resting order would otherwise show that only with its next fill or cancel.
 */
export async function repairOnRequest(parts: RepairParts, request: RepairRequest): Promise<void> {
  await finishCrashedRepairs(parts, request);
  let waiting = withOrderKeys(await listRuns(parts.temporal, parts, `ExecutionStatus = 'Running'`, MAX_RUNS));
  await forEachLimited(waiting, PARALLEL_RUNS, (run) => wakeRun(parts, run));
  let progressMs = performance.now();
  while (waiting.length > 0 && performance.now() - progressMs < request.patienceMs) {
    await setTimeout(POLL_INTERVAL_MS);
    const undecided = await decide(parts, request, waiting);
    if (undecided.length < waiting.length) progressMs = performance.now();
    waiting = undecided;
  }
  for (const run of waiting) request.onOutcome(run, 'unanswered');
}

async function finishCrashedRepairs(parts: RepairParts, request: RepairRequest): Promise<void> {
  const isDone = await pollUntil(async () => {
    const repairs = await takeOverRepairs(parts.pool, REPAIR_RATE.count);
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
    else request.onOutcome(run, finding.state);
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

/** Returns undefined while the run's task has neither succeeded nor failed often enough. */
async function inspect(parts: RepairParts, run: OrderRunId): Promise<Finding | undefined> {
  const { pool } = parts;
  const task = await findPendingTask(parts, run);
  const cause = task?.failures.at(-1);
  let finding: Finding = { state: 'working' };
  if (task !== undefined) {
    await revealFailures(parts, run, task);
    const failures = task.failures.length + task.attempt - 1;
    if (cause === undefined || failures < FAILURES_OF_A_STOP) return undefined;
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
