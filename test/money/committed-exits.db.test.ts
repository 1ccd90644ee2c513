import { storeOrder } from '../../src/db/orders/accept-order';
import { markOrderSeen } from '../../src/db/orders/attention';
import { firstRow } from '../../src/db/pool';
import { REASONS } from '../../src/domain/attention';
import { Closing } from '../order-groups/closing';
import { Desk } from '../order-groups/desk';
import { api, BRACKET } from '../order-groups/played-venues';
import { TESTER } from '../support/author';
import { anOrderCommand } from '../support/orders';

/** An account that has bought 100 ACME with the bracket `g`. */
async function setup(bracket: object = {}): Promise<Desk> {
  const desk = await Desk.open();
  await desk.enter({ ...BRACKET, ...bracket });
  return desk;
}

/** An account whose close has sent the sale `close:c:1` for 40. */
async function setupClose() {
  const desk = await setup();
  const closing = new Closing(desk, { quantity: '40' });
  await closing.send();
  await closing.step();
  return { desk, closing };
}

const callFilled = ({ tekil }: Desk, id: string) => tekil.report(id, 'STATUS', { orderStatus: 'FILLED' });
const markSeen = ({ tekil: { accountId } }: Desk, clientOrderId: string) =>
  markOrderSeen(api.pool, { accountId, clientOrderId }, REASONS.fills_missing, TESTER);

/** The announced fills that count against the long position at main: those of its exits, and those of other sales. */
const announced = ({ tekil }: Desk, symbol = 'ACME') =>
  firstRow(api.pool, {
    text: `
      select (select coalesce(sum(quantity), 0)::integer from announced_of_exits($1, $2, 'buy', 'main')) as "exits",
             (select coalesce(sum(quantity), 0)::integer from announced_sales($1, $2, 'buy', 'main')) as "sales"`,
    values: [tekil.accountId, symbol],
  });

test('a stop loss does not cover the take profit of another bracket', async () => {
  const desk = await setup({ takeProfit: undefined });
  await desk.enter({ ...BRACKET, groupId: 'h', stopLoss: undefined });
  await desk.tekil.account.setRule({ state: 'REDUCE_ONLY' });
  expect(await desk.order('sell', -1)).toBe('REDUCE_ONLY');
});

test('only a close-out may sell what a close would give back to a bracket', async () => {
  const { desk } = await setupClose();
  const { account, accountId } = desk.tekil;
  await desk.end('close:c:1');
  await account.setRule({ state: 'REDUCE_ONLY' });
  expect(await desk.order('sell', -40)).toBe('REDUCE_ONLY');
  const order = anOrderCommand({ accountId, symbol: 'ACME', side: 'sell', quantity: '40' });
  const { result } = await storeOrder(
    api.pool,
    { ...order, request: { ...order.request, closeOut: true } },
    {},
  );
  expect(result).toMatchObject({ outcome: 'accepted' });
});

describe('the announced fills', () => {
  test.each(['g:sl:1', 'g:tp:1'])(
    'of the exit %s count for its live bracket, also without attention',
    async (id) => {
      const desk = await setup();
      await callFilled(desk, id);
      expect(await announced(desk)).toEqual({ exits: 100, sales: 0 });
      await markSeen(desk, id);
      expect(await announced(desk)).toEqual({ exits: 100, sales: 0 });
    },
  );

  test('of a bracket that has ended for good count only with attention, whichever others are live', async () => {
    await setup();
    const desk = await setup();
    await desk.enter({ ...BRACKET, groupId: 'h' });
    await callFilled(desk, 'g:tp:1');
    await api.pool.query(
      `update order_groups set status = 'DONE', updated_at = now() - interval '8 days' where account_id = $1 and group_id = 'g'`,
      [desk.tekil.accountId],
    );
    expect(await announced(desk)).toEqual({ exits: 100, sales: 0 });
    await markSeen(desk, 'g:tp:1');
    expect(await announced(desk)).toEqual({ exits: 0, sales: 0 });
  });

  test('of a sale count only in its symbol and at its venue', async () => {
    const desk = await Desk.open();
    for (const sale of [
      { clientOrderId: 'own', symbol: 'ACME', venue: 'main', quantity: '1' },
      { clientOrderId: 'other-venue', symbol: 'ACME', venue: 'b', quantity: '2' },
      { clientOrderId: 'other-symbol', symbol: 'COIN', venue: 'main', quantity: '4' },
    ]) {
      await desk.tekil.account.accepted({ ...sale, side: 'sell' });
      await callFilled(desk, sale.clientOrderId);
    }
    expect(await announced(desk)).toEqual({ exits: 0, sales: 1 });
  });

  test('of a sale are left to a close only if it is its own, and still open', async () => {
    await setupClose();
    const { desk, closing } = await setupClose();
    await desk.order('sell', -5);
    for (const id of ['close:c:1', 'sell']) await callFilled(desk, id);
    expect(await announced(desk)).toEqual({ exits: 0, sales: 5 });
    await closing.change(`status = 'INCOMPLETE'`);
    expect(await announced(desk)).toEqual({ exits: 0, sales: 45 });
  });

  test('of a close count in the new symbol after a symbol change', async () => {
    const { desk } = await setupClose();
    await callFilled(desk, 'close:c:1');
    await desk.tekil.account.adjust({ kind: 'RENAMING', symbol: 'ACME', newSymbol: 'LOTS' });
    expect(await announced(desk, 'LOTS')).toEqual({ exits: 0, sales: 40 });
  });
});
