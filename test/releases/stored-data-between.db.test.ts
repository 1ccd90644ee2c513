import { randomBytes } from 'node:crypto';
import { migrate } from '../../src/db/migrations';
import { allRows } from '../../src/db/pool';
import { silentLogger } from '../../src/platform/logger';
import { createReleasedDatabase, isOfOuterRelease, statementsOf, STORED_RECORDS } from './stored';
import { testStoredData } from './stored-data';

testStoredData(STORED_RECORDS.filter((release) => !isOfOuterRelease(release)));

test('the sampler of 0.6.0 can store prices, even if it had none before the migration', async () => {
  const database = await createReleasedDatabase('0.6.0', 'plain');
  try {
    await database.pool.query('delete from margin_prices');
    await migrate({ connectionString: database.url }, silentLogger());
    const sample = statementsOf('0.6.0').find((each) => each.startsWith('insert into margin_prices'))!;
    for (const price of [1, 2])
      await database.pool.query(sample, [new Date(price * 1_000), ['EURUSD'], [price], [price]]);
    expect((await database.pool.query('select price from margin_prices')).rows).toEqual([{ price: '2' }]);
  } finally {
    await database.drop();
  }
});

test('the service role of 0.3.0 can use every table as soon as the migration has committed', async () => {
  const database = await createReleasedDatabase('0.3.0', 'plain');
  const role = `role_${randomBytes(6).toString('hex')}`;
  try {
    await database.pool.query(
      `create role ${role}; grant select, insert, update on all tables in schema public to ${role}`,
    );
    await migrate({ connectionString: database.url }, silentLogger());
    const missing = await allRows(database.pool, {
      text: `select tablename, privilege from pg_tables, unnest(array['select', 'insert', 'update']) privilege
             where schemaname = 'public' and not has_any_column_privilege($1, format('%I.%I', schemaname, tablename), privilege)
             order by tablename`,
      values: [role],
    });
    const insertOnly = ['charges', 'movements', 'nights', 'plan_conversions', 'plan_members', 'transfers'];
    expect(missing).toEqual(insertOnly.map((tablename) => ({ tablename, privilege: 'update' })));
  } finally {
    await database.pool.query(`drop owned by ${role}; drop role ${role}`);
    await database.drop();
  }
});
