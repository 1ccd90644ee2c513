import type { Pool } from '../../src/db/pool';

/** Copies a group with its orders and fills, and adds what the copies hold to the position. */
export async function copyGroup(
  pool: Pool,
  accountId: string,
  groupId: string,
  count: number,
): Promise<void> {
  const own = `account_id = '${accountId}'`;
  const renamed = (column: string) => `n || '-' || ${column}`;
  const last = `(select last_sequence from positions where ${own})`;
  const ofGroup = `${own} and client_order_id like '${groupId}:%'`;
  const ids = { group_id: renamed('group_id'), client_order_id: renamed('client_order_id') };
  const request = `request || jsonb_build_object('groupId', ${ids.group_id})`;
  await copyRows(pool, 'order_groups', `${own} and group_id = '${groupId}'`, count, { ...ids, request });
  await copyRows(pool, 'orders', ofGroup, count, ids);
  await copyRows(pool, 'fills', ofGroup, count, {
    ...{ ...ids, execution_id: renamed('execution_id') },
    position_sequence: `${last} + row_number() over (order by n, position_sequence)`,
  });
  await pool.query(`
    update positions set (quantity, last_sequence) = (
      select sum(case side when 'buy' then quantity else -quantity end), max(position_sequence) from fills where ${own})
    where ${own}`);
}

export async function copyRows(
  pool: Pool,
  table: string,
  condition: string,
  count: number,
  changes: Record<string, string>,
): Promise<void> {
  const { rows } = await pool.query<{ name: string }>(
    `select attname as "name" from pg_attribute
     where attrelid = $1::regclass and attnum > 0 and not attisdropped and attidentity = '' and attgenerated = ''`,
    [table],
  );
  await pool.query(`
    insert into ${table} (${rows.map(({ name }) => name).join()}) select ${rows.map(({ name }) => changes[name] ?? name).join()}
    from ${table}, generate_series(1, ${count}) n where ${condition}`);
  await pool.query(`analyze ${table}`);
}
