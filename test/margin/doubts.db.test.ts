import { removeSchedule, setSchedule } from '../../src/db/money/commission-schedules';
import { acceptGroup } from '../../src/db/order-groups/accept-group';
import { advanceDueGroup } from '../../src/db/order-groups/advance-group';
import { importInstruments } from '../../src/db/trading/instruments';
import { anInstrument, FULL, PROFIT } from '../money/funded-account';
import { TESTER } from '../support/author';
import { createTestDatabase, type TestDatabase } from '../support/test-database';
import { Market } from './market';

/** Moments in which the stored prices or orders would justify a closing order that is wrong. */

let database: TestDatabase;
let market: Market;
beforeAll(async () => {
  database = await createTestDatabase();
});
beforeEach(async () => {
  market = await Market.open(database.pool);
});
afterAll(() => database.drop());

const FIRST = 'close-out:EURUSD:1';

test("a schedule warns of margin accounts that can't convert its currency", async () => {
  await importInstruments(market.pool, [anInstrument('SMI', { ...PROFIT, quoteCurrency: 'CHF' })], TESTER);
  const { accountId } = await market.accountA();
  const notesFor = async (currency: string) =>
    (await setSchedule(market.pool, { accountId, minimum: '1', currency, reason: 'a test' }, 'ann')).notes;
  expect(await notesFor('CHF')).toEqual([
    expect.stringContaining('import an instrument that pairs CHF with USD'),
  ]);
  expect([await notesFor('JPY'), await notesFor('USD')]).toEqual([[], []]);
  await removeSchedule(market.pool, { accountId, reason: 'a test' }, 'ann');
});

test('the halt of a held share stops the close-out of another position', async () => {
  await importInstruments(market.pool, [anInstrument('SHARE', FULL)], TESTER);
  await market.sample({ SHARE: '100' });
  const account = await market.account('12000', { margin: null, closeOut: false });
  await account.trade('SHARE', '120', '100');
  await account.setRule({ margin: 'USD', closeOut: true });
  await account.trade('EURUSD', '200000', '1.1');
  await account.setRule({ symbol: 'SHARE', state: 'HALTED' });
  await market.hold({ SHARE: '25' });
  await market.closeOut();
  expect([await account.closingOrders(), (await account.margin()).obstacle]).toEqual([
    [],
    'trading in SHARE is halted',
  ]);
});

test('the pause after closing orders that have filled nothing counts from the last one', async () => {
  const account = await market.accountA();
  await market.hold({ EURUSD: '1.07' });
  const endEmpty = async (id: string) => {
    await market.closeOut();
    await account.report(id, 'CANCELLED');
    await account.report(id, 'STATUS', { orderStatus: 'CANCELLED' });
  };
  await endEmpty(FIRST);
  await account.age(30);
  await endEmpty('close-out:EURUSD:2');
  await market.closeOut();
  expect(await account.closingOrders()).toHaveLength(2);
});

test("a good sample counts also while the account's latest order is locked", async () => {
  const account = await market.accountA();
  await market.sample({ EURUSD: '1.07' });
  const other = await market.pool.connect();
  await other.query('begin');
  await other.query('select from orders where account_id = $1 for update', [account.accountId]);
  await market.sample({ EURUSD: '1.1' });
  await other.query('rollback');
  other.release();
  await market.sample({ EURUSD: '1.07' });
  await market.closeOut();
  expect([await account.closingOrders(), (await account.margin()).level]).toEqual([[], 'OK']);
});

test('an ended bracket that a late fill opens again places no stop under a claim', async () => {
  const account = await market.account('10000');
  const key = { accountId: account.accountId, groupId: 'g' };
  const entry = { type: 'limit', limitPrice: '1.1', timeInForce: 'gtc' } as const;
  const terms = {
    symbol: 'EURUSD',
    side: 'buy',
    quantity: '200000',
    stopLoss: { stopPrice: '1.06' },
  } as const;
  await acceptGroup({ ...market.parts, maxOpenGroups: 10 }, { ...key, ...terms, entry });
  await account.report('g:entry:1', 'EXPIRED', { cumulativeQuantity: '0' });
  await advanceDueGroup(market.parts, key);
  await account.report('g:entry:1', 'FILL', { quantity: '200000', price: '1.1' });
  await market.hold({ EURUSD: '1.07' });
  await market.closeOut();
  await advanceDueGroup(market.parts, key);
  await market.closeOut();
  expect([await account.closingOrders(), await account.cancelled()]).toEqual([[], []]);
  await advanceDueGroup(market.parts, key);
  expect(
    await account.list(`select id from orders where account_id = $1 and stop_price is not null`),
  ).toEqual([]);
  await market.closeOut();
  expect(await account.closingOrders()).toEqual([`${FIRST} sell 200000`]);
});
