import { setTimeout as pause } from 'node:timers/promises';
import type { Round } from './cases';
import { load } from './measurements';
import { CERTAIN_ANSWERS, PROBE_AIMS } from './recovery-aims';
import { FIGURES, fillRate, type Observed } from './recovery-figures';
import { USUAL_LOAD, type Action, type Scene, type Trigger } from './recovery-run';
import { inTurn, openAccounts, readEnds, submitTimed } from './recovery-traffic';

/** More orders than Tekil can take: for a while, or one each from many clients at the same moment. */

const LASTING_FACTOR = 4;
const YARDSTICK_CALLERS = 12;
const PATIENT_MS = 180_000;
/** As before a market opens. Tekil would take the orders of an earlier trigger for its usual load. */
const QUIET_MS = 6_000;
const OPENING_MS = 1_000;
/** A refused client makes no attempt in the last 5 of its 30 s. */
const GIVING_UP_MS = 25_000;

const FILLS = 'fills during the burst, divided by the highest rate';
const RATE = 'fills a second';
const SLOWNESS = 'time for each fill, divided by that of the buys';
const AT_OPEN = 'fills until the clients give up, divided by the rate of the buys';

/** Nothing but the probes runs beside the clients, whose orders are plain. */
const AT_ONCE = { load: 0, beforeMs: 0, maxMs: PATIENT_MS, afterMs: [0, 30_000] } as const;

export const BURSTS: Readonly<Record<string, Trigger>> = {
  // The yardstick: few callers keep the machine busy, and none of them is refused.
  buys: {
    ...AT_ONCE,
    aims: PROBE_AIMS,
    prepare: (scene) => prepareClients(scene, 'buyer', { callers: YARDSTICK_CALLERS }, () => ({})),
  },
  sells: {
    ...AT_ONCE,
    follows: 'buys',
    aims: [...PROBE_AIMS, [SLOWNESS, 'at most', 1.15]],
    prepare: (scene) =>
      prepareClients(scene, 'seller', { side: 'sell', timeoutMs: PATIENT_MS }, (observed) => ({
        [SLOWNESS]: rateOfBuys(scene) / rateUntil(observed, lastFillMs(observed)),
      })),
  },
  open: {
    ...AT_ONCE,
    follows: 'buys',
    aims: [...PROBE_AIMS, CERTAIN_ANSWERS, [AT_OPEN, 'at least', 0.9]],
    prepare: (scene) =>
      prepareClients(scene, 'opener', { spreadMs: OPENING_MS }, (observed) => {
        const areAllFilled = observed.orders.every(({ end }) => end === 'FILLED');
        const untilMs = Math.min(
          observed.trigger.fromMs + GIVING_UP_MS,
          areAllFilled ? lastFillMs(observed) : Infinity,
        );
        return { [AT_OPEN]: rateUntil(observed, untilMs) / rateOfBuys(scene) };
      }),
  },
  burst: {
    load: USUAL_LOAD,
    beforeMs: 10_000,
    lastsMs: 30_000,
    afterMs: [0, 75_000],
    measuresReturn: true,
    aims: [...PROBE_AIMS, CERTAIN_ANSWERS, [FIGURES.back, 'at most', 45], [FILLS, 'at least', 0.8]],
    prepare: ({ trade, highest }) => ({
      act: ({ observed, repeat }) =>
        repeat(highest * USUAL_LOAD * (LASTING_FACTOR - 1), (dueMs) => trade(observed.orders, dueMs)),
      figures: (observed) => ({ [FILLS]: rateUntil(observed, observed.trigger.untilMs) / highest }),
    }),
  },
};

interface Sending {
  /** Default: all clients at once. */
  readonly callers?: number;
  /** The time over which their first attempts are spread. */
  readonly spreadMs?: number;
  readonly side?: 'buy' | 'sell';
  /** Default: that of the library. */
  readonly timeoutMs?: number;
}

/** Each client has an account and a key, and sends one order. */
async function prepareClients(
  { rig, size }: Scene,
  name: string,
  { callers = size, spreadMs = 0, side = 'buy', ...options }: Sending,
  judge: (observed: Observed) => Round,
): Promise<Action> {
  const next = inTurn(await openAccounts(rig, name, size));
  await Promise.all([dropConnections(), pause(QUIET_MS)]);
  let sent: Observed['orders'] = [];
  return {
    act: ({ observed }) => {
      sent = observed.orders;
      const send = async (index: number): Promise<unknown> => {
        if (spreadMs > 0) await pause((index * spreadMs) / size);
        return submitTimed(next(), { side }, sent, Date.now(), options);
      };
      return load(callers, size, send, PATIENT_MS);
    },
    isOver: async () => (await readEnds(rig, sent)) === 0,
    figures: (observed) => ({
      filled: sent.filter(({ end }) => end === 'FILLED').length,
      'the last fill, s': (lastFillMs(observed) - observed.trigger.fromMs) / 1_000,
      [RATE]: rateUntil(observed, lastFillMs(observed)),
      ...judge(observed),
    }),
  };
}

/** All clients share the pool of `fetch`, so those of a burst would otherwise find the connections of an earlier one. */
async function dropConnections(): Promise<void> {
  const key = Symbol.for('undici.globalDispatcher.2');
  const pool = Reflect.get(globalThis, key) as { constructor: new () => unknown; close: () => Promise<void> };
  Reflect.set(globalThis, key, new pool.constructor());
  await pool.close();
}

function lastFillMs({ orders, trigger }: Observed): number {
  return Math.max(trigger.fromMs, ...orders.map(({ bookedMs = 0 }) => bookedMs)) + 1;
}

function rateUntil({ orders, trigger }: Observed, untilMs: number): number {
  return fillRate(orders, trigger.fromMs, untilMs);
}

function rateOfBuys({ results }: Scene): number {
  return results.get('buys')?.[RATE] ?? NaN;
}
