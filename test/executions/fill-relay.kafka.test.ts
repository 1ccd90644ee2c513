// runs: system, waiting
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Message } from 'kafkajs';
import { registerTryDecoder } from '../../src/cli/try-decoder';
import { createAcknowledgedProducer } from '../../src/kafka/producers';
import { countMessages } from '../../src/kafka/topic-reader';
import { codeBlocks, documentedCommands, wordsOf } from '../support/documentation';
import { createTestTopics, type TestTopics } from '../support/kafka-topics';
import { runTekil } from '../support/run-tekil';
import { waitFor } from '../support/wait-for';
import { createFirmTopic } from './firm-topic';
import { aTrade, tradeId } from './firm-trades';

const STUCK = 'tekil_fill_relay_stuck_offset';

let topics: TestTopics;
let firm: Awaited<ReturnType<typeof createFirmTopic>>;
let folder: string;
beforeEach(async () => {
  topics = await createTestTopics(1);
  firm = await createFirmTopic(topics, 2);
  folder = mkdtempSync(join(tmpdir(), 'tekil-relay-'));
});
afterEach(async () => {
  await firm.killRelays();
  await topics.drop();
  rmSync(folder, { recursive: true });
});

async function write(partition: number, ...messages: readonly (string | Message)[]) {
  const producer = createAcknowledgedProducer(topics.kafka, 30_000);
  await producer.send(
    firm.topic,
    messages.map((each) => ({ partition, ...(typeof each === 'string' ? { value: each } : each) })),
  );
  await producer.close();
}

/** The different messages of `executions`, in their order. */
async function relayed() {
  const { executions } = topics.names;
  const messages = await topics.read(executions, await countMessages(topics.admin, executions));
  const values = new Set(messages.map(({ value }) => String(value)));
  return [...values].map((value) => JSON.parse(value) as Record<string, string>);
}

test('a failing decoder stops only its partition, until it recovers or an operator sets the message aside', async () => {
  const until = join(folder, 'registry');
  const endless = aTrade(3, { fault: 'loops' });
  await write(0, aTrade(0), aTrade(1, { fault: 'throws', until }), aTrade(2), endless, aTrade(4));
  const relay = await firm.startRelay({ FILL_DECODER_TIMEOUT_MS: '500', SAMPLE_INTERVAL_MS: '200' });
  await waitFor('the error', () => /the registry is away.*add 0:1 to FILL_SET_ASIDE/.test(relay.log()));
  await waitFor('the lag', async () => (await relay.metric('tekil_fill_relay_lag_messages')) === 4);
  await write(1, aTrade(5), aTrade(6, { fault: 'throws', until }));
  await waitFor('the other partition', async () => (await relay.metric(STUCK, { partition: '1' })) === 1);

  writeFileSync(until, '');
  await waitFor('the busy loop', async () => (await relay.metric(STUCK, { partition: '0' })) === 3);
  await waitFor('the recovery', async () => (await relay.metric(STUCK, { partition: '1' })) === 0);
  await relay.stop();
  expect(await relay.exited).toBe(0);

  await firm.startRelay({ FILL_SET_ASIDE: '0:3' });
  await firm.awaitEnd();
  const reports = await relayed();
  expect(reports).toHaveLength(7);
  expect(reports.filter(({ executionId = '' }) => executionId < tradeId(5))).toMatchObject([
    ...[0, 1, 2].map((number) => ({ executionId: tradeId(number) })),
    {
      type: 'SET_ASIDE',
      source: 'DESK',
      fault: `message 0:3 of ${firm.topic}: an operator has named it in FILL_SET_ASIDE`,
      raw: endless,
    },
    { executionId: tradeId(4) },
  ]);
});

test('a partition begins at the start time, and loses no later message with an older time', async () => {
  const timestamp = String(Date.UTC(2019, 0));
  const fee = {
    accountId: 'acme',
    kind: 'FEE',
    movementId: 'f',
    currency: 'USD',
    amount: '-1',
    occurredAt: '2026-03-14T09:26:53Z',
  };
  await write(
    0,
    { value: aTrade(0, { fault: 'loops' }), timestamp },
    aTrade(1, { fee }),
    '{"event":"heartbeat"}',
  );
  const relay = await firm.startRelay();
  await firm.awaitEnd();
  await write(0, { value: aTrade(2), timestamp });
  await firm.awaitEnd();
  expect((await relayed()).map(({ executionId }) => executionId)).toEqual([1, 2].map(tradeId));
  for (const reason of ['before_start', 'heartbeat'])
    expect(await relay.metric('tekil_fill_relay_skips_total', { reason })).toBeGreaterThan(0);
  const [movement] = await topics.read(topics.names.movements, 1);
  expect(JSON.parse(String(movement?.value))).toEqual({ ...fee, source: 'DESK', revision: 1 });
  expect([movement?.key, movement?.headers?.['dated']].map(String)).toEqual(['acme', 'true']);
});

test('messages that Kafka deletes unread are reported, whether the relay is stuck or stopped', async () => {
  const deleteBefore = (offset: string) =>
    topics.admin.deleteTopicRecords({ topic: firm.topic, partitions: [{ partition: 0, offset }] });
  await write(0, aTrade(0, { fault: 'throws' }), aTrade(1), aTrade(2));
  const relay = await firm.startRelay();
  await waitFor('a retry', async () => (await relay.metric('tekil_fill_relay_retries_total')) > 1);
  await deleteBefore('2');
  await firm.awaitEnd();
  await relay.stop();

  await write(0, aTrade(3), aTrade(4));
  await deleteBefore('4');
  await firm.startRelay();
  await firm.awaitEnd();
  expect((await relayed()).map(({ fault, executionId }) => fault ?? executionId)).toEqual([
    `message 0:0 of ${firm.topic}: Kafka has deleted offsets 0 to 1 unread; import a statement to find their trades`,
    tradeId(2),
    expect.stringContaining('offsets 3 to 3'),
    tradeId(4),
  ]);
});

test.each(['stuck', 'idle'])(
  'a topic that is created again while the relay is %s is reported, and read',
  async (state) => {
    await write(0, aTrade(0), ...(state === 'stuck' ? [aTrade(1, { fault: 'throws' }), aTrade(2)] : []));
    const relay = await firm.startRelay();
    if (state === 'idle') await firm.awaitEnd();
    else await waitFor('a retry', async () => (await relay.metric('tekil_fill_relay_retries_total')) > 1);
    await topics.admin.deleteTopics({ topics: [firm.topic] });
    await waitFor('the new topic', () =>
      topics.admin.createTopics({ topics: [{ topic: firm.topic, numPartitions: 2 }] }).then(() => true),
    );
    await waitFor('the notice', async () => (await relayed()).length > 1);
    await waitFor('the end of the alert', async () => (await relay.metric(STUCK)) === 0);
    await waitFor('the next trade', () => write(0, aTrade(3)).then(() => true));
    await waitFor('its fill', async () => (await relayed()).at(-1)?.['executionId'] === tradeId(3));
    // A notice that is repeated in another minute has another text.
    const texts = (await relayed()).map(
      ({ fault, executionId }) => fault?.replace(/ at \S+Z/, '') ?? executionId,
    );
    expect([...new Set(texts)]).toEqual([
      tradeId(0),
      expect.stringMatching(/^message \d:\d .* deleted and created again.*import a statement/),
      tradeId(3),
    ]);
  },
);

test('a start in the future skips the history in silence, and reports what came after the first run', async () => {
  const FILL_START = new Date(Date.now() + 3 * 3_600_000).toISOString();
  await write(0, aTrade(0));
  const relay = await firm.startRelay({ FILL_START });
  for (const number of [1, 2]) await write(0, aTrade(number)).then(() => firm.awaitEnd());
  await relay.stop();
  await write(1, aTrade(3));
  await firm.startRelay({ FILL_START });
  await firm.awaitEnd();
  expect((await relayed()).map(({ fault }) => fault)).toEqual(
    ['0:1', '1:0'].map((position): unknown =>
      expect.stringMatching(`^message ${position} .*${FILL_START}.*new FILL_GROUP_ID`),
    ),
  );
});

test("the deletion of a partition's first message is reported, also if the group has lost its offsets", async () => {
  await (await firm.startRelay()).stop();
  await write(0, aTrade(0), aTrade(1));
  await topics.admin.deleteTopicRecords({ topic: firm.topic, partitions: [{ partition: 0, offset: '1' }] });
  await firm.startRelay();
  await firm.awaitEnd();
  await firm.startRelay({ FILL_GROUP_ID: firm.topic });
  await firm.awaitEnd(firm.topic);
  expect((await relayed()).map(({ fault, executionId }) => fault ?? executionId)).toEqual([
    expect.stringContaining('deleted offsets 0 to 0 unread'),
    tradeId(1),
    expect.stringContaining('deleted the offsets before 1'),
  ]);
});

test("messages that a reset of the group's offsets has skipped are relayed", async () => {
  await write(0, aTrade(0));
  const relay = await firm.startRelay();
  await firm.awaitEnd();
  await relay.stop();
  await write(0, aTrade(1));
  await write(1, aTrade(2));
  const partitions = await topics.admin.fetchTopicOffsets(firm.topic);
  await topics.admin.setOffsets({ groupId: firm.groupId, topic: firm.topic, partitions });
  await firm.awaitEnd();
  await firm.startRelay();
  await firm.awaitEnd();
  expect(new Set((await relayed()).map(({ executionId }) => executionId))).toEqual(
    new Set([0, 1, 2].map(tradeId)),
  );
});

test('try-decoder prints what the manual shows, and nothing publishes or creates a topic', async () => {
  const isOnPage = ({ place }: { readonly place: string }) => place.startsWith('docs/fill-relay.md');
  const { text, output } = documentedCommands().find(isOnPage)!;
  const tryDecoder = (...more: string[]) =>
    runTekil(registerTryDecoder, [...wordsOf(text).slice(2), '--topic', firm.topic, ...more]);
  await write(0, codeBlocks().filter(isOnPage)[1]!.text, '{"event":"heartbeat"}');
  const shown = await tryDecoder();
  for (const part of output.join('\n').split('…')) expect(shown.out).toContain(part);
  expect(shown.exitCode).toBe(0);
  expect((await tryDecoder('--start', '2020-01-01T00:00:00Z')).out).toBe(shown.out);
  expect((await tryDecoder('--start', '2099-01-01T00:00:00Z')).out).toContain('0:0  skipped  before_start');

  await write(1, aTrade(1, { px: null }), aTrade(2, { fault: 'throws' }));
  const faulty = await tryDecoder(
    '--limit',
    '2',
    '--json',
    '--decoder',
    join(__dirname, 'faulty-decoder.mjs'),
  );
  expect(JSON.parse(faulty.out)).toEqual([
    { position: '1:0', result: 'set_aside', reason: expect.stringContaining('price must be') as string },
    { position: '1:1', result: 'stuck', reason: 'Error: the registry is away' },
  ]);
  expect(faulty.exitCode).toBe(1);
  expect(await countMessages(topics.admin, topics.names.executions)).toBe(0);

  const mistyped = `${firm.topic}s`;
  await expect(tryDecoder('--topic', mistyped)).rejects.toThrow('is missing or not allowed');
  await expect(firm.startRelay({ FILL_TOPIC: mistyped })).rejects.toThrow('check FILL_TOPIC');
  expect(await topics.admin.listTopics()).not.toContain(mistyped);
});
