import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import type { Client } from '@temporalio/client';
import { startTemporal } from '../../../src/dev/temporal';
import { writeHistory } from './history-file';
import { temporalClient } from '../../support/temporal-client';
import { waitFor } from '../../support/wait-for';
import { CLOSED_OUT, CLOSING, LEVERAGED } from '../installations';
import { hideMachine, type Machine } from './hide-machine';
import { ACCOUNT } from './trader';

/** The server takes its time. */
const DELETE_TIMEOUT_MS = 300_000;

/**
 * Writes the workflows of a data directory whose system has stopped: the history of each order and group, and the development
 * server's database with the open ones and the paused schedules.
 * @param record begins the name of each history
 */
export async function dumpWorkflows(
  dataDir: string,
  folder: string,
  record: string,
  machine: Machine,
): Promise<void> {
  const server = await startTemporal({ dataDir, ui: false });
  const { client, close } = await temporalClient(server.address);
  const histories = join(folder, 'histories');
  const seen = new Set<string>();
  const accounts = `'${ACCOUNT}', '${LEVERAGED}', '${CLOSED_OUT}', '${CLOSING}'`;
  const query = `WorkflowType in ('orderWorkflow', 'orderGroupWorkflow') and TekilAccountId in (${accounts})`;
  for await (const { workflowId, runId } of client.workflow.list({ query })) {
    const name = workflowId.replace(`order:${ACCOUNT}:`, '').replace(`:${ACCOUNT}`, '').replaceAll(':', '-');
    // The latest run comes first.
    const file = `${record}-${name}${seen.has(name) ? '-earlier-run' : ''}`;
    seen.add(name);
    await writeHistory(histories, file, client.workflow.getHandle(workflowId, runId));
  }
  for await (const { scheduleId } of client.schedule.list()) {
    // Tests start this server at any later time. Nothing must be deleted then.
    await client.schedule.getHandle(scheduleId).pause('recorded');
  }
  await deleteClosed(client);
  await close();
  await server.stop();
  const file = join(dataDir, 'temporal', 'temporal.db');
  hideMachine(file, machine);
  writeFileSync(join(folder, 'temporal.db.gz'), gzipSync(readFileSync(file), { level: 9 }));
}

async function deleteClosed(client: Client): Promise<void> {
  const { namespace } = client.options;
  // The server doesn't delete the runs of a schedule as long as the schedule exists.
  const query = `ExecutionStatus != 'Running' and TekilAccountId is not null`;
  for await (const { workflowId, runId } of client.workflow.list({ query })) {
    const workflowExecution = { workflowId, runId };
    await client.workflowService.deleteWorkflowExecution({ namespace, workflowExecution });
  }
  const isDone = async (): Promise<boolean> => (await client.workflow.count(query)).count === 0;
  await waitFor('the workflows to be deleted', isDone, DELETE_TIMEOUT_MS);
}
