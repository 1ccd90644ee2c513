import { countLiveGroups } from '../../src/db/order-groups/groups';
import { recordCancels } from '../../src/db/orders/cancels';
import { cancelAllOrders } from '../../src/db/orders/order-actions';
import { findOrder, listOrderEvents } from '../../src/db/orders/orders';
import { findResumableOrder } from '../../src/db/orders/resumable-orders';
import { recordGivenUp } from '../../src/db/orders/venue-commands';
import { cancelOrder } from '../../src/http/orders/cancel-order';
import { Closing } from '../order-groups/closing';
import { Desk } from '../order-groups/desk';
import { api, BRACKET, setup } from '../order-groups/played-venues';
import { TESTER } from '../support/author';
import { keyOf } from '../support/orders';

const CLIENT = { keyId: 'a-key', requestId: 'a-request' };

test('a request that joins a pending cancel is recorded once, if a client sends it for an exit', async () => {
  const { pool, accountId, open, submit, report } = await setup();
  await open();
  await submit({ ...BRACKET, groupId: 'h' });
  for (const [clientOrderId, joined] of [
    ['g:sl:1', [{ attempt: 1, ...CLIENT }]],
    ['g:tp:1', [{ attempt: 1, ...CLIENT }]],
    ['h:entry:1', []],
  ] as const) {
    const key = { accountId, clientOrderId };
    const { id } = (await findOrder(pool, key))!;
    for (const sentBy of [undefined, undefined, CLIENT]) await recordCancels(pool, [id], { sentBy });
    await report(clientOrderId, 'FILL', { quantity: '1' });
    await recordCancels(pool, [id], { sentBy: CLIENT });
    const events = await listOrderEvents(pool, key, { afterSequence: 0, limit: 20 });
    const requests = events.filter(({ type }) => type === 'CANCEL_REQUESTED');
    expect(requests.map(({ detail }) => detail)).toEqual([{ attempt: 1 }, ...joined]);
  }
});

test('a cancel does nothing if its order has ended since the request has read it', async () => {
  const { pool, account, report } = await setup();
  const key = keyOf(await account.accepted({ symbol: 'ACME', type: 'limit', limitPrice: '99' }));
  const order = (await findOrder(pool, key))!;
  await report(key.clientOrderId, 'REJECTED');
  await cancelOrder(api.deps, order, CLIENT);
  expect(await findOrder(pool, key)).toMatchObject({ status: 'REJECTED', cancelAttempt: 0 });
});

describe("a new workflow for a group's order", () => {
  async function anEntry() {
    const { pool, accountId, submit } = await setup();
    await submit(BRACKET);
    const key = { accountId, clientOrderId: 'g:entry:1' };
    return { pool, key, id: (await findOrder(pool, key))!.id };
  }

  test('learns of its group, and of the publication of the order until that is overdue', async () => {
    const { pool, key } = await anEntry();
    expect(await findResumableOrder(pool, key)).toMatchObject({
      group: { role: 'entry' },
      publication: { isUnsent: false },
    });
    await recordGivenUp(pool, { ...key, command: 'NEW_ORDER', attempt: 1, sent: true });
    expect(await findResumableOrder(pool, key)).not.toHaveProperty('publication');
  });

  test('does not take another command, or that of another order, for its publication', async () => {
    await anEntry();
    const { pool, key, id } = await anEntry();
    await pool.query(`update venue_commands set command = 'REPLACE' where order_id = $1`, [id]);
    expect(await findResumableOrder(pool, key)).not.toHaveProperty('publication');
  });
});

describe('a close of the position of a bracket', () => {
  let desk: Desk;
  beforeEach(async () => {
    desk = await Desk.open();
  });
  afterEach(() => desk.close());

  /** Lets the bracket make room, and the venue take the closing order. */
  async function beginClose(of = desk): Promise<Closing> {
    const closing = new Closing(of);
    await closing.send();
    await closing.step();
    return closing;
  }

  async function stopsAfterFailedClose(): Promise<number[]> {
    const closing = await beginClose();
    await desk.end(closing.orders[0]!.id, 'CANCELLED');
    await closing.step();
    return Object.values(desk.resting());
  }

  test('has a closing order that is unresolved if it ends without a total', async () => {
    await desk.enter({ ...BRACKET, takeProfit: undefined });
    const { id } = (await beginClose()).orders[0]!;
    desk.statesTotals = false;
    await desk.end(id, 'CANCELLED');
    const ops = await api.client('ops', 'operator');
    const { json } = await ops.get(`/v1/operator/orders/${desk.tekil.accountId}/${id}`);
    expect(json).toMatchObject({ unresolved: true });
  });

  test('keeps the bracket among the live groups, once and only for its own account', async () => {
    const other = await Desk.open();
    for (const each of [desk, other]) {
      await each.enter({ ...BRACKET, takeProfit: undefined });
      await beginClose(each);
    }
    const count = await countLiveGroups(api.pool, desk.tekil.accountId);
    await other.close();
    expect(count).toBe(1);
  });

  test('gives the stop back, although a cancel-all of sells has ended while the bracket was DONE', async () => {
    await desk.enter(BRACKET);
    const profit = await desk.fill('g:tp:1');
    await desk.rest();
    await desk.tekil.post('/v1/cancel-all', { cancelId: 'all', side: 'sell' });
    await desk.amend(profit);
    await desk.rest();
    expect(await stopsAfterFailedClose()).toEqual([100]);
  });

  test('gives the stop back, although a cancel-all of sells from before the fill is still running', async () => {
    await desk.submit({ ...BRACKET, takeProfit: undefined });
    const { pool, accountId } = desk.tekil;
    await desk.tekil.pass(60);
    const acceptedBefore = new Date(Date.now() - 30_000).toISOString();
    await cancelAllOrders(pool, { accountId, side: 'sell', acceptedBefore }, TESTER, CLIENT);
    await desk.fill('g:entry:1');
    await desk.rest();
    expect(await stopsAfterFailedClose()).toEqual([100]);
  });
});
