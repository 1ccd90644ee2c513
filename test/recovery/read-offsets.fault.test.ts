// runs: every-landing, waiting
import { listOpenGaps, readOffsetsOf, type ReadOffsets } from '../../src/db/recovery/read-offsets';
import { startMovementConsumer } from '../../src/fill-bridge/movement-consumer';
import { connectBroker } from '../../src/kafka/internals/brokers';
import { countMessages, fetchClusterId } from '../../src/kafka/topic-reader';
import { movementFeedOf } from '../../src/kafka/topics';
import { createMetrics } from '../../src/platform/metrics';
import { BooksGuard } from '../../src/recovery/books-guard';
import { lossChecks, startLossSampling } from '../../src/recovery/loss-sampling';
import { recover } from '../../src/recovery/recovery';
import { connectMovementPorts } from '../../src/services/fill-bridge';
import {
  newGroupId,
  RecordingDelivery,
  startFillBridge,
  type FillBridgeParts,
} from '../executions/fill-bridge';
import { anAcceptedOrder, anExecutionOf } from '../support/orders';
import { waitFor } from '../support/wait-for';
import { findState, lifecycle, logger, makeBackup, parts, pool, publish, send, topics } from './stores';

async function setup() {
  const order = await anAcceptedOrder(pool);
  const delivery = new RecordingDelivery();
  delivery.before = (batch) => parts.delivery.deliver(batch).then(() => undefined);
  const aFill = (executionId: string) => anExecutionOf(order, 'FILL', { executionId, quantity: '1' });
  const fill = (...ids: string[]) => topics.publishEvents(ids.map(aFill));
  const start = async (change: Partial<FillBridgeParts> = {}) => {
    const bridge = await startFillBridge({ topics, pool, delivery, groupId: feed().groupId, ...change });
    lifecycle.started('fill-bridge', () => bridge.stop());
    return bridge;
  };
  await fill('a');
  const bridge = await start();
  await untilStored(1);
  return { delivery, fill, start, bridge };
}

const feed = () => parts.executionFeeds[0]!;

async function storedOffset(topic = feed().topic): Promise<number | undefined> {
  const clusterId = await fetchClusterId(topics.admin);
  return (await readOffsetsOf(pool, 'complete').find({ clusterId, topic })).get(0);
}

const untilStored = (offset: number, topic?: string) =>
  waitFor(`offset ${offset} to be stored`, async () => (await storedOffset(topic)) === offset);

async function skipToEnd({ topic, groupId } = feed()): Promise<void> {
  const offset = String(await countMessages(topics.admin, topic));
  // `setOffsets` of kafkajs takes five seconds.
  const broker = await connectBroker(topics.kafka, new AbortController().signal);
  const offsets = [{ topic, partitions: [{ partition: 0, offset }] }];
  await broker.offsetCommit({ groupId, groupGenerationId: -1, memberId: '', topics: offsets });
  await broker.disconnect();
}

async function deleteBefore(offset: string, topic = feed().topic): Promise<void> {
  await topics.admin.fetchTopicOffsets(topic);
  await topics.admin.deleteTopicRecords({ topic, partitions: [{ partition: 0, offset }] });
}

const bookedFills = async () => (await pool.query('select from fills')).rowCount;

test('fills that a reset of the offsets has skipped are booked, with or without a later one', async () => {
  const { delivery, fill, start, bridge } = await setup();
  await bridge.stop();
  await fill('b', 'c', 'd', 'e').then(() => skipToEnd());
  const second = await start();
  await untilStored(5);
  await second.stop();
  await fill('f').then(() => skipToEnd());
  await fill('g');
  await start();
  await untilStored(7);
  expect(delivery.executionIds().toSorted().join('')).toBe('abcdefg');
  expect(await lossChecks(parts).kafka()).toBe(false);
});

test('fills go on while offsets cannot be stored, and do not hide the skipped ones before them', async () => {
  const { delivery, fill, start, bridge } = await setup();
  await bridge.stop();
  await fill('b').then(() => skipToEnd());
  const fail = () => Promise.reject(new Error('permission denied'));
  const offsets: ReadOffsets = { find: fail, pass: fail, recordGaps: fail };
  await start({ offsets });
  await fill('c');
  await waitFor('the later fill', () => delivery.executionIds().includes('c'));
  Object.assign(offsets, readOffsetsOf(pool, 'complete'));
  await untilStored(3);
  expect(delivery.executionIds()).toEqual(['a', 'c', 'b']);
});

test('fills that were deleted unread are a loss until a recovery, and the others are booked', async () => {
  const { delivery, fill, start, bridge } = await setup();
  await bridge.stop();
  await fill('b', 'c', 'd').then(() => deleteBefore('3'));
  await start();
  await untilStored(4);
  expect([delivery.executionIds(), await lossChecks(parts).kafka()]).toEqual([['a', 'd'], true]);
  await publish();
  const [metrics, stores] = [createMetrics(), { ...parts, logger }];
  startLossSampling(lifecycle, { ...stores, metrics, guard: new BooksGuard(stores), intervalMs: 60_000 });
  const { value } = await waitFor('the sample', async () =>
    (await metrics.lostData.get()).values.find(({ labels }) => labels.store === 'kafka'),
  );
  expect([value, await findState()]).toEqual([1, 'complete']);
  for (const isDryRun of [true, false]) {
    expect(await recover(parts, { isDryRun })).toEqual([
      expect.stringContaining('offsets 1 to 2 were deleted'),
    ]);
    expect(await lossChecks(parts).kafka()).toBe(isDryRun);
  }
});

test('deleting what was read, a new group and the offsets of another cluster are no gap', async () => {
  const { delivery, fill, start, bridge } = await setup();
  await bridge.stop();
  await deleteBefore('1');
  await fill('b');
  const groupId = newGroupId();
  const second = await start({ groupId });
  await untilStored(2);
  await second.stop();
  await pool.query(`update read_offsets set cluster_id = 'before the move', next_offset = 900`);
  await start({ groupId });
  await untilStored(2);
  expect([delivery.executionIds(), await listOpenGaps(pool)]).toEqual([['a', 'b'], []]);
});

test('a partition that has lost its end is a gap, unless a recovery has seen it first', async () => {
  const { bridge } = await setup();
  const loseEnd = () => pool.query('update read_offsets set next_offset = 9');
  await loseEnd();
  await untilStored(1);
  expect(await listOpenGaps(pool)).toMatchObject([{ next: 9, low: 0 }]);
  await bridge.stop();
  await loseEnd();
  expect([await recover(parts), await listOpenGaps(pool), await storedOffset()]).toEqual([[], [], 1]);
});

test('after a restore only the recovery goes back, also to a fill that was waiting long before the backup', async () => {
  const { delivery, fill, start, bridge } = await setup();
  await bridge.stop();
  expect(await findState()).toBe('complete');
  await fill('b');
  const restore = await makeBackup();
  const second = await start();
  await untilStored(2);
  await second.stop();
  await restore();
  const third = await start();
  await fill('c');
  await waitFor('the new fill', () => delivery.executionIds().includes('c'));
  await third.stop();
  expect(await bookedFills()).toBe(2);
  // By their times, the recovery would read none of the fills.
  await pool.query('update event_publication set recovery_from = now()');
  expect([await recover(parts), await bookedFills(), await storedOffset()]).toEqual([[], 3, 3]);
});

test('skipped movements are read, and deleted ones are a gap', async () => {
  const movements = movementFeedOf(feed());
  const { topic } = movements;
  const readUntil = async (offset: number): Promise<void> => {
    const limits = { parallelOrders: 1, maxBackoffMs: 400, timings: { fetchWaitMs: 100 } };
    const options = { ...movements, ...limits, offsets: readOffsetsOf(pool, 'complete') };
    const consumer = startMovementConsumer(
      topics.kafka,
      connectMovementPorts(pool),
      options,
      createMetrics(),
      logger,
    );
    lifecycle.started('movements', consumer.stop);
    await untilStored(offset, topic);
    await consumer.stop();
  };
  await readUntil(0);
  await send(topic, 'deleted', 'skipped');
  await skipToEnd(movements);
  await deleteBefore('1', topic);
  await readUntil(2);
  expect((await pool.query('select payload from quarantined_events')).rows).toEqual([{ payload: 'skipped' }]);
  expect(await listOpenGaps(pool)).toEqual([{ topic, partition: 0, next: 0, low: 1 }]);
});
