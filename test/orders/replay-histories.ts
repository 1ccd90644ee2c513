import { DefaultLogger, Runtime } from '@temporalio/worker';
import { workflowBundlePath } from '../../src/temporal/worker';
import { replayHistories } from '../temporal/replay';
import { temporalClient } from '../support/temporal-client';
import { waitFor } from '../support/wait-for';

/**
 * Replays the histories of a task queue under the current code, as another worker does when it takes over. Returns how
 * many there were, and the errors of those that can't be replayed.
 */
export async function replayTaskQueue(
  taskQueue: string,
  most: number,
): Promise<{ readonly count: number; readonly errors: string[] }> {
  Runtime.install({ logger: new DefaultLogger('ERROR') });
  const operator = await temporalClient();
  const { client } = operator;
  const query = `TaskQueue = '${taskQueue}'`;
  await waitFor('the workflows to be listed', async () => (await client.workflow.count(query)).count > 0);
  const histories = async function* () {
    let count = 0;
    for await (const history of client.workflow.list({ query }).intoHistories()) {
      if (count === most) return;
      count += 1;
      yield history;
    }
  };
  const options = { workflowBundle: { codePath: workflowBundlePath() } };
  const errors: string[] = [];
  let count = 0;
  for (const { workflowId, error } of await replayHistories(options, histories())) {
    count += 1;
    if (error !== undefined) errors.push(`${workflowId}: ${error.message}`);
  }
  await operator.close();
  return { count, errors };
}
