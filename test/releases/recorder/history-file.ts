import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { WorkflowHandle } from '@temporalio/client';
import { historyToJSON } from '@temporalio/common/lib/proto-utils';

/** Fields about the machine that recorded a history. A replay doesn't need them. */
const OMITTED = new Set(['stackTrace', 'identity', 'workerVersion']);

/** Writes a run's history as JSON for the replay test. That of an order goes into `orders`, which only the latest release keeps. */
export async function writeHistory(folder: string, name: string, run: WorkflowHandle): Promise<void> {
  const fetched = await run.fetchHistory();
  const type = fetched.events?.[0]?.workflowExecutionStartedEventAttributes?.workflowType?.name;
  const target = type === 'orderWorkflow' ? join(folder, 'orders') : folder;
  const json = historyToJSON(fetched);
  const history: unknown = JSON.parse(json, (key, value: unknown) => {
    if (OMITTED.has(key)) return undefined;
    // The name of a worker's sticky task queue contains its process id and host name.
    return key === 'name' && typeof value === 'string'
      ? value.replace(/^\d+@.*/, 'sticky-task-queue')
      : value;
  });
  mkdirSync(target, { recursive: true });
  writeFileSync(join(target, `${name}.json`), `${JSON.stringify(history, null, 1)}\n`);
  process.stdout.write(`${name}\n`);
}
