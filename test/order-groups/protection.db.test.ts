import { findFunds } from '../../src/db/money/balances';
import { closeLostActions, storeLostActions } from '../../src/db/recovery/lost-actions';
import { Desk } from './desk';
import { BRACKET, OCO } from './played-venues';

const { takeProfit, ...OTO } = BRACKET;
const STOP_MISSING = ['exit_missing', 'stop_missing', 'unprotected'];

let desk: Desk;
const open = async (options?: Parameters<typeof Desk.open>[0]) => (desk = await Desk.open(options));
afterEach(() => desk.close());

/** Lets everything come to rest, and returns the stops at the venue. */
async function stops(): Promise<Record<string, number>> {
  await desk.rest();
  return desk.resting();
}

describe('the exits of a bracket', () => {
  test('come back when a sale is busted, but not when it is bought back', async () => {
    await (await open()).enter(BRACKET);
    await desk.order('sale', -100);
    const sale = await desk.fill('sale', 60);
    expect(await stops()).toEqual({ 'g:sl:1': 40 });
    await desk.trade('again', 30);
    expect([await stops(), await desk.attention()]).toEqual([{ 'g:sl:1': 40 }, []]);
    await desk.amend(sale, 50);
    expect(await stops()).toEqual({ 'g:sl:1': 50 });
    await desk.amend(sale);
    expect([await stops(), desk.resting('takeProfit')]).toEqual([{ 'g:sl:1': 100 }, { 'g:tp:1': 100 }]);
  });

  test('come back when a purchase is booked after the sale that followed it', async () => {
    await (await open()).enter(BRACKET);
    await desk.trade('purchase', 100, true);
    await desk.trade('sale', -100);
    expect(await stops()).toEqual({});
    await desk.bookLateReports();
    expect(await stops()).toEqual({ 'g:sl:2': 100 });
  });

  test('do not come back beside a stop that the client has sent in their place', async () => {
    await (await open()).enter(BRACKET);
    const sale = await desk.trade('sale', -100);
    await desk.rest();
    await desk.amend(sale);
    await desk.tekil.account.accepted({ symbol: 'ACME', side: 'sell', quantity: '100', stopPrice: '90' });
    await desk.serve();
    expect([await stops(), await desk.attention()]).toEqual([{}, []]);
    await desk.cancel([...desk.orders.keys()].at(-1)!);
    expect([await stops(), await desk.attention()]).toEqual([{ 'g:sl:2': 100 }, []]);
  });

  test('do not come back for what was bought back when an older group closes its position', async () => {
    await (await open()).enter(BRACKET);
    await desk.enter({ ...BRACKET, groupId: 'h' });
    await desk.trade('sale', -100);
    await desk.rest();
    await desk.trade('again', 100);
    await desk.fill('g:tp:1');
    expect([await stops(), await desk.attention()]).toEqual([{}, []]);
  });

  test('do not grow a week after an older group was cancelled', async () => {
    const { pool, accountId, post } = (await open()).tekil;
    await desk.enter(BRACKET);
    await desk.enter({ ...BRACKET, groupId: 'h' });
    await desk.trade('sale', -70);
    await desk.rest();
    await post('/v1/order-groups/g/cancel');
    await desk.rest();
    await pool.query(
      `update order_groups set accepted_at = accepted_at - interval '8 days', updated_at = updated_at - interval '8 days'
       where account_id = $1`,
      [accountId],
    );
    expect([await stops(), await desk.attention()]).toEqual([{ 'h:sl:1': 30 }, []]);
  });

  test('do not take over the position of an older group that is cancelled', async () => {
    await (await open()).enter(BRACKET);
    await desk.enter({ ...BRACKET, groupId: 'h' });
    await desk.trade('sale', -70);
    expect(await stops()).toEqual({ 'g:sl:1': 100, 'h:sl:1': 30 });
    await desk.tekil.post('/v1/order-groups/g/cancel');
    expect([await stops(), await desk.attention()]).toEqual([{ 'h:sl:1': 30 }, []]);
  });

  test.each([
    ['applied', { 'g:sl:1': 100 }],
    ['dismissed', {}],
  ] as const)('stay while a lost booking of their position waits, which is then %s', async (state, after) => {
    const { pool, account, accountId } = (await open()).tekil;
    const booking = { kind: 'OPENING_BALANCE', symbol: 'ACME', quantity: '100', price: '100' } as const;
    await account.adjust(booking);
    await desk.submit(OCO);
    await desk.rest();
    await pool.query('update positions set quantity = 0, average_price = null where account_id = $1', [
      accountId,
    ]);
    const entry = {
      at: new Date().toISOString(),
      action: 'book adjustment',
      input: { request: { accountId, ...booking } },
    };
    await storeLostActions(pool, [
      { id: accountId, entry: entry as never, text: '', canBeApplied: true, state: 'waiting' },
    ]);
    await desk.tekil.advance();
    expect(await stops()).toEqual({ 'g:sl:1': 100 });
    if (state === 'applied')
      await pool.query('update positions set quantity = 100, average_price = 100 where account_id = $1', [
        accountId,
      ]);
    await closeLostActions(pool, state);
    expect(await stops()).toEqual(after);
  });

  test('lose no whole lot to the fill of an odd one', async () => {
    await (await open({ symbol: 'LOTS' })).enter({ ...BRACKET, quantity: '30' });
    await desk.trade('sale', -10);
    await desk.rest();
    await desk.fill('g:tp:1', 1);
    expect([await stops(), await desk.attention()]).toEqual([{ 'g:sl:1': 19 }, []]);
  });

  test.each([0, 100_000])('lose a fee in the base currency (cash: %d)', async (cash) => {
    await (await open({ symbol: 'COIN', cash })).enter(BRACKET);
    await desk.charge(1);
    expect([await stops(), await desk.attention()]).toEqual([{ 'g:sl:1': 99 }, []]);
    expect((await findFunds(desk.tekil.pool, desk.tekil.accountId, 'COIN')).available).toBe('0');
  });

  test('that a fee leaves less than one lot for need attention, but not for the dust of a larger position', async () => {
    await (await open({ symbol: 'COIN' })).enter({ ...BRACKET, quantity: '1' });
    await desk.charge(0.001);
    expect([await stops(), await desk.attention()]).toEqual([{}, ['unprotected']]);
    await desk.tekil.post('/v1/order-groups/g/cancel');
    await desk.enter({ ...BRACKET, groupId: 'h' });
    await desk.charge(1.1);
    expect([await stops(), await desk.attention()]).toEqual([{ 'h:sl:1': 99 }, []]);
    await desk.fill('h:sl:1');
    expect([await stops(), await desk.attention()]).toEqual([{}, []]);
  });

  test.each([
    ['/v1/order-groups/g/cancel', {}, 409],
    ['/v1/cancel-all', { cancelId: 'c' }, 202],
  ])('are not placed after a bust if %s was called when the group was done', async (path, body, status) => {
    await (await open()).enter(BRACKET);
    const profit = await desk.fill('g:tp:1');
    await desk.rest();
    expect((await desk.tekil.post(path, body)).status).toBe(status);
    await desk.amend(profit);
    expect([await stops(), await desk.attention(), (await desk.tekil.read()).status]).toEqual([
      {},
      [],
      'DONE',
    ]);
  });

  test('count as one open order', async () => {
    await (await open()).enter(BRACKET);
    await desk.tekil.account.setRule({ maxOpenOrders: 2 });
    expect([await desk.order('a', 1), await desk.order('b', 1)]).toEqual([undefined, 'LIMIT_EXCEEDED']);
  });
});

describe('a stop', () => {
  test('that was rejected is placed again after a pause, and needs attention until it works', async () => {
    await (await open()).submit(OTO);
    desk.faults.rejectsNew = 1;
    await desk.fill('g:entry:1');
    expect([await stops(), await desk.attention()]).toEqual([{}, STOP_MISSING]);
    await desk.wait();
    expect([await stops(), await desk.attention()]).toEqual([{ 'g:sl:2': 100 }, []]);
  });

  test.each([0, 100_000])('that was rejected makes way for a new one (cash: %d)', async (cash) => {
    await (await open({ cash })).submit(OTO);
    desk.faults.rejectsNew = 1;
    await desk.fill('g:entry:1');
    await desk.rest();
    const { entry, ...exit } = OTO;
    expect(await desk.submit({ ...exit, groupId: 'h', stopLoss: { stopPrice: '94' } })).toBe(201);
    await desk.wait();
    expect([await stops(), await desk.attention()]).toEqual([
      { 'h:sl:1': 100 },
      ['exit_missing', 'stop_missing'],
    ]);
    expect((await desk.tekil.post('/v1/order-groups/g/cancel')).status).toBe(202);
    expect([await stops(), await desk.attention()]).toEqual([{ 'h:sl:1': 100 }, []]);
    await desk.end('h:sl:1');
    expect([await stops(), await desk.attention()]).toEqual([{}, STOP_MISSING]);
    await desk.trade('sale', -100);
    await desk.rest();
    expect([await desk.attention(), (await desk.tekil.read('h')).status]).toEqual([[], 'DONE']);
  });

  test('that ends has a reason of its own after the take profit was marked as seen', async () => {
    await (await open()).enter(BRACKET);
    await desk.end('g:tp:1');
    await desk.rest();
    await desk.markAllSeen();
    await desk.end('g:sl:1');
    expect([await stops(), await desk.attention()]).toEqual([{}, ['stop_missing', 'unprotected']]);
  });

  test('gets a successor although the client has once tried to cancel it', async () => {
    await (await open()).enter(BRACKET);
    Object.assign(desk.faults, { rejectsCancel: 1, rejectsReplace: 1 });
    await desk.cancel('g:sl:1');
    await desk.rest();
    await desk.fill('g:tp:1', 30);
    expect(await stops()).toEqual({ 'g:sl:2': 70 });
  });

  test('gets no successor if the client cancels it while the group does', async () => {
    await (await open()).enter(BRACKET);
    desk.faults.rejectsReplace = 1;
    await desk.fill('g:tp:1', 30);
    await desk.plan();
    await desk.serve();
    await desk.plan();
    expect(await desk.cancel('g:sl:1')).toBe(202);
    expect([await stops(), await desk.attention()]).toEqual([{}, []]);
  });

  test('that misses the venue twice needs attention until one works, however long each has taken', async () => {
    const { read } = (await open()).tekil;
    await desk.submit(OTO);
    await desk.fill('g:entry:1');
    desk.faults.losesNew = 2;
    expect([await stops(), await desk.attention()]).toEqual([{}, STOP_MISSING]);
    expect((await read()).orders).toHaveLength(3);
    await desk.wait();
    expect([await stops(), await desk.attention()]).toEqual([{ 'g:sl:3': 100 }, []]);
  });

  test('stays if the venue rejects a larger quantity, and grows after a pause', async () => {
    await (await open()).enter(OTO, 99);
    Object.assign(desk.faults, { rejectsReplace: 1, rejectsNew: 1 });
    await desk.fill('g:entry:1');
    expect(await stops()).toEqual({ 'g:sl:1': 99 });
    await desk.wait();
    expect(await stops()).toEqual({ 'g:sl:1': 100 });
  });

  test.each([
    ['g:sl:1', 'g:sl:2', [1, 1]],
    ['g:sl:2', 'g:sl:1', [99, 70]],
  ])('of two orders loses only %s to its cancel', async (cancelled, other, [before, after]) => {
    await (await open()).enter(BRACKET, 99);
    await desk.end('g:tp:1');
    desk.faults.rejectsReplace = 3;
    await desk.fill('g:entry:1');
    await desk.rest();
    await desk.wait();
    await desk.wait();
    await desk.markAllSeen();
    expect(await stops()).toEqual({ 'g:sl:1': 99, 'g:sl:2': 1 });
    await desk.cancel(cancelled);
    expect([await stops(), await desk.attention()]).toEqual([{ [other]: before }, []]);
    await desk.trade('sale', -30);
    expect([await stops(), await desk.attention()]).toEqual([{ [other]: after }, []]);
    await desk.end(other);
    expect([await stops(), await desk.attention()]).toEqual([{}, ['unprotected']]);
  });

  test('that has ended can be replaced by a new group once the take profit is cancelled', async () => {
    await (await open()).enter(BRACKET);
    await desk.end('g:sl:1');
    expect(await desk.submit({ ...OCO, groupId: 'early' })).toBe(409);
    await desk.cancel('g:tp:1');
    await desk.rest();
    expect(await desk.submit({ ...OCO, groupId: 'h' })).toBe(201);
    await desk.tekil.post('/v1/order-groups/g/cancel');
    expect([await stops(), await desk.attention()]).toEqual([{ 'h:sl:1': 100 }, []]);
  });

  test('trails again after a rejected move', async () => {
    await (
      await open()
    ).enter({ ...OTO, stopLoss: { stopPrice: '95', trailingDistance: '5', trailingStep: '1' } });
    desk.faults.rejectsReplace = 1;
    for (const bid of [130, 101, 120]) await desk.quote(bid);
    await desk.wait();
    expect((await desk.tekil.read()).orders[1]!.stopPrice).toBe('115');
  });

  test.each([{ stopPrice: '95', limitPrice: '105' }, { stopPrice: '-95' }])(
    'of %j is accepted, and needs attention',
    async (stopLoss) => {
      expect(await (await open()).submit({ ...BRACKET, stopLoss })).toBe(201);
      expect(await desk.attention()).toEqual(['stop_unworkable']);
      expect((await desk.tekil.read()).attention).toContain('cannot protect its position');
    },
  );

  test('refuses a move of its entry beyond it', async () => {
    await (await open()).submit(BRACKET);
    const attentionAt = async (limitPrice: string) => {
      const answer = await desk.tekil.post('/v1/orders/g:entry:1/replace', {
        replaceId: limitPrice,
        limitPrice,
      });
      await desk.rest();
      return [answer.status, ...(await desk.attention())];
    };
    expect([await attentionAt('90'), await attentionAt('96')]).toEqual([[409], [202]]);
  });
});

describe('what a bracket will still place', () => {
  test('cannot be sold, from the fill of its entry on', async () => {
    await (await open({ cash: 1_000 })).submit({ ...BRACKET, quantity: '10' });
    await desk.fill('g:entry:1', 4);
    expect(await desk.order('before', -1)).toBe('INSUFFICIENT_FUNDS');
    await desk.plan();
    await desk.fill('g:entry:1', 6);
    expect(await desk.order('between', -6)).toBe('INSUFFICIENT_FUNDS');
    await desk.tekil.post('/v1/order-groups/g/cancel');
    await desk.serve();
    await desk.serve();
    expect(await desk.order('after', -10)).toBeUndefined();
  });

  test('can be sold as soon as its exits are cancelled', async () => {
    await (await open({ cash: 10_000 })).enter(BRACKET);
    for (const id of ['g:sl:1', 'g:tp:1']) await desk.cancel(id);
    await desk.serve();
    expect(await desk.order('sale', -100)).toBeUndefined();
  });

  test('reserves the price of a stop that buys, also while only the take profit has grown', async () => {
    const { pool, accountId } = (await open()).tekil;
    const reserved = async () => (await findFunds(pool, accountId, 'USD')).reserved;
    await desk.submit({
      ...BRACKET,
      side: 'sell',
      stopLoss: { stopPrice: '105' },
      takeProfit: { limitPrice: '90' },
    });
    await desk.fill('g:entry:1', 40);
    expect(await reserved()).toBe('4200');
    await desk.rest();
    desk.faults.rejectsReplace = 1;
    await desk.fill('g:entry:1');
    expect([await stops(), await reserved()]).toEqual([{ 'g:sl:1': 40 }, '10500']);
  });

  test('for a fill after the end of its entry waits for a sale that has come first in a cash account', async () => {
    await (await open({ cash: 10_000 })).submit(BRACKET);
    await desk.fill('g:entry:1', 40, true);
    await desk.tekil.report('g:entry:1', 'EXPIRED');
    await desk.rest();
    await desk.bookLateReports();
    expect(await desk.order('sale', -40)).toBeUndefined();
    expect([await stops(), await desk.attention()]).toEqual([{}, ['unprotected']]);
    await desk.cancel('sale');
    await desk.serve();
    await desk.wait();
    expect([await stops(), await desk.attention()]).toEqual([{ 'g:sl:1': 40 }, []]);
  });

  test('after a bust waits for a sale that has taken its place in a cash account', async () => {
    await (await open({ cash: 10_000 })).enter(OTO);
    const loss = await desk.fill('g:sl:1');
    await desk.rest();
    await desk.amend(loss);
    expect(await desk.order('sale', -100)).toBeUndefined();
    expect([await stops(), await desk.attention()]).toEqual([{}, ['unprotected']]);
    await desk.cancel('sale');
    await desk.serve();
    await desk.wait();
    expect([await stops(), await desk.attention()]).toEqual([{ 'g:sl:2': 100 }, []]);
  });
});
