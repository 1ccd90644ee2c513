import { storeClientsCancel, sweepMassCancel } from '../../src/db/orders/mass-cancels';
import { ClosingDesk, openTwinMarket } from '../margin/closing-desk';
import { createTestDatabase, type TestDatabase } from '../support/test-database';
import { readTrace, startTrace } from './checker/trace';

let database: TestDatabase;
beforeAll(async () => {
  database = await createTestDatabase();
  await startTrace(database.pool);
});
afterAll(() => database.drop());

test('the books of the checker say whether a close-out was the last to ask for a cancel', async () => {
  const { pool } = database;
  const market = await openTwinMarket(pool);
  const account = await market.account('10000');
  const { accountId } = account;
  const desk = new ClosingDesk(market, account);
  const stop = async () => (await readTrace(pool)).present[0]!.orders.find(({ id }) => id === 'stop');
  await account.trade('EURUSD', '200000', '1.1');
  await desk.rest('stop', '200000', { stopPrice: '1.05' });
  expect(await stop()).toMatchObject({ hasCancel: false, hasCloseOutCancel: false });

  await market.hold({ EURUSD: '1.07' });
  await desk.round();
  expect(await stop()).toMatchObject({ hasCancel: true, hasCloseOutCancel: true });

  await account.report('stop', 'CANCEL_REJECTED');
  await market.hold({ EURUSD: '1.1' });
  await desk.round();
  await sweepMassCancel(
    pool,
    await storeClientsCancel(pool, 'all', { accountId }, { keyId: 'client', requestId: 'all' }),
  );
  expect(await stop()).toMatchObject({ hasCancel: true, hasCloseOutCancel: false });
});
