import { listStopVenues } from '../../src/db/closes/admission';
import type { OrderRequest } from '../../src/domain/order';
import { Closing, setBooking } from './closing';
import { Desk } from './desk';
import { api, BRACKET } from './played-venues';

/** Which other orders a close cancels, waits for, or leaves room for. */

const OFFER = { symbol: 'ACME', side: 'sell', type: 'limit', limitPrice: '94', timeInForce: 'gtc' } as const;
const STOP = { ...OFFER, stopPrice: '95' } as const;

afterEach(() => api.pool.query('delete from position_closes; delete from booking_heartbeats'));

/** Long 100 at `main`, without exits. */
async function setup(): Promise<Desk> {
  const desk = await Desk.open();
  await desk.tekil.hold(100);
  return desk;
}

async function listCancels({ tekil }: Desk): Promise<string[]> {
  const { rows } = await api.pool.query<{ id: string }>(
    'select client_order_id as "id" from orders where account_id = $1 and cancel_requested_at is not null order by 1',
    [tekil.accountId],
  );
  return rows.map(({ id }) => id);
}

/** Buys another symbol, and sends a close of it. */
async function closeLots({ tekil }: Desk): Promise<void> {
  await tekil.account.trade('main', 10, { symbol: 'LOTS', price: '100' });
  expect((await tekil.post('/v1/positions/LOTS/close', { closeId: 'lots' })).json).toMatchObject({
    status: 'OPEN',
  });
}

describe('a new close takes a stop away', () => {
  const venuesOf = ({ tekil }: Desk, change: object = {}) =>
    listStopVenues(api.pool, { accountId: tekil.accountId, closeId: 'new', symbol: 'ACME', ...change });

  test('only at its own symbol and venue, and if the stop does not fit into what stays', async () => {
    const desk = await setup();
    await desk.tekil.account.accepted({ ...STOP, quantity: '50' });
    await desk.tekil.account.trade('main', 10, { symbol: 'LOTS', price: '100' });
    expect(await venuesOf(desk, { quantity: '51' })).toEqual(['main']);
    expect(await venuesOf(desk, { quantity: '50' })).toEqual([]);
    expect(await venuesOf(desk, { venue: 'b' })).toEqual([]);
    expect(await venuesOf(desk, { symbol: 'LOTS' })).toEqual([]);
  });

  test('not if the stop adds to the position', async () => {
    const desk = await setup();
    await desk.tekil.account.accepted({
      ...STOP,
      side: 'buy',
      quantity: '50',
      stopPrice: '105',
      limitPrice: '106',
    });
    expect(await venuesOf(desk)).toEqual([]);
  });

  test('also after an earlier close, and during that of another symbol', async () => {
    const desk = await setup();
    await new Closing(desk, { quantity: '10' }).finish();
    await closeLots(desk);
    await desk.tekil.account.accepted({ ...STOP, quantity: '90' });
    expect(await venuesOf(desk)).toEqual(['main']);
  });

  test('also if its bracket has yet to place it', async () => {
    const desk = await Desk.open();
    await desk.submit(BRACKET);
    await desk.fill('g:entry:1');
    expect(await venuesOf(desk)).toEqual(['main']);
  });

  test('not if a younger bracket without a stop gives way', async () => {
    const [other, desk] = [await Desk.open(), await Desk.open()];
    await other.enter(BRACKET);
    await desk.enter(BRACKET);
    await desk.enter({ ...BRACKET, groupId: 'h', quantity: '50', stopLoss: undefined });
    expect(await venuesOf(desk, { quantity: '50' })).toEqual([]);
    expect(await venuesOf(desk, { quantity: '51' })).toEqual(['main']);
    expect(await venuesOf(desk)).toEqual(['main']);
  });
});

describe('cancelOrders', () => {
  test.each<[string, (desk: Desk, closing: Closing) => Promise<unknown>]>([
    ['trading is halted', (desk) => desk.tekil.account.setRule({ state: 'HALTED' })],
    [
      'the time is over and another order has closed the position',
      (desk, closing) => desk.trade('sold', -100).then(() => closing.passDeadline()),
    ],
  ])('cancels nothing if, before the first round, %s', async (_, interfere) => {
    const desk = await setup();
    await desk.order('offer', -10);
    const closing = new Closing(desk, { cancelOrders: true });
    await closing.send();
    await interfere(desk, closing);
    await closing.round();
    expect([(await closing.send()).cancelled, await listCancels(desk)]).toEqual([[], []]);
  });

  test('cancels each plain stop when the wait at its own venue ends', async () => {
    const [desk, other] = [await setup(), await setup()];
    await api.pool.query('update venues set takes_stop_orders = true');
    await desk.tekil.hold(50, 'b');
    const { account } = desk.tekil;
    await account.accepted({ ...STOP, clientOrderId: 'stop-main', venue: 'main', quantity: '100' });
    await account.accepted({ ...STOP, clientOrderId: 'stop-b', venue: 'b', quantity: '40' });
    await account.accepted({ ...OFFER, clientOrderId: 'offer', venue: 'b', quantity: '10' });
    await other.tekil.account.accepted({ ...STOP, clientOrderId: 'offer', venue: 'b', quantity: '10' });
    const closing = new Closing(desk, { cancelOrders: true });
    await closing.send();
    await setBooking(api.pool, 'b', false);
    await closing.round();
    expect(await listCancels(desk)).toEqual(['offer', 'stop-main']);
    await desk.tekil.report('offer', 'CANCELLED', { cumulativeQuantity: '0' });
    await setBooking(api.pool, 'b', true);
    await closing.round();
    expect([(await listCancels(desk)).includes('stop-b'), await listCancels(other)]).toEqual([true, []]);
  });
});

test('a sell that is being cancelled is in the way once a cancel has gone unanswered', async () => {
  const desk = await setup();
  await desk.order('offer', -10);
  await api.pool.query(
    `update orders set cancel_requested_at = now() + interval '1 day', unanswered_cancels = 1
     where account_id = $1 and client_order_id = 'offer'`,
    [desk.tekil.accountId],
  );
  expect(await new Closing(desk).send()).toMatchObject({ code: 'REDUCE_ONLY', inTheWay: ['offer'] });
});

test.each<[string, Partial<OrderRequest>, number]>([
  ['waits for a sell', {}, 0],
  ['does not wait for a buy', { side: 'buy' }, 1],
  ['does not wait for a sell of another symbol', { symbol: 'LOTS' }, 1],
])('the closing order %s that has ended without a total', async (_, change, count) => {
  const desk = await setup();
  await desk.tekil.account.accepted({ ...OFFER, clientOrderId: 'ended', quantity: '10', ...change });
  await desk.tekil.report('ended', 'CANCELLED');
  // The end stays recent, however slow the machine is.
  await api.pool.query(`update orders set updated_at = now() + interval '1 hour' where account_id = $1`, [
    desk.tekil.accountId,
  ]);
  const closing = new Closing(desk);
  await closing.send();
  await closing.round();
  expect((await closing.send()).orders).toHaveLength(count);
});

test('a round wakes the bracket when the stop may go, and when the close stops selling, ends or is settled', async () => {
  const desk = await Desk.open();
  await desk.enter({ ...BRACKET, takeProfit: undefined });
  const closing = new Closing(desk, { quantity: '40' });
  const roundWakes = async (): Promise<boolean> => {
    await desk.rest();
    await closing.round();
    return desk.plan();
  };
  desk.stuck.silent.add('close:c:1');
  await closing.send();
  expect(await roundWakes()).toBe(true);
  await roundWakes();
  expect(await roundWakes()).toBe(false);
  await closing.passDeadline();
  expect(await roundWakes()).toBe(true);
  await desk.tekil.report('close:c:1', 'CANCELLED');
  await closing.change('lapses_at = accepted_at');
  expect(await roundWakes()).toBe(true);
  await desk.tekil.report('close:c:1', 'STATUS', { orderStatus: 'CANCELLED' });
  expect(await roundWakes()).toBe(true);
});

describe('after a bracket has made room for a close, reduceOnly only gets a later purchase', () => {
  const REDUCE = { ...OFFER, timeInForce: 'ioc', reduceOnly: true } as const;
  const allowedOf = async ({ tekil }: Desk) =>
    (await tekil.account.refused({ ...REDUCE, quantity: '1000' }))['allowedQuantity'];

  /** The exits have shrunk from 100 to 60, the close has no closing order yet, and 30 more were bought. */
  async function madeRoom(bracket = {}) {
    const desk = await Desk.open();
    await desk.enter({ ...BRACKET, ...bracket });
    const closing = new Closing(desk, { quantity: '40' });
    await closing.send();
    await closing.change(`waits_at = '{}'`);
    await desk.trade('more', 30);
    await desk.rest();
    return { desk, closing };
  }

  test('before and after the closing order, and a replacement under REDUCE_ONLY gets no more', async () => {
    const { desk, closing } = await madeRoom({ stopLoss: undefined });
    expect(await allowedOf(desk)).toBe('30');
    await closing.round();
    expect([(await closing.send()).orders.length, await allowedOf(desk)]).toEqual([1, '30']);
    await desk.tekil.account.setRule({ state: 'REDUCE_ONLY' });
    const order = await desk.tekil.account.accepted({ ...OFFER, clientOrderId: 'offer', quantity: '10' });
    await desk.tekil.report('offer', 'NEW');
    await desk.tekil.account.replace(order, { quantity: '31' });
    expect(await allowedOf(desk)).toBe('20');
    await desk.tekil.account.replace(order, { quantity: '30' });
    expect(await allowedOf(desk)).toBe('0');
  });

  test('whatever other accounts, other symbols and buys do', async () => {
    const { desk } = await madeRoom();
    await desk.order('bid', 5);
    await closeLots(desk);
    const other = await Desk.open();
    await other.enter(BRACKET);
    await new Closing(other, { quantity: '5' }).send();
    expect(await allowedOf(desk)).toBe('30');
  });

  test('also after a week, while the total of the closing order is unknown', async () => {
    const { desk, closing } = await madeRoom();
    await closing.round();
    await desk.tekil.report('close:c:1', 'CANCELLED');
    await closing.change('sell_by = accepted_at, lapses_at = accepted_at');
    await closing.round();
    await desk.tekil.pass(8 * 86_400);
    await closing.change(`accepted_at = accepted_at - interval '8 days'`);
    expect(await allowedOf(desk)).toBe('30');
  });
});
