import { positionHistory } from '../../src/db/order-groups/unreserved';
import { sharePosition, type PositionHistory } from '../../src/domain/order-groups/shares';
import { Closing } from '../order-groups/closing';
import { Desk } from '../order-groups/desk';
import { api, BRACKET, setup } from '../order-groups/played-venues';

/** Reads the history of the position of the bracket `g`. */
async function historyOf(accountId: string): Promise<PositionHistory> {
  const { rows } = await api.pool.query<{ history: PositionHistory }>(
    `select ${positionHistory('g')} as history from order_groups g where account_id = $1 and group_id = 'g'`,
    [accountId],
  );
  expect(rows[0]?.history).toHaveProperty('moves');
  return rows[0]!.history;
}

test('an older bracket that has released nothing has a share of its own fills, each counted once', async () => {
  const [own, other] = [await setup(), await setup()];
  const { pool, accountId } = own;
  for (const tekil of [own, other]) {
    await tekil.submit({ ...BRACKET, groupId: 'old' });
    await tekil.settle('old');
  }
  await own.account.submit({ clientOrderId: 'plain', symbol: 'ACME', quantity: '7' });
  await own.report('plain', 'FILL');
  await own.report('old:entry:1', 'FILL', { quantity: '30' });
  const anHourAgo = `now() - interval '1 hour'`;
  await pool.query(`update order_groups set accepted_at = ${anHourAgo} where account_id = $1`, [accountId]);
  await pool.query(`update fills set booked_at = ${anHourAgo} where account_id = $1`, [accountId]);
  await own.submit(BRACKET);
  await own.settle();
  await own.report('g:entry:1', 'FILL');
  await own.settle();
  // The sale leaves 90, of which the older bracket has 30.
  await own.account.submit({ clientOrderId: 'sale', symbol: 'ACME', side: 'sell', quantity: '47' });
  await own.report('sale', 'FILL');
  await own.settle();
  await own.report('old:entry:1', 'FILL', { quantity: '20' });
  const shares = sharePosition(await historyOf(accountId));
  expect([shares.get('old')?.kept, shares.get('g')?.kept]).toEqual(['50', '60']);
});

test('the time of a close is not that of a later one that has ended or is for another position', async () => {
  const desk = await Desk.open();
  const { pool, accountId } = desk.tekil;
  await desk.enter(BRACKET);
  await new Closing(desk).send();
  const before = await historyOf(accountId);
  await pool.query(
    `insert into position_closes (account_id, close_id, symbol, status, request, side, accepted_at)
     select *, '{}', 'sell', now() + interval '1 s'
     from (values ($1, 'ended', 'ACME', 'DONE'), ($1, 'symbol', 'CFD', 'OPEN'), ($2, 'c', 'ACME', 'OPEN')) closes`,
    [accountId, (await setup()).accountId],
  );
  expect(await historyOf(accountId)).toEqual(before);
});

test('the unsettled sale of a close at another venue takes nothing from a bracket', async () => {
  const desk = await Desk.open();
  const { pool, accountId } = desk.tekil;
  await desk.enter(BRACKET);
  await desk.trade('earlier', -10);
  await desk.rest();
  await desk.order('sale', -10);
  await desk.tekil.report('sale', 'CANCELLED');
  await pool.query(`update orders set venue = 'b' where account_id = $1 and client_order_id = 'sale'`, [
    accountId,
  ]);
  const before = await historyOf(accountId);
  await pool.query(
    `insert into position_closes (account_id, close_id, symbol, request, status, side, sales, is_overdue)
     values ($1, 'c', 'ACME', '{}', 'INCOMPLETE', 'sell', '{sale}', true)`,
    [accountId],
  );
  expect(await historyOf(accountId)).toEqual(before);
});
