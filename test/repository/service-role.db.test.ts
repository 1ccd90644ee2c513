import { allRows } from '../../src/db/pool';
import { grantServiceRole, serviceRoleOf } from '../database/service-role';
import { createTestDatabase } from '../support/test-database';

test('the role of the processes may delete what triggers delete', async () => {
  const database = await createTestDatabase();
  try {
    await grantServiceRole(database.pool);
    const deleted = await allRows<{ name: string; isGranted: boolean }>(database.pool, {
      text: String.raw`
        with recursive called as (
          select p.oid, p.prosrc from pg_trigger t join pg_proc p on p.oid = t.tgfoid where not t.tgisinternal
          union
          select p.oid, p.prosrc from called c join pg_proc p on c.prosrc ~ ('\m' || p.proname || '\(')
          where p.pronamespace = current_schema()::regnamespace
        )
        select distinct found[1] as "name", has_table_privilege('${serviceRoleOf(database.url)}', found[1], 'delete') as "isGranted"
        from called, regexp_matches(prosrc, 'delete\s+from\s+(\w+)', 'gi') as found`,
    });
    expect(deleted.map(({ name }) => name)).toContain('fill_blocks');
    expect(deleted.filter(({ isGranted }) => !isGranted)).toEqual([]);
  } finally {
    await database.drop();
  }
});
