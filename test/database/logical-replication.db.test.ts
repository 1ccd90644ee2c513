import { readFileSync } from 'node:fs';
import type { Pool } from '../../src/db/pool';
import { DEDUP_LAYOUTS } from '../../src/db/retention/dedup-layout';
import { createDay } from '../../src/db/retention/dedup-partitions';
import { inTransaction } from '../../src/db/transaction';
import { silentLogger } from '../../src/platform/logger';
import { checkPostgres } from '../../src/services/shared/status';
import { openJournal } from '../../src/venues/kit/open-journal';
import { dayAt } from '../retention/dedup-layouts';
import { anAcceptedOrder, anExecutionOf, applyTo, verdictsOf } from '../support/orders';
import { connectAsService, serviceRoleOf } from './service-role';
import { createTestDatabase, type TestDatabase } from '../support/test-database';

let database: TestDatabase;
afterEach(() => database.drop());

/** Opens and closes a journal, and returns the errors in its log. */
async function startJournal(): Promise<unknown[]> {
  const logger = silentLogger();
  const errors = jest.spyOn(logger, 'error');
  const journal = await openJournal(
    { databaseUrl: database.url, schema: 'venue', onFatal: jest.fn() },
    logger,
  );
  await journal.close();
  return errors.mock.calls.flat();
}

/** The FIX engine's statements, with one column for the name of a session. */
function engineTables(): string[] {
  return ['Database', 'SessionRows']
    .flatMap((name) => readFileSync(`src/fix/engine/${name}.java`, 'utf8').match(/create table[^;"]+/g) ?? [])
    .map((text) => text.replace('NAMES', 'KEY text not null'));
}

test.each(DEDUP_LAYOUTS)(
  'a publication for all tables refuses no change in the %s layout',
  async (layout) => {
    database = await createTestDatabase(layout);
    const { pool } = database;
    await pool.query('create publication everything for all tables');
    await startJournal();
    for (const statement of engineTables()) await pool.query(statement);
    if (layout === 'partitioned') await inTransaction(pool, (connection) => createDay(connection, dayAt(-3)));
    const { rows } = await pool.query<{ name: string }>(
      `select schemaname || '.' || tablename as name from pg_publication_tables`,
    );
    const names = rows.map(({ name }) => name);
    expect(names).toEqual(expect.arrayContaining(['public.fills', 'venue.reports', 'public.messages']));
    for (const name of names) await pool.query(`delete from ${name} where random() < 0`);

    const order = await anAcceptedOrder(pool);
    const fill = anExecutionOf(order, 'FILL');
    const bust = anExecutionOf(order, 'BUST', { refExecutionId: fill.executionId });
    for (const execution of [fill, bust])
      expect(await verdictsOf(applyTo(pool, order, execution))).toEqual(['applied']);
  },
);

describe('sequences that have started again', () => {
  const NAMES = ['public.orders_id_seq', 'venue.commands_number_seq', 'venue.reports_number_seq'];
  const faults = NAMES.map((name) => expect.stringContaining(`${name} is behind`) as string);
  const failures = faults.map((detail) => ({ state: 'FAILED', detail }));
  const OK = { state: 'ok' };
  let service: Pool;

  beforeEach(async () => {
    database = await createTestDatabase();
    await startJournal();
    service = await connectAsService(database);
    await anAcceptedOrder(service);
    await database.pool.query(`
      insert into venue.orders values ('1', 'acme', '1', 'ACME', 'buy');
      insert into venue.commands (id, order_id, command, attempt, content) values ('1', '1', 'NEW_ORDER', 1, '{}');
      insert into venue.reports default values`);
    for (const name of NAMES) await database.pool.query(`alter sequence ${name} restart`);
  });
  afterEach(() => service.end());

  test("are named by the status and at an adapter's start, with a remedy that works", async () => {
    const { pool } = database;
    expect(await startJournal()).toEqual(faults.slice(1));
    const lines = await checkPostgres(pool, pool);
    expect(lines).toMatchObject([OK, ...failures]);
    for (const { detail } of lines.slice(1)) await pool.query(detail.split('owner: ')[1]!);
    expect(await checkPostgres(pool, pool)).toMatchObject([OK]);
    await pool.query('alter sequence venue.reports_number_seq restart 2');
    expect(await startJournal()).toEqual([]);
  });

  test('are seen with the role of the processes', async () => {
    expect(await checkPostgres(service, service)).toMatchObject([OK, ...failures]);
  });

  test("count as unchecked without a grant, but the adapter's user sees those of its journal", async () => {
    await database.pool.query(
      `revoke all on all sequences in schema public, venue from ${serviceRoleOf(database.url)}`,
    );
    const unchecked = {
      state: 'pending',
      detail: expect.stringContaining('run "tekil bootstrap"') as string,
    };
    expect(await checkPostgres(service, database.pool)).toMatchObject([OK, unchecked, ...failures.slice(1)]);
  });
});
