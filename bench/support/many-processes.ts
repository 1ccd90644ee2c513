import { setTimeout as pause } from 'node:timers/promises';
import { freePort } from '../../src/dev/ports';
import { printRounds, type Round } from './cases';
import { load, table } from './measurements';
import { restBrackets } from './order-groups';
import { startService, withCleanup, type Defer, type Env } from './processes';
import { ownProcessorMs, processorMs, type Processes } from './processor-time';
import { openRetailClients, WARM_UP_CLIENTS } from './retail-clients';
import { startRig, startServers, type Rig } from './rig';

export interface ProcessOptions {
  /** The number of each program in the larger installation. */
  readonly processes: number;
  readonly groups: number;
  readonly warmUp: number;
  readonly rounds: number;
  readonly seconds: number;
}

/** A round has one turn of each sample. */
export const PROCESS_DEFAULTS = { rounds: 2, seconds: 15, warmUp: 100 };

const PROGRAMS = ['order-api', 'order-worker', 'fill-bridge'];
const ACCOUNTS = 100;
/** Enough for one of each program, and for Temporal. */
const CONNECTIONS_OF_EACH = 100;
/** Spare connections are closed meanwhile. */
const SETTLE_MS = 25_000;
const LISTED_STATEMENTS = 20;
const OWN_STATEMENTS =
  'pg_stat_statements join pg_database d on d.oid = dbid where datname = current_database()';

interface Column {
  readonly name: string;
  readonly measured: Round[];
}

/** Measures an idle second with one of each program, and with many. The builds run one after the other, each on its own servers. */
export async function measureProcesses(
  roots: Readonly<Record<string, string>>,
  env: Env,
  options: ProcessOptions,
): Promise<void> {
  const columns: Column[] = [];
  for (const [id, root] of Object.entries(roots))
    await withCleanup(async (defer) => {
      const limit = `max_connections=${CONNECTIONS_OF_EACH * (options.processes + 1)}`;
      const servers = await startServers(defer, true, [limit]);
      const rig = await startRig(defer, servers, {
        id,
        root,
        env: { QUOTE_GATE_TIMEOUT_MS: '3000', ...env },
      });
      columns.push(...(await measureBuild(defer, rig, options)));
    });
  printRounds('an idle second', columns, false);
}

async function measureBuild(defer: Defer, rig: Rig, options: ProcessOptions): Promise<Column[]> {
  await rig.pool.query('create extension pg_stat_statements');
  const apiUrls = [rig.apiUrl];
  const processes = { ...rig.processes };
  await restBrackets(rig, options.groups);
  const clients = await openRetailClients(rig, ACCOUNTS);
  await rig.setVenueBehaviour({ order: 'fill', pieces: 1 });
  const columns: Column[] = [];
  for (const count of new Set([1, options.processes])) {
    while (apiUrls.length < count) {
      const port = await freePort();
      for (const name of PROGRAMS) {
        const service = await startService(name, { ...rig.env, API_PORT: String(port) }, rig.root);
        defer(service.stop);
        processes[`${name} ${apiUrls.length}`] = service.pid;
      }
      apiUrls.push(`http://127.0.0.1:${port}`);
    }
    // Each order-api gets several orders at once, so that its pools have grown.
    await load(WARM_UP_CLIENTS, options.warmUp, async (index) => {
      const apiUrl = apiUrls[Math.floor((index * count) / options.warmUp)];
      await clients.waitForFills([await clients.submit(index, apiUrl)]);
    });
    await pause(SETTLE_MS);
    const column: Column = { name: `${rig.id}, ${count} of each`, measured: [] };
    const printPools = await watchPools(rig);
    while (column.measured.length < options.rounds)
      column.measured.push(await measureSecond(rig, processes, options.seconds));
    console.error(column.name, column.measured);
    await printStatements(rig, column.name, options.seconds);
    printPools(column.name);
    columns.push(column);
  }
  return columns;
}

async function measureSecond({ pool }: Rig, processes: Processes, seconds: number): Promise<Round> {
  const sessions = '(select sessions from pg_stat_database where datname = current_database())';
  const start = await pool.query<{ sessions: string }>(`select ${sessions}, pg_stat_statements_reset()`);
  const before = processorMs(processes);
  await pause(seconds * 1_000);
  const times: Record<string, number> = {};
  for (const [name, ms] of Object.entries(processorMs(processes))) {
    const key = `CPU ms of ${name.replace(/ \d+$/, '')}`;
    times[key] = (times[key] ?? 0) + (ms - (before[name] ?? NaN)) / seconds;
  }
  const { rows } = await pool.query<Round>(
    `select (select count(*)::integer from pg_stat_activity
             where datname = current_database() and application_name not in ('', 'tekil bench')) as "connections",
            (${sessions} - $2::bigint) / $1::float8 as "new connections", sum(calls) / $1::float8 as "statements",
            sum(plans) / $1::float8 as "plans", sum(shared_blks_hit + shared_blks_read) / $1::float8 as "buffers",
            sum(wal_bytes) / $1::float8 as "bytes of WAL"
     from ${OWN_STATEMENTS}`,
    [seconds, start.rows[0]?.sessions],
  );
  return { ...rows[0], ...times };
}

/** Prints the most expensive statements of the last round. */
async function printStatements({ pool }: Rig, title: string, seconds: number): Promise<void> {
  const sums = ['calls', 'plans', 'total_plan_time', 'total_exec_time'].map(
    (column) => `round(sum(${column})::numeric / ${seconds}, 2)`,
  );
  const { rows } = await pool.query<string[]>({
    rowMode: 'array',
    text: `
      select coalesce(left(regexp_replace(query, '[\\s|]+', ' ', 'g'), 80), 'all'), ${sums.join()} from ${OWN_STATEMENTS}
      group by rollup (query) order by sum(total_plan_time + total_exec_time) desc limit ${LISTED_STATEMENTS}`,
  });
  console.error(`${table([title, 'calls', 'plans', 'planning ms', 'execution ms'], rows)}\n`);
}

/** Returns a function that prints the connections that have stayed open since. The rest of PostgreSQL's time went into short ones. */
async function watchPools({ pool }: Rig): Promise<(title: string) => void> {
  const { rows } = await pool.query<{ name: string; pids: number[] }>(`
    select coalesce(nullif(application_name, ''), datname, 'the server itself') as "name", array_agg(pid) as "pids"
    from pg_stat_activity group by 1 order by 1`);
  const before = new Map(rows.flatMap(({ pids }) => pids.map((pid) => [pid, ownProcessorMs(pid)] as const)));
  const startedAtMs = performance.now();
  const usedBy = (pid: number): number => (ownProcessorMs(pid) ?? NaN) - (before.get(pid) ?? NaN);
  return (title) => {
    const seconds = (performance.now() - startedAtMs) / 1_000;
    const lines = rows.map(({ name, pids }) => {
      const times = pids.map(usedBy).filter(Number.isFinite);
      return [name, String(times.length), (times.reduce((sum, ms) => sum + ms, 0) / seconds).toFixed(1)];
    });
    console.error(`${table([title, 'lasting connections', 'CPU ms a second'], lines)}\n`);
  };
}
