import { Client } from 'pg';
import { advanceCloseOut } from '../../src/db/margin/close-out';
import { advanceDueGroup } from '../../src/db/order-groups/advance-group';
import { numberEvents, publishNextEvents } from '../../src/db/orders/event-stream';
import { ClosingDesk, WHOLE } from '../margin/closing-desk';
import { Market } from '../margin/market';
import { createTestDatabase, type TestDatabase } from '../support/test-database';

/** docs/scaling.md calculates its ceilings from these numbers. */

let database: TestDatabase;
let market: Market;
beforeAll(async () => {
  database = await createTestDatabase();
});
beforeEach(async () => {
  market = await Market.open(database.pool);
});
afterAll(() => database.drop());

/** A statement that is sent before an earlier one is answered shares its round trip. */
async function roundTripsOf(work: () => Promise<unknown>): Promise<number> {
  const query = Reflect.get(Client.prototype, 'query') as (
    ...args: unknown[]
  ) => Promise<unknown> | undefined;
  let answered = 0;
  function counting(this: Client, ...args: unknown[]): unknown {
    const number = answered + 1;
    // A pool passes a callback.
    return Promise.resolve(query.apply(this, args)).finally(() => {
      answered = Math.max(answered, number);
    });
  }
  const spy = jest.spyOn(Client.prototype, 'query').mockImplementation(counting);
  try {
    await work();
    return answered;
  } finally {
    spy.mockRestore();
  }
}

test('a bracket of a margin account and its stop loss need no further round trip', async () => {
  const account = await market.accountA();
  const desk = new ClosingDesk(market, account);
  const entry = { type: 'market', timeInForce: 'gtc' } as const;
  const accept = () => desk.group({ quantity: '1000', entry, stopLoss: { stopPrice: '1.06' } });
  expect(await roundTripsOf(accept)).toBe(14);
  await account.report('g:entry:1', 'FILL', { quantity: '1000', price: '1.1' });
  const plan = () => advanceDueGroup(market.parts, { accountId: account.accountId, groupId: 'g' });
  expect(await roundTripsOf(plan)).toBe(13);
  expect(await desk.planGroup()).toContain('g:sl:1 1000');
});

test('a closing order and a batch of events need no further round trip', async () => {
  const account = await market.accountA();
  await market.hold({ EURUSD: '1.07' });
  const close = () => advanceCloseOut(market.parts, account.accountId, ['EURUSD']);
  expect(await roundTripsOf(close)).toBe(11);
  expect(await account.closingOrders()).toEqual([WHOLE]);
  const publish = async () => {
    await numberEvents(market.pool);
    await publishNextEvents(market.pool, 500, (events) => Promise.resolve(events.length));
  };
  expect(await roundTripsOf(publish)).toBe(6);
});

test('a batch of events needs no statement to be planned again', async () => {
  await market.accountA();
  await numberEvents(market.pool);
  const query = jest.spyOn(Client.prototype, 'query');
  const published = await publishNextEvents(market.pool, 500, (events) => Promise.resolve(events.length));
  const statements = query.mock.calls.map(([each]) => each as string | { name?: string });
  query.mockRestore();
  expect(published).toBeGreaterThan(0);
  expect(statements.filter((each) => typeof each !== 'string' && each.name === undefined)).toEqual([]);
});
