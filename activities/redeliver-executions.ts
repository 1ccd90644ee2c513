import { heartbeat } from '@temporalio/activity';
import type { Redelivery } from '../src/contracts/maintenance';
import { findUnhandledBatches } from '../src/db/executions/unhandled-batches';
import { recordWaitingExecutions } from '../src/db/executions/waiting-executions';
import type { Pool } from '../src/db/pool';
import type { Execution, ExecutionBatch } from '../src/domain/execution';
import type { Logger } from '../src/platform/logger';
import { runNamed } from './failures';

export interface RedeliveryDependencies {
  readonly pool: Pool;
  readonly logger: Logger;
  /** Returns what each run had received that was ended by force since then. */
  readonly findForciblyEndedRuns: (since: Date) => AsyncIterable<readonly Execution[]>;
  readonly deliver: (batch: ExecutionBatch) => Promise<unknown>;
}

/** How far the first run looks back. */
const FIRST_PERIOD_MS = 24 * 3_600_000;
/** Temporal's list of runs can be behind by some seconds. */
const OVERLAP_MS = 10 * 60_000;

/**
 * fill-bridge is done with an execution when its workflow has it. If that run is ended by force, what it had not applied is
 * delivered again here, once. It is recorded as waiting first, so if the next run fails, too, the order becomes overdue.
 * @param through everything that ended before this time was looked at; RFC 3339
 */
export async function redeliverExecutions(
  { pool, logger, findForciblyEndedRuns, deliver }: RedeliveryDependencies,
  through: string | undefined,
): Promise<Redelivery> {
  const startedAt = new Date();
  const since =
    through === undefined ? startedAt.getTime() - FIRST_PERIOD_MS : Date.parse(through) - OVERLAP_MS;
  const counts = { runs: 0, executions: 0 };
  for await (const received of findForciblyEndedRuns(new Date(since))) {
    counts.runs += 1;
    for (const batch of await runNamed('looking up executions', () => takeLost(pool, received))) {
      await runNamed('delivering executions', () => deliver(batch));
      const { length: executions } = batch.executions;
      counts.executions += executions;
      logger.warn({ ...batch.key, executions }, 'delivered executions again that a run had not applied');
    }
    heartbeat(counts);
  }
  return { ...counts, through: startedAt.toISOString() };
}

/** An execution from a statement gets no dedup row, so it would wait forever. */
async function takeLost(pool: Pool, received: readonly Execution[]): Promise<ExecutionBatch[]> {
  const reported = received.filter(({ fromStatement }) => fromStatement !== true);
  const adopted = received.filter(({ fromStatement }) => fromStatement === true);
  return findUnhandledBatches(pool, [...(await recordWaitingExecutions(pool, reported)), ...adopted]);
}
