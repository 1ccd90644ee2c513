import { advanceClose } from '../../db/closes/advance-close';
import { CLOSES, takeDueCloses } from '../../db/closes/closes';
import { WORK } from '../../db/due-work';
import { advanceCloseOut } from '../../db/margin/close-out';
import { CLOSE_OUTS, takeDueCloseOuts } from '../../db/margin/rounds';
import { advanceDueGroup, type GroupParts } from '../../db/order-groups/advance-group';
import {
  GROUP_PLANS,
  GROUP_SLICES,
  listTrailingSymbols,
  takeDueGroups,
  wakeByPositions,
  wakeByQuotes,
} from '../../db/order-groups/wakes';
import { takeDueSlices } from '../../db/order-groups/slice-turns';
import type { AskGate } from '../../db/order-groups/with-quotes';
import { findSteadyQuotes } from '../../db/valuation/steady-quotes';
import { chooseMoves, type Waits } from '../../domain/order-groups/move-turns';
import { perLifecycle } from '../../platform/lifecycle';
import { keepIdleFor } from '../../platform/postgres-pool';
import { createGateClient } from '../../quotes/client/gate-client';
import { createQuoteReader, type QuoteReader } from '../../quotes/client/quote-reader';
import { POOLS } from '../shared/connection-budget';
import { orderWorkflowSettings } from '../shared/order-workflows';
import { poolOf } from '../shared/process-resources';
import { budgetOf, type Budget } from './budget';
import { cancelPublisherOf, commandPublisherOf } from './outbox';
import { defineTask, type OwnParts, type SendingParts, type TaskTurn } from './task';
import { workThrough } from './work-through';

/** The urgent work of groups and close-outs: plans, and their commands. It needs no Temporal, so it never waits in Temporal's queue. */

/** The deadline of an order runs from its plan on, so no more groups plan than can be published at once. */
const GROUPS_PER_BATCH = 32;
const CLOSES_PER_BATCH = 64;
const PARALLEL_PLANS = POOLS.groups.size - 1;
/** All connections stay for this long once the process has had work, because preparing their statements again would delay stop losses. */
const WARM_FOR_MS = 3_600_000;
const MAX_BATCHES = 10;

const gateOf = ({ config }: SendingParts) => ({
  url: config.QUOTE_GATE_URL,
  timeoutMs: config.QUOTE_GATE_TIMEOUT_MS,
});

const planningOf = perLifecycle((parts: SendingParts): GroupParts => ({
  pool: poolOf(parts, 'groups'),
  askGate: createGateClient(gateOf(parts)).askGate,
  rules: orderWorkflowSettings(parts.config),
  maxOrdersWhileBehind: parts.config.API_MAX_ORDERS_WHILE_BEHIND,
}));

/** Returns a function that publishes planned commands and cancels, and leaves a failure to their tasks. */
export function publisherOfPlans(parts: SendingParts): () => void {
  const publishers = [commandPublisherOf(parts), cancelPublisherOf(parts)];
  return () => void Promise.allSettled(publishers.map(({ publish }) => publish()));
}

/** @param next the task that goes on at once. A close and its brackets take turns, and the position lacks an exit meanwhile */
function planning(plan: typeof planDueGroups, next = ''): (parts: SendingParts & OwnParts) => TaskTurn {
  return (parts) => {
    const publishMeanwhile = publisherOfPlans(parts);
    return () =>
      plan(planningOf(parts), () => {
        keepIdleFor(parts.pool, WARM_FOR_MS);
        publishMeanwhile();
        parts.hurry(next);
      });
  };
}

const PLANNING = { process: 'worker at once', pool: 'groups', alert: 'page' } as const;

export const groupWakes = defineTask({
  ...PLANNING,
  work: 'advance the groups that are due',
  pauseMs: 100,
  awaits: [GROUP_PLANS.hasWork],
  create: planning(planDueGroups, 'closes'),
});

export const groupSlices = defineTask({
  ...PLANNING,
  work: 'place the slices that are due',
  pauseMs: 100,
  awaits: [GROUP_SLICES.hasWork],
  create: (parts) => planning(slicePlanner(budgetOf(parts)))(parts),
});

export const closeOuts = defineTask({
  ...PLANNING,
  work: 'close out margin accounts',
  pauseMs: 250,
  awaits: [CLOSE_OUTS.hasWork],
  create: planning(planCloseOuts),
});

export const closes = defineTask({
  ...PLANNING,
  work: 'close positions',
  pauseMs: 100,
  awaits: [CLOSES.hasWork],
  create: planning(planCloses, 'group_wakes'),
});

export const groupMarkets = defineTask({
  ...PLANNING,
  work: 'compare groups with positions and quotes',
  pauseMs: 1_000,
  isShared: true,
  awaits: [WORK.liveGroups],
  create: (parts) => marketWatcher(parts, createQuoteReader(gateOf(parts)), budgetOf(parts)),
});

function planDueGroups(parts: GroupParts, afterBatch: () => void): Promise<unknown> {
  let batch = parts;
  return workThrough(parts.pool, 'group_wakes', {
    take: () => {
      batch = { ...parts, askGate: sharedByBatch(parts.askGate) };
      return takeDueGroups(parts.pool, GROUPS_PER_BATCH);
    },
    maxBatches: MAX_BATCHES,
    parallel: PARALLEL_PLANS,
    each: (key) => advanceDueGroup(batch, key),
    afterBatch,
  });
}

/** Returns a function that plans as many of the TWAPs whose slices are due as the budget allows. */
export function slicePlanner(budget: Budget): typeof planDueGroups {
  let lastAccountId = '';
  return (parts, afterBatch) => {
    let batch = parts;
    return workThrough(parts.pool, 'group_slices', {
      take: async () => {
        batch = { ...parts, askGate: sharedByBatch(parts.askGate) };
        const turns = Math.min(await budget.left('slices'), GROUPS_PER_BATCH);
        const keys = turns === 0 ? [] : await takeDueSlices(parts.pool, turns, lastAccountId);
        budget.spend('slices', keys.length);
        lastAccountId = keys.at(-1)?.accountId ?? lastAccountId;
        return keys;
      },
      maxBatches: MAX_BATCHES,
      // A connection is left for the plans of stops.
      parallel: PARALLEL_PLANS - 1,
      each: (key) => advanceDueGroup(batch, key),
      afterBatch,
    });
  };
}

/** One price can put many accounts into close-out, so each round expects the symbol of the one before. */
export function planCloseOuts(parts: GroupParts, afterBatch: () => void): Promise<unknown> {
  let batch = parts;
  let likely: string[] = [];
  return workThrough(parts.pool, 'close_outs', {
    take: () => {
      batch = { ...parts, askGate: sharedByBatch(parts.askGate) };
      return takeDueCloseOuts(parts.pool, GROUPS_PER_BATCH);
    },
    maxBatches: MAX_BATCHES,
    // A connection is left for the plans of groups.
    parallel: PARALLEL_PLANS - 1,
    each: async (accountId) => {
      const symbol = await advanceCloseOut(batch, accountId, likely);
      likely = symbol === undefined ? [] : [symbol];
    },
    afterBatch,
  });
}

/** Plans one batch. Closes have their own task and leave connections free, so they hold up no close-out. */
export function planCloses(parts: GroupParts, afterBatch: () => void): Promise<unknown> {
  const batch = { ...parts, askGate: sharedByBatch(parts.askGate) };
  return workThrough(parts.pool, 'closes', {
    take: async () =>
      (await takeDueCloses(parts.pool, CLOSES_PER_BATCH)).map((key) => ({
        ...key,
        item: `close ${key.closeId}`,
      })),
    maxBatches: 1,
    parallel: PARALLEL_PLANS - 1,
    each: (key) => advanceClose(batch, key, key.symbols),
    afterBatch,
  });
}

/** Plans that ask about a symbol within this time share the verdict. */
const VERDICT_SHARED_MS = 100;

/** Once the gate has failed, the batch doesn't wait for it again. Its slices are due again soon. */
export function sharedByBatch(askGate: AskGate): AskGate {
  const asked = new Map<string, { readonly verdict: ReturnType<AskGate>; readonly atMs: number }>();
  let failed: ReturnType<AskGate> | undefined;
  return (symbol) => {
    const last = asked.get(symbol);
    if (last !== undefined && performance.now() < last.atMs + VERDICT_SHARED_MS) return last.verdict;
    const verdict = failed ?? askGate(symbol);
    verdict.catch(() => {
      failed = verdict;
    });
    asked.set(symbol, { verdict, atMs: performance.now() });
    return verdict;
  };
}

/** Returns one turn. It resolves with true if stops trail and this process has no quote for them. Another one may ask a gate that has. */
export function marketWatcher(
  { pool, metrics }: Pick<SendingParts & OwnParts, 'pool' | 'metrics'>,
  quotesOf: QuoteReader,
  budget: Budget,
): () => Promise<boolean> {
  let waits: Waits = new Map();
  return async () => {
    await wakeByPositions(pool);
    const symbols = await listTrailingSymbols(pool);
    if (symbols.length === 0) return false;
    const quotes = await findSteadyQuotes(pool, await quotesOf(symbols));
    await wakeByQuotes(pool, quotes, async (stops) => {
      const round = chooseMoves(stops, await budget.left('moves'), waits);
      budget.spend('moves', round.chosen.length);
      ({ waits } = round);
      metrics.skippedMoves.inc(waits.size);
      return round.chosen;
    });
    return quotes.size === 0;
  };
}
