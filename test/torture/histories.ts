import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Client } from '@temporalio/client';
import type { Violation } from './checker/check';

const MAX_ORDERS = 20;

/** Saves the workflows of the orders that break a rule, because the servers end with the run. */
export async function saveHistories(
  client: Client,
  violations: readonly Violation[],
  folder: string,
): Promise<void> {
  const orders = new Set(
    violations.flatMap(({ order = '' }) => (order === '' ? [] : order.replace('/', ':'))),
  );
  for (const order of [...orders].slice(0, MAX_ORDERS)) {
    const run = client.workflow.getHandle(`order:${order}`);
    const saved = await Promise.all([run.describe(), run.fetchHistory()]).then(
      ([{ raw }, { events }]) => ({ ...raw, events }),
      (error: unknown) => ({ error: String(error) }),
    );
    writeFileSync(join(folder, `history-${order.replaceAll(':', '-')}.json`), JSON.stringify(saved));
  }
}
