// runs: system
import { randomBytes } from 'node:crypto';
import { migrate } from '../../src/db/migrations';
import { allRows } from '../../src/db/pool';
import { REASONS } from '../../src/domain/attention';
import { silentLogger } from '../../src/platform/logger';
import { createReleasedDatabase, isOfOuterRelease, STORED_RECORDS } from './stored';
import { testStoredData } from './stored-data';

testStoredData(STORED_RECORDS.filter((release) => !isOfOuterRelease(release)));

test('an order keeps its reason of a misdated fill, whose sentence has changed', async () => {
  const database = await createReleasedDatabase('0.9.0', 'plain');
  const stored = 'a fill is dated far in the future, so no report has it yet';
  try {
    const text = 'update orders set attention = $2, further_attention = $3 where client_order_id = $1';
    await database.pool.query(text, ['partly-filled', stored, []]);
    await database.pool.query(text, ['resting', REASONS.overfilled, [stored]]);
    await migrate({ connectionString: database.url }, silentLogger());
    const { rows } = await database.pool.query(`
      select attention || further_attention as reasons from orders
      where client_order_id in ('partly-filled', 'resting') and account_id = 'acme' order by client_order_id`);
    expect(rows).toEqual([
      { reasons: [REASONS.misdated] },
      { reasons: [REASONS.overfilled, REASONS.misdated] },
    ]);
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
