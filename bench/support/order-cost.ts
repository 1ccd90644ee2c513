import { readFileSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
import { repeat } from '../../src/platform/repeat';
import { CLIENTS, runRounds, type Round, type Work } from './cases';
import { load } from './measurements';
import { filledOrders } from './order-lives';
import { processorMs } from './processor-time';
import { openBroker, type BrokerOptions } from './retail-orders';
import type { Rig } from './rig';

const SAMPLE_INTERVAL_MS = 2_000;
/** Temporal writes its visibility rows after a workflow has ended. */
const SETTLE_MS = 1_000;

/** The user of each connection. The adapter's journal is in Tekil's database. */
const BACKENDS = `
  select pid, case when datname <> current_database() then 'Temporal'
                   when application_name like 'tekil venue adapter%' then 'the venue' else 'Tekil' end as "user"
  from pg_stat_activity where backend_type = 'client backend' and pid <> pg_backend_pid()`;

/**
 * Shows where the processor time of a filled order goes. PostgreSQL's is divided among its users. Its own row is the rest, which can be
 * slightly negative, because Linux counts a connection's time more finely.
 */
export async function measureOrderCost(rig: Rig, options: BrokerOptions): Promise<void> {
  const retail = (await openBroker(rig, options)).work;
  const cases = Object.entries({ retail, plain: await filledOrders(rig) }).map(([name, work]) => ({
    name,
    run: () => costRound(rig, work, options.seconds * 1_000),
  }));
  await runRounds('CPU ms for each filled order', cases, options.rounds);
}

async function costRound(rig: Rig, { call, finish }: Work, durationMs: number): Promise<Round> {
  const stopWatching = await watchBackends(rig);
  const before = processorMs(rig.processes);
  const { count } = await load(CLIENTS, Infinity, call, durationMs);
  await finish?.();
  await pause(SETTLE_MS);
  const used = new Map(
    Object.entries(processorMs(rig.processes)).map(([name, ms]) => [name, ms - (before[name] ?? 0)]),
  );
  const all = [...used.values()].reduce((sum, ms) => sum + ms, 0);
  for (const { user, ms } of await stopWatching()) {
    const name = `PostgreSQL for ${user}`;
    used.set(name, (used.get(name) ?? 0) + ms).set('PostgreSQL', (used.get('PostgreSQL') ?? 0) - ms);
  }
  return Object.fromEntries([...used.set('all', all)].map(([name, ms]) => [name, ms / count]));
}

/** Follows the processor time of each connection, so that one which closes meanwhile is counted. */
async function watchBackends({ pool }: Rig): Promise<() => Promise<{ user: string; ms: number }[]>> {
  const seen = new Map<number, { user: string; firstMs: number; lastMs: number }>();
  const sample = async (isFirst = false): Promise<void> => {
    for (const { pid, user } of (await pool.query<{ pid: number; user: string }>(BACKENDS)).rows) {
      const lastMs = runningMs(pid);
      if (lastMs !== undefined)
        seen.set(pid, { user, firstMs: seen.get(pid)?.firstMs ?? (isFirst ? lastMs : 0), lastMs });
    }
  };
  await sample(true);
  const sampling = repeat(() => sample(), SAMPLE_INTERVAL_MS);
  return async () => {
    await sampling.stop();
    await sample();
    return [...seen.values()].map(({ user, firstMs, lastMs }) => ({ user, ms: lastMs - firstMs }));
  };
}

/** Undefined if the process has ended. */
function runningMs(pid: number): number | undefined {
  try {
    return Number(readFileSync(`/proc/${pid}/schedstat`, 'utf8').split(' ')[0]) / 1e6;
  } catch {
    return undefined;
  }
}
