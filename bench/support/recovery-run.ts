import { setTimeout as pause } from 'node:timers/promises';
import { settleWithin } from '../../src/platform/deadline';
import type { Round } from './cases';
import type { Defer, Env } from './processes';
import type { Aim } from './recovery-aims';
import { backAfterMs, FIGURES, figuresOf, IN_TIME_MS, type Observed } from './recovery-figures';
import { look, type Probes } from './recovery-probes';
import { awaitEnds, readEnds, type Trade } from './recovery-traffic';
import type { Rig } from './rig';

/** Runs one trigger, beside a steady load and the probes. */

/** The steady load, as a share of the highest rate. */
export const USUAL_LOAD = 0.7;
/** The workflow of a resting order wakes once, after VENUE_ANSWER_TIMEOUT_MS. Many of those would be a second trigger. */
export const WAKING_MS = 33_000;
/** Orders must have been in time for this long before the load ends. */
const CALM_MS = 15_000;
const PROBE_PAUSE_MS = 2_000;
const MAX_PROBES = 65;
const LOOK_PAUSE_MS = 1_000;
const LOOKS_PER_JUDGEMENT = 5;
/** A client waits for 30 s for its answer, and as long for its fill. */
const LAST_CALL_MS = 60_000;

export interface Scene {
  readonly defer: Defer;
  readonly rig: Rig;
  readonly trade: Trade;
  readonly probes: Probes;
  /** The highest rate of retail orders. */
  readonly highest: number;
  /** The number of clients in a burst. Each number of resting orders is a part of it. */
  readonly size: number;
  /** The figures of the earlier triggers. */
  readonly results: ReadonlyMap<string, Round>;
}

export interface Trigger {
  /** The retail clients' load, as a share of the highest rate. */
  readonly load: number;
  readonly beforeMs: number;
  /** The length of a lasting trigger, which `--trigger-seconds` replaces. */
  readonly lastsMs?: number;
  /** The longest time of a trigger that ends by itself. */
  readonly maxMs?: number;
  /** How long the load goes on afterwards: at least, and at most while the trigger's effects last. */
  readonly afterMs: readonly [least: number, most: number];
  /** True keeps up the load until its orders are in time again. */
  readonly measuresReturn?: true;
  readonly isStandstill?: true;
  /** True leaves the servers unfit for another trigger. */
  readonly spoilsServers?: true;
  /** The trigger whose figures it needs. */
  readonly follows?: string;
  /** Settings that all processes need. */
  readonly env?: Env;
  readonly aims: readonly Aim[];
  readonly prepare: (scene: Scene) => Action | Promise<Action>;
}

export interface Action {
  /** The trigger itself. It resolves at its end. */
  readonly act: (run: Run) => Promise<unknown>;
  /** A load of its own, which lasts as long as that of the retail clients. */
  readonly steady?: { readonly perSecond: number; readonly call: (dueMs: number) => Promise<unknown> };
  /** Says after the trigger if its effects are over. */
  readonly isOver?: () => Promise<boolean>;
  /** Stops what would otherwise go on after the load. */
  readonly end?: () => Promise<unknown>;
  readonly figures?: (observed: Observed) => Round | Promise<Round>;
}

export interface Run {
  readonly observed: Observed;
  /** When a lasting trigger ends. */
  readonly untilMs: number;
  /** Calls at fixed times until then, without waiting for the calls. */
  readonly repeat: (perSecond: number, call: (dueMs: number) => Promise<unknown>) => Promise<void>;
}

export async function runTrigger(
  scene: Scene,
  trigger: Trigger,
): Promise<{ observed: Observed; figures: Round }> {
  const { rig, probes, highest } = scene;
  const { beforeMs, lastsMs = 0, maxMs = lastsMs, afterMs } = trigger;
  const probeCount = Math.min(MAX_PROBES, Math.ceil((beforeMs + maxMs + afterMs[1]) / PROBE_PAUSE_MS));
  await probes.stock(probeCount);
  const action = await trigger.prepare(scene);
  const startMs = Date.now();
  const observed: Observed = {
    ...{ startMs, endMs: Infinity, trigger: { fromMs: startMs + beforeMs, untilMs: Infinity } },
    ...{ orders: [], cancelled: [], stops: [], cancels: [], looks: [] },
  };
  const { orders, cancelled, stops, cancels } = observed;
  const calls: Promise<unknown>[] = [];
  const repeat = async (
    perSecond: number,
    call: (dueMs: number) => Promise<unknown>,
    untilMs = Infinity,
  ): Promise<void> => {
    if (perSecond === 0) return;
    for (let dueMs = Date.now(); dueMs < Math.min(untilMs, observed.endMs); dueMs += 1_000 / perSecond) {
      if (dueMs > Date.now()) await pause(dueMs - Date.now());
      calls.push(call(dueMs).catch(console.error));
    }
  };
  const probe = (call: (dueMs: number) => Promise<unknown>): Promise<void> =>
    repeat(1_000 / PROBE_PAUSE_MS, call, startMs + probeCount * PROBE_PAUSE_MS);
  const apply = async (): Promise<void> => {
    await pause(beforeMs);
    const untilMs = Date.now() + lastsMs;
    await action.act({ observed, untilMs, repeat: (perSecond, call) => repeat(perSecond, call, untilMs) });
    observed.trigger.untilMs = Date.now();
    observed.endMs = Date.now() + afterMs[1];
  };
  await Promise.all([
    repeat(highest * trigger.load, (dueMs) => scene.trade(orders, dueMs)),
    action.steady && repeat(action.steady.perSecond, action.steady.call),
    probe((dueMs) => probes.fillStop(stops, dueMs)),
    pause(PROBE_PAUSE_MS / 2).then(() => probe((dueMs) => probes.cancel(cancels, dueMs))),
    watch(rig, trigger, action, observed),
    apply(),
  ]).finally(() => (observed.endMs = Math.min(observed.endMs, Date.now())));
  await action.end?.().catch(console.error);
  await settleWithin(Promise.all(calls), LAST_CALL_MS, () => undefined);
  await awaitEnds(rig, [...orders, ...stops, ...cancelled]);
  const figures = {
    ...(trigger.measuresReturn && { [FIGURES.back]: backAfterMs(observed, observed.endMs) / 1_000 }),
    ...figuresOf(observed, trigger.isStandstill === true),
    ...(await action.figures?.(observed)),
  };
  return { observed, figures };
}

/** Samples the system, and ends the load once everything is back. */
async function watch(
  rig: Rig,
  { afterMs, measuresReturn }: Trigger,
  action: Action,
  observed: Observed,
): Promise<void> {
  const { looks, trigger, orders, cancelled } = observed;
  const isBack = async (): Promise<boolean> => {
    const judgedMs = Date.now() - IN_TIME_MS;
    await readEnds(rig, [...orders, ...cancelled]).catch(() => undefined);
    const isCalm = judgedMs > trigger.untilMs + backAfterMs(observed, judgedMs) + CALM_MS;
    return isCalm && cancelled.every(({ end }) => end !== undefined);
  };
  for (let count = 0; Date.now() < observed.endMs; count += 1) {
    looks.push(await look(rig));
    await pause(LOOK_PAUSE_MS);
    if (trigger.untilMs === Infinity) continue;
    const isOver = (await action.isOver?.()) ?? true;
    const hasReturned = measuresReturn !== true || (count % LOOKS_PER_JUDGEMENT === 0 && (await isBack()));
    if (isOver && hasReturned && Date.now() >= trigger.untilMs + afterMs[0])
      observed.endMs = Math.min(observed.endMs, Date.now());
  }
}
