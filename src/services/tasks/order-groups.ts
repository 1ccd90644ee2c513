import type { Client } from '@temporalio/client';
import type { GroupDependencies } from '../../../activities';
import type { Config } from '../../config/config';
import {
  listTrailingSymbols,
  takeDueGroups,
  wakeByPositions,
  wakeByQuotes,
  type DueGroup,
} from '../../db/order-groups/wakes';
import type { Pool } from '../../db/pool';
import { groupWorkflowId, type GroupRequest } from '../../domain/order-groups/group';
import { quoteOf } from '../../domain/quote-gate';
import type { Lifecycle } from '../../platform/lifecycle';
import { finishAll } from '../../platform/limiter';
import type { Logger } from '../../platform/logger';
import type { Metrics } from '../../platform/metrics';
import { createQuoteReader, type QuoteReader } from '../../quotes/client/quote-reader';
import { askVenue } from '../../temporal/ask-venue';
import { wakeGroupWorkflow } from '../../temporal/group-workflows';
import { connectOrderWorkflows, orderWorkflowSettings } from '../shared/order-workflows';
import { startTask } from './start-task';

const PARALLEL_SIGNALS = 32;
/** Maximum number of batches in one turn, so that the process can stop in between. */
const MAX_BATCHES = 10;
/** A run that hasn't planned after this many signals, or about a minute, is replaced. */
const SIGNALS_PER_RUN = 12;

export function connectGroupWorkflows(
  config: Config,
  temporal: Client,
): (request: GroupRequest, replacesRun?: boolean) => Promise<void> {
  const queue = orderWorkflowSettings(config);
  return (request, replacesRun) => wakeGroupWorkflow(temporal, queue, request, replacesRun);
}

export function connectGroupActivities(
  config: Config,
  temporal: Client,
  pool: Pool,
  given: Pick<GroupDependencies, 'askGate' | 'publishCancels'>,
): GroupDependencies {
  const settings = orderWorkflowSettings(config);
  const { workflowTaskTimeoutMs, sendWindowMs, answerTimeoutMs, maxSignalsPerRun } = settings;
  const workflows = connectOrderWorkflows(config, temporal, pool);
  return {
    pool,
    ...given,
    rules: settings,
    orderRuns: { workflowTaskTimeoutMs, sendWindowMs, answerTimeoutMs, maxSignalsPerRun },
    requestReplacement: (key, request) => workflows.requestReplacement(key, request, undefined),
    askVenue: (order) => askVenue(temporal, settings, order),
  };
}

interface WakeParts {
  readonly config: Config;
  readonly logger: Logger;
  readonly metrics: Metrics;
  readonly pool: Pool;
}

/** Starts to signal the groups that have to plan. Each turn is a few statements for all groups. */
export function startGroupWakes(lifecycle: Lifecycle, parts: WakeParts, temporal: Client): void {
  const { config, logger, metrics, pool } = parts;
  const wake = connectGroupWorkflows(config, temporal);
  const quotesOf = createQuoteReader({ url: config.QUOTE_GATE_URL, timeoutMs: config.QUOTE_GATE_TIMEOUT_MS });
  const signal = async ({ request, signals }: DueGroup): Promise<void> => {
    const isStopped = signals % SIGNALS_PER_RUN === 0;
    await wake(request, isStopped);
    if (!isStopped) return;
    metrics.workflowRepairs.inc();
    logger.warn(
      { workflowId: groupWorkflowId(request) },
      'a group has not planned for a minute; its workflow was replaced',
    );
  };
  startTask(lifecycle, parts, 'group_wakes', () => signalDueGroups(pool, signal));
  startTask(lifecycle, parts, 'group_markets', () => watchMarkets(pool, quotesOf));
}

/** A group that can't be reached holds up no other, and is due again later. */
async function signalDueGroups(pool: Pool, signal: (group: DueGroup) => Promise<void>): Promise<void> {
  for (let batch = 0; batch < MAX_BATCHES; batch += 1) {
    const due = await takeDueGroups(pool, PARALLEL_SIGNALS);
    if (due.length === 0) return;
    await finishAll(due.map(signal));
  }
}

async function watchMarkets(pool: Pool, quotesOf: QuoteReader): Promise<void> {
  await wakeByPositions(pool);
  const symbols = await listTrailingSymbols(pool);
  if (symbols.length === 0) return;
  const quotes = [...(await quotesOf(symbols))].flatMap(([symbol, verdict]) => {
    const quote = quoteOf(verdict);
    return quote === undefined ? [] : [[symbol, quote] as const];
  });
  await wakeByQuotes(pool, new Map(quotes));
}
