import { findGroup } from '../../src/db/order-groups/groups';
import { readSituation } from '../../src/db/order-groups/situation';
import type { PoolClient } from '../../src/db/pool';
import { DEADLINE_RULES } from '../support/orders';
import { Closing } from './closing';
import { Desk } from './desk';
import { api, BRACKET, quoteAt, setGate } from './played-venues';

const { takeProfit, ...OTO } = BRACKET;

beforeAll(() => {
  setGate(quoteAt(100));
  api.workflows.gate = quoteAt(100);
});

const ofClose = (change: string) => `update position_closes set ${change} where account_id = $1`;
const ofGroup = (change: string) =>
  `update order_groups set ${change} where account_id = $1 and group_id = 'g'`;

/** Changes the rows of an account, reads something, and undoes the changes. */
async function readAfter<T>(
  { tekil }: Desk,
  changes: readonly string[],
  read: (connection: PoolClient) => Promise<T>,
): Promise<T> {
  const connection = await api.pool.connect();
  try {
    await connection.query('begin');
    for (const change of changes) await connection.query(change, [tekil.accountId]);
    return await read(connection);
  } finally {
    await connection.query('rollback');
    connection.release();
  }
}

describe('a bracket that has given up its stop for a close', () => {
  const WAKE = `insert into group_wakes (account_id, group_id, cause) values ($1, 'g', 'position')`;
  const FAILED = ofClose(`status = 'INCOMPLETE'`);
  let desk: Desk;

  beforeAll(async () => {
    desk = await Desk.open();
    await desk.enter(OTO);
    const closing = new Closing(desk);
    await closing.send();
    await closing.step();
  });
  afterAll(() => desk.close());

  const hasMadeRoom = (changes: readonly string[]) =>
    readAfter(desk, changes, async (connection) => {
      const group = await findGroup(connection, { accountId: desk.tekil.accountId, groupId: 'g' });
      return group?.hasMadeRoom;
    });

  test.each([
    ['while the close is open', []],
    ['if it is still open itself', [ofGroup(`status = 'OPEN'`)]],
    ['until its first plan after the close has failed', [FAILED, WAKE]],
  ])('may get it back %s', async (_, changes) => {
    expect(await hasMadeRoom(changes)).toBe(true);
  });

  test.each([
    ['it has planned since the close failed', [FAILED]],
    ['the close is done', [ofClose(`status = 'DONE'`), WAKE]],
    ['it has released nothing', [ofGroup(`progress = jsonb_set(progress, '{state,released}', '"0"')`)]],
    ['it has ended in another way', [ofGroup(`status = 'CANCELLED'`)]],
    ['its cancel was requested', [ofGroup('cancel_requested_at = now()')]],
    [
      'Tekil has ended it',
      [ofGroup(`progress = jsonb_set(progress, '{state,interruption}', '"group_outdated"')`)],
    ],
    ['the close is of another account', [ofClose(`account_id = 'other'`), WAKE]],
    ['the close is of another symbol', [ofClose(`symbol = 'LOTS'`), WAKE]],
    ['the close is of a short position', [ofClose(`side = 'buy'`), WAKE]],
    ['the close is older than the bracket', [ofClose(`accepted_at = now() - interval '1 day'`)]],
    ['the close came after its end', [ofClose(`accepted_at = now() + interval '1 day'`)]],
  ])('expects nothing back if %s', async (_, changes) => {
    expect(await hasMadeRoom(changes)).toBe(false);
  });
});

describe('while a close of 30 waits for the take profits of brackets of 100 and 50', () => {
  let desk: Desk;
  let neighbour: Desk;

  beforeAll(async () => {
    neighbour = await Desk.open();
    await neighbour.enter(BRACKET);
    await new Closing(neighbour, { quantity: '7' }).send();
    desk = await Desk.open();
    await desk.enter(BRACKET);
    await desk.enter({ ...BRACKET, groupId: 'h', quantity: '50' });
    await new Closing(desk, { quantity: '30' }).send();
    await desk.rest();
  });
  afterAll(async () => {
    await desk.close();
    await neighbour.close();
  });

  const profitRoom = (changes: readonly string[]) =>
    readAfter(desk, changes, async (connection) => {
      const group = await findGroup(connection, { accountId: desk.tekil.accountId, groupId: 'h' });
      return (await readSituation(connection, group!, DEADLINE_RULES)).profitRoom;
    });

  test('only the younger take profit shrinks, whatever another account holds and closes', async () => {
    expect([await profitRoom([]), desk.resting('takeProfit'), desk.resting()]).toEqual([
      '20',
      { 'g:tp:1': 100, 'h:tp:1': 20 },
      { 'g:sl:1': 100, 'h:sl:1': 50 },
    ]);
  });

  test('the older one takes no room once its cancel is requested', async () => {
    expect(await profitRoom([ofGroup('cancel_requested_at = now()')])).toBe('120');
  });

  test.each([
    ['has ended', `status = 'INCOMPLETE'`],
    ['has given up', `reason = 'the venue does not cancel h:tp:1'`],
    ['is past its deadline', 'sell_by = accepted_at'],
    ['has reserved its quantity', `waits_at = '{}'`],
    ['only waits at another venue', `waits_at = '{b}'`],
  ])('no further room is made for a close that %s', async (_, change) => {
    expect(await profitRoom([ofClose(change)])).toBeNull();
  });
});

test('a purchase during a close gets no stop, although another account has more fills', async () => {
  const neighbour = await Desk.open();
  for (const id of ['first', 'second', 'third']) await neighbour.trade(id, 1);
  const desk = await Desk.open();
  await desk.enter(OTO);
  const closing = new Closing(desk);
  await closing.send();
  await desk.trade('again', 50);
  await closing.step();
  await desk.close();
  expect([desk.resting(), closing.orders.map(({ quantity }) => quantity)]).toEqual([{}, [100]]);
});

test('a bracket gives up its stop for a close that has begun without waking it', async () => {
  const desk = await Desk.open();
  await desk.enter(OTO);
  const closing = new Closing(desk);
  await closing.send();
  await closing.change(`waits_at = '{}'`);
  await api.pool.query('delete from group_wakes where account_id = $1', [desk.tekil.accountId]);
  await desk.rest();
  await desk.close();
  expect(desk.resting()).toEqual({});
});
