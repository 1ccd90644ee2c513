import { findPublicationState, recordChecked } from '../../src/db/books';
import { storeReplacement } from '../../src/db/orders/replacements';
import { changeVenue, recordVenueHealth } from '../../src/db/venues/venues';
import { api, BRACKET, setGate, setup as openAccount } from '../order-groups/played-venues';
import { anOrder } from '../support/http-api';
import { aClosedVerdict } from '../support/quote-source';

const RESTING = { symbol: 'ACME', type: 'limit', limitPrice: '100', timeInForce: 'gtc', quantity: '10' };
const REDUCING = { ...RESTING, side: 'sell', timeInForce: 'ioc', quantity: '60', reduceOnly: true };

async function setup() {
  const world = await openAccount();
  const place = async (terms: object): Promise<string> => {
    const order = anOrder(terms);
    expect((await world.client.submit(order)).status).toBe(201);
    return order.clientOrderId;
  };
  let count = 0;
  /** Returns the code of the refusal, or the status of the replacement. */
  const replace = async (id: string, change: object): Promise<unknown> => {
    count += 1;
    const { json } = await world.post(`/v1/orders/${id}/replace`, { replaceId: `r${count}`, ...change });
    return json['code'] ?? json['status'];
  };
  return { ...world, place, replace };
}

type World = Awaited<ReturnType<typeof setup>>;

describe('a reduceOnly sale of 60 out of 100', () => {
  test.each<[string, number, (world: World, id: string) => Promise<unknown>]>([
    ['before its acknowledgement', 100, () => Promise.resolve()],
    ['at the venue', 100, ({ report }, id) => report(id, 'NEW')],
    ['after a partial fill', 100, ({ report }, id) => report(id, 'FILL', { quantity: '20' })],
    ['beside another sale of 30', 70, ({ place }) => place({ ...RESTING, side: 'sell', quantity: '30' })],
    [
      'beside a sale of 10 with a pending replacement by 25',
      75,
      async ({ place, replace }) => replace(await place({ ...RESTING, side: 'sell' }), { quantity: '25' }),
    ],
  ])('%s grows to %d at most', async (_, most, prepare) => {
    const world = await setup();
    await world.hold(100);
    const id = await world.place(REDUCING);
    await prepare(world, id);
    expect(await world.replace(id, { quantity: String(most + 1) })).toBe('REPLACE_REFUSED');
    expect(await world.replace(id, { quantity: String(most) })).toBe('PENDING');
  });

  test('shrinks although its position is gone', async () => {
    const { hold, place, replace } = await setup();
    await hold(100);
    const id = await place(REDUCING);
    await hold(-100);
    expect(await replace(id, { quantity: '50' })).toBe('PENDING');
  });
});

const setVenue = (change: object) => changeVenue(api.pool, 'main', { ...change, reason: 'a test' }, 'ann');

describe('what refuses a new order refuses a larger one, and no smaller one', () => {
  test.each<[string, (world: World) => unknown]>([
    [
      'a closed quote gate',
      () => {
        api.workflows.gate = aClosedVerdict('ACME');
        setGate(api.workflows.gate);
      },
    ],
    ['a halt', ({ account }) => account.setRule({ state: 'HALTED' })],
    ['the state REDUCE_ONLY', ({ account }) => account.setRule({ state: 'REDUCE_ONLY' })],
    ['a halted venue', () => setVenue({ state: 'HALTED' })],
    ['a venue that only reduces', () => setVenue({ state: 'REDUCE_ONLY' })],
    ['a venue that is down', () => recordVenueHealth(api.pool, 'main', false)],
    ['a venue that is not listed', ({ account }) => account.setRule({ venues: ['b'] })],
    ['maxOrderQuantity', ({ account }) => account.setRule({ maxOrderQuantity: '4' })],
    ['maxOrderValue', ({ account }) => account.setRule({ maxOrderValue: '400' })],
    ['maxPosition', ({ account }) => account.setRule({ maxPosition: '4' })],
    ['maxOpenQuantity', ({ account }) => account.setRule({ maxOpenQuantity: '4' })],
    ['the cash check', ({ account }) => account.setRule({ funds: 'cash' })],
    ['the margin check', ({ account }) => account.setRule({ margin: 'USD', closeOut: false })],
  ])('%s', async (_, restrict) => {
    const world = await setup();
    const id = await world.place(RESTING);
    await world.submit(BRACKET);
    await restrict(world);
    expect({
      quantity: await world.replace(id, { quantity: '20' }),
      price: await world.replace(id, { limitPrice: '101' }),
      entry: await world.replace('g:entry:1', { limitPrice: '101' }),
      smaller: await world.replace(id, { quantity: '5' }),
    }).toEqual({
      ...{ quantity: 'REPLACE_REFUSED', price: 'REPLACE_REFUSED', entry: 'REPLACE_REFUSED' },
      smaller: 'PENDING',
    });
  });

  test('an expireAt that has passed', async () => {
    const { place, replace } = await setup();
    const id = await place({ ...RESTING, timeInForce: 'gtd', expireAt: '2999-01-01T00:00:00Z' });
    await api.pool.query('update orders set expire_at = now() where client_order_id = $1', [id]);
    expect(await replace(id, { quantity: '20' })).toBe('REPLACE_REFUSED');
    expect(await replace(id, { quantity: '5' })).toBe('PENDING');
  });

  test("a venue that would not take the stop of a bracket's entry", async () => {
    const { submit, replace } = await setup();
    await submit(BRACKET);
    await setVenue({ stopOrders: false });
    const answer = await replace('g:entry:1', { limitPrice: '101' });
    await setVenue({ stopOrders: true });
    expect(answer).toBe('REPLACE_REFUSED');
  });
});

test('an entry passes its stop loss only after that was moved away', async () => {
  const { submit, report, settle, replace } = await setup();
  await submit(BRACKET);
  await report('g:entry:1', 'FILL', { quantity: '40' });
  await settle();
  expect(await replace('g:entry:1', { limitPrice: '90' })).toBe('REPLACE_REFUSED');
  await replace('g:sl:1', { stopPrice: '85' });
  await settle();
  expect(await replace('g:entry:1', { limitPrice: '90' })).toBe('PENDING');
});

describe('a request that has waited in its workflow', () => {
  async function waited(minutes: number) {
    const { accountId, account, place } = await setup();
    const key = { accountId, clientOrderId: await place(RESTING) };
    const receivedAt = new Date(Date.now() - minutes * 60_000).toISOString();
    const sentBy = { keyId: 'k', requestId: 'r', receivedAt };
    return (quantity: string) =>
      storeReplacement(api.pool, { ...key, replaceId: quantity, quantity, sentBy }, account.quote);
  }

  test('for minutes only shrinks its order', async () => {
    const store = await waited(5);
    expect([await store('20'), await store('5')]).toMatchObject([
      { status: 'REFUSED' },
      { status: 'PENDING' },
    ]);
  });

  test('while the database was restored is not judged by rules that may lack a halt', async () => {
    const store = await waited(0);
    await api.pool.query(`update event_publication set checked_database = 'another'`);
    const unchecked = await store('20');
    await recordChecked(api.pool, (await findPublicationState(api.pool)).database);
    expect([unchecked, await store('20')]).toMatchObject(['busy', { status: 'PENDING' }]);
  });
});
