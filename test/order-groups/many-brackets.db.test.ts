import { countLiveGroups, lockGroup } from '../../src/db/order-groups/groups';
import { withExits } from '../../src/db/order-groups/position-exits';
import { checkProtection } from '../../src/db/order-groups/protection';
import { readSituation } from '../../src/db/order-groups/situation';
import { wakeByCorrections } from '../../src/db/order-groups/share-wakes';
import { wakeByPositions } from '../../src/db/order-groups/wakes';
import type { Pool, PoolClient } from '../../src/db/pool';
import { inTransaction } from '../../src/db/transaction';
import { DEADLINE_RULES } from '../support/orders';
import { copyGroup, copyRows } from './copied-groups';
import { Desk } from './desk';
import { BRACKET } from './played-venues';

const COPIES = 500;

let desk: Desk;
beforeEach(async () => (desk = await Desk.open()));
afterEach(() => desk.close());

const copy = (groupId: string, count: number) =>
  copyGroup(desk.tekil.pool, desk.tekil.accountId, groupId, count);

/** Counts the groups, orders and fills that PostgreSQL reads. */
function rowsReadBy(work: (connection: PoolClient) => Promise<unknown>): Promise<number> {
  const count = async (connection: PoolClient) => {
    const { rows } = await connection.query<{ read: number }>(`
      select sum(seq_tup_read + idx_tup_fetch)::integer as "read" from pg_stat_xact_user_tables
      where relname in ('order_groups', 'orders', 'fills')`);
    return rows[0]!.read;
  };
  const measure = async (connection: PoolClient) => {
    const before = await count(connection);
    await work(connection);
    return (await count(connection)) - before;
  };
  return inTransaction(desk.tekil.pool, measure, { readsByKey: true });
}

test('a plan reads no other group, and the check of an order no group that has ended', async () => {
  const { accountId } = desk.tekil;
  await desk.enter(BRACKET);
  await desk.enter({ ...BRACKET, groupId: 'ended' });
  await desk.fill('ended:tp:1');
  await desk.rest();
  await desk.enter({ ...BRACKET, groupId: 'z' });
  await copy('ended', COPIES * 4);
  const commitments = (connection: PoolClient) =>
    connection.query('select from commitments($1)', [accountId]);
  expect(await rowsReadBy(commitments)).toBeLessThan(50);
  await copy('g', COPIES);
  const plan = async (connection: PoolClient) =>
    readSituation(connection, (await lockGroup(connection, { accountId, groupId: 'z' }))!, DEADLINE_RULES);
  expect(await rowsReadBy(plan)).toBeLessThan(50);
  expect(await rowsReadBy((connection) => countLiveGroups(connection, 'another'))).toBeLessThan(50);
});

test('among many brackets, only the one without a stop needs attention, and the youngest gets a busted sale back', async () => {
  const { pool, accountId } = desk.tekil;
  await desk.enter(BRACKET);
  await desk.enter({ ...BRACKET, groupId: 'z' });
  await copy('g', COPIES);
  const settle = async () => {
    await wakeByPositions(pool);
    await wakeByCorrections(pool);
    const woken = await desk.tekil.woken();
    await desk.tekil.settle('z');
    await checkProtection(pool, 0);
    const { rows } = await pool.query<{ gap: string }>(
      `select group_id || ' ' || trim_scale(quantity) as "gap" from protection_gaps where account_id = $1`,
      [accountId],
    );
    return [woken, (await desk.tekil.read('z')).protectedQuantity, rows.map(({ gap }) => gap)];
  };
  const sale = await desk.trade('sale', -60);
  expect(await settle()).toEqual([['z'], '40', []]);
  await desk.trade('again', 30);
  await desk.end('g:sl:1');
  await desk.tekil.advance();
  expect(await settle()).toEqual([[], '40', ['g 100']]);
  await desk.amend(sale);
  expect(await settle()).toEqual([['z'], '100', ['g 100']]);
});

test('the checks read the fills since a half-closed bracket only when its position changes', async () => {
  const { pool, accountId } = desk.tekil;
  await desk.enter(BRACKET);
  const sale = await desk.trade('sale', -50);
  await desk.rest();
  await desk.trade('plain:1', 1);
  const ofPlain = `account_id = '${accountId}' and client_order_id = 'plain:1'`;
  await copyRows(pool, 'fills', ofPlain, COPIES, {
    execution_id: `n || execution_id`,
    position_sequence: 'position_sequence + n',
  });
  await pool.query(`
    update positions set quantity = quantity + ${COPIES}, last_sequence = last_sequence + ${COPIES} where account_id = '${accountId}'`);
  const turn = (connection: PoolClient) => {
    // The check runs in the transaction that counts.
    const query = (statement: string) => connection.query(statement === 'commit' ? 'select' : statement);
    const within = { query, connect: () => ({ query, release: () => undefined }) } as unknown as Pool;
    return wakeByCorrections(connection, desk.sound.unchanged).then(() =>
      checkProtection(within, 0, 0, desk.sound.covered),
    );
  };
  expect(await rowsReadBy(turn)).toBeGreaterThan(COPIES * 2);
  expect(await rowsReadBy(turn)).toBeLessThan(COPIES / 5);
  await desk.amend(sale);
  await rowsReadBy(turn);
  expect([await desk.tekil.woken(), (await desk.tekil.read()).unprotectedQuantity]).toEqual([['g'], '50']);
});

test('a position lists its oldest 100 brackets, and reads neither ended groups nor the orders of further ones', async () => {
  const list = (connection: PoolClient) =>
    withExits(connection, [{ symbol: 'ACME' }], () => desk.tekil.accountId);
  await desk.enter({ ...BRACKET, groupId: 'ended' });
  await desk.fill('ended:tp:1');
  await desk.enter(BRACKET);
  await copy('ended', COPIES * 2);
  expect(await rowsReadBy(list)).toBeLessThan(50);
  await copy('g', COPIES * 2);

  const [position] = await inTransaction(desk.tekil.pool, list);
  expect(position).toMatchObject({ hasMoreExits: true, exits: { length: 100, 0: { groupId: 'g' } } });
  expect(await rowsReadBy(list)).toBeLessThan(COPIES * 2 + 100 * 12);
});
