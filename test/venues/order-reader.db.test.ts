import { once } from 'node:events';
import { createOrderReader } from '../../src/venues/kit/order-reader';
import { anIdentifiedCommand } from './venue-commands';
import { id, journal, NEW, setup } from './report-journal';

const { id: questionId } = anIdentifiedCommand({ command: 'STATUS_REQUEST' });

afterEach(() => jest.restoreAllMocks());

test('a burst of readers shares a statement for each 200 ids, and each gets its own order', async () => {
  await (await setup()).writer.stop();
  const { historyOf } = createOrderReader(journal.pool);
  const query = jest.spyOn(journal.pool, 'query');
  const unknown = Array.from({ length: 399 }, (_, index) => `other-${index}`);
  const histories = await Promise.all([id, ...unknown, questionId].map((each) => historyOf(each)));
  expect(histories.map(({ commands }) => commands.length)).toEqual([2, ...unknown.map(() => 0), 2]);
  expect(query).toHaveBeenCalledTimes(3);
});

test('a reader never shares a statement that began before its call', async () => {
  await (await setup()).writer.stop();
  const { historyOf } = createOrderReader(journal.pool);
  const query = jest.spyOn(journal.pool, 'query');
  const first = historyOf(id);
  await once(journal.pool, 'acquire');
  await Promise.all([first, historyOf(id)]);
  expect(query).toHaveBeenCalledTimes(2);
});

test("the first known id names the order, and then the venue's own", async () => {
  await (await setup()).report({ ...NEW, venueOrderId: 'V-1' });
  const { findOrder } = createOrderReader(journal.pool);
  const found = [findOrder(['other', questionId, id]), findOrder([], 'V-1'), findOrder(['other'])];
  expect((await Promise.all(found)).map((order) => order?.id)).toEqual([questionId, id, undefined]);
});

test('an id that PostgreSQL refuses fails only its own reader', async () => {
  await (await setup()).writer.stop();
  const query = journal.pool.query.bind(journal.pool);
  // As a database would whose encoding lacks the character.
  const refusing = (statement: { text: string; values: string[][] }) =>
    query(statement.values[0]!.includes('€') ? { text: `select convert_to('€', 'LATIN1')` } : statement);
  const { historyOf } = createOrderReader({ query: refusing } as never);
  const results = await Promise.allSettled([historyOf('€'), historyOf(id)]);
  expect(results.map(({ status }) => status)).toEqual(['rejected', 'fulfilled']);
});
