// runs: every-landing
import { findDayReport } from '../../src/db/reconciliation/day-reports';
import { findPublicationState, recordChecked } from '../../src/db/books';
import { at, Broker, MON, tradingDayEnd } from '../nights/broker';
import { confirmAll, lose, pool } from './stores';

test('after a restore, only the statement that a corrected price has changed says so', async () => {
  const broker = new Broker(pool);
  const completeBooks = async () => recordChecked(pool, (await findPublicationState(pool)).database);
  await completeBooks();
  await broker.setTerms();
  const [changed, same] = [await broker.client(), await broker.client()];
  await changed.trade('US500', '10', '5000', at(MON));
  await same.trade('EURUSD', '100000', '1.1', at(MON));
  await broker.endDay(MON, { US500: '5000', EURUSD: '1.1' });
  await lose(async () => {
    await changed.close(MON);
    await same.close(MON);
    await broker.givePrices(MON, { US500: '5500' });
  });
  await completeBooks();
  await confirmAll();
  const [replaced, repeated] = await Promise.all(
    [changed, same].map(({ accountId }) => findDayReport(pool, { accountId, day: MON }, tradingDayEnd)),
  );
  expect(replaced).toMatchObject({ positions: [{ closingPrice: '5500' }], replaces: [{ day: MON }] });
  expect(repeated).toMatchObject({ closed: { by: 'tester' }, balances: [{ swaps: '-7.2' }] });
  expect(repeated).not.toHaveProperty('replaces');
});
