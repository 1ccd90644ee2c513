import { acceptClose, findCloseOutcome } from '../../src/db/closes/accept-close';
import { advanceClose } from '../../src/db/closes/advance-close';
import { planCloseOuts, planCloses } from '../../src/services/tasks/order-groups';
import { createTestDatabase, type TestDatabase } from '../support/test-database';
import { ClosingDesk, EUR, openTwinMarket, WHOLE } from './closing-desk';

let database: TestDatabase;
beforeAll(async () => {
  database = await createTestDatabase();
});
afterAll(() => database.drop());

/** An account with 200,000 EURUSD and 10,000 GBPUSD, and a close that isn't sent yet. */
async function open(terms: object) {
  const market = await openTwinMarket(database.pool);
  const account = await market.account('10000');
  await account.trade('EURUSD', '200000', '1.1');
  await account.trade('GBPUSD', '10000', '1.1');
  const desk = new ClosingDesk(market, account);
  const parts = { ...market.parts, rules: { ...market.parts.rules, answerTimeoutMs: 3_600_000 } };
  const request = { accountId: account.accountId, closeId: 'c', symbol: 'EURUSD', ...terms };
  const send = (change = {}) => acceptClose(parts, { ...request, ...change }, { keyId: 'k', requestId: '1' });
  const round = () => advanceClose(parts, request).then(() => findCloseOutcome(database.pool, request));
  return { market, desk, send, round };
}

/** The same, once the close of all EURUSD has cancelled a plain stop. */
async function setup() {
  const { market, desk, send, round } = await open({ cancelOrders: true });
  await desk.rest('stop', '200000', { stopPrice: '1' });
  expect(await send({ closeId: 'first', cancelOrders: false })).toMatchObject({
    body: { inTheWay: ['stop'] },
  });
  await send();
  await round();
  return { market, desk, send, round };
}

test('a close-out that begins before the sale takes over, and the position is sold once', async () => {
  const { market, desk, send, round } = await setup();
  await market.hold({ EURUSD: '1.07' });
  await desk.round();
  await desk.confirmCancel('stop');
  expect(await round()).toMatchObject({ body: { status: 'INCOMPLETE', orders: [], cancelled: ['stop'] } });
  expect(await send({ closeId: 'again' })).toMatchObject({ body: { code: 'REDUCE_ONLY' } });
  expect(await desk.round()).toEqual([WHOLE]);
});

test('a close-out counts the sale of a close, and takes no other holding', async () => {
  const { market, desk, round } = await setup();
  await desk.confirmCancel('stop');
  expect(await round()).toMatchObject({ body: { orders: [{ quantity: '200000' }] } });
  await desk.account.list(`update orders set accepted_at = now() - interval '1 min' where account_id = $1`);
  await market.hold({ EURUSD: '1.07' });
  expect([await desk.round(), await desk.laterRound(), await desk.claims()]).toEqual([[], [], []]);
});

test.each([
  ['GBPUSD', WHOLE],
  ['EURUSD', `${EUR} sell 199000`],
])('an unanswered sale of a little %s holds up no close-out', async (symbol, closing) => {
  const { market, desk, send, round } = await open({ symbol, quantity: '1000' });
  await send();
  expect(await round()).toMatchObject({ body: { orders: [{ quantity: '1000' }] } });
  await market.hold({ EURUSD: '1.07' });
  await desk.round();
  await desk.account.list(`update orders set accepted_at = now() where account_id = $1`);
  expect(await desk.laterRound()).toEqual([closing]);
});

test('a close-out waits for no heartbeat and no close, and a close for no close-out', async () => {
  const { market, desk, send } = await open({});
  const { accountId } = await market.accountA('100000');
  await database.pool.query(`insert into booking_heartbeats values ('main', '-infinity')`);
  await market.hold({ EURUSD: '1.07' });
  await send({ accountId });
  await planCloses(market.parts, () => undefined);
  expect(await send({ accountId })).toMatchObject({ body: { orders: [{ clientOrderId: 'close:c:1' }] } });
  expect(await desk.account.closingOrders()).toEqual([]);
  await planCloseOuts(market.parts, () => undefined);
  expect(await desk.account.closingOrders()).toHaveLength(1);
  await database.pool.query('delete from booking_heartbeats');
});
