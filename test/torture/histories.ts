import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Client } from '@temporalio/client';
import type { HistoryEvent } from '../../src/temporal/run-history';
import type { Violation } from './checker/check';

const MAX_ORDERS = 20;

/** Saves the workflows of the orders that break a rule, because the servers end with the run. */
export async function saveHistories(
  client: Client,
  violations: readonly Violation[],
  folder: string,
): Promise<void> {
  const orders = new Set(violations.flatMap(({ order = '' }) => (order === '' ? [] : order)));
  for (const order of [...orders].slice(0, MAX_ORDERS)) {
    const saved = await readRuns(client, order).catch((error: unknown) => ({ error: String(error) }));
    writeFileSync(join(folder, `history-${order.replaceAll(/[/:]/g, '-')}.json`), JSON.stringify(saved));
  }
}

/** Reads all runs of an order's workflow, oldest first. */
export async function readRuns(client: Client, order: string): Promise<{ events: HistoryEvent[] }[]> {
  const workflowId = `order:${order.replace('/', ':')}`;
  const runs = [];
  for await (const { runId, startTime } of client.workflow.list({ query: `WorkflowId = '${workflowId}'` })) {
    const run = client.workflow.getHandle(workflowId, runId);
    const [{ raw }, { events }] = await Promise.all([run.describe(), run.fetchHistory()]);
    runs.push({ ...raw, startTime, events: events ?? [] });
  }
  return runs.toSorted((a, b) => a.startTime.getTime() - b.startTime.getTime());
}
