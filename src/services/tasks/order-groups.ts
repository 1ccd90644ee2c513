import type { Config } from '../../config/config';
import { advanceClose } from '../../db/closes/advance-close';
import { takeDueCloses } from '../../db/closes/closes';
import { isolateAtOnce } from '../../db/isolation';
import { advanceCloseOut } from '../../db/margin/close-out';
import { takeDueCloseOuts } from '../../db/margin/rounds';
import { advanceDueGroup, type GroupParts } from '../../db/order-groups/advance-group';
import {
  listTrailingSymbols,
  takeDueGroups,
  wakeByPositions,
  wakeByQuotes,
} from '../../db/order-groups/wakes';
import type { AskGate } from '../../db/order-groups/with-quotes';
import type { Pool } from '../../db/pool';
import { createNameFinder } from '../../db/trading/instrument-names';
import { createTermsFinder } from '../../db/trading/terms-finder';
import { findSteadyQuotes } from '../../db/valuation/steady-quotes';
import type { Lifecycle } from '../../platform/lifecycle';
import { createLimiter } from '../../platform/limiter';
import type { Logger } from '../../platform/logger';
import { keepIdleFor } from '../../platform/postgres-pool';
import { createGateClient } from '../../quotes/client/gate-client';
import { createQuoteReader, type QuoteReader } from '../../quotes/client/quote-reader';
import { orderWorkflowSettings } from '../shared/order-workflows';
import { openPool } from '../shared/process-resources';
import { createCommandPublisher, type CommandPublisherParts } from './group-commands';
import { startTask, type TaskParts } from './start-task';

/** The urgent work of groups and close-outs: plans, and their commands. It needs no Temporal, so it never waits in Temporal's queue. */

/** The deadline of an order runs from its plan on, so no more groups plan than can be published at once. */
const GROUPS_PER_BATCH = 32;
const CLOSES_PER_BATCH = 64;
const PARALLEL_PLANS = 3;
/** One for a plan, and one for the single statements beside it. */
const KEPT_CONNECTIONS = 2;
/** The others stay for this long once the process has had work, because preparing their statements again would delay stop losses. */
const WARM_FOR_MS = 3_600_000;
/** Maximum number of batches in one turn, so that the process can stop in between. */
const MAX_BATCHES = 10;

export interface GroupPlanner {
  /** Publishes the stored commands of groups now. Rejects if some of them have to wait. */
  readonly publish: () => Promise<void>;
  /** Publishes those and the recorded cancels, and leaves a failure to their tasks. */
  readonly publishMeanwhile: () => void;
}

interface GroupPlannerParts extends TaskParts, Pick<CommandPublisherParts, 'producer'> {
  readonly config: Config;
  readonly publishCancels: () => Promise<void>;
}

/** Groups have their own connections, so that no stop loss waits for those of bookings. Plans leave one for single statements. */
export function openGroupPool(lifecycle: Lifecycle, config: Config, logger: Logger): Pool {
  return openPool(lifecycle, config, logger, 'tekil groups', {
    size: PARALLEL_PLANS + 1,
    kept: KEPT_CONNECTIONS,
    readsByKey: true,
  });
}

export function startGroupPlanner(lifecycle: Lifecycle, pool: Pool, parts: GroupPlannerParts): GroupPlanner {
  const { config, publishCancels } = parts;
  const finders = { findInstruments: createNameFinder(pool), findTerms: createTermsFinder(pool) };
  const { publish, turn, drain } = createCommandPublisher({ ...parts, ...finders, pool });
  lifecycle.started('commands on their way', drain);
  const publishMeanwhile = (): void => void Promise.allSettled([publish(), publishCancels()]);
  const afterPlans = (): void => {
    keepIdleFor(pool, WARM_FOR_MS);
    publishMeanwhile();
  };
  const gate = { url: config.QUOTE_GATE_URL, timeoutMs: config.QUOTE_GATE_TIMEOUT_MS };
  const planning = { pool, askGate: createGateClient(gate).askGate, rules: orderWorkflowSettings(config) };
  const quotesOf = createQuoteReader(gate);
  // A close and its brackets take turns, and the position lacks an exit meanwhile.
  const groups = startTask(lifecycle, parts, 'group_wakes', () =>
    planDueGroups(planning, () => {
      afterPlans();
      closes.hurry();
    }),
  );
  const closes = startTask(lifecycle, parts, 'closes', () =>
    planCloses(planning, () => {
      afterPlans();
      groups.hurry();
    }),
  );
  startTask(lifecycle, parts, 'group_commands', turn);
  startTask(lifecycle, parts, 'group_markets', () => watchMarkets(pool, quotesOf));
  startTask(lifecycle, parts, 'close_outs', () => planCloseOuts(planning, afterPlans));
  return { publish, publishMeanwhile };
}

/** A group whose plan fails holds up no other, and is due again later. */
export async function planDueGroups(parts: GroupParts, afterPlans: () => void): Promise<void> {
  const limited = createLimiter(PARALLEL_PLANS);
  for (let batch = 0; batch < MAX_BATCHES; batch += 1) {
    const due = await takeDueGroups(parts.pool, GROUPS_PER_BATCH);
    if (due.length === 0) return;
    const planning = { ...parts, askGate: sharedByBatch(parts.askGate) };
    await isolateAtOnce(
      parts.pool,
      'group_wakes',
      due,
      (key) => limited(() => advanceDueGroup(planning, key)),
      afterPlans,
    );
  }
}

/** Like `planDueGroups`. One price can put many accounts into close-out, so each round expects the symbol of the one before. */
export async function planCloseOuts(parts: GroupParts, afterPlans: () => void): Promise<void> {
  // A connection is left for the plans of groups.
  const limited = createLimiter(PARALLEL_PLANS - 1);
  let likely: string[] = [];
  for (let batch = 0; batch < MAX_BATCHES; batch += 1) {
    const due = await takeDueCloseOuts(parts.pool, GROUPS_PER_BATCH);
    if (due.length === 0) return;
    const planning = { ...parts, askGate: sharedByBatch(parts.askGate) };
    const round = async (accountId: string): Promise<void> => {
      const symbol = await advanceCloseOut(planning, accountId, likely);
      likely = symbol === undefined ? [] : [symbol];
    };
    await isolateAtOnce(parts.pool, 'close_outs', due, (id) => limited(() => round(id)), afterPlans);
  }
}

/** Plans one batch. Closes have their own task and leave connections free, so they hold up no close-out. */
export async function planCloses(parts: GroupParts, afterPlans: () => void): Promise<void> {
  const due = await takeDueCloses(parts.pool, CLOSES_PER_BATCH);
  if (due.length === 0) return;
  const limited = createLimiter(PARALLEL_PLANS - 1);
  const planning = { ...parts, askGate: sharedByBatch(parts.askGate) };
  const items = due.map((key) => ({ ...key, item: `close ${key.closeId}` }));
  await isolateAtOnce(
    parts.pool,
    'closes',
    items,
    (key) => limited(() => advanceClose(planning, key, key.symbols)),
    afterPlans,
  );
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

/** Returns true if stops trail and this process has no quote for them. Another one may ask a gate that has. */
async function watchMarkets(pool: Pool, quotesOf: QuoteReader): Promise<boolean> {
  await wakeByPositions(pool);
  const symbols = await listTrailingSymbols(pool);
  if (symbols.length === 0) return false;
  const quotes = await findSteadyQuotes(pool, await quotesOf(symbols));
  await wakeByQuotes(pool, quotes);
  return quotes.size === 0;
}
