import { Client } from 'pg';
import { migrate } from '../../src/db/migrations';
import { bookExecutions } from '../../src/db/executions/apply-executions';
import { allRows, type Queryable } from '../../src/db/pool';
import { listFills } from '../../src/db/positions/fill-list';
import { listAllPositions } from '../../src/db/positions/positions';
import { verifyPositions } from '../../src/db/positions/verify-positions';
import { DEDUP_LAYOUTS, type DedupLayout } from '../../src/db/retention/dedup-layout';
import { decimal, decimalText, ZERO } from '../../src/domain/decimal';
import { silentLogger } from '../../src/platform/logger';
import { openJournal } from '../../src/venues/kit/open-journal';
import { send, startHttpApi, type HttpApi } from '../support/http-api';
import { createEmptyDatabase, createTestDatabase, type TestDatabase } from '../support/test-database';
import { DROPPED_COLUMNS } from './dropped-columns';
import { SECOND } from './installations';
import type { RecordedRequest } from './recorder/running-release';
import {
  createReleasedDatabase,
  canStillRun,
  isOfNewestRelease,
  keysOf,
  RELEASES_WITH_JOURNAL,
  requestsOf,
  rowsOf,
  statementsOf,
  storeJournal,
  storesBackend,
  storesMargin,
  storesPlans,
  venueOf,
} from './stored';
import { testBackendData } from './stored-backend';

/** The routes whose answers are stored. */
const ONCE_ONLY = ['/v1/orders', '/v1/order-groups', '/v1/operator/transfers', '/v1/operator/charges'];

type Counts = Readonly<Record<string, number>>;

/** Returns the number of values in each column of each table. */
async function countValues(database: Queryable): Promise<Counts> {
  const columns = await allRows<{ table: string; column: string }>(database, {
    text: `select relname as "table", attname as "column"
           from pg_class join pg_attribute on attrelid = pg_class.oid
           where relnamespace = current_schema()::regnamespace and relkind in ('r', 'p') and not relispartition
             and attnum > 0 and not attisdropped`,
  });
  const counts = columns.map(async ({ table, column }) => {
    const [row] = await allRows<{ count: number }>(database, {
      text: `select count("${column}")::integer as "count" from "${table}"`,
    });
    return [`${table}.${column}`, row?.count ?? 0] as const;
  });
  return Object.fromEntries(await Promise.all(counts));
}

/** Opens a record for the tests around the call, and tests that it is whole. */
export function testMigration(release: string, layout: DedupLayout, leastReads: number) {
  const keys = keysOf(release);
  let database: TestDatabase;
  let api: HttpApi;
  let before: Counts;
  beforeAll(async () => {
    database = await createReleasedDatabase(release, layout);
    before = await countValues(database.pool);
    await migrate({ connectionString: database.url }, silentLogger());
    api = await startHttpApi({}, database);
  });
  afterAll(async () => {
    await api.stop();
  });

  const repeat = ({ method, path, key, body, headers }: RecordedRequest) =>
    send(api.port, method, path, {
      headers: { authorization: `Bearer ${keys[key]}`, 'content-type': 'application/json', ...headers },
      ...(body === undefined ? {} : { body: JSON.stringify(body) }),
    });

  test('is complete after the migration', async () => {
    const after = await countValues(database.pool);
    const lost = Object.entries(before).filter(
      ([column, count]) => (after[column] ?? 0) < count && !(column in DROPPED_COLUMNS),
    );
    expect(lost).toEqual([]);
  });

  test('is shown as the release showed it', async () => {
    const reads = requestsOf(release).filter(({ method }) => method === 'GET');
    expect(reads.length).toBeGreaterThanOrEqual(leastReads);
    for (const request of reads) {
      const { status, json } = await repeat(request);
      const answer = { path: request.path, status, ...json };
      // An order's last check is only shown while an order-worker runs.
      const { check: _check, ...expected } = JSON.parse(request.answer) as { check?: object };
      expect(answer).toMatchObject({ path: request.path, status: request.status, ...expected });
    }
  });

  test('has fills whose P&L adds up to that of their position', async () => {
    for (const { accountId, symbol, realisedProfit } of await listAllPositions(database.pool, {
      limit: 100,
    })) {
      const fills = await listFills(database.pool, { accountId, symbol, limit: 1_000 });
      const sum = fills.reduce((all, fill) => all.plus(decimal(fill.realisedProfit ?? '0')), ZERO);
      expect([accountId, symbol, decimalText(sum)]).toEqual([accountId, symbol, realisedProfit]);
    }
  });

  return { repeat, pool: () => database.pool };
}

/** Tests that these records migrate and give the same answers, and that the newest release can run on the new schema. */
export function testStoredData(records: readonly string[]): void {
  describe.each(records.flatMap((release) => DEDUP_LAYOUTS.map((layout) => ({ release, layout }))))(
    'the data of release $release with the $layout dedup layout',
    ({ release, layout }) => {
      const requests = requestsOf(release);
      const { repeat, pool } = testMigration(release, layout, 21);

      test('has the first answer for each retry, byte for byte', async () => {
        const decided = requests.filter(({ path, status }) => ONCE_ONLY.includes(path) && status !== 202);
        expect(decided.length).toBeGreaterThan(15);
        for (const request of decided) {
          const { status, headers, body } = await repeat(request);
          expect([status, headers['idempotency-replayed'], body]).toEqual([
            request.status,
            'true',
            request.answer,
          ]);
        }
      });

      test('has the first answer for each repeated replacement', async () => {
        const replacements = requests.filter(({ path }) => path.endsWith('/replace'));
        expect(replacements.length).toBeGreaterThan(3);
        for (const request of replacements) {
          const { requestId, ...expected } = JSON.parse(request.answer) as Record<string, unknown>;
          const { status, json } = await repeat(request);
          expect({ status, ...json }).toMatchObject({ status: request.status, ...expected });
        }
      });

      test('has API keys that may do what they could', async () => {
        const statusOf = async (key: string, method: 'GET' | 'POST', path: string): Promise<number> => {
          const { status } = await repeat({ key, method, path, status: 0, answer: '' });
          return status;
        };
        expect(await statusOf('reader', 'GET', '/v1/orders')).toBe(200);
        expect(await statusOf('reader', 'POST', '/v1/orders/resting/cancel')).toBe(403);
        expect(await statusOf('canceller', 'POST', '/v1/orders/cancelled/cancel')).toBe(200);
        expect(await statusOf('second-operator', 'GET', '/v1/operator/log')).toBe(200);
        expect(await statusOf('revoked', 'GET', '/v1/orders')).toBe(401);
        expect(await statusOf('elsewhere', 'GET', '/v1/orders')).toBe(403);
      });

      if (storesBackend(release)) testBackendData(release, repeat, pool);

      test('has positions that agree with their fills, also after a late correction', async () => {
        const differences: unknown[] = [];
        const verify = (): Promise<number> =>
          verifyPositions(pool(), undefined, (difference) => differences.push(difference));
        expect(await verify()).toBe(
          (venueOf(release) === SECOND ? 3 : 2) +
            (storesMargin(release) ? 2 : 0) +
            (storesPlans(release) ? 2 : 0) +
            (storesBackend(release) ? 1 : 0),
        );
        const order = { accountId: 'fund', clientOrderId: 'long', symbol: 'EURUSD', side: 'buy' } as const;
        const bust = {
          type: 'BUST',
          source: 'SIM',
          executionId: 'late',
          refExecutionId: 'fund:long:FILL:1',
        } as const;
        await bookExecutions(pool(), {
          ...order,
          executions: [{ ...order, ...bust, executedAt: '2026-12-20T00:00:00Z' }],
        });
        await verify();
        expect(differences).toEqual([]);
        const { rows } = await pool().query(`select quantity from positions where account_id = 'fund'`);
        expect(rows).toEqual([{ quantity: '259' }]);
      });
    },
  );

  for (const release of records.filter((each) => RELEASES_WITH_JOURNAL.includes(each))) {
    test(`the journal of a venue adapter of release ${release} is complete after the migration`, async () => {
      const database = await createEmptyDatabase();
      const connection = new Client({ connectionString: database.url });
      await connection.connect();
      await storeJournal(connection, release, 'venue');
      const before = await countValues(connection);
      expect(before['reports.event']).toBeGreaterThan(20);
      const options = { databaseUrl: database.url, schema: 'venue', onFatal: () => undefined };
      const journal = await openJournal(options, silentLogger());
      const kept = Object.entries(before).filter(([column]) => !column.startsWith('migrations.'));
      expect(await countValues(journal.pool)).toMatchObject(Object.fromEntries(kept));
      await journal.close();
      await connection.end();
      await database.drop();
    });
  }

  // Only the release before runs beside this one, and only if no migration stops it.
  for (const release of records.filter(isOfNewestRelease).filter(canStillRun)) {
    describe(`a process of release ${release} that runs during the migration`, () => {
      let database: TestDatabase;
      beforeAll(async () => {
        database = await createTestDatabase();
      });
      afterAll(async () => {
        await database.drop();
      });

      test('can run all its statements', async () => {
        const faults: string[] = [];
        const connection = await database.pool.connect();
        for (const statement of statementsOf(release)) {
          const prepared = connection.query(`prepare released as ${statement}; deallocate released`);
          await prepared.catch((error: unknown) => faults.push(`${String(error)}: ${statement}`));
        }
        connection.release();
        expect(faults).toEqual([]);
      });

      test('can write all its rows', async () => {
        await expect(database.pool.query(rowsOf(release))).resolves.toBeDefined();
      });
    });
  }
}
