import { readVenueLoads } from '../../src/db/closes/admission';
import { takeDueCloses } from '../../src/db/closes/closes';
import { recordHeartbeat } from '../../src/db/executions/booking-heartbeats';
import { endOrder } from '../../src/db/executions/end-order';
import { bookMovements } from '../../src/db/executions/movements';
import { recordBacklogs } from '../../src/db/orders/backlogs';
import { inTransaction } from '../../src/db/transaction';
import { REASONS } from '../../src/domain/attention';
import { findAttention } from '../support/find-attention';
import { TESTER } from '../support/author';
import { Closing, setBooking } from './closing';
import { Desk } from './desk';
import { api, BRACKET, setGate } from './played-venues';

let desk: Desk;
afterEach(async () => {
  await desk.close();
  await api.pool.query(
    `delete from booking_heartbeats; delete from venue_backlogs; delete from waiting_executions; delete from position_closes`,
  );
});

/** Long 100 with both exits of a bracket, and a close that isn't sent yet. */
async function setup(body = {}, bracket = {}): Promise<Closing> {
  desk = await Desk.open();
  await desk.enter({ ...BRACKET, ...bracket });
  return new Closing(desk, body);
}

const CLOSING_ORDER = 'close:c:1';
const FIRST_STOP = { 'g:sl:1': 100 };
const ONLY_STOP = { takeProfit: undefined };
const keyOf = (clientOrderId: string) => ({ accountId: desk.tekil.accountId, clientOrderId });

describe('while reports are not being booked', () => {
  test('a close gets a 503 that is not stored, also after ten minutes', async () => {
    const closing = await setup();
    await setBooking(api.pool, 'main', false);
    expect(await closing.send()).toMatchObject({ status: 503, code: 'OVERLOADED' });
    await closing.step();
    expect([desk.resting(), desk.resting('takeProfit')]).toEqual([FIRST_STOP, { 'g:tp:1': 100 }]);
    await setBooking(api.pool, 'main', true);
    expect((await closing.finish()).status).toBe('DONE');
  });

  test('a close that changes no stop goes on', async () => {
    const closing = await setup({ quantity: '30' });
    await desk.trade('more', 30);
    await setBooking(api.pool, 'main', false);
    expect([(await closing.finish()).status, desk.resting()]).toEqual(['DONE', FIRST_STOP]);
  });

  test.each([
    ['a limit order', () => desk.trade('more', 50).then(() => desk.order('offer', -50))],
    ['a take profit', () => desk.enter({ ...BRACKET, groupId: 'h', quantity: '50', stopLoss: undefined })],
  ])('a close that only displaces %s goes on', async (_, add) => {
    const closing = await setup({ quantity: '50', cancelOrders: true });
    await add();
    await setBooking(api.pool, 'main', false);
    expect((await new Closing(desk, { quantity: '51', cancelOrders: true }).send()).status).toBe(503);
    expect([(await closing.finish()).status, desk.resting()]).toEqual(['DONE', FIRST_STOP]);
  });

  test('another venue, or one lagging partition, holds up nothing', async () => {
    const closing = await setup();
    await setBooking(api.pool, 'b', false);
    await recordBacklogs(api.pool, new Map([['main', 60_000]]));
    expect((await closing.finish()).status).toBe('DONE');
  });

  test.each([
    [1, true],
    [10, false],
  ])(
    'beside unbooked reports of %i accounts, a close may rely on the venue: %s',
    async (accounts, isBooked) => {
      desk = await Desk.open();
      await api.pool.query(
        `insert into waiting_executions (source, event_type, execution_id, content_hash, account_id, client_order_id, execution, noticed_at)
       select 'MAIN', 'FILL', n, '', n % $1, n, '{}', now() - interval '5 s' from generate_series(1, 20) n`,
        [accounts],
      );
      await recordHeartbeat(api.pool, 'main');
      expect(await readVenueLoads(api.pool, 'acme', ['main'])).toMatchObject([
        { areReportsBooked: isBooked },
      ]);
    },
  );
});

describe('the stop goes last', () => {
  test.each<[string, (closing: Closing) => unknown]>([
    ['reports are no longer booked', () => setBooking(api.pool, 'main', false)],
    [
      'the gate is silent',
      () => {
        setGate(undefined);
      },
    ],
    ['half of the time is over', (closing) => closing.change(`accepted_at = now() - interval '61 minutes'`)],
  ])('it stays, and the take profit comes back, if %s', async (_, interfere) => {
    const closing = await setup();
    await closing.send();
    await interfere(closing);
    await closing.step();
    await closing.passDeadline();
    expect(await closing.finish()).toMatchObject({ status: 'INCOMPLETE', orders: [] });
    expect([desk.resting(), desk.resting('takeProfit')]).toEqual([FIRST_STOP, { 'g:tp:2': 100 }]);
  });

  test('it stays if the venue rejects the cancels of the take profit, and the close ends early', async () => {
    const closing = await setup();
    await closing.send();
    for (const attempt of [1, 2]) {
      await desk.plan();
      await closing.round();
      await desk.tekil.report('g:tp:1', 'CANCEL_REJECTED', { attempt });
    }
    await closing.step();
    expect([(await closing.send()).reason, desk.resting()]).toEqual([
      'the venue does not cancel g:tp:1',
      FIRST_STOP,
    ]);
  });

  test('it waits for the cancel of another order, and an overdue one refuses the close', async () => {
    const closing = await setup({}, ONLY_STOP);
    await desk.order('offer', -10);
    await desk.cancel('offer');
    const cancelledAt = (time: string) =>
      api.pool.query(`update orders set cancel_requested_at = ${time} where client_order_id = 'offer'`);
    await cancelledAt(`now() - interval '1 day'`);
    expect(await new Closing(desk, { closeId: 'late' }).send()).toMatchObject({
      status: 409,
      inTheWay: ['offer'],
    });
    await cancelledAt(`now() + interval '1 day'`);
    await closing.send();
    await closing.round();
    await desk.rest();
    expect(desk.resting()).toEqual(FIRST_STOP);
    expect((await closing.finish()).status).toBe('DONE');
  });

  test('cancelOrders leaves a plain stop if another order stays', async () => {
    desk = await Desk.open();
    await desk.trade('bought', 100);
    await desk.order('offer', -10);
    await desk.tekil.account.accepted({
      ...{ clientOrderId: 'stop', symbol: 'ACME', side: 'sell', quantity: '100' },
      ...{ type: 'limit', limitPrice: '94', stopPrice: '95', timeInForce: 'gtc' },
    });
    const closing = new Closing(desk, { cancelOrders: true });
    desk.faults.rejectsCancel = 1;
    await closing.send();
    await closing.step();
    await closing.passDeadline();
    expect(await closing.finish()).toMatchObject({ status: 'INCOMPLETE', cancelled: ['offer'] });
    expect(desk.resting(null)).toEqual({ offer: 10, stop: 100 });
  });

  test.each([
    ['stored', `stop_venues = default`],
    ['advanced', `waits_at = '{}'`],
  ])('an open close that 0.8.0 has %s gets its room before its next round', async (_, change) => {
    const closing = await setup();
    await closing.send();
    await closing.change(change);
    await desk.rest();
    expect([desk.resting(), (await closing.finish()).status]).toEqual([{}, 'DONE']);
  });
});

describe('after the rejected cancels of a take profit have failed a close', () => {
  async function fail(closeId: string): Promise<void> {
    desk.stuck.uncancellable.add('g:tp:1');
    expect((await new Closing(desk, { closeId }).finish()).reason).toBe('the venue does not cancel g:tp:1');
    desk.stuck.uncancellable.clear();
  }

  test('each later close has two cancels of its own', async () => {
    const closing = await setup();
    for (const closeId of ['first', 'second']) await fail(closeId);
    const { rows } = await api.pool.query(
      `select cancel_attempt from orders where account_id = $1 and client_order_id = 'g:tp:1'`,
      [desk.tekil.accountId],
    );
    expect(rows).toEqual([{ cancel_attempt: 4 }]);
    expect([(await closing.finish()).status, desk.held]).toEqual(['DONE', 0]);
  });

  test.each([
    ['its stop fills', () => desk.fill('g:sl:1')],
    ['another order sells the position', () => desk.trade('sold', -100)],
  ])('the bracket cancels it again when %s', async (_, flatten) => {
    await setup();
    await fail('first');
    await flatten();
    await desk.rest();
    expect([desk.held, desk.resting('takeProfit')]).toEqual([0, {}]);
  });
});

describe('a closing order that ends without a total', () => {
  /** The close of 40 has ended. The venue has filled 10 and said so, and maybe more. */
  async function lapsed(unreported = 0, end: 'CANCELLED' | 'EXPIRED' = 'CANCELLED'): Promise<Closing> {
    const closing = await setup({ quantity: '40' }, ONLY_STOP);
    await closing.send();
    await closing.step();
    await desk.fill(CLOSING_ORDER, 10);
    if (unreported > 0) await desk.fill(CLOSING_ORDER, unreported, true);
    await desk.tekil.report(CLOSING_ORDER, end, { executedAt: new Date(Date.now() + 30_000).toISOString() });
    await closing.change('sell_by = accepted_at, lapses_at = accepted_at');
    await closing.step();
    expect([(await closing.send()).status, desk.resting()]).toEqual(['INCOMPLETE', { 'g:sl:1': 60 }]);
    return closing;
  }

  test.each(['CANCELLED', 'EXPIRED'] as const)(
    'as %s is withheld from further closes, which take the remainder',
    async (end) => {
      await lapsed(30, end);
      expect(await new Closing(desk, { closeId: 'rest' }).finish()).toMatchObject({
        status: 'DONE',
        filledQuantity: '60',
      });
      const refusal = await new Closing(desk, { closeId: 'again' }).send();
      expect([refusal.code, desk.held, desk.resting()]).toEqual(['REDUCE_ONLY', 0, {}]);
      expect(JSON.stringify(refusal)).toContain('apart from 30');
    },
  );

  test('gets no stop beside it if the venue says that it is live', async () => {
    const closing = await lapsed();
    const executedAt = new Date(Date.now() + 31_000).toISOString();
    desk.stuck.silent.add(CLOSING_ORDER);
    await desk.tekil.report(CLOSING_ORDER, 'STATUS', { orderStatus: 'LIVE', executedAt });
    await closing.step();
    expect(desk.resting()).toEqual({ 'g:sl:1': 60 });
    await desk.fill(CLOSING_ORDER);
    await closing.step();
    expect([desk.held, desk.resting(), await desk.attention()]).toEqual([60, { 'g:sl:1': 60 }, []]);
  });

  test('leaves reduceOnly nothing that the stop may get back', async () => {
    await lapsed();
    await desk.trade('more', 10);
    const terms = { symbol: 'ACME', side: 'sell', timeInForce: 'ioc', reduceOnly: true } as const;
    const reduce = async (quantity: string) =>
      (await desk.tekil.account.submit({ ...terms, quantity, clientOrderId: quantity })).refusal?.['code'];
    expect([await reduce('11'), await reduce('10')]).toEqual(['REDUCE_ONLY', undefined]);
    expect(await desk.order('plain', -30)).toBeUndefined();
  });

  test('its late fill does not count for the next close', async () => {
    await lapsed(30);
    const rest = new Closing(desk, { closeId: 'rest' });
    await rest.send();
    await desk.bookLateReports();
    expect([(await rest.finish()).filledQuantity, desk.held]).toEqual(['60', 0]);
  });

  test.each([
    ['the venue', () => desk.tekil.report(CLOSING_ORDER, 'STATUS', { orderStatus: 'CANCELLED' })],
    ['an operator', () => endOrder(api.pool, keyOf(CLOSING_ORDER), TESTER)],
  ])('is asked about and pages until %s settles it', async (_, settle) => {
    const closing = await lapsed();
    const isDue = async () => {
      await closing.change(`round_at = '-infinity'`);
      await api.pool.query(
        `update orders set total_requested_at = now() - interval '5 s' where account_id = $1`,
        [desk.tekil.accountId],
      );
      return (await takeDueCloses(api.pool, 1)).length > 0;
    };
    await desk.markAllSeen();
    await api.pool.query('delete from venue_commands');
    expect(await isDue()).toBe(true);
    await closing.round();
    expect((await api.pool.query('select command from venue_commands')).rows).toEqual([
      { command: 'STATUS_REQUEST' },
    ]);
    expect(await findAttention(api.pool, keyOf(CLOSING_ORDER))).toEqual([REASONS.close_unfinished]);
    await settle();
    await closing.step();
    expect([await findAttention(api.pool, keyOf(CLOSING_ORDER)), await isDue(), desk.resting()]).toEqual([
      [],
      false,
      { 'g:sl:1': 90 },
    ]);
    expect((await new Closing(desk, { closeId: 'rest' }).finish()).filledQuantity).toBe('90');
  });
});

test('each venue bears only its own fees in the base currency', async () => {
  desk = await Desk.open({ symbol: 'COIN', cash: 50_000 });
  const { account, accountId } = desk.tekil;
  for (const [venue, amount] of Object.entries({ main: '-1', b: '-2' })) {
    await account.trade(venue, 100, { symbol: 'COIN', price: '100' });
    const identity = {
      source: venue.toUpperCase(),
      accountId,
      kind: 'FEE',
      movementId: venue,
      revision: 1,
    } as const;
    const fee = { ...identity, currency: 'COIN', amount, occurredAt: new Date().toISOString() };
    await inTransaction(api.pool, (connection) => bookMovements(connection, [fee]));
  }
  expect(await new Closing(desk).finish()).toMatchObject({ status: 'DONE', filledQuantity: '197' });
  expect(await account.held('COIN')).toEqual(['1', '2']);
});
