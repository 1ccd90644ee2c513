/**
 * The budget of the work that can wait. Fills, cancels, stops and new orders go first, and this rule says what is left. Nobody knows the
 * capacity in advance, so a rate grows slowly while Tekil keeps up, and is halved when it doesn't. docs/overload.md has the rules for
 * operators.
 */

/** Turns a second, in one process. */
export interface Pace {
  /** What the work still gets while Tekil is behind, so that none waits for good. */
  readonly least: number;
  /** The rate at which it begins while clients send orders. */
  readonly usual: number;
  /** The same while none does. */
  readonly idle: number;
  readonly most: number;
  /** The least growth in a second. */
  readonly step: number;
}

export const PACES = {
  /** The moves of trailing stops. They need no Temporal, and one process gives out all of their turns. */
  moves: { least: 4, usual: 10, idle: 50, most: 500, step: 1 },
  /** The later slices of TWAPs. Each costs more than a client's order. */
  slices: { least: 1, usual: 4, idle: 8, most: 500, step: 0.5 },
  /** Ending the workflows of cancelled orders, and updating those of groups. It begins below even a low rate limit of Temporal. */
  upkeep: { least: 0.5, usual: 2, idle: 2, most: 100, step: 0.25 },
} as const satisfies Record<string, Pace>;

export type Work = keyof typeof PACES;

/** A new order is slow if it takes this long from its request to its acceptance. */
export const SLOW_ORDER_MS = 400;
/** A group's plan is late after this time. */
export const LATE_PLAN_MS = 1_000;
/** Temporal's SDK repeats a call that a rate limit has refused after 0.8 s at the earliest. */
export const SLOW_CALL_MS = 750;
/** A delay takes this long to show, and as long to go away. Halving more often would react to the same one again. */
const HALVE_EVERY_MS = 3_000;
/** A high rate grows by this share in a second. An overshoot delays clients' orders for seconds, so it grows slowly beside them. */
const GROWTH = { idle: 0.1, usual: 0.04 } as const;
/** Only a longer queue of upkeep raises its rate. That may find a rate limit of Temporal, which then delays fills, too. */
export const LONG_UPKEEP = 200;
/** A rate that isn't used up loses half of what it has gained in this time. */
const HALF_LIFE_MS = 30_000;
/** Turns are saved for at most this long. */
const SAVED_MS = 1_000;
/** After a slow call, the work pauses this many times as long. Refused polls of the workers come back within ten seconds. */
const PAUSE_FACTOR = 5;
export const MAX_PAUSE_MS = 15_000;
/** After a slow call, the rate doesn't grow for this long, because a rate limit stays where it is. */
const HOLD_MS = 60_000;

/** What PostgreSQL shows of the work that goes first. */
export interface LoadSigns {
  /** True if an execution waits in Kafka or in its workflow, or a group for its plan. */
  readonly isUrgentWorkLate: boolean;
  /** The number of the latest orders of clients that were looked at, and of the slow ones among them. */
  readonly orders: number;
  readonly slowOrders: number;
  /** True if about `LONG_UPKEEP` workflows or more wait to be ended or updated. */
  readonly isUpkeepLong: boolean;
}

export type Load = 'idle' | 'usual' | 'behind';

/** A single slow order may have waited for something of its own. */
export function judgeLoad({ isUrgentWorkLate, orders, slowOrders }: LoadSigns): Load {
  if (isUrgentWorkLate || (slowOrders > 1 && 2 * slowOrders > orders)) return 'behind';
  return orders === 0 ? 'idle' : 'usual';
}

/** The state of one kind of work. */
export interface Allowance {
  readonly rate: number;
  /** Negative if more were spent than there were. */
  readonly turns: number;
  readonly atMs: number;
  readonly halvedAtMs: number;
  readonly pausedUntilMs: number;
  readonly heldUntilMs: number;
}

/** That of work which hasn't run for a long time. */
export function firstAllowance({ least }: Pace): Allowance {
  const never = -Infinity;
  return { rate: least, turns: 1, atMs: never, halvedAtMs: never, pausedUntilMs: never, heldUntilMs: never };
}

export function mayGrow(work: Work, { isUpkeepLong }: LoadSigns): boolean {
  return work !== 'upkeep' || isUpkeepLong;
}

/** Adds the turns of the time that has passed. */
export function refill(before: Allowance, pace: Pace, load: Load, nowMs: number, grows = true): Allowance {
  if (nowMs < before.pausedUntilMs) return { ...before, atMs: nowMs };
  const isBehind = load === 'behind';
  const next = isBehind
    ? halved(before, pace, nowMs)
    : { ...before, rate: nextRate(before, pace, load, nowMs, grows) };
  const rate = isBehind ? pace.least : next.rate;
  const earned = (rate * Math.min(nowMs - before.atMs, SAVED_MS)) / 1_000;
  const turns = Math.min(next.turns + earned, Math.max(1, (rate * SAVED_MS) / 1_000));
  return { ...next, turns, atMs: nowMs };
}

/** A rate only grows while it is used up, because only that shows that Tekil can bear it. */
function nextRate(
  { rate, turns, atMs, heldUntilMs }: Allowance,
  pace: Pace,
  load: keyof typeof GROWTH,
  nowMs: number,
  grows: boolean,
): number {
  if (nowMs < heldUntilMs) return rate;
  const first = pace[load];
  const usedMs = grows && turns < 1 ? Math.min(nowMs - atMs, 2 * SAVED_MS) : 0;
  const grown = Math.min(rate + (Math.max(pace.step, rate * GROWTH[load]) * usedMs) / 1_000, pace.most);
  const unusedMs = nowMs - atMs - usedMs;
  return unusedMs === 0 ? grown : first + Math.max(grown - first, 0) * 0.5 ** (unusedMs / HALF_LIFE_MS);
}

function halved(before: Allowance, { least }: Pace, nowMs: number): Allowance {
  if (nowMs < before.halvedAtMs + HALVE_EVERY_MS) return before;
  const rate = Math.max(before.rate / 2, least);
  return { ...before, rate, turns: Math.min(before.turns, 0), halvedAtMs: nowMs };
}

export function turnsLeft({ turns }: Allowance): number {
  return Math.max(Math.floor(turns), 0);
}

export function spend(before: Allowance, turns: number): Allowance {
  return { ...before, turns: before.turns - turns };
}

/**
 * The allowance after a call to Temporal. A rate limit refuses the workers' polls first, so it only shows as a slow call.
 * @param tookMs infinite if Temporal hasn't answered
 */
export function afterCall(before: Allowance, pace: Pace, tookMs: number, nowMs: number): Allowance {
  if (tookMs < SLOW_CALL_MS) return before;
  const pausedUntilMs = Math.max(before.pausedUntilMs, nowMs + Math.min(PAUSE_FACTOR * tookMs, MAX_PAUSE_MS));
  const next = halved(before, pace, nowMs);
  return { ...next, turns: Math.min(next.turns, 0), pausedUntilMs, heldUntilMs: nowMs + HOLD_MS };
}
