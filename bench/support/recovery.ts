import { isAcknowledged, isImmediateOrder, isOpen } from '../../src/db/order-status';
import { pollUntil } from '../../src/platform/repeat';
import type { Round } from './cases';
import { load } from './measurements';
import { withCleanup, type Defer, type Env } from './processes';
import { aimTable, figureTable, floodTable, type Aim, type Build } from './recovery-aims';
import { FIGURES, fillRate, timelineOf } from './recovery-figures';
import { FLOODS } from './recovery-floods';
import { openProbes } from './recovery-probes';
import { runTrigger, type Scene, type Trigger } from './recovery-run';
import { awaitEnds, openTraffic, type Timed, type Trade } from './recovery-traffic';
import { selectTriggers } from './recovery-triggers';
import { WARM_UP_CLIENTS } from './retail-clients';
import { startRig, startServers, type Rig } from './rig';
import { busyCores } from './settling';

/** Measures how Tekil recovers from a trigger, and what goes first meanwhile. All settings are the defaults. */

export interface RecoveryOptions {
  readonly triggers: readonly string[];
  readonly triggerSeconds?: number;
  readonly warmUp: number;
  readonly seconds: number;
  readonly orders: number;
  readonly rate?: number | undefined;
  readonly env: Env;
}

const CALLERS = 24;
const HIGHEST = 'the highest rate';
const RATE = 'retail orders a second';
const GAIN: Aim = ['divided by that of the last build', 'at least', 1.1];
/** The next trigger begins when no order is on its way, and the rig needs at most these cores. */
const CALM = { cores: 0.7, windowMs: 1_000, timeoutMs: 45_000, intervalMs: 0 };
const METRICS_TIMEOUT_MS = 30_000;

type Results = Map<string, Round>;
type Named = readonly [name: string, Trigger];

/** Each build gets servers of its own, and the load of the first. An idle build beside it would take a tenth of the machine. */
export async function measureRecovery(
  roots: Readonly<Record<string, string>>,
  options: RecoveryOptions,
): Promise<void> {
  const triggers = selectTriggers(options.triggers);
  const builds: (Build & { results: Results })[] = [];
  for (const [name, root] of Object.entries(roots)) {
    const build = { name, results: new Map<string, Round>() };
    builds.push(build);
    const waiting = [...triggers];
    while (waiting.length > 0) {
      const rate = options.rate ?? builds[0]?.results.get(HIGHEST)?.[RATE];
      await withCleanup(async (defer) => {
        const env = Object.assign({}, ...triggers.map(([, trigger]) => trigger.env), options.env) as Env;
        const rig = await startRig(defer, await startServers(defer), {
          id: name,
          root,
          env,
          hasDefaults: true,
        });
        const scene = await openScene(
          defer,
          rig,
          build.results,
          { ...options, rate },
          options.rate === undefined,
        );
        await runWhileFit(scene, build, waiting, options);
      });
    }
  }
  printResults(builds, triggers);
}

async function openScene(
  defer: Defer,
  rig: Rig,
  results: Results,
  { warmUp, seconds, rate, orders }: RecoveryOptions,
  measuresRate: boolean,
): Promise<Scene> {
  const trade = await openTraffic(rig);
  await load(WARM_UP_CLIENTS, warmUp / 2, () => trade([], Date.now()));
  await load(CALLERS, warmUp / 2, () => trade([], Date.now()));
  if (measuresRate && !results.has(HIGHEST)) {
    const measured = await measureHighestRate(rig, trade, seconds);
    console.log(`${rig.id}: the highest rate is ${measured.toFixed(1)}\n`);
    results.set(HIGHEST, { [RATE]: measured });
  }
  const highest = rate ?? results.get(HIGHEST)?.[RATE] ?? NaN;
  return { defer, rig, trade, probes: await openProbes(rig), highest, size: orders, results };
}

/** Each caller waits for its fill before it sends the next order. */
async function measureHighestRate(rig: Rig, trade: Trade, seconds: number): Promise<number> {
  const orders: Timed[] = [];
  const fromMs = Date.now();
  await load(CALLERS, Infinity, () => trade(orders, Date.now()), seconds * 1_000);
  const untilMs = Date.now();
  await awaitEnds(rig, orders);
  const rate = fillRate(orders, fromMs, untilMs);
  if (rate === 0) throw new Error(`no order was filled; the last answer was ${orders.at(-1)?.answer}`);
  return rate;
}

/** Takes triggers from `waiting` and runs them, until one fails or doesn't calm down. The others then need new servers. */
async function runWhileFit(
  scene: Scene,
  build: Build & { results: Results },
  waiting: Named[],
  { triggerSeconds }: RecoveryOptions,
): Promise<void> {
  const { rig } = scene;
  for (let next = waiting.shift(); next !== undefined; next = waiting.shift()) {
    const [name, trigger] = next;
    const isShortened = trigger.lastsMs !== undefined && triggerSeconds !== undefined;
    try {
      const [beganMs, overloadedBefore] = [Date.now(), await countOverloaded(rig)];
      const { observed, figures } = await runTrigger(scene, {
        ...trigger,
        ...(isShortened && { lastsMs: triggerSeconds * 1_000 }),
      });
      build.results.set(name, {
        ...figures,
        [FIGURES.overloaded]: (await countOverloaded(rig)) - overloadedBefore,
        'the case took, s': Math.round((Date.now() - beganMs) / 1_000),
      });
      console.log(`## ${rig.id}, ${name}\n\n${timelineOf(observed)}\n\n${figureTable([build], name)}\n`);
      if (trigger.spoilsServers === true || waiting.length === 0) return;
      await awaitCalm(rig);
    } catch (error) {
      console.log(`## ${rig.id}, ${name}: ${String(error)}. Any further triggers get new servers.\n`);
      process.exitCode = 1;
      return;
    }
  }
}

async function awaitCalm(rig: Rig): Promise<void> {
  const text = `select from orders where ${isOpen('orders')} and (not ${isAcknowledged('orders')} or ${isImmediateOrder('orders')})`;
  let [cores, onTheirWay] = [NaN, NaN];
  const isCalm = async (): Promise<true | undefined> => {
    cores = await busyCores(rig, CALM.windowMs);
    onTheirWay = (await rig.pool.query(text)).rows.length;
    return (cores <= CALM.cores && onTheirWay === 0) || undefined;
  };
  if ((await pollUntil(isCalm, CALM)) === undefined)
    throw new Error(
      `${CALM.timeoutMs} ms later, ${cores.toFixed(1)} cores are busy and ${onTheirWay} orders on their way`,
    );
}

async function countOverloaded({ services }: Rig): Promise<number> {
  const signal = AbortSignal.timeout(METRICS_TIMEOUT_MS);
  const metrics = await (await fetch(`${services.get('order-api')?.adminUrl}/metrics`, { signal })).text();
  return Number(
    /^tekil_order_answer_seconds_count\{.*outcome="overloaded".*\} (\d+)$/m.exec(metrics)?.[1] ?? 0,
  );
}

function printResults(builds: readonly (Build & { results: Results })[], triggers: readonly Named[]): void {
  const floods = triggers.flatMap(([name]) => (name in FLOODS ? [name] : []));
  const others = triggers.filter(([name]) => !floods.includes(name));
  const aims = others.flatMap(([name, trigger]) => trigger.aims.map((aim) => [name, aim] as const));
  const rates = builds.map(({ results }) => results.get(HIGHEST)?.[RATE] ?? NaN);
  if (builds.length > 1 && !rates.includes(NaN)) {
    for (const [index, { results }] of builds.entries()) {
      const rate = rates[index] ?? NaN;
      results.set(HIGHEST, { [RATE]: rate, [GAIN[0]]: rate / (rates.at(-1) ?? NaN) });
    }
    aims.push([HIGHEST, GAIN]);
  }
  if (builds.length > 1) for (const [name] of others) console.log(`${figureTable(builds, name)}\n`);
  if (floods.length > 0) console.log(`${floodTable(builds, floods)}\n`);
  if (aims.length > 0) console.log(aimTable(builds, aims));
}
