import { randomUUID } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { CLOSES, takeDueCloses } from '../../src/db/closes/closes';
import { findDueWork } from '../../src/db/due-work';
import { HAND_OVERS, takeHandOvers } from '../../src/db/hand-overs';
import { CLOSE_OUTS, takeDueCloseOuts } from '../../src/db/margin/rounds';
import { acceptGroup } from '../../src/db/order-groups/accept-group';
import { takeDueSlices } from '../../src/db/order-groups/slice-turns';
import {
  GROUP_PAGES,
  GROUP_PLANS,
  GROUP_SLICES,
  takeDueGroups,
  takeUnshownGroups,
} from '../../src/db/order-groups/wakes';
import { recordCancels } from '../../src/db/orders/cancels';
import { INSPECTIONS, takeRunsToInspect } from '../../src/db/orders/failing-runs';
import { MASS_CANCELS, storeOperatorsCancel, takeMassCancels } from '../../src/db/orders/mass-cancels';
import { findOrder } from '../../src/db/orders/orders';
import { claimCommands, hasWorkIn, OUTBOX, type Lane } from '../../src/db/orders/outbox';
import { storeCommands } from '../../src/db/orders/planned-commands';
import { REPAIRS, takeOverRepairs } from '../../src/db/orders/repairs';
import { takeDueChecks, WRITE_OFF_CHECKS } from '../../src/db/plans/write-offs';
import type { Pool, PoolClient, Queryable } from '../../src/db/pool';
import type { Queue } from '../../src/db/queue';
import { OVERDUE_ORDERS, takeOverdueOrders } from '../../src/db/recovery/overdue-orders';
import { inTransaction } from '../../src/db/transaction';
import { packageRoot } from '../../src/platform/package-root';
import { workThrough } from '../../src/services/tasks/work-through';
import { Market } from '../margin/market';
import { anAcceptedOrder, anExecutionOf, applyTo, DEADLINE_RULES, keyOf } from '../support/orders';
import { createTestDatabase, type TestDatabase } from '../support/test-database';

/** What holds for every work queue. */

let database: TestDatabase;
let pool: Pool;
let market: Market;
beforeAll(async () => {
  database = await createTestDatabase();
  ({ pool } = database);
  market = await Market.open(pool);
});
afterAll(() => database.drop());

async function anOrderId(isAcknowledged: boolean): Promise<string> {
  const order = await anAcceptedOrder(pool, { type: 'limit', limitPrice: '1', quantity: '1000' });
  if (isAcknowledged) await applyTo(pool, order, anExecutionOf(order, 'NEW'));
  return (await findOrder(pool, keyOf(order)))!.id;
}

const insert = (text: string) => () => pool.query(text, [randomUUID()]);
const aCancel = async () => recordCancels(pool, [await anOrderId(true)]);
const aCommand = async () =>
  storeCommands(pool, [
    { orderId: await anOrderId(false), command: 'NEW_ORDER', attempt: 1, sendBy: '2100-01-01T00:00:00Z' },
  ]);
const aRun = (state: string) =>
  insert(`
    insert into order_repairs (run_id, workflow_id, account_id, client_order_id, failures, cause, state, begun_at)
    values ($1, $1, 'a', $1, 99, 'a test', '${state}', ${state === 'begun' ? 'now()' : 'null'})`);
const aWake = (cause: string) => async () => {
  const key = { accountId: (await market.accountA()).accountId, groupId: 'g' };
  const group = {
    ...key,
    symbol: 'EURUSD',
    side: 'buy',
    quantity: '1000',
    stopLoss: { stopPrice: '1.06' },
  } as const;
  await acceptGroup({ ...market.parts, maxOpenGroups: 1 }, group);
  await pool.query('delete from group_wakes where account_id = $1', [key.accountId]);
  await pool.query(`insert into group_wakes (account_id, group_id, cause) values ($1, 'g', $2)`, [
    key.accountId,
    cause,
  ]);
};

/** A queue, how a row gets into it, and its statement. Kafka's time limit is 0, so each lease is the declared one. */
type Sample = readonly [
  Queue,
  add: () => Promise<unknown>,
  take: (queryable: Queryable) => Promise<unknown[]>,
];

const LIMITS = { orderMs: 0, replacementMs: 0, executionMs: 0 };
const claim = (lane: Lane) => (each: Queryable) => claimCommands(each, lane, { sendableMs: 0, timeoutMs: 0 });
const handOver = (lane: Lane) => (each: Queryable) => takeHandOvers(each, lane, 9, DEADLINE_RULES);
const inLane = (queue: Queue, lane: Lane): Queue => ({ ...queue, hasWork: hasWorkIn(lane, queue) });
const anEnd = async () =>
  pool.query(`insert into venue_commands (order_id, command, attempt) values ($1, 'ENDED', 1)`, [
    await anOrderId(true),
  ]);
const OTHER_LANES: Readonly<Record<string, Sample>> = {
  'OUTBOX, for cancels': [
    { ...inLane(OUTBOX, 'cancels'), duringRecovery: 'goes on' },
    aCancel,
    claim('cancels'),
  ],
  'HAND_OVERS, for cancels': [inLane(HAND_OVERS, 'cancels'), aCancel, handOver('cancels')],
  'HAND_OVERS, for ends': [inLane(HAND_OVERS, 'ends'), anEnd, handOver('ends')],
};
const SAMPLES: Readonly<Record<string, Sample>> = {
  OUTBOX: [inLane(OUTBOX, 'plans'), aCommand, claim('plans')],
  HAND_OVERS: [inLane(HAND_OVERS, 'plans'), aCommand, handOver('plans')],
  MASS_CANCELS: [
    MASS_CANCELS,
    () => storeOperatorsCancel(pool, { accountId: randomUUID() }, { keyId: 'a-key', requestId: 'a-request' }),
    takeMassCancels,
  ],
  GROUP_PLANS: [GROUP_PLANS, aWake('order'), (each) => takeDueGroups(each, 9)],
  GROUP_SLICES: [GROUP_SLICES, aWake('slice'), (each) => takeDueSlices(each, 9)],
  GROUP_PAGES: [GROUP_PAGES, aWake('workflow'), (each) => takeUnshownGroups(each, 9)],
  CLOSES: [
    CLOSES,
    insert(
      `insert into position_closes (account_id, close_id, symbol, request, status) values ($1, 'c', 'A', '{}', 'OPEN')`,
    ),
    (each) => takeDueCloses(each, 9),
  ],
  CLOSE_OUTS: [
    CLOSE_OUTS,
    insert(
      `insert into margin_levels (account_id, level, is_unknown, is_negative, obstacle) values ($1, 'OK', false, false, 'a test')`,
    ),
    (each) => takeDueCloseOuts(each, 9),
  ],
  OVERDUE_ORDERS: [
    OVERDUE_ORDERS,
    insert(
      `insert into overdue_orders (account_id, client_order_id, needs_step, look_at) values ($1, 'o', true, now())`,
    ),
    (each) => takeOverdueOrders(each, LIMITS, { limit: 9, minAgeMs: 0 }),
  ],
  INSPECTIONS: [INSPECTIONS, aRun('failing'), (each) => takeRunsToInspect(each, 9)],
  REPAIRS: [REPAIRS, aRun('begun'), (each) => takeOverRepairs(each, 9)],
  WRITE_OFF_CHECKS: [
    WRITE_OFF_CHECKS,
    insert('insert into write_off_checks (account_id) values ($1)'),
    (each) => takeDueChecks(each, 9),
  ],
};

const read = (...path: string[]) => readFileSync(join(packageRoot(), ...path), 'utf8');

test('every queue has a sample here, and its row in ARCHITECTURE.md', () => {
  const declared = readdirSync(join(packageRoot(), 'src'), { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith('.ts'))
    .flatMap((file) =>
      Array.from(
        read('src', file).matchAll(/const ([A-Z_]+) = (?:defineQueue|wakesWith)\(/g),
        ([, name]) => name!,
      ),
    );
  const variants = ['WAKES', 'REQUESTED_REPAIRS'];
  expect([...Object.keys(SAMPLES), ...variants].toSorted()).toEqual(declared.toSorted());
  const rows = read('ARCHITECTURE.md')
    .replaceAll(/ +/g, ' ')
    .matchAll(/^\| `([A-Z_]+)` \| .* \| `(.*)` \| (.*?) s\b.* \| (waits|goes on)/gm);
  expect(Array.from(rows, (row) => row.slice(1))).toEqual(
    Object.entries(SAMPLES).map(([name, [{ table, time, lease, duringRecovery }]]) => [
      name,
      `${table}.${time}`,
      [lease.firstMs, lease.doubling?.mostMs]
        .flatMap((ms) => (ms === undefined ? [] : ms / 1_000))
        .join(' to '),
      duringRecovery,
    ]),
  );
});

/** The time stands still in a transaction. */
const atOneTime = <T>(work: (connection: PoolClient) => Promise<T>) => inTransaction(pool, work);

describe.each(Object.entries({ ...SAMPLES, ...OTHER_LANES }))('%s', (_, [queue, add, take]) => {
  const { table, time, lease, isStartOfLease } = queue;
  const count = async (queryable: Queryable = pool) => (await take(queryable)).length;
  const shift = (queryable: Queryable, ms: number) =>
    queryable.query({ text: `update ${table} set ${time} = ${time} + interval '${ms} ms'` });

  /** Leaves this many rows in the queue, all of them due. */
  async function setup(rows = 1): Promise<void> {
    await pool.query(`
      update event_publication set recovery_from = null;
      ${Object.values(SAMPLES)
        .map(([each]) => `delete from ${each.table}`)
        .join(';')}`);
    for (let row = 0; row < rows; row += 1) await add();
    await pool.query(
      `update ${table} set ${time} = now() - interval '${isStartOfLease ? lease.firstMs : 0} ms'`,
    );
  }

  test('gives two takers no row twice', async () => {
    await setup(2);
    await atOneTime(async (first) => {
      expect([await count(first), await count()]).toEqual([2, 0]);
    });
  });

  test('gives the row of a taker that died to another one after its lease', async () => {
    await setup();
    // Where the row stores the start of its lease, this taking counts already.
    const leaseMs = lease.firstMs * (isStartOfLease && lease.doubling ? 2 : 1);
    await atOneTime(async (connection) => {
      const taken = [await count(connection)];
      for (const ms of [leaseMs - 1, 1])
        taken.push(await shift(connection, -ms).then(() => count(connection)));
      expect(taken).toEqual([1, 0, 1]);
    });
  });

  test('lets a row that is locked or keeps failing hold up no other', async () => {
    await setup(2);
    await atOneTime(async (holder) => {
      await holder.query(`select from ${table} limit 1 for update`);
      await atOneTime(async (connection) => {
        const failed = await take(connection);
        await holder.query('rollback; begin');
        const others = await take(connection);
        expect([failed.length, others.length]).toEqual([1, 1]);
        expect(others).not.toEqual(failed);
      });
    });
  });

  test.each<[string, number]>([
    ['is due', 0],
    // A slice may be planned for any time, until it is taken.
    ...(queue === GROUP_SLICES
      ? []
      : [['is from before the clock was put back an hour', 3_600_000] as [string, number]]),
  ])('has work, and gives a row that %s', async (_name, ms) => {
    await setup();
    await shift(pool, ms);
    expect([await findDueWork(pool, [queue.hasWork]), await count()]).toEqual([[queue.hasWork], 1]);
  });

  test(`${queue.duringRecovery} during a recovery`, async () => {
    await setup();
    await pool.query('update event_publication set recovery_from = now()');
    expect(await count()).toBe(queue.duringRecovery === 'waits' ? 0 : 1);
  });
});

test("a TWAP's next slice waits for its time, however far ahead that is, but not for a lease from before a change of the clock", async () => {
  await pool.query('update event_publication set recovery_from = null; delete from group_wakes');
  await aWake('time')();
  const dueIn = async (time: string) => {
    await pool.query(`update group_wakes set due_at = now() + interval '${time}'`);
    return [(await findDueWork(pool, [GROUP_PLANS.hasWork])).length, (await takeDueGroups(pool, 9)).length];
  };
  expect([await dueIn('1 hour'), await dueIn('0 s'), await dueIn('1 hour')]).toEqual([
    [0, 0],
    [1, 1],
    [1, 1],
  ]);
});

test('a new wake waits for no step of the clock that is longer than its first lease', async () => {
  await pool.query('delete from group_wakes');
  await aWake('order')();
  await pool.query(`update group_wakes set due_at = now() + interval '30 s'`);
  expect(await takeDueGroups(pool, 9)).toHaveLength(1);
});

test('the look for wakes reads one row, however many TWAPs wait', async () => {
  await pool.query(`
    delete from group_wakes;
    insert into group_wakes (account_id, group_id, cause, due_at)
    select 'a', n, 'time', now() + interval '1 hour' from generate_series(1, 5000) n;
    analyze group_wakes`);
  const { rows } = await pool.query(`explain (analyze, format json) select ${GROUP_PLANS.hasWork}`);
  const counts = Array.from(JSON.stringify(rows).matchAll(/"(?:Actual Rows|Rows Removed by Filter)":(\d+)/g));
  expect(Math.max(...counts.map(([, count]) => Number(count)))).toBe(1);
});

test("a cancel's lease holds in a process with a lower time limit", async () => {
  await pool.query('delete from venue_commands');
  await aCancel();
  const take = async (timeoutMs: number) =>
    (await claimCommands(pool, 'cancels', { sendableMs: 0, timeoutMs })).length;
  expect([await take(5_000), await take(1_000)]).toEqual([1, 0]);
});

test('an item that fails is recorded, and the others of its turn are done', async () => {
  const batches = [['a', 'failing', 'b'], ['c']];
  const done: string[] = [];
  await workThrough(pool, 'closes', {
    take: () => Promise.resolve(batches.shift() ?? []),
    maxBatches: 9,
    parallel: 1,
    each: (item) => (item === 'failing' ? Promise.reject(new Error('a test')) : Promise.resolve()),
    afterBatch: (items) => done.push(...items),
  });
  const { rows } = await pool.query('select task, account_id from task_failures');
  expect([done, rows]).toEqual([['a', 'b', 'c'], [{ task: 'closes', account_id: 'failing' }]]);
});
