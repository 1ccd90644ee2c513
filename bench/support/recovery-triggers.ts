import { setTimeout as pause } from 'node:timers/promises';
import { areReportsBooked } from '../../src/db/executions/booking-heartbeats';
import { MAIN_VENUE } from '../../src/domain/venue';
import { signalFamily } from '../../test/cluster/signal-family';
import type { Defer } from './processes';
import { backAfterMs, IN_TIME_MS, type Observed } from './recovery-figures';
import { awaitEnds, readEnds, type Traffic } from './recovery-traffic';
import type { Rig } from './rig';

/** Runs a steady load, and one trigger in it. */

/** The process that each standstill stops. Temporal has its databases in the same PostgreSQL, so that trigger stops both. */
export const STANDSTILLS: Readonly<Record<string, string>> = {
  'fill-bridge': 'fill-bridge',
  temporal: 'Temporal',
  postgres: 'PostgreSQL',
  kafka: 'Kafka',
};
export const TRIGGERS = ['none', 'cancel-all', ...Object.keys(STANDSTILLS), 'burst'];

const BEFORE_MS = 10_000;
const STANDSTILL_MS = 20_000;
const BURST = { factor: 4, ms: 30_000 };
/** The time for which the load is watched without a trigger. */
const STEADY_MS = 30_000;
const MAX_LOAD_MS = 130_000;
/** The load ends when orders have been in time for this long. */
const CALM_MS = 15_000;
const STOP_PAUSE_MS = 2_000;
const LOOK_PAUSE_MS = 1_000;
const LOOKS_PER_JUDGEMENT = 5;
/** The workflow of a resting order wakes once, after VENUE_ANSWER_TIMEOUT_MS. */
const WAKING_MS = 35_000;

export interface Scene {
  readonly defer: Defer;
  readonly rig: Rig;
  readonly traffic: Traffic;
  /** The stop losses that rest. */
  readonly stopIds: string[];
  /** The number of orders for `cancel-all`. */
  readonly resting: number;
}

/** Calls at fixed times, without waiting for the calls. */
type Repeat = (pauseMs: number, call: (dueMs: number) => Promise<unknown>, untilMs?: number) => Promise<void>;

export async function runTrigger(scene: Scene, name: string, perSecond: number): Promise<Observed> {
  const { rig, traffic, stopIds } = scene;
  stopIds.push(...(await traffic.restStops(MAX_LOAD_MS / STOP_PAUSE_MS + 1 - stopIds.length)));
  const cancelAll = name === 'cancel-all' ? await traffic.restOrders(scene.resting) : undefined;
  await pause(cancelAll === undefined ? IN_TIME_MS : WAKING_MS);
  const startMs = Date.now();
  const trigger = { fromMs: startMs + BEFORE_MS, untilMs: Infinity };
  const observed: Observed = {
    startMs,
    trigger,
    endMs: startMs + MAX_LOAD_MS,
    orders: [],
    stops: [],
    cancels: [],
    looks: [],
  };
  const { orders, stops, cancels } = observed;
  const calls: Promise<unknown>[] = [];
  const repeat: Repeat = async (pauseMs, call, untilMs = Infinity) => {
    for (let dueMs = Date.now(); dueMs < Math.min(untilMs, observed.endMs); dueMs += pauseMs) {
      await pause(Math.max(0, dueMs - Date.now()));
      calls.push(call(dueMs).catch(console.error));
    }
  };
  const trade = (dueMs: number): Promise<void> => traffic.trade(orders, dueMs);
  const apply = async (): Promise<void> => {
    await pause(BEFORE_MS);
    const stopped = STANDSTILLS[name];
    if (stopped !== undefined) await standStill(scene, rig.processes[stopped] ?? NaN);
    if (name === 'burst')
      await repeat(1_000 / (perSecond * (BURST.factor - 1)), trade, Date.now() + BURST.ms);
    if (name === 'none') await pause(STEADY_MS);
    if (cancelAll !== undefined) calls.push(cancelAll(cancels).catch(console.error));
    trigger.untilMs = Date.now();
  };
  await Promise.all([
    repeat(1_000 / perSecond, trade),
    repeat(STOP_PAUSE_MS, (dueMs) => traffic.fillStop(stops, stopIds.pop() ?? '', dueMs)),
    watch(rig, observed),
    apply(),
  ]);
  await Promise.all(calls);
  await awaitEnds(rig, [...orders, ...stops, ...cancels]);
  return observed;
}

async function standStill({ defer }: Scene, pid: number): Promise<void> {
  const signal = signalFamily(pid, 'freeze');
  const thaw = (): void => {
    signal('SIGCONT');
  };
  // Before the process is told to stop.
  defer(thaw);
  await pause(STANDSTILL_MS);
  thaw();
}

/** Notes when closes are refused, and ends the load once everything is back. */
async function watch(rig: Rig, observed: Observed): Promise<void> {
  const { looks, trigger, orders, cancels } = observed;
  for (let count = 1; Date.now() < observed.endMs; count += 1) {
    await pause(LOOK_PAUSE_MS);
    // It fails while PostgreSQL stands still.
    const booked = await rig.pool
      .query(`select where ${areReportsBooked('$1::text')}`, [MAIN_VENUE])
      .catch(() => undefined);
    looks.push({ atMs: Date.now(), areClosesRefused: booked?.rowCount !== 1 });
    if (count % LOOKS_PER_JUDGEMENT !== 0 || trigger.untilMs === Infinity) continue;
    const judgedMs = Date.now() - IN_TIME_MS;
    await readEnds(rig, [...orders, ...cancels]).catch(() => undefined);
    const isCalm = judgedMs > trigger.untilMs + backAfterMs(observed, judgedMs) + CALM_MS;
    if (isCalm && cancels.every(({ end }) => end !== undefined))
      observed.endMs = Math.min(observed.endMs, Date.now());
  }
}
