import { storeReports } from '../../src/venues/kit/journal';
import { storeCommands } from '../../src/venues/kit/journal-commands';
import { anIdentifiedCommand } from '../support/venue-commands';
import { fill, filled, id, journal, outgoing, setup } from './report-journal';

const rewind = () =>
  journal.pool.query(`select setval('reports_number_seq', max(number), false) from reports`);

test('a report whose number is taken fails, and is tried again', async () => {
  const { report } = await setup();
  await report(fill('1', '3'));
  await rewind();
  await report(fill('2', '4'), fill('1', '3'));
  expect(await filled()).toBe('7');
  expect(await outgoing('FILL')).toHaveLength(2);
  await rewind();
  await expect(storeReports(journal.pool, [{ orderId: id, digest: 'new' }], [], undefined)).rejects.toThrow(
    'reports_pkey',
  );
});

test("a command is no duplicate because it has the id of another order's", async () => {
  const store = (clientOrderId: string) =>
    storeCommands(journal.pool, [
      { command: { ...anIdentifiedCommand(), clientOrderId }, state: 'waiting', isForeign: false },
    ]);
  expect(await store('one')).toEqual(new Set([id]));
  expect(await store('one')).toEqual(new Set());
  await expect(store('other')).rejects.toThrow('orders_pkey');
});
