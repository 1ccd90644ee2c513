import { storeReports } from '../../src/venues/kit/journal';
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
