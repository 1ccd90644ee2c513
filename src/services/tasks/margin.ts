import { EventEmitter, once } from 'node:events';
import type { Config } from '../../config/config';
import { judgeLevels, PAGE_ACCOUNTS } from '../../db/margin/levels';
import type { Pool } from '../../db/pool';
import type { Lifecycle } from '../../platform/lifecycle';
import { createQuoteReader } from '../../quotes/client/quote-reader';
import { openPool } from '../shared/process-resources';
import { samplePrices } from './margin-prices';
import { startTask, type TaskParts } from './start-task';

const PAGE_GROWTH = 10;

/**
 * Starts to sample the prices that value accounts, and to judge the margin accounts that are due after each sample. Each of the two
 * has its own connection and loop, so that prices don't expire while many accounts are valued.
 */
export function startMarginWatch(lifecycle: Lifecycle, parts: TaskParts & { readonly config: Config }): void {
  const { config, logger } = parts;
  const pool = openPool(lifecycle, config, logger, 'tekil margin', { size: 2 });
  const gate = { url: config.QUOTE_GATE_URL, timeoutMs: config.QUOTE_GATE_TIMEOUT_MS };
  const { MARGIN_MAX_JUMP_PERCENT: percent, MARGIN_JUMP_DOUBT_MS: doubtMs } = config;
  const maxJump = percent === undefined ? undefined : { percent, doubtMs };
  const sample = samplePrices(pool, createQuoteReader(gate), {
    tradingDayEnd: config.TRADING_DAY_END,
    maxJump,
  });
  startMarginTasks(lifecycle, parts, pool, sample);
}

export function startMarginTasks(
  lifecycle: Lifecycle,
  parts: TaskParts,
  pool: Pool,
  sample: () => Promise<void>,
): void {
  let samples = 0;
  let judged = 0;
  let pageSize = PAGE_ACCOUNTS;
  const sampling = new EventEmitter();
  const count = (): void => {
    samples += 1;
    sampling.emit('ended');
  };
  // A sample that fails counts, too: prices expire then.
  startTask(lifecycle, parts, 'margin_prices', () => sample().finally(count));
  startTask(lifecycle, parts, 'margin_levels', async (signal) => {
    if (samples === judged) await once(sampling, 'ended', { signal }).catch(() => undefined);
    const latest = samples;
    if (latest === judged) return;
    const hasMore = await judgeLevels(pool, 1, pageSize).catch((error: unknown) => {
      // Accounts with very many orders can make a whole page too slow.
      pageSize = Math.ceil(pageSize / 4);
      throw error;
    });
    pageSize = Math.min(pageSize + PAGE_GROWTH, PAGE_ACCOUNTS);
    if (!hasMore) judged = latest;
  });
}
