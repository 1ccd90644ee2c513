import { Client } from 'pg';
import type { PurgeProgress } from '../../src/contracts/maintenance';
import { DEDUP_LAYOUTS } from '../../src/db/retention/dedup-layout';
import { openPurgeSession } from '../../src/db/retention/purge-session';
import { countProcessedEvents, insertProcessedEvents, WINDOW_MS } from './dedup-rows';
import { anAcceptedOrder, anExecutionOf, applyTo, verdictsOf } from '../support/orders';
import { aPlan, aPurgeSession, purge as runPurge, SESSION, type PurgeOptions } from './purging';
import { accountRows } from '../support/rows';
import { countLockWaits, createTestDatabase, type TestDatabase } from '../support/test-database';
import { waitFor } from '../support/wait-for';

const MINUTE_MS = 60_000;

let database: TestDatabase;
beforeEach(async () => {
  database = await createTestDatabase();
});
afterEach(async () => {
  jest.restoreAllMocks();
  await database.drop();
});

const purge = (options: PurgeOptions = {}) => runPurge(database.pool, options);

describe('the purge of dedup rows', () => {
  test.each(DEDUP_LAYOUTS)('deletes expired rows and keeps the others on the %s layout', async (layout) => {
    const other = await createTestDatabase(layout);
    const { pool } = other;
    try {
      const old = await insertProcessedEvents(pool, 250, WINDOW_MS);
      const young = await insertProcessedEvents(pool, 50, WINDOW_MS - MINUTE_MS);
      expect((await runPurge(pool)).processed_events).toMatchObject({ rows: 250, done: true });
      expect(await countProcessedEvents(pool, old)).toBe(0);
      expect(await countProcessedEvents(pool, young)).toBe(50);
    } finally {
      await other.drop();
    }
  });

  test('commits batch by batch, oldest rows first', async () => {
    await insertProcessedEvents(database.pool, 250, WINDOW_MS);
    const seen: [number, string | undefined][] = [];
    await purge({
      onBatch: ({ tables }, { table, rows }) => {
        if (table === 'processed_events') seen.push([rows, tables[0]!.deletedThrough]);
      },
    });
    expect(seen.map(([rows]) => rows)).toEqual([100, 100, 50]);
    expect(seen.map(([, through]) => through)).toEqual(seen.map(([, through]) => through).toSorted());
  });

  test('deletes more rows with the same timestamp than fit into a batch', async () => {
    await insertProcessedEvents(database.pool, 1_000, WINDOW_MS);
    await database.pool.query("update processed_events set processed_at = now() - interval '31 days'");
    expect((await purge()).processed_events).toMatchObject({ rows: 1_000, done: true });
  });

  test('finds expired rows through the index', async () => {
    await insertProcessedEvents(database.pool, 20_000, 0);
    await insertProcessedEvents(database.pool, 100, WINDOW_MS);
    await database.pool.query('vacuum analyze processed_events');
    await database.pool.query('select pg_stat_reset()');
    await purge();
    const scans = await waitFor('the statistics', async () => {
      const { rows } = await database.pool.query<{ index: number; sequential: number }>(
        `select idx_scan::integer as index, seq_scan::integer as sequential
         from pg_stat_user_tables where relname = 'processed_events'`,
      );
      return rows[0]!.index > 0 && rows[0];
    });
    expect(scans.sequential).toBe(0);
  });

  test('stops after the maximum number of batches, and the next run continues', async () => {
    await insertProcessedEvents(database.pool, 250, WINDOW_MS);
    const first = await purge({ plan: aPlan({ maxBatches: 2 }) });
    expect(first.processed_events).toMatchObject({ rows: 200, batches: 2, done: false });
    expect((await purge()).processed_events).toMatchObject({ rows: 50, done: true });
  });

  test('stops after the maximum time', async () => {
    await insertProcessedEvents(database.pool, 250, WINDOW_MS);
    const { processed_events: events } = await purge({ plan: aPlan({ maxRunMs: 0 }) });
    expect(events).toMatchObject({ rows: 0, done: false });
  });

  test('pauses after each batch for at least as long as the batch took', async () => {
    await insertProcessedEvents(database.pool, 250, WINDOW_MS);
    const took: number[] = [];
    const pauses: number[] = [];
    await purge({
      plan: aPlan({ pauseMs: 3 }),
      onBatch: (_progress, { tookMs }) => took.push(tookMs),
      pause: (ms) => Promise.resolve(void pauses.push(ms)),
    });
    expect(pauses).toEqual(took.map((ms) => Math.max(3, ms)));
  });

  test.each([-1, 1])('uses the database clock and not that of the worker, %d hours off', async (hours) => {
    await insertProcessedEvents(database.pool, 10, WINDOW_MS);
    await insertProcessedEvents(database.pool, 10, WINDOW_MS - MINUTE_MS);
    const real = Date.now;
    const shifted = jest.spyOn(Date, 'now').mockImplementation(() => real() + hours * 3_600_000);
    try {
      expect((await purge()).processed_events.rows).toBe(10);
    } finally {
      shifted.mockRestore();
    }
    expect(await countProcessedEvents(database.pool)).toBe(10);
  });
});

describe('the batch size', () => {
  const slowDown = (seconds: number): Promise<unknown> =>
    database.pool.query(`
      create function slow() returns trigger language plpgsql as
        $$ begin perform pg_sleep(${seconds}); return old; end $$;
      create trigger slow after delete on processed_events for each statement execute function slow()`);

  test('shrinks while batches are slow, and grows again afterwards', async () => {
    await insertProcessedEvents(database.pool, 200, WINDOW_MS);
    const session = await aPurgeSession(database.pool);
    let tookMs = 700;
    let nowMs = 0;
    jest.spyOn(performance, 'now').mockImplementation(() => (nowMs += tookMs));
    const sizes: number[] = [];
    await purge({
      session,
      plan: aPlan({ batchSizing: { maxRows: 100, minRows: 10, slowMs: 600 } }),
      onBatch: ({ tables }, { table }) => {
        if (table === 'processed_events') sizes.push(tables[0]!.batchRows);
      },
      pause: () => {
        if (sizes.length === 2) tookMs = 0;
        return Promise.resolve();
      },
    });
    expect(sizes.slice(0, 4)).toEqual([50, 25, 50, 100]);
  });

  test('is halved when a batch exceeds the statement timeout', async () => {
    await insertProcessedEvents(database.pool, 100, WINDOW_MS);
    await slowDown(60);
    let pauses = 0;
    const rowsOfBatches: number[] = [];
    const session = await aPurgeSession(database.pool, 'test', { ...SESSION, statementTimeoutMs: 1_000 });
    const { processed_events: events } = await purge({
      session,
      onBatch: (_progress, { table, rows }) => {
        if (table === 'processed_events') rowsOfBatches.push(rows);
      },
      pause: async () => {
        pauses += 1;
        if (pauses === 2) await database.pool.query('drop trigger slow on processed_events');
      },
    });
    expect(events).toMatchObject({ rows: 100, done: true });
    expect(rowsOfBatches).toEqual([25, 50, 25]);
  });
});

test('a purge fails soon if its table is locked', async () => {
  await insertProcessedEvents(database.pool, 100, WINDOW_MS);
  const other = new Client({ connectionString: database.url });
  await other.connect();
  await other.query('begin; lock table processed_events in exclusive mode');
  const session = await aPurgeSession(database.pool, 'test', { ...SESSION, lockTimeoutMs: 50 });
  await expect(purge({ session })).rejects.toThrow('lock timeout');
  await other.end();
  expect((await purge()).processed_events).toMatchObject({ rows: 100 });
});

describe('an interrupted purge', () => {
  const killSession = async (name: string): Promise<void> => {
    await database.pool.query(
      'select pg_terminate_backend(pid) from pg_stat_activity where application_name = $1::text',
      [name],
    );
    await waitFor('the backend to end', async () => {
      const { rowCount } = await database.pool.query(
        'select from pg_stat_activity where application_name = $1::text',
        [name],
      );
      return rowCount === 0;
    });
  };

  test('loses only the current batch, and continues from its last heartbeat', async () => {
    await insertProcessedEvents(database.pool, 250, WINDOW_MS);
    let last: PurgeProgress | undefined;
    let batches = 0;
    const blocked = new Client({ connectionString: database.url });
    await blocked.connect();
    const running = purge({
      session: await aPurgeSession(database.pool, 'doomed', { ...SESSION, lockTimeoutMs: 30_000 }),
      onBatch: (progress) => (last = progress),
      pause: async () => {
        batches += 1;
        if (batches !== 1) return;
        // The next batch is killed while it waits for this lock.
        await blocked.query('begin; lock table processed_events in exclusive mode');
        void waitFor('the next batch', async () => (await countLockWaits(database.pool)) === 1).then(() =>
          killSession('doomed'),
        );
      },
    });
    await expect(running).rejects.toThrow();
    await blocked.end();
    expect(await countProcessedEvents(database.pool)).toBe(150);
    const { processed_events: events } = await purge({ start: last! });
    expect(events).toMatchObject({ rows: 250, done: true });
    expect(await countProcessedEvents(database.pool)).toBe(0);
  });

  test('loses nothing between two batches', async () => {
    await insertProcessedEvents(database.pool, 250, WINDOW_MS);
    let last: PurgeProgress | undefined;
    const running = purge({
      session: await aPurgeSession(database.pool, 'doomed'),
      onBatch: (progress) => (last = progress),
      pause: () => killSession('doomed'),
    });
    await expect(running).rejects.toThrow();
    expect(await countProcessedEvents(database.pool)).toBe(150);
    expect((await purge({ start: last! })).processed_events).toMatchObject({ rows: 250, done: true });
  });

  test('leaves no lock behind', async () => {
    const session = await aPurgeSession(database.pool, 'doomed');
    await killSession('doomed');
    const next = await openPurgeSession(database.pool, 'next', SESSION);
    expect(next).toHaveProperty('session');
    if ('session' in next) next.session.close();
    session.close();
  });
});

describe('the purge lock', () => {
  test('admits one session and names it to others', async () => {
    const first = await aPurgeSession(database.pool, 'the first');
    const second = await openPurgeSession(database.pool, 'the second', SESSION);
    expect(second).toMatchObject({ heldBy: { name: 'the first' } });
    first.close();
    (await aPurgeSession(database.pool, 'the third')).close();
  });

  test('lets only one of three concurrent purges delete rows', async () => {
    await insertProcessedEvents(database.pool, 2_000, WINDOW_MS);
    const opened = await Promise.all(
      ['a', 'b', 'c'].map((name) => openPurgeSession(database.pool, name, SESSION)),
    );
    const outcomes = await Promise.all(
      opened.map(async (result) =>
        'session' in result ? (await purge({ session: result.session })).processed_events.rows : 'held',
      ),
    );
    expect(outcomes.toSorted()).toEqual([2_000, 'held', 'held']);
  });
});

describe('a fill that arrives again', () => {
  const aBookedFill = async (ageMs: number) => {
    const command = await anAcceptedOrder(database.pool);
    const { accountId } = command.request;
    const fill = anExecutionOf(command, 'FILL');
    const apply = () => verdictsOf(applyTo(database.pool, command, fill));
    await apply();
    await database.pool.query(
      `update processed_events set processed_at = now() - $2::bigint * interval '1 millisecond'
       where event_id = $1::text`,
      [fill.executionId, ageMs],
    );
    const before = await accountRows(database.pool, accountId);
    return {
      arrivesAgain: apply,
      before,
      rows: () => accountRows(database.pool, accountId),
    };
  };

  test('a minute before its dedup row expires is a duplicate', async () => {
    const fill = await aBookedFill(WINDOW_MS - MINUTE_MS);
    expect((await purge()).processed_events.rows).toBe(0);
    expect(await fill.arrivesAgain()).toEqual(['duplicate']);
    expect(await fill.rows()).toEqual(fill.before);
  });

  test('after its dedup row was deleted is outside the window and changes nothing', async () => {
    const fill = await aBookedFill(WINDOW_MS + MINUTE_MS);
    expect((await purge()).processed_events.rows).toBe(1);
    expect(await fill.arrivesAgain()).toEqual(['outside_window']);
    expect(await fill.rows()).toEqual(fill.before);
    // The dedup row exists again.
    expect(await fill.arrivesAgain()).toEqual(['duplicate']);
  });

  test('while its dedup row is being deleted waits for the commit and is then outside the window', async () => {
    const fill = await aBookedFill(WINDOW_MS + MINUTE_MS);
    const other = new Client({ connectionString: database.url });
    await other.connect();
    await other.query("begin; delete from processed_events where processed_at < now() - interval '30 days'");
    let answered = false;
    const again = fill.arrivesAgain().finally(() => (answered = true));
    await waitFor('it to wait', async () => (await countLockWaits(database.pool)) === 1);
    expect(answered).toBe(false);
    await other.query('commit');
    await other.end();
    expect(await again).toEqual(['outside_window']);
    expect(await fill.rows()).toEqual(fill.before);
  });
});
