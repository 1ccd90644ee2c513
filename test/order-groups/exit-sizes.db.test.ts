import { findShare } from '../../src/db/order-groups/unreserved';
import { bookFeesInKind } from '../../src/db/positions/adjustments';
import { inTransaction } from '../../src/db/transaction';
import { aClosedVerdict } from '../support/quote-source';
import { Desk } from './desk';
import { BRACKET, OCO, quoteAt, setGate } from './played-venues';

let desk: Desk;
const open = async (options?: Parameters<typeof Desk.open>[0]) => (desk = await Desk.open(options));
afterEach(() => desk.close());

test('the first stop of a second bracket leaves out a fee in the base currency', async () => {
  await (await open({ symbol: 'COIN', cash: 100_000 })).enter(BRACKET);
  await desk.submit({ ...BRACKET, groupId: 'h' });
  await desk.fill('h:entry:1');
  await desk.charge(1);
  await desk.plan();
  await desk.serve();
  expect(desk.resting()).toEqual({ 'g:sl:1': 100, 'h:sl:1': 99 });
});

test('a later purchase does not bring back a bracket that a fee had made smaller', async () => {
  const { read, pool, accountId } = (await open({ symbol: 'COIN', cash: 100_000 })).tekil;
  await desk.enter(BRACKET);
  await desk.charge(1);
  await desk.rest();
  await desk.fill('g:sl:1');
  await desk.rest();
  const expectDone = async (): Promise<void> => {
    await desk.rest();
    await desk.wait();
    expect([desk.resting(), await read()]).toEqual([
      {},
      expect.objectContaining({ status: 'DONE', attention: null }),
    ]);
  };
  await desk.trade('buy', 10);
  await expectDone();
  await inTransaction(pool, (connection) =>
    bookFeesInKind(connection, { accountId, symbol: 'COIN' }, 'a test'),
  );
  expect(
    (await pool.query('select from position_adjustments where account_id = $1', [accountId])).rowCount,
  ).toBe(1);
  await expectDone();
});

test('a change of the margin level does not move the end of a cancelled bracket', async () => {
  const { pool, accountId } = (await open()).tekil;
  await desk.enter(BRACKET);
  await desk.enter({ ...BRACKET, groupId: 'h' });
  await desk.tekil.post('/v1/order-groups/g/cancel');
  await desk.rest();
  await desk.trade('sell', -150);
  await desk.rest();
  await pool.query(
    `insert into order_events (account_id, client_order_id, sequence, type, detail) values ($1, 'g:sl:1', 99, 'MARGIN_CHANGED', '{}')`,
    [accountId],
  );
  expect((await findShare(pool, { accountId, groupId: 'h' })).kept).toBe('50');
});

test('exits without a fill have not closed too much if the entry is corrected after a sale', async () => {
  const { read } = (await open()).tekil;
  await desk.submit(BRACKET);
  const entry = await desk.fill('g:entry:1');
  await desk.rest();
  await desk.trade('sale', -60);
  await desk.rest();
  await desk.amend(entry, 50);
  await desk.rest();
  expect(await read()).toMatchObject({ status: 'DONE', openQuantity: '0', attention: null });
});

test('exits close positions from before the cash check, and new ones need a good quote', async () => {
  const { account, submit } = (await open({ symbol: 'CFD' })).tekil;
  await desk.trade('held', 100);
  await desk.submit(BRACKET);
  await account.setRule({ funds: 'cash' });
  await desk.fill('g:entry:1');
  await desk.rest();
  setGate(aClosedVerdict('CFD', 'STALE_QUOTE', 'stale'));
  const refused = await submit({ ...OCO, groupId: 'early', symbol: 'CFD' });
  setGate(quoteAt(100));
  expect(refused.json).toMatchObject({ code: 'STALE_QUOTE' });
  expect(await desk.submit({ ...OCO, groupId: 'h' })).toBe(201);
  await desk.rest();
  expect(desk.resting()).toEqual({ 'g:sl:1': 100, 'h:sl:1': 100 });
  for (const id of ['g:sl:1', 'h:tp:1']) await desk.fill(id);
  await desk.rest();
  expect(desk.held).toBe(0);
});
