import { randomUUID } from 'node:crypto';
import { findPublicationState, recordChecked } from '../../src/db/books';
import { readOffsetsOf, type ClusterTopic } from '../../src/db/recovery/read-offsets';
import { createTestDatabase, type TestDatabase } from '../support/test-database';

let database: TestDatabase;
beforeAll(async () => {
  database = await createTestDatabase();
  await recordChecked(database.pool, (await findPublicationState(database.pool)).database);
});
afterAll(() => database.drop());

/** A topic whose partition 0 has been read up to offset 10. */
async function setup() {
  const offsets = readOffsetsOf(database.pool, 'complete');
  const topic = { clusterId: randomUUID(), topic: randomUUID() };
  await offsets.pass(topic, { partition: 0, from: 0, end: 10 });
  const stored = async (of: ClusterTopic = topic) => Object.fromEntries(await offsets.find(of));
  return { offsets, topic, stored };
}

test.each([
  [10, 15, 15],
  [5, 15, 15],
  [11, 15, 10],
  [0, 5, 10],
])('after offset 10, a read from %i to %i leaves the offset %i', async (from, end, next) => {
  const { offsets, topic, stored } = await setup();
  await offsets.pass(topic, { partition: 0, from, end });
  expect(await stored()).toEqual({ 0: next });
});

test('a mirror and another topic have their own offsets', async () => {
  const { topic, stored } = await setup();
  expect(await stored({ ...topic, clusterId: 'mirror' })).toEqual({});
  expect(await stored({ ...topic, topic: 'other' })).toEqual({});
});

test.each([
  [11, 20, true],
  [2, 9, true],
  [10, 20, false],
  [2, 10, false],
])('a partition that keeps %i to %i has a gap at offset 10: %s', async (from, end, hasGap) => {
  const { offsets, topic, stored } = await setup();
  const gaps = await offsets.recordGaps(topic, await offsets.find(topic), [{ partition: 0, from, end }]);
  expect(gaps).toEqual(hasGap ? [{ topic: topic.topic, partition: 0, next: 10, low: from }] : []);
  expect(await stored()).toEqual({ 0: hasGap ? from : 10 });
});

test('a gap moves no offset of another partition, topic or cluster', async () => {
  const { offsets, topic, stored } = await setup();
  const others = [
    { ...topic, clusterId: randomUUID() },
    { ...topic, topic: randomUUID() },
  ];
  for (const other of others) await offsets.pass(other, { partition: 0, from: 0, end: 10 });
  await offsets.pass(topic, { partition: 1, from: 0, end: 10 });
  await offsets.recordGaps(topic, await offsets.find(topic), [{ partition: 0, from: 15, end: 20 }]);
  expect(await stored()).toEqual({ 0: 15, 1: 10 });
  for (const other of others) expect(await stored(other)).toEqual({ 0: 10 });
});

test('no gap is recorded for an offset that has moved meanwhile', async () => {
  const { offsets, topic, stored } = await setup();
  const earlier = await offsets.find(topic);
  await offsets.pass(topic, { partition: 0, from: 10, end: 18 });
  expect(await offsets.recordGaps(topic, earlier, [{ partition: 0, from: 15, end: 20 }])).toEqual([]);
  expect(await stored()).toEqual({ 0: 18 });
});
