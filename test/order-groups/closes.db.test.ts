import { orderOrigin } from '../../src/contracts/order-groups';
import { addClosingOrder } from '../../src/db/closes/closes';
import { checkAftermath } from '../../src/db/margin/aftermath';
import { storeReplacement } from '../../src/db/orders/replacements';
import { findResumableOrder } from '../../src/db/orders/resumable-orders';
import { importInstruments } from '../../src/db/trading/instruments';
import { REASONS } from '../../src/domain/attention';
import { anInstrument, FULL } from '../money/funded-account';
import { findAttention } from '../support/find-attention';
import { TESTER } from '../support/author';
import { Closing } from './closing';
import { Desk } from './desk';
import { api, BRACKET, setGate, quoteAt, SHORT, TWAP } from './played-venues';

let desk: Desk;
afterEach(() => desk.close());

/** Long 100 with both exits of a bracket, and a close that isn't sent yet. */
async function setup(body = {}, account = {}, bracket = {}): Promise<Closing> {
  desk = await Desk.open(account);
  await desk.enter({ ...BRACKET, ...bracket });
  return new Closing(desk, body);
}

/** The same, once the venue has the closing order for 100. */
async function selling(): Promise<Closing> {
  const closing = await setup();
  await closing.send();
  await closing.step();
  return closing;
}

const CLOSING_ORDER = 'close:c:1';
const keyOf = (clientOrderId: string) => ({ accountId: desk.tekil.accountId, clientOrderId });
const attentionOf = (id: string) => findAttention(api.pool, keyOf(id));
const halt = () => desk.tekil.account.setRule({ state: 'HALTED' });

describe('a position with a bracket', () => {
  test('two closes at once sell it once, after both cancels, and their retries leave a new position', async () => {
    const both = [await setup({ closeId: 'web' }), new Closing(desk, { closeId: 'phone' })];
    const answers = await Promise.all([...both, ...both].map((each) => each.send()));
    const first = answers.findIndex(({ status }) => status === 'OPEN');
    const [winner, loser] = [both[first]!, both[1 - first]!];
    expect(answers.slice(2)).toEqual(answers.slice(0, 2));
    expect(answers[1 - first]).toMatchObject({
      code: 'DECISION_IMPOSSIBLE',
      closeId: answers[first]!.closeId,
    });
    await desk.plan();
    await desk.end('g:tp:1', 'CANCELLED');
    await winner.makeRoom();
    await desk.plan();
    await winner.round();
    expect((await winner.send()).orders).toEqual([]);
    const done = await winner.finish();
    expect(done).toMatchObject({ status: 'DONE', filledQuantity: '100', orders: [{ reduceOnly: true }] });
    await desk.trade('again', 100);
    await winner.step();
    expect([await winner.send(), await loser.send()]).toEqual([done, answers[1 - first]]);
    expect([desk.held, desk.resting(), await desk.attention()]).toEqual([100, {}, []]);
    const other = new Closing(desk, { closeId: 'web', quantity: '1' });
    expect(await other.send()).toMatchObject({ status: 422, fields: ['quantity'] });
  });

  test.each([
    ['long', {}, {}, 60],
    ['short', {}, SHORT, -60],
    ['spot', { symbol: 'COIN', cash: 20_000 }, {}, 60],
  ])('a part of a %s one is closed after both exits have shrunk', async (_, account, bracket, held) => {
    const closing = await setup({ quantity: '40' }, account, bracket);
    await desk.tekil.account.setRule({ state: 'REDUCE_ONLY', maxOrderQuantity: '5' });
    expect(await closing.finish()).toMatchObject({ status: 'DONE', filledQuantity: '40' });
    expect([desk.held, desk.resting(), desk.resting('takeProfit')]).toEqual([
      held,
      { 'g:sl:1': 60 },
      { 'g:tp:1': 60 },
    ]);
  });

  test('fees in the base currency are not sold, and a closing order is taken off the exits once', async () => {
    const part = await setup({ quantity: '40' }, { symbol: 'COIN', cash: 20_000 });
    await desk.charge(0.5);
    await part.send();
    await part.step();
    expect([desk.resting(), desk.resting(null)]).toEqual([{ 'g:sl:1': 59 }, { [CLOSING_ORDER]: 40 }]);
    await part.finish();
    expect(await new Closing(desk, { closeId: 'rest' }).finish()).toMatchObject({
      status: 'DONE',
      quantity: '59',
    });
  });

  test('what a closing order leaves gets its stop again', async () => {
    const closing = await selling();
    const replacement = await storeReplacement(
      api.pool,
      { ...keyOf(CLOSING_ORDER), replaceId: 'r', quantity: '200' },
      quoteAt(100),
    );
    expect(JSON.stringify(replacement)).toContain('its close decides');
    await desk.fill(CLOSING_ORDER, 30);
    await desk.end(CLOSING_ORDER, 'CANCELLED');
    expect(await closing.finish()).toMatchObject({ status: 'INCOMPLETE', filledQuantity: '30' });
    expect([desk.resting(), await desk.stopPrices()]).toEqual([{ 'g:sl:2': 70 }, ['95']]);
  });

  test.each<[string, (closing: Closing) => unknown]>([
    ['halted', halt],
    [
      'NO_QUOTE',
      () => {
        setGate({ ...quoteAt(100), verdict: 'closed', code: 'NO_QUOTE' });
      },
    ],
    ['in the way: later', () => desk.order('later', -10)],
    ['restored', (closing) => closing.change(`stored_in = 'another'`)],
  ])('the stop comes back if the closing order is impossible: %s', async (reason, interfere) => {
    const closing = await setup();
    await closing.send();
    await closing.makeRoom();
    await desk.rest();
    await interfere(closing);
    const close = await closing.finish();
    expect([close.status, close.orders, desk.resting()]).toEqual(['INCOMPLETE', [], { 'g:sl:2': 100 }]);
    expect(close.reason).toContain(reason);
  });

  test('the stop comes back if no round ever runs', async () => {
    const closing = await setup();
    await closing.send();
    await closing.makeRoom();
    await desk.rest();
    await closing.change('lapses_at = accepted_at');
    await desk.rest();
    expect(desk.resting()).toEqual({ 'g:sl:2': 100 });
  });

  test.each([
    [20, [80], {}],
    [100, [], {}],
  ])(
    'a stop that fills %i during its cancel counts, and a later purchase stays',
    async (filled, quantities, stops) => {
      const closing = await setup();
      await closing.send();
      await closing.makeRoom();
      await desk.plan();
      await desk.fill('g:sl:1', filled);
      await desk.trade('again', 50);
      expect((await closing.finish()).status).toBe('DONE');
      expect([closing.orders.map(({ quantity }) => quantity), desk.held, desk.resting()]).toEqual([
        quantities,
        50,
        stops,
      ]);
    },
  );

  test.each([{}, { cumulativeQuantity: '20' }])(
    'the closing order waits for a fill behind the cancel %j',
    async (total) => {
      const closing = await setup();
      await closing.send();
      await closing.makeRoom();
      await desk.plan();
      await desk.fill('g:sl:1', 20, true);
      await desk.tekil.report('g:sl:1', 'CANCELLED', total);
      await closing.step();
      expect([closing.orders, await attentionOf('g:entry:1')]).toEqual([[], []]);
      await desk.bookLateReports();
      await desk.tekil.report('g:sl:1', 'STATUS', { orderStatus: 'CANCELLED', cumulativeQuantity: '20' });
      expect(await closing.finish()).toMatchObject({ status: 'DONE', filledQuantity: '80' });
    },
  );

  test('a slow venue holds up no other, and gets its stop again after the deadline', async () => {
    const closing = await setup();
    await desk.tekil.hold(40, 'b');
    expect((await new Closing(desk, { closeId: 'part', quantity: '5' }).send()).code).toBe('VENUE_REQUIRED');
    await closing.send();
    await closing.makeRoom();
    await desk.plan();
    await closing.round();
    await desk.tekil.report(CLOSING_ORDER, 'FILL');
    await closing.passDeadline();
    expect(await closing.finish()).toMatchObject({
      status: 'INCOMPLETE',
      quantity: '140',
      filledQuantity: '40',
    });
    expect([await desk.tekil.account.held('ACME'), desk.resting()]).toEqual([
      ['100', '0'],
      { 'g:sl:2': 100 },
    ]);
  });

  test('an overdue closing order is cancelled, and has attention in place of the stop until its total is known', async () => {
    const closing = await selling();
    await closing.passDeadline();
    await desk.tekil.pass(10);
    await closing.round();
    expect((await closing.send()).orders[0]).toHaveProperty('cancelRequestedAt');
    await desk.tekil.report(CLOSING_ORDER, 'CANCELLED');
    await closing.step();
    expect([(await closing.send()).status, desk.resting()]).toEqual(['OPEN', {}]);
    expect(await attentionOf(CLOSING_ORDER)).toEqual([REASONS.close_unfinished]);
    await desk.tekil.report(CLOSING_ORDER, 'STATUS', { orderStatus: 'CANCELLED', cumulativeQuantity: '0' });
    await closing.step();
    expect([(await closing.send()).status, desk.resting()]).toEqual(['INCOMPLETE', { 'g:sl:2': 100 }]);
    expect(await attentionOf(CLOSING_ORDER)).toEqual([]);
  });

  test.each([
    { kind: 'SPLIT', ratio: '2:1' },
    { kind: 'RENAMING', newSymbol: 'LOTS' },
  ] as const)('after a $kind, a person is called in place of the stop', async (terms) => {
    const closing = await setup();
    await closing.send();
    await closing.makeRoom();
    await desk.rest();
    await desk.tekil.account.adjust({ ...terms, symbol: 'ACME' });
    expect(await closing.finish()).toMatchObject({ status: 'INCOMPLETE', orders: [] });
    expect([desk.resting(), await attentionOf('g:entry:1')]).toEqual([{}, [REASONS.group_outdated]]);
  });
});

test.each<[string, object, () => unknown]>([
  ['TRADING_HALTED', {}, halt],
  ['VENUE_UNAVAILABLE', {}, () => api.pool.query(`update venues set is_up = false, checked_at = now()`)],
  ['INVALID_FOR_SYMBOL', { quantity: '0.5' }, () => undefined],
  ['REDUCE_ONLY', { quantity: '101' }, () => undefined],
  ['REDUCE_ONLY', { venue: 'b' }, () => undefined],
  ['REDUCE_ONLY', { quantity: '40' }, () => desk.order('offer', -10)],
  ['DECISION_IMPOSSIBLE', {}, () => desk.tekil.hold(-10, 'b')],
  [
    'GATE_UNAVAILABLE',
    {},
    () => {
      setGate(undefined);
    },
  ],
])('%s for %j cancels nothing', async (code, body, prepare) => {
  const closing = await setup(body);
  await prepare();
  expect((await closing.send()).code).toBe(code);
  await closing.step();
  expect(desk.resting()).toEqual({ 'g:sl:1': 100 });
});

test('cancelOrders cancels a plain stop and a TWAP but no buy, and a person is called if the position stays', async () => {
  desk = await Desk.open();
  await desk.trade('bought', 100);
  await desk.order('bid', 10);
  await desk.tekil.account.accepted({
    ...{ clientOrderId: 'stop', symbol: 'ACME', side: 'sell', quantity: '100' },
    ...{ type: 'limit', limitPrice: '94', stopPrice: '95', timeInForce: 'gtc' },
  });
  await desk.submit({ ...TWAP, side: 'sell' });
  await desk.end('t:slice:1');
  expect(await new Closing(desk, { closeId: 'plain' }).send()).toMatchObject({ inTheWay: ['t', 'stop'] });
  const close = await new Closing(desk, { quantity: '40', cancelOrders: true }).finish();
  expect(close).toMatchObject({ status: 'DONE', cancelled: ['stop'] });
  expect([desk.resting(null), (await desk.tekil.read('t')).status]).toEqual([{ bid: 10 }, 'CANCELLED']);
  await checkAftermath(api.pool, 0);
  expect(await attentionOf('stop')).toEqual([REASONS.stop_cancelled]);
});

test('a position above maxQuantity takes several closing orders, which skip the ids of the client', async () => {
  await importInstruments(api.pool, [anInstrument('SMALL', { ...FULL, maxQuantity: '60' })], TESTER);
  desk = await Desk.open({ symbol: 'SMALL' });
  await desk.trade(CLOSING_ORDER, 50);
  await desk.trade('more', 50);
  const { orders } = await new Closing(desk).finish();
  expect(orders.map((order) => `${order.clientOrderId} ${order.quantity}`)).toEqual([
    'close:c:2 60',
    'close:c:3 40',
  ]);
});

test('a close that the database has lost never sells again, and comes back with its closing order', async () => {
  const closing = await setup({ quantity: '40' });
  const done = await closing.finish();
  const { close } = orderOrigin.parse(await findResumableOrder(api.pool, keyOf(CLOSING_ORDER)));
  await api.pool.query('delete from position_closes where account_id = $1', [desk.tekil.accountId]);
  expect(await closing.send()).toMatchObject({ status: 422, clientOrderId: CLOSING_ORDER });
  await addClosingOrder(api.pool, close!, CLOSING_ORDER);
  expect([await closing.finish(), desk.held]).toEqual([done, 60]);
});

test('a lost close that had ended short takes no stop away when it comes back', async () => {
  const closing = await selling();
  await desk.fill(CLOSING_ORDER, 30);
  await desk.end(CLOSING_ORDER, 'CANCELLED');
  const ended = await closing.finish();
  const { close } = orderOrigin.parse(await findResumableOrder(api.pool, keyOf(CLOSING_ORDER)));
  await api.pool.query('delete from position_closes where account_id = $1', [desk.tekil.accountId]);
  await addClosingOrder(api.pool, close!, CLOSING_ORDER);
  await desk.rest();
  expect([desk.resting(), await closing.finish()]).toEqual([{ 'g:sl:2': 70 }, ended]);
});

test('a person is called for what a split leaves beside a filled closing order', async () => {
  const closing = await selling();
  await desk.tekil.account.adjust({ kind: 'SPLIT', ratio: '2:1', symbol: 'ACME' });
  expect((await closing.finish()).orders).toHaveLength(1);
  expect(await desk.tekil.account.held('ACME')).toEqual(['100', '0']);
  expect(await attentionOf('g:entry:1')).toEqual([REASONS.group_outdated]);
});
