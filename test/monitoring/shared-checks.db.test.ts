import { firstRow, type PoolClient } from '../../src/db/pool';
import { inTransaction } from '../../src/db/transaction';
import { claimTurn } from '../../src/db/turns';
import { beginSample } from '../../src/db/valuation/prices';
import { silentLogger } from '../../src/platform/logger';
import { createMetrics } from '../../src/platform/metrics';
import { shareSamples, type SharedSample } from '../../src/services/tasks/shared-samples';
import { createTestDatabase, type TestDatabase } from '../support/test-database';
import { waitFor } from '../support/wait-for';

const HOUR_MS = 3_600_000;
/** The first interval of this length ends in the year 2286. */
const ENDLESS_MS = 10 ** 13;

let database: TestDatabase;
beforeAll(async () => {
  database = await createTestDatabase();
});
afterAll(() => database.drop());

describe('the turn of a task', () => {
  let one: PoolClient;
  let other: PoolClient;
  beforeEach(async () => {
    [one, other] = await Promise.all([database.pool.connect(), database.pool.connect()]);
  });
  afterEach(() => {
    for (const each of [one, other]) each.release(true);
  });
  const gets = async (connection: PoolClient, task: string, intervalMs = ENDLESS_MS) =>
    (await claimTurn(connection, task, intervalMs)).isOurs;

  test('goes to the first that claims it', async () => {
    expect([
      await gets(one, 'a'),
      await gets(other, 'a'),
      await gets(other, 'b'),
      await gets(one, 'b'),
      await gets(other, 'a'),
    ]).toEqual([true, false, true, false, false]);
  });

  test('of a silent process ends with its interval', async () => {
    expect(await gets(one, 'c', 50)).toBe(true);
    await waitFor('the next interval', () => gets(other, 'c', 50));
  });

  test('writes nothing, and leaves one lock', async () => {
    await one.query('begin');
    for (let intervalMs = 1; intervalMs < 10; intervalMs += 1) await gets(one, 'd', intervalMs);
    const text = `
      select pg_current_xact_id_if_assigned() as "id", count(*)::integer as "locks" from pg_locks
      where pid = pg_backend_pid() and locktype = 'advisory'`;
    expect(await firstRow(one, { text })).toEqual({ id: null, locks: 1 });
  });
});

test('the search for due prices, which each order-worker runs every second, keeps its plan', async () => {
  const text = `select generic_plans::integer as "reused" from pg_prepared_statements where name = 'begin-sample'`;
  const plans = await inTransaction(database.pool, async (connection) => {
    // PostgreSQL always plans the first five calls.
    for (let call = 0; call < 8; call += 1) await beginSample(connection, ['EURUSD'], 1_000);
    return firstRow(connection, { text });
  });
  expect(plans).toEqual({ reused: 3 });
});

describe('a shared sample', () => {
  /** A process whose own measurements all have this value. It has had its first round. */
  async function aProcess(value: number) {
    const { openGroups, marginAccounts } = createMetrics();
    const take = jest.fn<ReturnType<SharedSample[2]>, []>(() =>
      Promise.resolve([value, [[{ level: 'UNKNOWN' }, value]]]),
    );
    const gauges = [openGroups, marginAccounts];
    const other = ['other', [], () => Promise.resolve([])] as const;
    const { samples, round } = shareSamples(
      database.pool,
      [['groups', gauges, take], other],
      HOUR_MS,
      silentLogger(),
    );
    const measure = async () => {
      await round(async () => {
        await Promise.allSettled(samples.map((sample) => sample.take()));
      });
      return Promise.all(gauges.map(async (gauge) => (await gauge.get()).values));
    };
    expect(await measure()).toEqual(gaugesAt(value));
    return { take, measure };
  }
  const gaugesAt = (value: number) => [[{ labels: {}, value }], [{ labels: { level: 'UNKNOWN' }, value }]];

  test('is taken by one process, and exported by all', async () => {
    const [first, second] = [await aProcess(1), await aProcess(2)];
    expect([await first.measure(), await second.measure()]).toEqual([gaugesAt(2), gaugesAt(2)]);
    expect([first, second].map(({ take }) => take.mock.calls.length)).toEqual([1, 2]);
  });

  test('that has failed in one process is taken by the others', async () => {
    const [first, second] = [await aProcess(1), await aProcess(2)];
    second.take.mockRejectedValue(new Error('no answer'));
    await second.measure();
    expect(await first.measure()).toEqual(gaugesAt(1));
  });

  test.each([
    ['is too old', `update measurements set taken_at = now() - interval '61 min'`],
    ['is from the future', `update measurements set taken_at = now() + interval '1 day'`],
    ['is from another release', `update measurements set release = 'other'`],
    ['cannot be read', 'drop table measurements'],
  ])('is taken again if the result %s', async (_, change) => {
    const first = await aProcess(1);
    await aProcess(2);
    await database.pool.query(change);
    expect(await first.measure()).toEqual(gaugesAt(1));
  });
});
