import { bookExecutions } from '../../src/db/executions/apply-executions';
import {
  DAYS_AHEAD,
  DEFAULT_PARTITION,
  listPartitions,
  maintainPartitions,
  partitionOfDay,
  type PartitionMaintenance,
} from '../../src/db/retention/dedup-partitions';
import type { PurgeSession } from '../../src/db/retention/purge-session';
import { batchDeletes } from '../../src/db/retention/purge-tables';
import type { TransactionHooks } from '../../src/db/transaction';
import type { Execution } from '../../src/domain/execution';
import { createDatabaseWithPastDays, dayAt, noonOfDay, passMidnight } from './dedup-layouts';
import { countProcessedEvents, DAY_MS, insertProcessedEvents, WINDOW_MS } from './dedup-rows';
import { anAcceptedOrder, anExecutionOf, keyOf, verdictsOf } from '../support/orders';
import { aPurgeSession, purge } from './purging';
import { accountRows } from '../support/rows';
import { countLockWaits, createTestDatabase, type TestDatabase } from '../support/test-database';
import { waitFor } from '../support/wait-for';

/** Days relative to today: the first and the last expired one, and one within the window. */
const OLDEST = -33;
const EXPIRED = -31;
const YOUNG = -29;

const databases: TestDatabase[] = [];
beforeEach(passMidnight);
afterEach(async () => {
  for (const database of databases.splice(0)) await database.drop();
});

/** Creates a database with an accepted order, and by default with partitions around the start of the window. */
async function setup(create = () => createDatabaseWithPastDays(OLDEST, -32, EXPIRED, -30, YOUNG)) {
  const database = await create();
  databases.push(database);
  const { pool } = database;
  const command = await anAcceptedOrder(pool, { quantity: '1000000' });
  const apply = (executions: readonly Execution[], hooks?: TransactionHooks) =>
    verdictsOf(bookExecutions(pool, { ...keyOf(command), executions }, hooks));
  const aFill = (executedAt: string) => anExecutionOf(command, 'FILL', { executedAt });
  /** Applies executions as if they had been processed when they happened. */
  const processedInTime = async (...executions: readonly Execution[]) => {
    await apply(executions);
    await pool.query('update processed_events set processed_at = event_time where event_id = any($1)', [
      executions.map(({ executionId }) => executionId),
    ]);
  };
  return {
    ...{ pool, command, apply, aFill, processedInTime },
    maintain: () => withSession(database, (session) => maintainPartitions(session, WINDOW_MS)),
    names: async () => (await listPartitions(pool)).map(({ name }) => name),
    partitionsOf: async ({ executionId }: Execution) => {
      const { rows } = await pool.query<{ name: string }>(
        'select tableoid::regclass::text as "name" from processed_events where event_id = $1',
        [executionId],
      );
      return rows.map(({ name }) => name);
    },
  };
}

const NOTHING: Omit<PartitionMaintenance, 'windowStart'> = {
  created: [],
  dropped: [],
  retained: [],
  notCreated: [],
  locked: [],
};

async function withSession<T>(
  { pool }: Pick<TestDatabase, 'pool'>,
  work: (session: PurgeSession) => Promise<T>,
  beforeCommit: () => void = () => undefined,
): Promise<T> {
  const options = { lockTimeoutMs: 500, statementTimeoutMs: 5_000, beforeCommit };
  const session = await aPurgeSession(pool, 'tekil test', options);
  try {
    return await work(session);
  } finally {
    session.close();
  }
}

describe('partitions of coming days', () => {
  test('are created once', async () => {
    const { maintain, names, pool } = await setup();
    await pool.query(`drop table ${partitionOfDay(dayAt(DAYS_AHEAD))}, ${partitionOfDay(dayAt(0))}`);
    const { created } = await maintain();
    expect(created).toEqual([partitionOfDay(dayAt(0)), partitionOfDay(dayAt(DAYS_AHEAD))]);
    expect(await names()).toEqual(expect.arrayContaining([...created]));
    expect(await maintain()).toMatchObject({ created: [] });
  });

  test('take over their rows from the default partition, and duplicates are still detected', async () => {
    const { maintain, partitionsOf, apply, aFill, pool } = await setup();
    await pool.query(`drop table ${partitionOfDay(dayAt(2))}`);
    const [moved, stays] = [aFill(noonOfDay(2)), aFill(noonOfDay(DAYS_AHEAD + 2))];
    await apply([moved, stays]);
    expect(await partitionsOf(moved)).toEqual([DEFAULT_PARTITION]);
    await maintain();
    expect(await partitionsOf(moved)).toEqual([partitionOfDay(dayAt(2))]);
    expect(await partitionsOf(stays)).toEqual([DEFAULT_PARTITION]);
    expect(await apply([moved, stays])).toEqual(['duplicate', 'duplicate']);
    expect(await apply([{ ...moved, executedAt: noonOfDay(1) }])).toEqual(['conflict']);
  });

  test('are not created if the default partition has too many of their rows', async () => {
    const { maintain, pool } = await setup();
    const day = dayAt(2);
    await pool.query(`drop table ${partitionOfDay(day)}`);
    const connection = await pool.connect();
    // Skips the trigger, which would look up each identity in all partitions.
    await connection.query('set session_replication_role = replica');
    await connection.query(
      `insert into processed_events
       select 'SIM', 'NEW', 'N' || i, sha256('x'), $1::timestamptz from generate_series(1, 10001) i`,
      [`${day}T12:00:00Z`],
    );
    connection.release(true);
    expect(await maintain()).toMatchObject({ created: [], notCreated: [partitionOfDay(day)] });
    const { rows } = await pool.query(`select count(*)::integer as "count" from ${DEFAULT_PARTITION}`);
    expect(rows).toEqual([{ count: 10_001 }]);
  });

  test('are UTC days, regardless of the time zone and date style of the session', async () => {
    const { pool, apply, aFill, partitionsOf, names } = await setup();
    const day = dayAt(DAYS_AHEAD);
    await pool.query(`drop table ${partitionOfDay(day)}`);
    const before = await names();
    const maintainAbroad = () =>
      withSession({ pool }, async (session) => {
        await session.query({ text: `set timezone = 'America/New_York'; set datestyle = 'SQL, DMY'` });
        return maintainPartitions(session, WINDOW_MS);
      });
    const { created, dropped } = await maintainAbroad();
    expect({ created, dropped: dropped.map(({ name }) => name) }).toEqual({
      created: [partitionOfDay(day)],
      dropped: before.slice(0, EXPIRED - OLDEST + 1),
    });
    expect(await maintainAbroad()).toMatchObject(NOTHING);
    const edges = [aFill(`${day}T00:00:00Z`), aFill(`${day}T23:59:59.999999Z`)];
    await apply(edges);
    expect(await Promise.all(edges.map(partitionsOf))).toEqual([
      [partitionOfDay(day)],
      [partitionOfDay(day)],
    ]);
  });
});

describe('partitions of expired days', () => {
  test('are dropped, and all others stay', async () => {
    const { maintain, names, processedInTime, aFill, partitionsOf } = await setup();
    const [old, young] = [aFill(noonOfDay(EXPIRED)), aFill(noonOfDay(YOUNG))];
    await processedInTime(old, young);
    const before = await names();
    const { dropped, ...rest } = await maintain();
    const expired = [OLDEST, -32, EXPIRED].map((distance) => partitionOfDay(dayAt(distance)));
    expect(dropped.map(({ name }) => name)).toEqual(expired);
    expect(rest).toMatchObject({ created: [], retained: [], locked: [] });
    expect(await names()).toEqual(before.filter((name) => !expired.includes(name)));
    expect(await partitionsOf(young)).toEqual([partitionOfDay(dayAt(YOUNG))]);
    expect(await maintain()).toMatchObject(NOTHING);
  });

  test('a fill of a dropped day that arrives again is outside the window and changes nothing', async () => {
    const { maintain, processedInTime, apply, aFill, partitionsOf, pool, command } = await setup();
    const fill = aFill(noonOfDay(EXPIRED));
    await processedInTime(fill);
    const rows = () => accountRows(pool, command.request.accountId);
    const before = await rows();
    expect(await apply([fill])).toEqual(['duplicate']);
    await maintain();
    expect(await apply([fill])).toEqual(['outside_window']);
    expect(await rows()).toEqual(before);
    expect(await partitionsOf(fill)).toEqual([DEFAULT_PARTITION]);
    expect(await apply([fill])).toEqual(['duplicate']);
  });

  test('a late fill of a dropped day is booked exactly once', async () => {
    const { maintain, apply, aFill, partitionsOf } = await setup();
    await maintain();
    const fill = aFill(noonOfDay(EXPIRED));
    expect(await apply([fill, fill])).toEqual(['applied', 'duplicate']);
    expect(await partitionsOf(fill)).toEqual([DEFAULT_PARTITION]);
    expect(await apply([fill])).toEqual(['duplicate']);
    expect(await apply([{ ...fill, executedAt: noonOfDay(0) }])).toEqual(['conflict']);
  });

  test('stay until their late executions have expired as well', async () => {
    const { maintain, names, apply, aFill, pool } = await setup();
    const late = aFill(noonOfDay(EXPIRED));
    await apply([late]);
    const name = partitionOfDay(dayAt(EXPIRED));
    expect(await maintain()).toMatchObject({ retained: [name] });
    expect(await apply([late])).toEqual(['duplicate']);
    await pool.query(`update ${name} set processed_at = now() - interval '30 days 1 minute'`);
    expect((await maintain()).dropped).toMatchObject([{ name }]);
    expect(await names()).not.toContain(name);
  });

  test('stay if a late execution is being applied at the same time', async () => {
    const { pool, maintain, apply, aFill } = await setup(() => createDatabaseWithPastDays(EXPIRED));
    const late = aFill(noonOfDay(EXPIRED));
    let maintaining: Promise<PartitionMaintenance> | undefined;
    await apply([late], {
      beforeCommit: async () => {
        maintaining = maintain();
        await waitFor('the maintenance to wait for the lock', async () => (await countLockWaits(pool)) === 1);
      },
    });
    expect(await maintaining).toMatchObject({ ...NOTHING, retained: [partitionOfDay(dayAt(EXPIRED))] });
    expect(await apply([late])).toEqual(['duplicate']);
  });

  test('are left to the next run if a long transaction uses the table, and fills hardly wait', async () => {
    const { maintain, pool, apply, aFill, names } = await setup();
    const backup = await pool.connect();
    await backup.query('begin');
    await backup.query('select count(*) from processed_events');
    const before = await names();
    const [maintenance, verdicts] = await Promise.all([maintain(), apply([aFill(noonOfDay(0))])]);
    expect(maintenance).toMatchObject({ ...NOTHING, locked: [partitionOfDay(dayAt(OLDEST))] });
    expect(verdicts).toEqual(['applied']);
    expect(await names()).toEqual(before);
    await backup.query('commit');
    backup.release();
    expect((await maintain()).dropped).toHaveLength(3);
  });

  test('are dropped completely or not at all if the maintenance is interrupted before any commit', async () => {
    const { maintain, names, pool } = await setup();
    await pool.query(`drop table ${partitionOfDay(dayAt(3))}, ${partitionOfDay(dayAt(4))}`);
    const expected = (await names()).length + 2 - 3;
    for (let survived = 0; survived < 5; survived += 1) {
      let commits = 0;
      const failing = withSession(
        { pool },
        (session) => maintainPartitions(session, WINDOW_MS),
        () => {
          commits += 1;
          if (commits > 1) throw new Error('power failure');
        },
      );
      if (survived < 4) await expect(failing).rejects.toThrow('power failure');
      else await failing;
    }
    expect(await names()).toHaveLength(expected);
    expect(await maintain()).toMatchObject(NOTHING);
  });
});

describe('the purge of a partitioned table', () => {
  test('drops expired days, deletes old rows of the default partition in batches and keeps the rest', async () => {
    const { pool, apply, aFill, processedInTime, names } = await setup(() =>
      createTestDatabase('partitioned'),
    );
    // All of them are on the first page of their partition, so rows in different partitions have the same ctid.
    const old = [aFill('1970-01-01T00:00:00Z'), aFill(noonOfDay(-40)), aFill(noonOfDay(-39))];
    const young = [aFill(noonOfDay(-1)), aFill(noonOfDay(2)), aFill(noonOfDay(3)), aFill(noonOfDay(50))];
    await processedInTime(...old);
    await apply(young);
    await pool.query(`
      insert into ${DEFAULT_PARTITION}
      select 'SIM', 'NEW', 'D' || i, sha256('x'), '9999-01-01', now() - interval '31 days' from generate_series(1, 25) i`);

    let cursor: string | undefined;
    let rows = 0;
    let calls = 0;
    await withSession({ pool }, async (session) => {
      const { processed_events: deleteBatch } = await batchDeletes(session);
      for (let more = true; more; calls += 1) {
        const deleted = await deleteBatch(session, { windowMs: WINDOW_MS, limit: 10, cursor });
        ({ cursor, more } = deleted);
        rows += deleted.rows;
      }
    });
    expect({ rows, calls }).toEqual({ rows: 28, calls: 4 });
    const { rows: left } = await pool.query<{ id: string }>('select event_id as "id" from processed_events');
    expect(left.map(({ id }) => id).toSorted()).toEqual(
      young.map(({ executionId }) => executionId).toSorted(),
    );
    expect(await names()).toContain(DEFAULT_PARTITION);
  });

  test('reports the days that it had to keep', async () => {
    const { pool, apply, aFill } = await setup();
    const late = aFill(noonOfDay(-32));
    await apply([late]);
    const [old, stray, young] = [
      await insertProcessedEvents(pool, 500, WINDOW_MS + 3 * DAY_MS),
      await insertProcessedEvents(pool, 250, WINDOW_MS + 10 * DAY_MS),
      await insertProcessedEvents(pool, 500, WINDOW_MS - DAY_MS),
    ];
    await pool.query('analyze processed_events');
    const { processed_events: done } = await purge(pool);
    expect(done).toMatchObject({ rows: 750, done: true });
    expect(done.remark).toBe(`${partitionOfDay(dayAt(-32))} was kept because it contains late executions`);
    expect(
      await Promise.all([old, stray, young].map((source) => countProcessedEvents(pool, source))),
    ).toEqual([0, 0, 500]);
    expect(await apply([late])).toEqual(['duplicate']);
  });
});
