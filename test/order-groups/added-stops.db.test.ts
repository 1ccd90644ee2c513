import { Desk } from './desk';
import { OCO } from './played-venues';

let desk: Desk;
beforeEach(async () => (desk = await Desk.open()));
afterEach(() => desk.close());

test('a take profit stays the first order of its group when a stop is added, with the events and the first answer', async () => {
  const { pool, accountId, post, read, submit } = desk.tekil;
  const request = { ...OCO, stopLoss: undefined };
  await desk.trade('buy', 100);
  const accepted = await submit(request);
  for (const stopPrice of ['95', '96']) {
    await post('/v1/order-groups/g/exits', { changeId: stopPrice, stopLoss: { stopPrice } });
    await desk.rest();
  }

  const { rows } = await pool.query(
    `select distinct client_order_id as "id" from order_events
     where account_id = $1 and type in ('GROUP_CHANGED', 'EXITS_CHANGED')`,
    [accountId],
  );
  expect(rows).toEqual([{ id: 'g:tp:1' }]);
  expect((await read()).orders).toMatchObject([{ role: 'takeProfit' }, { stopPrice: '96' }]);
  expect((await submit(request)).body).toBe(accepted.body);
});
