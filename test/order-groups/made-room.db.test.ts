import { readCloseOut } from '../../src/db/margin/situation';
import { countLiveGroups } from '../../src/db/order-groups/groups';
import { checkProtection } from '../../src/db/order-groups/protection';
import { REASONS } from '../../src/domain/attention';
import { Closing } from './closing';
import { Desk } from './desk';
import { api, BRACKET, OCO, SHORT } from './played-venues';

let desk: Desk;
afterEach(() => desk.close());

const CLOSING = 'close:c:1';
const YOUNGER = { ...BRACKET, groupId: 'h', quantity: '50', stopLoss: { stopPrice: '97' } };

/** A bracket of 100, and a close that is accepted. */
async function setup(body = {}, bracket = {}, account = {}): Promise<Closing> {
  desk = await Desk.open(account);
  await desk.enter({ ...BRACKET, takeProfit: undefined, ...bracket });
  const closing = new Closing(desk, body);
  await closing.send();
  return closing;
}

async function failOrder(closing: Closing): Promise<void> {
  await closing.step();
  await desk.end(closing.orders[0]!.id, 'CANCELLED');
}

async function reduce(quantity: string, side: 'buy' | 'sell' = 'sell'): Promise<unknown> {
  const terms = { symbol: desk.symbol, side, quantity, timeInForce: 'ioc', reduceOnly: true } as const;
  const { refusal } = await desk.tekil.account.submit({ ...terms, clientOrderId: `reduce-${quantity}` });
  return refusal?.['code'];
}

describe('a stop whose cancel has no answer', () => {
  async function after(seconds: number): Promise<unknown[]> {
    await checkProtection(api.pool, 3_600_000);
    await desk.tekil.ageCancels(seconds);
    await desk.plan();
    await checkProtection(api.pool, 3_600_000);
    const { protectedQuantity, unprotectedQuantity } = await desk.tekil.read();
    return [protectedQuantity, unprotectedQuantity];
  }

  test('is no protection, and pages while the close is still open', async () => {
    const closing = await setup();
    desk.isBooking = false;
    await closing.step();
    expect([await after(5), await after(3_600)]).toEqual([
      ['0', undefined],
      ['0', '100'],
    ]);
    await desk.bookLateReports();
    await closing.finish();
    expect([desk.held, await desk.attention()]).toEqual([0, []]);
  });

  test.each(['orders/g:sl:1', 'order-groups/g'])(
    'pages nobody if the client has cancelled %s',
    async (path) => {
      desk = await Desk.open();
      await desk.enter(BRACKET);
      await desk.tekil.post(`/v1/${path}/cancel`);
      await desk.plan();
      expect(await after(3_600)).toEqual(['0', undefined]);
    },
  );
});

describe.each([
  ['before', false],
  ['after', true],
])('%s the end of a close whose order has filled nothing', (_, hasEnded) => {
  async function failed(...terms: Parameters<typeof setup>): Promise<Closing> {
    const closing = await setup(...terms);
    await failOrder(closing);
    if (hasEnded) await closing.round();
    return closing;
  }

  test.each([
    ['long', {}, {}, 'sell', 'g:sl:2'],
    ['short', {}, SHORT, 'buy', 'g:sl:2'],
    ['partly closed', { quantity: '40' }, {}, 'sell', 'g:sl:1'],
  ] as const)('reduceOnly gets nothing of a %s bracket', async (_name, body, bracket, side, stop) => {
    const closing = await failed(body, bracket);
    await desk.trade('more', side === 'sell' ? 10 : -10);
    expect([await reduce('11', side), await reduce('10', side)]).toEqual(['REDUCE_ONLY', undefined]);
    await closing.step();
    expect(desk.resting()).toEqual({ [stop]: 100 });
  });

  test('the bracket counts for new exits, rules, the limit of groups and a close-out', async () => {
    await failed();
    const { accountId, account, submit, read } = desk.tekil;
    expect([(await read()).status, await countLiveGroups(api.pool, accountId)]).toEqual(['DONE', 1]);
    expect((await readCloseOut(api.pool, accountId)).groups).toMatchObject([{ groupId: 'g' }]);
    expect((await submit({ ...OCO, groupId: 'h' })).json).toMatchObject({ code: 'REDUCE_ONLY' });
    await account.setRule({ state: 'REDUCE_ONLY' });
    expect(await desk.order('offer', -1)).toBe('REDUCE_ONLY');
  });

  test.each([
    ['sell', {}],
    ['buy', { 'g:sl:2': 100 }],
  ])('cancel-all for the side %s leaves %j', async (side, stops) => {
    const closing = await failed();
    await desk.tekil.post('/v1/cancel-all', { cancelId: 'all', side });
    await closing.step();
    expect([desk.resting(), await desk.attention()]).toEqual([stops, []]);
  });

  test('a split calls a person', async () => {
    const closing = await failed();
    await desk.tekil.account.adjust({ kind: 'SPLIT', ratio: '2:1', symbol: 'ACME' });
    await closing.step();
    expect([desk.resting(), (await desk.tekil.read()).attention]).toEqual([{}, REASONS.group_outdated]);
  });
});

test('after a bust of the closing order, the stop waits for an order with reduceOnly', async () => {
  await (await setup()).finish();
  await desk.amend(desk.trades.at(-1)!);
  expect(await reduce('100')).toBeUndefined();
  await desk.rest();
  expect(desk.resting()).toEqual({});
  await desk.end('reduce-100');
  await desk.rest();
  expect(desk.resting()).toEqual({ 'g:sl:2': 100 });
});

describe.each([
  ['before the bracket has made room', () => Promise.resolve()],
  ['just before the closing order fills', (closing: Closing) => closing.step()],
])('a purchase %s', (_, proceed) => {
  test.each([50, 150])('gets no exit of the closed position, if it is for %i', async (quantity) => {
    const closing = await setup();
    await proceed(closing);
    await desk.trade('again', quantity);
    await closing.finish();
    expect([desk.held, desk.resting(), await desk.attention()]).toEqual([quantity, {}, []]);
  });

  test('keeps its own stop beside what the close leaves', async () => {
    const closing = await setup();
    await proceed(closing);
    await desk.enter(YOUNGER);
    await closing.step();
    await desk.fill(CLOSING, 30);
    await desk.end(CLOSING, 'CANCELLED');
    await closing.finish();
    expect([desk.resting(), await desk.attention()]).toEqual([{ 'g:sl:2': 70, 'h:sl:1': 50 }, []]);
  });

  test('gets its own stop back if a later close fails', async () => {
    const closing = await setup({}, { stopLoss: undefined, takeProfit: BRACKET.takeProfit });
    await proceed(closing);
    await desk.enter(YOUNGER);
    await closing.finish();
    const later = new Closing(desk, { closeId: 'later' });
    await later.send();
    await failOrder(later);
    await later.finish();
    expect([desk.resting(), desk.resting('takeProfit')]).toEqual([{ 'h:sl:2': 50 }, { 'h:tp:2': 50 }]);
  });
});

test('a fee in kind shrinks only the exits at its own venue', async () => {
  desk = await Desk.open({ symbol: 'COIN', cash: 20_000 });
  await desk.enter(BRACKET);
  await api.pool.query('update venues set takes_stop_orders = true');
  await desk.enter({ ...YOUNGER, venue: 'b' });
  await desk.charge(1);
  await desk.rest();
  expect([desk.resting(), await desk.attention()]).toEqual([{ 'g:sl:1': 99, 'h:sl:1': 50 }, []]);
});
