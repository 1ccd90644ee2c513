import {
  afterCall,
  firstAllowance,
  judgeLoad,
  MAX_PAUSE_MS,
  mayGrow,
  PACES,
  refill,
  SLOW_ORDER_MS,
  spend,
  turnsLeft,
  type Load,
  type Work,
} from '../../src/domain/budget';
import { chooseMoves, PATIENT_ROUNDS, type Waits } from '../../src/domain/order-groups/move-turns';
import { seeded } from '../support/seeded';

const SEEDS = Array.from({ length: 20 }, (_, index) => index + 1);
const TICK_MS = 100;
const DAY_MS = 180_000;

/** Work without end, which takes every turn that it gets. */
function aFlood(work: Work) {
  const pace = PACES[work];
  let allowance = firstAllowance(pace);
  return {
    take: (load: Load, nowMs: number): number => {
      allowance = refill(allowance, pace, load, nowMs);
      const turns = turnsLeft(allowance);
      allowance = spend(allowance, turns);
      return turns;
    },
    call: (tookMs: number, nowMs: number): void => {
      allowance = afterCall(allowance, pace, tookMs, nowMs);
    },
  };
}

const sum = (values: readonly number[]): number => values.reduce((all, each) => all + each, 0);

/** A machine with one queue, in which clients' orders take 70 % of the time. The budget sees its delay only seconds later. */
function runMachine(seed: number, work: Work, costOfOrder: number, processes: number) {
  const random = seeded(seed);
  const ordersPerSecond = 16 + 100 * random() ** 2;
  const orderMs = 1_000 / ordersPerSecond;
  const lateTicks = 10 + Math.floor(15 * random());
  const floods = Array.from({ length: processes }, () => aFlood(work));
  const [delays, waits, turns] = [[] as number[], [] as number[], [] as number[]];
  let queueMs = 0;
  for (let nowMs = 0; nowMs < DAY_MS; nowMs += TICK_MS) {
    const seenMs = delays.at(-lateTicks) ?? 0;
    const load = judgeLoad({
      isUrgentWorkLate: false,
      orders: 10,
      slowOrders: seenMs >= SLOW_ORDER_MS ? 10 : 0,
    });
    const isTurn = work !== 'moves' || nowMs % 1_000 === 0;
    const taken = isTurn ? sum(floods.map(({ take }) => take(load, nowMs))) : 0;
    const orders = Math.floor(0.7 * ordersPerSecond * (TICK_MS / 1_000) * 2 * random() + random());
    queueMs = Math.max(queueMs + (orders + taken * costOfOrder) * orderMs - TICK_MS, 0);
    delays.push(queueMs);
    waits.push(...Array<number>(orders).fill(queueMs));
    turns.push(taken);
  }
  const spare = (0.3 * ordersPerSecond * (DAY_MS / 1_000)) / costOfOrder;
  return { waits: waits.toSorted((a, b) => a - b), turns, usedShare: sum(turns) / spare };
}

test.each([
  ['moves', 0.3, 1],
  ['slices', 1.2, 2],
  ['upkeep', 0.3, 2],
] as const)('a flood of %s uses what orders leave, and makes none of them late', (work, cost, processes) => {
  for (const seed of SEEDS) {
    const { waits, turns, usedShare } = runMachine(seed, work, cost, processes);
    expect(waits[Math.floor(0.8 * waits.length)]).toBeLessThan(2_000);
    expect(waits.at(-1)).toBeLessThan(4_000);
    expect(usedShare).toBeGreaterThan(0.5);
    for (let from = 0; from < turns.length; from += 50)
      expect(sum(turns.slice(from, from + 50))).toBeGreaterThan(0);
  }
});

test.each(Object.keys(PACES) as Work[])('while Tekil stays behind, %s get a little and no more', (work) => {
  const { take } = aFlood(work);
  for (let nowMs = 0; nowMs < 30_000; nowMs += TICK_MS) take('idle', nowMs);
  const turns = sum(Array.from({ length: 600 }, (_, tick) => take('behind', 30_000 + tick * TICK_MS)));
  expect(turns / 60).toBeGreaterThan(PACES[work].least / 2);
  expect(turns / 60).toBeLessThanOrEqual(PACES[work].least + 0.1);
});

test('on an idle system, fifty stops move at once, also soon after a delay', () => {
  const { take } = aFlood('moves');
  expect([take('idle', 0), take('behind', 1_000), take('idle', 10_000)]).toEqual([50, 4, 50]);
});

test('one slow order says nothing, and most of the latest ones do', () => {
  const loadOf = (orders: number, slowOrders: number) =>
    judgeLoad({ isUrgentWorkLate: false, orders, slowOrders });
  expect([loadOf(0, 0), loadOf(1, 1), loadOf(10, 5), loadOf(10, 6)]).toEqual([
    'idle',
    'usual',
    'usual',
    'behind',
  ]);
});

test('the upkeep of two processes seldom uses up a rate limit of Temporal, and then stops at once', () => {
  for (const seed of SEEDS) {
    const limit = 14 + Math.floor(60 * seeded(seed)() ** 2);
    const floods = [aFlood('upkeep'), aFlood('upkeep')];
    let [allowed, refusedTicks, ends] = [2 * limit, 0, 0];
    for (let nowMs = 0; nowMs < DAY_MS; nowMs += TICK_MS) {
      // Other calls take three a second.
      allowed = Math.min(allowed + ((limit - 3) * TICK_MS) / 1_000, 2 * limit);
      for (const { take, call } of floods) {
        const turns = take('idle', nowMs);
        [allowed, ends] = [allowed - 3 * turns, ends + turns];
        if (turns > 0) call(allowed < 0 ? 1_000 : 30, nowMs);
      }
      if (allowed < 0) refusedTicks += 1;
    }
    expect(refusedTicks * TICK_MS).toBeLessThan(3_000);
    expect(ends).toBeGreaterThan(300);
  }
});

test('a short queue of upkeep stays at its first rate, below any rate limit of Temporal', () => {
  const ratesOf = (isUpkeepLong: boolean) =>
    (['upkeep', 'slices'] as const).map((work) => {
      const grows = mayGrow(work, { isUpkeepLong });
      let allowance = firstAllowance(PACES[work]);
      for (let nowMs = 0; nowMs < 30_000; nowMs += TICK_MS) {
        allowance = refill(allowance, PACES[work], 'idle', nowMs, grows);
        allowance = spend(allowance, turnsLeft(allowance));
      }
      return allowance.rate > PACES[work].idle;
    });
  expect([ratesOf(false), ratesOf(true)]).toEqual([
    [false, true],
    [true, true],
  ]);
});

test('after a call without an answer, the upkeep pauses for long, and comes back slower', () => {
  const { take, call } = aFlood('upkeep');
  const during = (fromMs: number, ms: number) =>
    sum(Array.from({ length: ms / TICK_MS }, (_, tick) => take('idle', fromMs + tick * TICK_MS)));
  during(0, 20_000);
  const before = during(20_000, 5_000);
  call(Infinity, 25_000);
  expect(during(25_000, MAX_PAUSE_MS)).toBe(0);
  expect(during(25_000 + MAX_PAUSE_MS, 5_000)).toBeLessThan(0.75 * before);
});

describe('trailing stops that get fewer turns than they could use', () => {
  const aStop = (accountId: string, groupId: number, lag: number) => ({
    accountId,
    groupId: String(groupId),
    lag,
  });

  test('move the furthest behind first, but one account after the other', () => {
    const stops = [aStop('a', 1, 5), aStop('a', 2, 9), aStop('a', 3, 7), aStop('b', 4, 1), aStop('c', 5, 2)];
    expect(chooseMoves(stops, 4, new Map()).chosen.map(({ groupId }) => groupId)).toEqual([
      '2',
      '5',
      '4',
      '3',
    ]);
  });

  test('all get one, even beside stops that stay far behind whatever they get', () => {
    for (const seed of SEEDS) {
      const random = seeded(seed);
      const stops = Array.from({ length: 60 }, (_, id) =>
        aStop(`account-${Math.floor(12 * random() ** 3)}`, id, random()),
      );
      const lastTurns = new Map(stops.map((stop) => [stop.groupId, 0]));
      let waits: Waits = new Map();
      for (let round = 1; round <= 300; round += 1) {
        const next = chooseMoves(stops, PACES.moves.least, waits);
        ({ waits } = next);
        expect(new Set(next.chosen.map(({ accountId }) => accountId)).size).toBe(PACES.moves.least);
        for (const { groupId } of next.chosen) lastTurns.set(groupId, round);
        expect(round - Math.min(...lastTurns.values())).toBeLessThan(stops.length + 2 * PATIENT_ROUNDS);
      }
    }
  });
});
