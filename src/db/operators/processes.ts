import { okIf, type CheckResult } from '../../platform/check-result';
import { allRows, type Queryable } from '../pool';

/** Without one of them, orders or fills stop. Each asks the database every few seconds, so a silent one hangs. */
const PROCESSES = ['order-api', 'order-worker', 'fill-bridge'];
const MAX_SILENCE_SECONDS = 15;

/** Checks which processes are connected to the database, and when they last asked it something. */
export async function checkProcesses(queryable: Queryable): Promise<CheckResult> {
  const rows = await allRows<{ name: string; connections: number; silence: number | null }>(queryable, {
    text: `
      select p.name as "name", count(a.pid)::integer as "connections",
             extract(epoch from clock_timestamp() - max(a.state_change))::integer as "silence"
      from unnest($1::text[]) with ordinality as p (name, place)
      left join pg_stat_activity a on a.datname = current_database() and a.application_name = 'tekil ' || p.name
      group by p.name, p.place order by p.place`,
    values: [PROCESSES],
  });
  const faults = rows.flatMap(({ name, connections, silence }) => {
    if (connections === 0) return [`${name} is not connected`];
    return silence !== null && silence > MAX_SILENCE_SECONDS ? [`${name} is silent for ${silence} s`] : [];
  });
  return okIf(faults.length === 0, faults.join(', ') || `${PROCESSES.join(', ')} work`, faults[0]);
}
