import { markOrderSeen } from '../../src/db/orders/attention';
import { readCloseSituation } from '../../src/db/closes/situation';
import { endOrder } from '../../src/db/executions/end-order';
import { REASONS } from '../../src/domain/attention';
import { OPERATOR_END } from '../../src/domain/execution';
import { findAttention } from '../support/find-attention';
import { TESTER } from '../support/author';
import { Closing } from './closing';
import { Desk } from './desk';
import { api, BRACKET, SHORT } from './played-venues';

let desk: Desk;
afterEach(() => desk.close());

async function setup(bracket = {}, account = {}, entered?: number): Promise<void> {
  desk = await Desk.open(account);
  await desk.enter({ ...BRACKET, ...bracket }, entered);
}

/** The venue fills an order, and only its answer to a status request says so. */
async function callFilled(id: string): Promise<void> {
  await desk.fill(id, undefined, true);
  await desk.answerStatus(id);
}

async function bookLateFills(): Promise<void> {
  await desk.bookLateReports();
  await desk.rest();
}

const keyOf = (clientOrderId: string) => ({ accountId: desk.tekil.accountId, clientOrderId });
const attentionOf = (id: string) => findAttention(api.pool, keyOf(id));

describe.each([
  ['a long position', {}, {}],
  ['a short position', SHORT, {}],
  ['a cash account', {}, { symbol: 'COIN', cash: 20_000 }],
  ['a trailing stop', { stopLoss: { stopPrice: '95', trailingDistance: '5' } }, {}],
])('with %s', (_, bracket, account) => {
  test('no stop comes back after a close if the take profit is called filled', async () => {
    await setup(bracket, account);
    const closing = new Closing(desk);
    await closing.send();
    await desk.plan();
    await callFilled('g:tp:1');
    await closing.step();
    await closing.passDeadline();
    expect(await closing.finish()).toMatchObject({ status: 'INCOMPLETE', orders: [] });
    expect([desk.resting(), await attentionOf('g:entry:1')]).toEqual([{}, []]);
    await bookLateFills();
    expect([desk.held, desk.orders.size, await attentionOf('g:tp:1')]).toEqual([0, 3, []]);
  });

  test('an exit that is called filled is left alone, and the other one is cancelled', async () => {
    await setup(bracket, account);
    await callFilled('g:sl:1');
    await desk.rest();
    expect([desk.resting('takeProfit'), await attentionOf('g:sl:1')]).toEqual([{}, [REASONS.fills_missing]]);
  });
});

test('an entry that is called filled enlarges no exit', async () => {
  await setup({}, {}, 60);
  await callFilled('g:entry:1');
  await desk.rest();
  expect(desk.resting()).toEqual({ 'g:sl:1': 60 });
});

test('what an exit has announced and what the other one covers both count against a reduce-only order', async () => {
  await setup({}, {}, 60);
  await callFilled('g:tp:1');
  await desk.fill('g:entry:1');
  await desk.trade('more', 10);
  await desk.tekil.account.setRule({ state: 'REDUCE_ONLY' });
  await desk.rest();
  expect(desk.resting()).toEqual({ 'g:sl:1': 40 });
  expect([await desk.order('a', -11), await desk.order('b', -10)]).toEqual(['REDUCE_ONLY', undefined]);
});

test('a bust before the end hides no late fill', async () => {
  await setup();
  await desk.amend(await desk.fill('g:tp:1', 20));
  await desk.fill('g:tp:1', 30, true);
  await desk.end('g:tp:1');
  await desk.rest();
  expect(desk.resting()).toEqual({ 'g:sl:1': 70 });
});

test('a sale beside the announced fill of an exit shrinks the stop, and the bracket comes to rest', async () => {
  await setup();
  await desk.fill('g:tp:1', 30, true);
  await desk.end('g:tp:1');
  await desk.rest();
  await desk.trade('sell', -20);
  await desk.rest();
  expect(desk.resting()).toEqual({ 'g:sl:1': 50 });
});

test('a younger bracket does not count on what the exit of an older one has announced', async () => {
  await setup();
  await desk.enter({ ...BRACKET, groupId: 'h' });
  await callFilled('g:tp:1');
  await desk.rest();
  await desk.trade('sell', -20);
  await desk.rest();
  expect(desk.resting()).toEqual({ 'h:sl:1': 80 });
});

test.each([
  ['a younger bracket', () => callFilled('h:tp:1'), 'g:sl:1'],
  [
    'an older bracket that has finished',
    async () => {
      await desk.fill('g:tp:1', 30, true);
      await desk.end('g:tp:1');
      await desk.rest();
      await desk.fill('g:sl:1');
    },
    'h:sl:1',
  ],
])('no stop counts on what the exit of %s has announced', async (_, announce, stop) => {
  await setup();
  await desk.enter({ ...BRACKET, groupId: 'h' });
  await announce();
  await desk.rest();
  expect(desk.resting()).toEqual({ [stop]: 100 });
  await desk.trade('sell', -20);
  for (const proceed of [() => desk.rest(), bookLateFills]) {
    await proceed();
    expect([desk.resting(), await desk.attention()]).toEqual([{ [stop]: 80 }, []]);
    expect([await attentionOf('g:entry:1'), await attentionOf('h:entry:1')]).toEqual([[], []]);
  }
});

test.each([
  [{ kind: 'SPLIT', ratio: '2:1' }, 'ACME'],
  [{ kind: 'SPLIT', ratio: '1:2' }, 'ACME'],
  [{ kind: 'RENAMING', newSymbol: 'ACME' }, 'LOTS'],
] as const)('announced fills follow %j', async (terms, symbol) => {
  desk = await Desk.open();
  const { account, report } = desk.tekil;
  await account.trade('main', 40, { symbol, price: '100' });
  await account.accepted({ clientOrderId: 'old', symbol, side: 'sell', quantity: '40' });
  await report('old', 'CANCELLED', { cumulativeQuantity: '40' });
  await account.adjust({ ...terms, symbol });
  await desk.enter(BRACKET);
  await desk.trade('sell', -10);
  await desk.rest();
  expect(desk.resting()).toEqual({ 'g:sl:1': 90 });
});

test.each([
  ['is called filled', () => callFilled('g:tp:1')],
  ['ends with a total', () => desk.fill('g:tp:1', 30, true).then(() => desk.end('g:tp:1'))],
])('an exit that %s excuses a missing stop only while it has attention', async (_, announce) => {
  await setup();
  await announce();
  await desk.rest();
  expect(await desk.attention()).not.toContain('unprotected');
  await markOrderSeen(api.pool, keyOf('g:tp:1'), REASONS.fills_missing, TESTER);
  await desk.rest();
  expect(await desk.attention()).toContain('unprotected');
  await bookLateFills();
  expect(await desk.attention()).not.toContain('unprotected');
});

test('the stop comes back if an operator ends the order that was called filled', async () => {
  await setup();
  await callFilled('g:tp:1');
  await desk.rest();
  await endOrder(api.pool, keyOf('g:tp:1'), TESTER);
  await desk.rest();
  expect(desk.resting()).toEqual({ 'g:sl:2': 100 });
});

describe.each([
  ['is called filled', -30, () => callFilled('sell')],
  ['ends with a total', -50, () => desk.fill('sell', 30, true).then(() => desk.end('sell'))],
])('another sell that %s', (_, quantity, announce) => {
  async function sell(): Promise<void> {
    await setup();
    await desk.order('sell', quantity);
    await announce();
    await desk.rest();
    expect(desk.resting()).toEqual({ 'g:sl:1': 70 });
  }

  test('is taken off the exits once', async () => {
    await sell();
    await bookLateFills();
    expect([desk.resting(), await desk.attention()]).toEqual([{ 'g:sl:1': 70 }, []]);
  });

  test('keeps the stop smaller only while it has attention', async () => {
    await sell();
    await markOrderSeen(api.pool, keyOf('sell'), REASONS.fills_missing, TESTER);
    await desk.rest();
    expect(desk.resting()).toEqual({ 'g:sl:1': 100 });
  });

  test('leaves room for the next stop of a cash account', async () => {
    await setup({}, { cash: 20_000 }, 60);
    await desk.trade('more', 50);
    await desk.order('sell', quantity);
    await announce();
    await desk.fill('g:entry:1', 10);
    await desk.end('g:entry:1');
    await desk.rest();
    expect(desk.resting()).toEqual({ 'g:sl:1': 70 });
  });

  test('is not reserved again for a close', async () => {
    await setup();
    const closing = new Closing(desk, { quantity: '40' });
    await closing.send();
    await closing.makeRoom();
    await desk.order('sell', quantity);
    await announce();
    await desk.rest();
    expect(desk.resting()).toEqual({ 'g:sl:1': 60 });
  });
});

test('a closing order that is called filled is taken off the exits once', async () => {
  await setup();
  const closing = new Closing(desk, { quantity: '40' });
  await closing.send();
  await closing.step();
  await callFilled('close:c:1');
  await closing.step();
  expect([desk.resting(), closing.orders.length]).toEqual([{ 'g:sl:1': 60 }, 1]);
});

describe('a stop that ends without a total', () => {
  async function expireStop(): Promise<void> {
    await setup({ takeProfit: undefined });
    desk.statesTotals = false;
    await desk.end('g:sl:1');
    await desk.rest();
  }

  async function countRequests(): Promise<number> {
    const { rows } = await api.pool.query(
      `select from venue_commands join orders o on o.id = order_id where account_id = $1 and command = 'STATUS_REQUEST'`,
      [desk.tekil.accountId],
    );
    return rows.length;
  }

  async function passPause(): Promise<void> {
    const text = `update orders set total_requested_at = now() - interval '1 hour' where account_id = $1`;
    await api.pool.query(text, [desk.tekil.accountId]);
    await desk.plan(true);
  }

  test('is asked about once in each pause, whoever needs it, and the third request calls a person', async () => {
    await expireStop();
    const closing = new Closing(desk);
    await closing.send();
    // A slow machine must not end the pause.
    await api.pool.query(
      `update orders set total_requests = 9, total_requested_at = now() where account_id = $1 and total_requests = 1`,
      [desk.tekil.accountId],
    );
    await closing.round();
    expect(await countRequests()).toBe(1);
    await api.pool.query('update orders set total_requests = 1 where account_id = $1', [
      desk.tekil.accountId,
    ]);
    await passPause();
    expect([await countRequests(), await attentionOf('g:entry:1')]).toEqual([
      2,
      expect.not.arrayContaining([REASONS.total_unknown]),
    ]);
    await passPause();
    expect([await countRequests(), await attentionOf('g:entry:1')]).toEqual([
      3,
      expect.arrayContaining([REASONS.total_unknown]),
    ]);
    await desk.answerStatus('g:sl:1');
    await passPause();
    expect([await countRequests(), await attentionOf('g:entry:1')]).toEqual([
      3,
      expect.not.arrayContaining([REASONS.total_unknown]),
    ]);
  });

  test("is not asked about if that end is an operator's", async () => {
    await setup({ takeProfit: undefined });
    await desk.tekil.report('g:sl:1', 'CANCELLED', OPERATOR_END);
    await desk.plan();
    expect(await countRequests()).toBe(0);
  });

  test('holds up a close in the units of a later split', async () => {
    await expireStop();
    await desk.tekil.account.adjust({ kind: 'SPLIT', ratio: '2:1', symbol: 'ACME' });
    await new Closing(desk, { closeId: 'after' }).send();
    const { ended } = await readCloseSituation(api.pool, {
      accountId: desk.tekil.accountId,
      closeId: 'after',
    });
    expect(ended).toMatchObject([{ clientOrderId: 'g:sl:1', unconfirmedQuantity: '200' }]);
  });
});
