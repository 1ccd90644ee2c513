import type { Client } from '@temporalio/client';
import type { Execution } from '../domain/execution';
import { listRuns, type OrderQueue } from './list-runs';
import { readHistory, receivedExecutions } from './run-history';

/** Beyond this, the topic of executions has to be read again. Under 0.5.0, one failing order could leave about 20,000 runs. */
const MAX_RUNS = 100_000;

/**
 * Returns the executions that each order's run had received when it was ended by force: somebody terminated it, or its history
 * was too long. Runs that ended by themselves have applied everything.
 * @throws {TemporalUnavailableError}
 */
export async function* findForciblyEndedRuns(
  client: Client,
  queue: OrderQueue,
  since: Date,
): AsyncGenerator<readonly Execution[]> {
  const condition = `ExecutionStatus IN ('Terminated', 'Failed', 'TimedOut') AND CloseTime >= '${since.toISOString()}'`;
  const runs = await listRuns(client, queue, condition, MAX_RUNS + 1);
  if (runs.length > MAX_RUNS) throw new Error(`more than ${MAX_RUNS} runs were ended by force`);
  for (const run of runs) yield receivedExecutions(client, await readHistory(client, run));
}
