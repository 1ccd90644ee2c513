import type { GroupChange } from '../../src/contracts/order-groups';
import { findFunds } from '../../src/db/money/balances';
import { decideTransfer } from '../../src/db/money/transfers';
import { countLateGroups, wakeByPositions, wakeByQuotes } from '../../src/db/order-groups/wakes';
import { numberEvents, publishNextEvents } from '../../src/db/orders/event-stream';
import { findOrder, listOrderEvents } from '../../src/db/orders/orders';
import { findPosition } from '../../src/db/positions/positions';
import { restoreGroupChange } from '../../src/db/recovery/lost-groups';
import { changeVenue } from '../../src/db/venues/venues';
import { REASONS } from '../../src/domain/attention';
import { claimPlans } from '../support/outbox';
import { BRACKET, quoteAt, setGate, setup } from './played-venues';
import { giveSteadyPrice } from './steady-price';

describe('a bracket', () => {
  test('stores a step and its command once, however many plan at the same time', async () => {
    const { pool, accountId, submit, report, advance, read } = await setup();
    await submit(BRACKET);
    await report('g:entry:1', 'FILL');
    await Promise.all([advance(), advance(), advance()]);
    const commands = (await claimPlans(pool, 1_000)).filter(({ order }) => order.accountId === accountId);
    expect(commands).toMatchObject([
      { command: 'NEW_ORDER', order: { clientOrderId: 'g:sl:1', side: 'sell', stopPrice: '95' } },
    ]);
    expect((await read()).orders).toHaveLength(2);
  });

  test('follows fills and a bust through a halt and a silent gate', async () => {
    const { account, submit, report, settle } = await setup();
    await submit(BRACKET);
    await account.setRule({ state: 'HALTED' });
    setGate(undefined);
    await report('g:entry:1', 'FILL', { quantity: '60' });
    await settle();
    const refExecutionId = await report('g:entry:1', 'FILL', { quantity: '40' });
    expect(await settle()).toEqual(['g:sl:1 100', 'g:tp:1 100']);
    await report('g:entry:1', 'BUST', { refExecutionId });
    expect(await settle()).toEqual(['g:entry:1 100', 'g:sl:1 60', 'g:tp:1 60']);
  });

  test("publishes each change on its first order's timeline, which also gets its attention", async () => {
    const { pool, accountId, open, report, settle, read } = await setup();
    await open();
    await report('g:tp:1', 'FILL');
    const refExecutionId = await report('g:sl:1', 'FILL');
    await settle();
    const first = { accountId, clientOrderId: 'g:entry:1' };
    expect(await read()).toMatchObject({
      status: 'DONE',
      openQuantity: '-100',
      attention: REASONS.overclosed,
    });
    expect((await findOrder(pool, first))!.attention).toBe(REASONS.overclosed);
    await report('g:sl:1', 'BUST', { refExecutionId });
    await settle();
    expect((await findOrder(pool, first))!.attention).toBeNull();
    const events = await listOrderEvents(pool, first, { afterSequence: 0, limit: 50 });
    const changes = events.filter(({ type }) => type === 'GROUP_CHANGED').map(({ detail }) => detail);
    expect(changes.slice(0, 4)).toMatchObject([
      { groupId: 'g', revision: 1, status: 'WAITING' },
      { revision: 2, status: 'OPEN', openQuantity: '100', protectedQuantity: '0' },
      { revision: 3, protectedQuantity: '100' },
      { revision: 4, status: 'DONE' },
    ]);
  });

  test('is woken and gives up its exits if another order closes the position, the youngest first', async () => {
    const { pool, accountId, open, hold, woken, settle, read } = await setup();
    await open();
    await open({ ...BRACKET, groupId: 'h' });
    await wakeByPositions(pool);
    expect(await woken()).toEqual([]);
    await hold(-30, 'main', '102');
    await wakeByPositions(pool);
    expect(await woken()).toEqual(['h']);
    expect([await settle('g'), await settle('h')]).toEqual([
      ['g:sl:1 100', 'g:tp:1 100'],
      ['h:sl:1 70', 'h:tp:1 70'],
    ]);
    await hold(-170, 'main', '102');
    expect([await settle('h'), await settle('g'), (await read()).status]).toEqual([[], [], 'DONE']);
    expect((await findPosition(pool, { accountId, symbol: 'ACME' }))!.realisedProfit).toBe('400');
  });

  test('keeps its exits when an older group closes its own part and has not planned yet', async () => {
    const { open, report, settle } = await setup();
    await open();
    await open({ ...BRACKET, groupId: 'h' });
    await report('g:tp:1', 'FILL');
    expect(await settle('h')).toEqual(['h:sl:1 100', 'h:tp:1 100']);
  });

  test('is woken by each change of its orders until it has planned, and not by its own steps', async () => {
    const { pool, accountId, submit, report, woken, advance, settle } = await setup();
    await submit(BRACKET);
    await settle();
    expect(await woken()).toEqual([]);
    await report('g:entry:1', 'FILL', { quantity: '10' });
    expect([await woken(), await woken()]).toEqual([['g'], []]);
    const wait = () =>
      pool.query(`update group_wakes set due_at = due_at - interval '21 s' where account_id = $1`, [
        accountId,
      ]);
    const late = await countLateGroups(pool);
    await wait();
    expect([await countLateGroups(pool), await woken()]).toEqual([late + 1, ['g']]);
    await advance();
    expect(await woken()).toEqual([]);
    // The outbox and the order's workflow look after the unacknowledged stop.
    await wait();
    expect(await woken()).toEqual([]);
  });

  test('trails its stop when the quote reaches its price, but not during a halt', async () => {
    const { pool, account, open, woken, settle, read } = await setup();
    await open({
      ...BRACKET,
      stopLoss: { stopPrice: '95', trailingDistance: '5', trailingStep: '1' } as never,
    });
    await giveSteadyPrice(pool);
    const stopAfter = async (bid: number) => {
      setGate(quoteAt(bid));
      await wakeByQuotes(pool, new Map([['ACME', { bid, ask: bid }]]));
      const isWoken = (await woken()).length > 0;
      await settle();
      return [isWoken, (await read()).orders[1]!.stopPrice];
    };
    expect([await stopAfter(100.5), await stopAfter(102.37)]).toEqual([
      [false, '95'],
      [true, '97.37'],
    ]);
    await account.setRule({ state: 'HALTED' });
    expect(await stopAfter(105)).toEqual([false, '97.37']);
  });

  test('is cancelled by a split, publishes that reason as a sentence, and gets its code back from that event', async () => {
    const { pool, accountId, account, open, woken, settle, read } = await setup();
    await open();
    await account.adjust({ kind: 'SPLIT', symbol: 'ACME', ratio: '2:1' });
    await wakeByPositions(pool);
    expect([await woken(), await settle()]).toEqual([['g'], []]);
    expect(await read()).toMatchObject({ status: 'CANCELLED', attention: REASONS.group_outdated });
    const events = await listOrderEvents(
      pool,
      { accountId, clientOrderId: 'g:entry:1' },
      { afterSequence: 0, limit: 50 },
    );
    const change = events.at(-1)!.detail as unknown as GroupChange;
    expect(change).toMatchObject({
      attention: [REASONS.group_outdated],
      state: { interruption: REASONS.group_outdated },
    });
    await restoreGroupChange(pool, accountId, { ...change, revision: change.revision + 1 });
    const { rows } = await pool.query('select progress from order_groups where account_id = $1', [accountId]);
    expect(rows).toMatchObject([
      { progress: { attention: ['group_outdated'], state: { interruption: 'group_outdated' } } },
    ]);
  });

  test('goes to a venue that takes stops, and its exits follow it there', async () => {
    const { pool, open, read } = await setup();
    await changeVenue(pool, 'b', { stopOrders: true, reason: 'a test' }, 'ann');
    await changeVenue(pool, 'main', { stopOrders: false, reason: 'a test' }, 'ann');
    await open();
    await changeVenue(pool, 'main', { stopOrders: true, reason: 'a test' }, 'ann');
    expect((await read()).orders.map(({ venue, routedBy }) => `${venue} ${routedBy}`)).toEqual([
      'b failover',
      'b position',
      'b position',
    ]);
  });

  test('counts its stop and its take profit once', async () => {
    const { pool, account, accountId, client, post, open, hold } = await setup();
    await decideTransfer(
      pool,
      {
        transferId: accountId,
        accountId,
        currency: 'USD',
        kind: 'DEPOSIT',
        amount: '20000',
        reason: 'a test',
      },
      'bank',
    );
    await account.setRule({ funds: 'cash', maxOpenQuantity: '200' });
    await hold(100);
    await open();
    const sell = (quantity: string) => ({
      clientOrderId: quantity,
      symbol: 'ACME',
      side: 'sell',
      quantity,
      type: 'market',
      timeInForce: 'ioc',
    });
    expect((await client.submit(sell('101'))).json).toMatchObject({ status: 409, allowedQuantity: '100' });
    expect((await client.submit(sell('100'))).status).toBe(201);
    for (const [id, change] of [
      ['g:tp:1', { limitPrice: '111' }],
      ['g:sl:1', { stopPrice: '96' }],
    ] as const)
      expect((await post(`/v1/orders/${id}/replace`, { replaceId: 'r', ...change })).status).toBe(202);
    expect((await findFunds(pool, accountId, 'USD')).reserved).toBe('0');
  });

  test('keeps the quantity of its orders to itself', async () => {
    const { post, open } = await setup();
    await open();
    const answer = await post('/v1/orders/g:sl:1/replace', { replaceId: 'r', quantity: '50' });
    expect(answer.json).toMatchObject({
      code: 'REPLACE_REFUSED',
      detail: expect.stringContaining('group') as string,
    });
  });

  test('is cancelled with its orders, and says so once Kafka has it', async () => {
    const { pool, post, submit, report, settle, read } = await setup();
    await submit(BRACKET);
    await report('g:entry:1', 'FILL', { quantity: '40' });
    await settle();
    const cancel = async () => (await post('/v1/order-groups/g/cancel')).status;
    expect(await cancel()).toBe(202);
    expect((await read()).orders.map(({ cancelRequestedAt }) => cancelRequestedAt !== undefined)).toEqual([
      true,
      true,
      true,
    ]);
    await report('g:entry:1', 'FILL', { quantity: '10' });
    expect([await settle(), await cancel()]).toEqual([[], 202]);
    await numberEvents(pool);
    await publishNextEvents(pool, 10_000, (events) => Promise.resolve(events.length));
    expect(await cancel()).toBe(200);
    expect(await read()).toMatchObject({
      status: 'CANCELLED',
      filledQuantity: '50',
      attention: null,
      orders: { length: 3 },
    });
  });

  test('that has ended refuses a cancel', async () => {
    const { post, open, report, settle } = await setup();
    await open();
    await report('g:sl:1', 'FILL');
    await settle();
    expect((await post('/v1/order-groups/g/cancel')).json).toMatchObject({ code: 'ORDER_NOT_CANCELLABLE' });
  });
});
