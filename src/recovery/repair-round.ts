import { isolateAtOnce } from '../db/isolation';
import {
  countRecentRepairs,
  countUnfinished,
  findFailure,
  forgetOldFailures,
  listUnnamedRuns,
  nameRuns,
  recordFinding,
  takeRunsToInspect,
  type Finding,
  type OrderRunId,
} from '../db/orders/failing-runs';
import { beginRepair, listStoppedRuns, takeOverRepairs, type Repair } from '../db/orders/repairs';
import { orderWorkflowId, type OrderKey } from '../domain/order';
import {
  FAILURES_OF_A_STOP,
  HELD_REASONS,
  REPAIR_RATE,
  REPAIRS_OF_A_WORKFLOW,
  weightOfFailure,
} from '../domain/repair';
import type { Logger } from '../platform/logger';
import type { Metrics } from '../platform/metrics';
import { TemporalUnavailableError } from '../temporal/interfaces';
import { listRuns } from '../temporal/list-runs';
import { isFailureOfCode } from '../temporal/run-history';
import { findPendingTask, revealFailures, type PendingTask } from '../temporal/run-tasks';
import { carryOutRepair, examineHistory, withOrderKeys, type RepairParts } from './repair-run';

export interface RoundParts extends RepairParts {
  readonly metrics: Metrics;
  readonly logger: Logger;
}

/** Maximum number of runs in each step of one round. More are inspected than repaired, so that the urgent ones are found. */
const ROUND = { names: 100, inspections: 40, repairs: REPAIR_RATE.count };

/**
 * Repairs runs at whose tasks the workers keep failing. They record their failures themselves, so a timeout doesn't lead here. Several
 * processes can do this at once.
 */
export async function repairStoppedRuns(parts: RoundParts): Promise<void> {
  const { pool } = parts;
  if ((await countUnfinished(pool)).size === 0) return;
  await forEachOrder(parts, 'repairs', await takeOverRepairs(pool, ROUND.repairs), (repair) =>
    finishAndReport(parts, repair),
  );
  await forgetOldFailures(pool);
  await findWorkflowIds(parts);
  const inspected = new Set<string>();
  await forEachOrder(parts, 'repairs', await takeRunsToInspect(pool, ROUND.inspections), async (run) => {
    await inspect(parts, run);
    inspected.add(run.runId);
  });
  await forEachOrder(parts, 'repairs', await listStoppedRuns(pool, ROUND.repairs), async (run) => {
    // It may have gone on while it waited since an earlier round.
    if (!inspected.has(run.runId) && (await inspect(parts, run)) !== 'stopped') return;
    const repair = await beginRepair(pool, run);
    if (typeof repair === 'object') await finishAndReport(parts, repair);
  });
}

/** Works on orders whose workflows are stuck. A call to one of those can time out while Temporal is well, so that fails no turn. */
export async function forEachOrder<T extends OrderKey>(
  { pool, logger }: RoundParts,
  task: string,
  orders: readonly T[],
  work: (order: T) => Promise<unknown>,
): Promise<void> {
  await isolateAtOnce(pool, task, orders, (order) =>
    work(order).catch((error: unknown) => {
      if (!(error instanceof TemporalUnavailableError)) throw error;
      const workflowId = orderWorkflowId(order);
      logger.warn(
        { err: error, sample: task, workflowId },
        'a stuck workflow could not be reached; will retry',
      );
    }),
  );
}

async function findWorkflowIds(parts: RoundParts): Promise<void> {
  const runIds = await listUnnamedRuns(parts.pool, ROUND.names);
  if (runIds.length === 0) return;
  const condition = `RunId IN (${runIds.map((runId) => `'${runId}'`).join(', ')})`;
  await nameRuns(parts.pool, withOrderKeys(await listRuns(parts.temporal, parts, condition, runIds.length)));
}

async function inspect(parts: RoundParts, run: OrderRunId): Promise<Finding['state']> {
  const finding = await judge(parts, run);
  const { state } = finding;
  if ((await recordFinding(parts.pool, run, finding)) && (state === 'exhausted' || state === 'unreadable')) {
    const { workflowId, runId } = run;
    parts.logger.error(
      { workflowId, runId },
      `a workflow has stopped and needs a person: ${HELD_REASONS[state]}`,
    );
  }
  return state;
}

/**
 * Temporal has to confirm what the workers have recorded. One of them may have succeeded since, or only have lost its
 * connection.
 */
async function judge(parts: RoundParts, run: OrderRunId): Promise<Finding> {
  const task = await findPendingTask(parts, run);
  if (task === undefined) return { state: 'working' };
  if (task.failures.length === 0 && !(await failsUnrecorded(parts, run, task))) {
    await revealFailures(parts, run, task);
    return { state: 'working' };
  }
  const finding = await examineHistory(parts, task.events);
  const isExhausted = (await countRecentRepairs(parts.pool, run.workflowId)) >= REPAIRS_OF_A_WORKFLOW.count;
  return finding.state === 'stopped' && isExhausted ? { ...finding, state: 'exhausted' } : finding;
}

/**
 * After a first attempt that has timed out, Temporal only counts the attempts. A signal would reveal their failures, but not before the
 * present attempt has passed its time limit, which grows to ten minutes.
 */
async function failsUnrecorded({ pool }: RoundParts, run: OrderRunId, task: PendingTask): Promise<boolean> {
  const failure = await findFailure(pool, run.runId);
  if (failure === undefined || task.attempt === 1 || !isFailureOfCode(failure.cause)) return false;
  return task.attempt - 1 + weightOfFailure(failure.cause) >= FAILURES_OF_A_STOP;
}

export async function finishAndReport(parts: RoundParts, repair: Repair): Promise<void> {
  if (!(await carryOutRepair(parts, repair))) return;
  const { workflowId, runId, cause } = repair;
  parts.metrics.workflowRepairs.inc();
  parts.logger.warn({ workflowId, runId, cause }, 'a stopped workflow was repaired');
}
