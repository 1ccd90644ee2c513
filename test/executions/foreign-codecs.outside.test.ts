import { spawnSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { orderWorkflowId } from '../../src/domain/order';
import { anEvent } from '../support/execution-events';
import { useFillBridge } from './fill-bridge';
import { waitFor } from '../support/wait-for';
import { testWith } from '../support/outside';

const EVENTS_PER_CODEC = 1_000;

const setup = useFillBridge();

/** Publishes with librdkafka and its compression, as most venue adapters do. */
function publishWithKcat(codec: string, lines: string): void {
  const { brokers, names } = setup.topics;
  const args = ['-P', '-b', brokers.join(','), '-t', names.executions, '-K', '\t', '-z', codec];
  const { status, stderr } = spawnSync('kcat', args, { input: lines, encoding: 'utf8', timeout: 30_000 });
  if (status !== 0) throw new Error(`kcat -z ${codec} failed: ${stderr}`);
}

testWith('kcat')('executions compressed with gzip, Snappy, LZ4 and Zstandard are read', async () => {
  const accountId = `a-${randomUUID()}`;
  const expected: string[] = [];
  for (const codec of ['none', 'gzip', 'snappy', 'lz4', 'zstd']) {
    const events = Array.from({ length: EVENTS_PER_CODEC }, (_, n) =>
      // The text varies, so that batches span several compression blocks.
      anEvent({
        accountId,
        executionId: `${codec}-${n}`,
        reason: `${codec} ${randomUUID()}`.repeat(1 + (n % 20)),
      }),
    );
    const lines = events.map((event) => `${orderWorkflowId(event)}\t${JSON.stringify(event)}\n`).join('');
    publishWithKcat(codec, lines);
    expected.push(...events.map(({ executionId }) => executionId));
  }
  const fillBridge = await setup.start();
  await waitFor('all executions', () => setup.delivery.executionIds().length >= expected.length);
  expect(setup.delivery.executionIds()).toEqual(expected);
  expect(fillBridge.fatal).toEqual([]);
});
