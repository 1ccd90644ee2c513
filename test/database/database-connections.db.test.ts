import { Client } from 'pg';
import pino from 'pino';
import { findConnectionLimit } from '../../src/db/connection-limit';
import { databaseFault } from '../../src/db/errors';
import { createPool, firstRow, type Pool, type Statement } from '../../src/db/pool';
import { inTransaction, together } from '../../src/db/transaction';
import { Lifecycle } from '../../src/platform/lifecycle';
import { silentLogger } from '../../src/platform/logger';
import { PlanWatch, TableSizes } from '../../src/platform/plan-watch';
import {
  openPool as openProcessPool,
  requireSafeDatabase,
} from '../../src/services/shared/process-resources';
import { serverAddress } from '../support/environment';
import { startTcpRelay, type TcpRelay } from '../support/tcp-relay';
import { createTestDatabase, type TestDatabase } from '../support/test-database';
import { waitFor } from '../support/wait-for';

test('a process warns at its start if the server allows too few connections', async () => {
  const database = await createTestDatabase();
  const logger = silentLogger();
  const warn = jest.spyOn(logger, 'warn');
  const start = (poolSize: number) =>
    requireSafeDatabase(new Lifecycle(logger), { pool: database.pool, poolSize }, logger, jest.fn());
  try {
    await start(16);
    expect(warn).not.toHaveBeenCalled();
    await start(1_000);
    expect(warn.mock.calls).toEqual([
      [expect.objectContaining({ needed: 6_100 }), expect.stringContaining('raise max_connections')],
    ]);
  } finally {
    await database.drop();
  }
});

test.each([
  [20, -1, 'nosuperuser', 20],
  [-1, 30, 'nosuperuser', 30],
  [40, 30, 'nosuperuser', 30],
  [20, 30, 'superuser', undefined],
])(
  'limits of %i for the user and %i for the database count as PostgreSQL applies them to a %s',
  async (ofUser, ofDatabase, kind, limit) => {
    const database = await createTestDatabase();
    const name = new URL(database.url).pathname.slice(1);
    const connection = await database.pool.connect();
    try {
      const ofServer = await findConnectionLimit(connection);
      await connection.query(`
      begin; create role "${name}" ${kind} connection limit ${ofUser};
      alter database "${name}" connection limit ${ofDatabase}; set local session authorization "${name}"`);
      expect(await findConnectionLimit(connection)).toBe(limit ?? ofServer);
    } finally {
      connection.release(true);
      await database.drop();
    }
  },
);

test('a pool logs why an idle connection has failed, but not the connection', async () => {
  const database = await createTestDatabase();
  const lines: string[] = [];
  const logger = pino({ level: 'warn' }, { write: (line) => lines.push(line) });
  const limits = { size: 1, statementTimeoutMs: 10_000, connectTimeoutMs: 10_000 };
  const pool = createPool({ connectionString: database.url, applicationName: 'idle', ...limits }, logger);
  try {
    const row = await firstRow<{ pid: number }>(pool, { text: 'select pg_backend_pid() as "pid"' });
    await database.pool.query('select pg_terminate_backend($1)', [row?.pid]);
    const { err } = JSON.parse(await waitFor('the warning', () => lines[0])) as { err: object };
    expect(err).toMatchObject({ code: '57P01' });
    expect(Object.keys(err)).not.toContain('client');
  } finally {
    await pool.end();
    await database.drop();
  }
});

describe('a transaction', () => {
  let database: TestDatabase;
  beforeAll(async () => {
    database = await createTestDatabase();
  });
  afterAll(async () => {
    await database.drop();
  });

  test('fails without ending the process if its connection breaks between two statements', async () => {
    const failure: unknown = await inTransaction(database.pool, async (connection) => {
      const row = await firstRow<{ pid: number }>(connection, { text: 'select pg_backend_pid() as "pid"' });
      const ended = new Promise((resolve) => connection.once('end', resolve));
      await database.pool.query('select pg_terminate_backend($1)', [row?.pid]);
      await ended;
      await connection.query('select 1');
    }).catch((error: unknown) => error);
    expect(databaseFault(failure)).toBe('unreachable');
    expect((await database.pool.query('select 1')).rowCount).toBe(1);
  });

  test('fails if its work has swallowed the error of a statement', async () => {
    const afterCommit = jest.fn();
    const outcome = inTransaction(
      database.pool,
      (connection) => connection.query('select 1 / 0').catch(() => undefined),
      { afterCommit },
    );
    await expect(outcome).rejects.toThrow('rolled back');
    expect(afterCommit).not.toHaveBeenCalled();
  });

  const openPool = (statementTimeoutMs: number) =>
    createPool(
      {
        connectionString: database.url,
        size: 1,
        statementTimeoutMs,
        connectTimeoutMs: 20_000,
        applicationName: 'test',
      },
      silentLogger(),
    );

  test.each([
    [15_000, 'answered'],
    [21_000, 'unreachable'],
  ])('whose pipelined statements take %i ms each, with a limit of 20 s, is %s', async (eachMs, expected) => {
    const pool = openPool(20_000);
    jest.useFakeTimers({ doNotFake: ['nextTick', 'setImmediate'] });
    try {
      const outcome = await inTransaction(database.pool, async (holder) => {
        await holder.query('select pg_advisory_xact_lock(1)');
        return inTransaction(pool, async (connection) => {
          const statements = ['select', 'select pg_advisory_xact_lock(1)'].map((text) =>
            connection.query(text),
          );
          jest.advanceTimersByTime(15_000);
          await statements[0];
          jest.advanceTimersByTime(eachMs);
          await together([...statements, holder.query('commit; begin')]);
          return 'answered';
        }).catch(databaseFault);
      });
      expect(outcome).toBe(expected);
    } finally {
      jest.useRealTimers();
      await pool.end();
    }
  });

  test('gives up a lock before its statement, so that the error names the lock', async () => {
    const pool = openPool(5_000);
    const limits = await firstRow(pool, {
      text: `select current_setting('lock_timeout') as "lock", current_setting('statement_timeout') as "statement"`,
    });
    await pool.end();
    expect(limits).toEqual({ lock: '4750ms', statement: '5s' });
  });

  test('is read committed, whatever the default of the database is', async () => {
    const url = `${database.url}?options=${encodeURIComponent('-c default_transaction_isolation=serializable')}`;
    const pool = createPool(
      {
        connectionString: url,
        size: 1,
        statementTimeoutMs: 5_000,
        connectTimeoutMs: 5_000,
        applicationName: 'test',
      },
      silentLogger(),
    );
    const show = { text: 'show transaction_isolation' };
    const single = await firstRow(pool, show);
    const level = await inTransaction(pool, (connection) => firstRow(connection, show));
    await pool.end();
    expect([single, level]).toEqual([
      { transaction_isolation: 'read committed' },
      { transaction_isolation: 'read committed' },
    ]);
  });
});

test('a connection plans again when a table has doubled since its last plans, or the statistics were reset', async () => {
  const database = await createTestDatabase();
  await database.pool.query(`
    create table a (); create table b (); create schema other; create table other.c ();
    create function planned_at() returns text language plpgsql immutable as 'begin return clock_timestamp(); end'`);
  const limits = { size: 1, statementTimeoutMs: 20_000, connectTimeoutMs: 20_000, checkIntervalMs: 600_000 };
  const pool = createPool(
    { connectionString: database.url, applicationName: 'test', ...limits },
    silentLogger(),
  );
  const run = (statement: Statement) => pool.query(statement);
  const plans = new PlanWatch(new TableSizes(0));
  const plannedAt = async () =>
    (await firstRow<{ at: string }>(pool, { name: 'at', text: 'select planned_at() as at' }))?.at;
  const plansAfter = async (change: string): Promise<boolean> => {
    const before = await plannedAt();
    // Sizes are only read once the database has got 500 rows, and those of another schema count.
    await pool.query(
      `${change}; insert into other.c select from generate_series(1, 500); select pg_stat_force_next_flush()`,
    );
    await plans.check(run);
    return (await plannedAt()) !== before;
  };
  const add = (table: string, rows: number) =>
    plansAfter(`insert into ${table} select from generate_series(1, ${rows})`);
  try {
    await plans.begin(run);
    expect(await add('b', 400)).toBe(false);
    expect(await add('a', 500)).toBe(true);
    expect(await add('b', 899)).toBe(false);
    expect(await add('b', 1)).toBe(true);
    expect(await plansAfter('select pg_stat_reset()')).toBe(true);
  } finally {
    await pool.end();
    await database.drop();
  }
});

test('the connections of a process read the sizes of the tables once, and stay open between two peaks', async () => {
  const database = await createTestDatabase();
  const logger = silentLogger();
  const lifecycle = new Lifecycle(logger);
  const config = {
    DATABASE_URL: database.url,
    DATABASE_POOL_SIZE: 3,
    DATABASE_STATEMENT_TIMEOUT_MS: 20_000,
    DATABASE_CONNECT_TIMEOUT_MS: 20_000,
  };
  const pools = [1, 0].map((kept) => openProcessPool(lifecycle, config, logger, 'test', { kept }));
  await pools[0]!.query('select');
  const query = jest.spyOn(Client.prototype, 'query');
  const countOf = (name: string) =>
    query.mock.calls.filter(([statement]) => (statement as unknown as Statement).name === name).length;
  try {
    const connections = await Promise.all([...pools, ...pools, ...pools].map((pool) => pool.connect()));
    for (const connection of connections) connection.release();
    expect(countOf('read-table-sizes')).toBe(0);
    await waitFor('a check of each connection', () => countOf('check-connection') >= connections.length);
    expect(countOf('read-table-sizes')).toBeLessThanOrEqual(2);
    expect(pools.map(({ options }) => options.idleTimeoutMillis)).toEqual([300_000, 10_000]);
  } finally {
    query.mockRestore();
    await Promise.all(pools.map((pool) => pool.end()));
    await database.drop();
  }
});

describe('a pool that checks its connections', () => {
  let relay: TcpRelay;
  let pool: Pool;
  beforeEach(async () => {
    const url = new URL(serverAddress('DATABASE_URL'));
    relay = await startTcpRelay(Number(url.port));
    url.port = String(relay.port);
    const limits = { size: 6, statementTimeoutMs: 20_000, connectTimeoutMs: 20_000, checkIntervalMs: 50 };
    pool = createPool({ connectionString: url.href, applicationName: 'test', ...limits }, silentLogger());
  });
  afterEach(async () => {
    await pool.end();
    await relay.stop();
  });

  /** Runs a statement on this many connections. */
  const onEach = async (count: number, text = 'select pg_backend_pid()'): Promise<unknown[]> => {
    const connections = await Promise.all(Array.from({ length: count }, () => pool.connect()));
    const rows = await Promise.all(connections.map((connection) => firstRow(connection, { text })));
    for (const connection of connections) connection.release();
    return rows;
  };

  test('keeps four of them while nothing happens', async () => {
    pool.options.idleTimeoutMillis = 200;
    const opened = await onEach(6);
    await waitFor('the others to be closed', () => pool.totalCount <= 4);
    expect(opened).toEqual(expect.arrayContaining(await onEach(4)));
  });

  test('uses and keeps the oldest, although a newer one was released last', async () => {
    Object.assign(pool.options, { min: 1, idleTimeoutMillis: 200 });
    const oldest = await onEach(1);
    const connections = [await pool.connect(), await pool.connect()];
    for (const connection of connections) connection.release();
    await waitFor('one to be closed', () => pool.totalCount === 1);
    expect(await onEach(1)).toEqual(oldest);
    for (const connection of [await pool.connect(), await pool.connect()]) connection.release();
    expect(await onEach(1)).toEqual(oldest);
  });

  test('closes those that lead to a standby', async () => {
    await onEach(3, 'set default_transaction_read_only = on');
    await waitFor('all to be closed', () => pool.totalCount === 0);
    expect(await onEach(1, 'show transaction_read_only')).toEqual([{ transaction_read_only: 'off' }]);
  });

  test('closes those whose server is silent', async () => {
    pool.options.query_timeout = 1_000;
    await waitFor('three connections', () => Promise.all([1, 2, 3].map(() => pool.query('select'))));
    relay.freeze();
    await waitFor('all to be closed', () => pool.totalCount === 0);
    pool.options.query_timeout = 20_000;
    expect(await onEach(3)).toHaveLength(3);
  });

  test('leaves a transaction alone, and checks its connection afterwards', async () => {
    const text = `
      select coalesce(sum(generic_plans + custom_plans), 0)::integer as "checks" from pg_prepared_statements
      where name = 'check-connection'`;
    const [before, during] = await inTransaction(pool, async (connection) => {
      const first = await firstRow<{ checks: number }>(connection, { text });
      await connection.query('set transaction read only; select pg_sleep(0.2)');
      return [first!, await firstRow(connection, { text })] as const;
    });
    expect(during).toEqual(before);
    await waitFor(
      'a check',
      async () => (await firstRow<typeof before>(pool, { text }))!.checks > before.checks,
    );
  });
});
