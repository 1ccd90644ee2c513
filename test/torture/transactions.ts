import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { provide } from '../../src/dev/programs/program';
import type { Lifecycle } from '../../src/platform/lifecycle';
import { createTestTopics } from '../support/kafka-topics';
import { confluentKafka } from '../support/programs/librdkafka';
import type { TestSystem } from '../support/system';
import type { Violation } from './checker/check';
import { startProgram } from './program';

/** How the REST venue's reports get to Tekil. */
export interface ReportPath {
  /** The topic to which its adapter publishes. It has only real reports, so the checker reads it. */
  readonly topic: string;
  readonly violations: () => Violation[];
}

const NOTHING_ABORTED = { rule: 'the venue aborts fills', detail: 'it has not, so the run proves nothing' };

/** With transactions, a gateway stands between the adapter and Tekil's topics. */
export async function startReportPath(
  { topics: { admin, brokers, names, prefix } }: TestSystem,
  options: { readonly seed: number; readonly folder: string; readonly usesTransactions?: boolean },
  lifecycle: Lifecycle,
): Promise<ReportPath> {
  if (options.usesTransactions !== true) return { topic: names.executions, violations: () => [] };
  const partitions = await admin.fetchTopicOffsets(names.executions);
  const venue = await createTestTopics(partitions.length, `${prefix}venue.`);
  await venue.close();
  const pairs = [venue.names.executions, names.executions, venue.names.movements, names.movements];
  const logFile = join(options.folder, 'transactions.log');
  const gateway = await startProgram({
    command: 'python3',
    args: ['test/torture/venue/transactions.py', brokers.join(), String(options.seed), ...pairs],
    env: { PYTHONPATH: await provide(confluentKafka) },
    isReady: (output) => output.includes('the gateway is running'),
    logFile,
  });
  lifecycle.started('gateway', gateway.stop);
  return {
    topic: venue.names.executions,
    violations: () => (/^aborted.* FILL/m.test(readFileSync(logFile, 'utf8')) ? [] : [NOTHING_ABORTED]),
  };
}
