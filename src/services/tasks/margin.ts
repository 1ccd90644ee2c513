import { EventEmitter, once } from 'node:events';
import type { Config } from '../../config/config';
import { judgeLevels, PAGE_ACCOUNTS } from '../../db/margin/levels';
import type { Pool } from '../../db/pool';
import type { Lifecycle } from '../../platform/lifecycle';
import { createQuoteReader } from '../../quotes/client/quote-reader';
import { openPool } from '../shared/process-resources';
import { samplePrices } from './margin-prices';
import { startTask, type TaskParts } from './start-task';
import { TASKS } from './task-list';

const PAGE_GROWTH = 10;

/**
 * Starts to sample the prices that value accounts, and to judge the margin accounts that are due after each sample. Each of the two
 * has its own connection and loop, so that prices don't expire while many accounts are valued.
 */
export function startMarginWatch(lifecycle: Lifecycle, parts: TaskParts & { readonly config: Config }): void {
  const { config, logger, metrics } = parts;
  const pool = openPool(lifecycle, config, logger, 'tekil margin', { size: 2 });
  const gate = { url: config.QUOTE_GATE_URL, timeoutMs: config.QUOTE_GATE_TIMEOUT_MS };
  const { MARGIN_MAX_JUMP_PERCENT: percent, MARGIN_JUMP_DOUBT_MS: doubtMs } = config;
  const maxJump = percent === undefined ? undefined : { percent, doubtMs };
  const sample = samplePrices(pool, createQuoteReader(gate), {
    tradingDayEnd: config.TRADING_DAY_END,
    maxJump,
    onTurn: (ageMs) => {
      metrics.priceAgeSeconds.set(ageMs / 1_000);
    },
  });
  startMarginTasks(lifecycle, parts, pool, sample);
}

/** @param sample resolves with false if no price was due. All processes with that result share one turn of judging. */
export function startMarginTasks(
  lifecycle: Lifecycle,
  parts: TaskParts,
  pool: Pool,
  sample: () => Promise<boolean>,
): void {
  let samples = 0;
  let judged = 0;
  /** The last sample after which this process has to judge. */
  let owed = 0;
  let pageSize = PAGE_ACCOUNTS;
  const sampling = new EventEmitter();
  startTask(lifecycle, parts, 'margin_prices', async () => {
    // A sample that fails counts, too: prices expire then.
    let hasNews = true;
    try {
      hasNews = await sample();
    } finally {
      samples += 1;
      if (hasNews) owed = samples;
      sampling.emit('ended');
    }
  });
  const isLeftToOthers = async (): Promise<boolean> =>
    owed <= judged &&
    (await parts.claimTurn?.('margin_levels', TASKS.margin_prices.pauseMs))?.isOurs === false;
  startTask(lifecycle, parts, 'margin_levels', async (signal) => {
    if (samples === judged) await once(sampling, 'ended', { signal }).catch(() => undefined);
    const latest = samples;
    if (latest === judged || (await isLeftToOthers())) {
      judged = latest;
      return;
    }
    owed = Math.max(owed, latest);
    const hasMore = await judgeLevels(pool, 1, pageSize).catch((error: unknown) => {
      // Accounts with very many orders can make a whole page too slow.
      pageSize = Math.ceil(pageSize / 4);
      throw error;
    });
    pageSize = Math.min(pageSize + PAGE_GROWTH, PAGE_ACCOUNTS);
    if (!hasMore) judged = latest;
  });
}
