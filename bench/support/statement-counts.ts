import { CLIENTS } from './cases';
import { load, table } from './measurements';
import { filledOrders } from './order-lives';
import type { Rig } from './rig';

const ORDERS = 300;
const MAX_ROWS = 50;

/** Prints what PostgreSQL does for a filled order, for Tekil and for Temporal. The times include waits for a busy processor. */
export async function printStatements(rig: Rig): Promise<void> {
  const { call, finish } = await filledOrders(rig);
  await rig.pool.query(
    'create extension if not exists pg_stat_statements; select pg_stat_statements_reset()',
  );
  await load(CLIENTS, ORDERS, call);
  await finish();
  const each = (column: string): string => `round(sum(${column})::numeric / ${ORDERS}, 2)`;
  const { rows } = await rig.pool.query<string[]>({
    rowMode: 'array',
    text: `
      select datname, ${['calls', 'plans', 'total_plan_time', 'total_exec_time', 'shared_blks_hit'].map(each).join()},
             coalesce(left(regexp_replace(query, '[\\s|]+', ' ', 'g'), 80), 'all')
      from pg_stat_statements join pg_database d on d.oid = dbid
      group by datname, rollup (query)
      order by sum(total_plan_time + total_exec_time) desc limit ${MAX_ROWS}`,
  });
  console.log(
    `${table(['database', 'calls', 'plans', 'planning ms', 'execution ms', 'blocks', 'statement'], rows)}\n`,
  );
}
