import { setTimeout as pause } from 'node:timers/promises';
import { freePort } from '../../src/dev/ports';
import { pollUntil } from '../../src/platform/repeat';
import { CLIENTS, runRounds, steadyRound, type Round } from './cases';
import { load, table } from './measurements';
import { filledOrders, newOrders } from './order-lives';
import { startService, withCleanup, type Defer, type Env } from './processes';
import { startRig, startServers, type Rig } from './rig';

export const CHECK_DEFAULTS = { rounds: 4, warmUp: 300, orders: 2_000 };

type Options = Readonly<Record<'orders' | 'rounds' | 'seconds' | 'warmUp', number>> & { readonly env: Env };

const CASES = [
  { name: '600 checks a minute', env: { VENUE_CHECKS: 'main=600' } },
  { name: 'no checks', env: { VENUE_CHECKS: 'main=0' } },
] as const;
/** A sample asks Temporal about 20 orders, and would fall into only one of the two counts. */
const NO_SAMPLES = { SAMPLE_INTERVAL_MS: '3600000' };
/** The calls of a worker's start are over by then. */
const SETTLE_MS = 5_000;
const TIMEOUT_MS = 120_000;
const ANSWERED = 'answered checks';
const CALLS = 'calls to Temporal';

/**
 * Measures what the checks of resting orders cost. Both cases use one installation, because the checks of a second one would
 * also take processor time from the case without them.
 */
export async function measureChecks(
  defer: Defer,
  { env, orders, rounds, seconds, warmUp }: Options,
): Promise<void> {
  const metricsAddress = `127.0.0.1:${await freePort()}`;
  // Temporal's server inherits it.
  process.env['PROMETHEUS_ENDPOINT'] = metricsAddress;
  const rig = await startRig(defer, await startServers(defer), { env });
  const resting = await newOrders(rig);
  await load(CLIENTS, orders, resting.call);
  await resting.finish();
  await rig.services.get('order-worker')?.stop();

  const cases = CASES.map(({ name, env: own }) => ({
    name,
    run: () => withWorker(rig, own, (running) => fillOrders(running, warmUp, seconds)),
  }));
  await runRounds(`filled orders beside ${orders} resting ones`, cases, rounds);

  const counts: Round[] = [];
  const count = () => countCalls(rig, `http://${metricsAddress}`, 2 * seconds);
  for (const each of CASES) counts.push(await withWorker(rig, { ...each.env, ...NO_SAMPLES }, count));
  const rows = [...new Set(counts.flatMap((each) => Object.keys(each)))].map((key) => {
    const [checked = 0, unchecked = 0] = counts.map((each) => each[key]);
    return [key, checked, unchecked, checked - unchecked].map(String);
  });
  console.log(
    table([`${2 * seconds} s without orders`, ...CASES.map(({ name }) => name), 'difference'], rows),
  );
}

/** Starts a new order-worker for each round, so that it is equally warm in both cases. */
function withWorker(rig: Rig, env: Env, measure: (rig: Rig) => Promise<Round>): Promise<Round> {
  return withCleanup(async (defer) => {
    const before = await countAnswers(rig);
    const worker = await startService('order-worker', { ...rig.env, ...env });
    defer(worker.stop);
    const hasBegun = async () =>
      env['VENUE_CHECKS'] === 'main=0' || (await countAnswers(rig)) > before ? true : undefined;
    if ((await pollUntil(hasBegun, { timeoutMs: TIMEOUT_MS, intervalMs: 500 })) === undefined)
      throw new Error(`no check was answered within ${TIMEOUT_MS} ms`);
    return measure({ ...rig, processes: { ...rig.processes, 'order-worker': worker.pid } });
  });
}

/** Checks pause under overload, so the result says how many there were. */
async function fillOrders(rig: Rig, warmUp: number, seconds: number): Promise<Round> {
  const work = await filledOrders(rig);
  await load(CLIENTS, warmUp, work.call);
  await work.finish();
  const [before, startedAtMs] = [await countAnswers(rig), performance.now()];
  const round = await steadyRound(work, seconds * 1_000);
  const answered = (await countAnswers(rig)) - before;
  return { ...round, [`${ANSWERED} a minute`]: (answered * 60_000) / (performance.now() - startedAtMs) };
}

/** Counts the calls that Temporal's server receives, without the long polls of idle workers. */
async function countCalls(rig: Rig, temporalUrl: string, seconds: number): Promise<Round> {
  const labels = ['service_name="frontend"', `namespace="${rig.id}"`];
  const read = () => readCounter(temporalUrl, 'service_requests', 'operation', labels);
  await pause(SETTLE_MS);
  const [before, answeredBefore] = [await read(), await countAnswers(rig)];
  if (before.size === 0) throw new Error("Temporal's metrics show no calls at all");
  await pause(seconds * 1_000);
  const calls = [...(await read())]
    .filter(([operation]) => !/^Poll\w+TaskQueue$/.test(operation))
    .map(([operation, count]) => [`of these, ${operation}`, count - (before.get(operation) ?? 0)] as const)
    .filter(([, count]) => count > 0);
  return {
    [ANSWERED]: (await countAnswers(rig)) - answeredBefore,
    [CALLS]: calls.reduce((sum, [, count]) => sum + count, 0),
    ...Object.fromEntries(calls),
  };
}

async function countAnswers({ services }: Rig): Promise<number> {
  const url = services.get('fill-bridge')?.adminUrl ?? '';
  return (await readCounter(url, 'tekil_order_checks_total', 'result')).get('answered') ?? 0;
}

/** Adds up the series that have all `labels`, for each value of the label `by`. */
async function readCounter(
  url: string,
  name: string,
  by: string,
  labels: readonly string[] = [],
): Promise<Map<string, number>> {
  const response = await fetch(`${url}/metrics`, { signal: AbortSignal.timeout(TIMEOUT_MS) });
  const series = new RegExp(`^${name}\\{.*\\b${by}="(\\w+)".* (\\S+)$`, 'gm');
  const sums = new Map<string, number>();
  for (const [line, key = '', value] of (await response.text()).matchAll(series))
    if (labels.every((label) => line.includes(label))) sums.set(key, (sums.get(key) ?? 0) + Number(value));
  return sums;
}
