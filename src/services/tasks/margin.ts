import { EventEmitter, once } from 'node:events';
import { judgeLevels, PAGE_ACCOUNTS } from '../../db/margin/levels';
import type { Pool } from '../../db/pool';
import { perLifecycle } from '../../platform/lifecycle';
import { createQuoteReader } from '../../quotes/client/quote-reader';
import { samplePrices } from './margin-prices';
import { defineTask, type OwnParts, type ProcessParts, type TaskParts, type TaskTurn } from './task';

const PAGE_GROWTH = 10;

/** Sampling and judging have a connection and a loop each, so that prices don't expire while many accounts are valued. */
const turnsOf = perLifecycle((parts: ProcessParts & OwnParts) => {
  const { config, metrics, pool } = parts;
  const gate = { url: config.QUOTE_GATE_URL, timeoutMs: config.QUOTE_GATE_TIMEOUT_MS };
  const sample = samplePrices(pool, createQuoteReader(gate), {
    tradingDayEnd: config.TRADING_DAY_END,
    jumps: { percent: config.MARGIN_MAX_JUMP_PERCENT, doubtMs: config.MARGIN_JUMP_DOUBT_MS },
    onTurn: (ageMs) => {
      metrics.priceAgeSeconds.set(ageMs / 1_000);
    },
  });
  return createMarginTurns(parts, pool, sample);
});

export const marginPrices = defineTask({
  process: 'order-worker',
  pool: 'margin',
  work: 'sample the prices that value accounts',
  pauseMs: 1_000,
  alert: 'ticket',
  create: (parts) => turnsOf(parts).prices,
});

export const marginLevels = defineTask({
  process: 'order-worker',
  pool: 'margin',
  work: 'store the levels of margin accounts',
  pauseMs: 50,
  maxPauseMs: 2_000,
  alert: 'page',
  create: (parts) => turnsOf(parts).levels,
});

/** @param sample resolves with false if no price was due. All processes with that result share one turn of judging. */
export function createMarginTurns(
  parts: TaskParts,
  pool: Pool,
  sample: () => Promise<boolean>,
): Record<'prices' | 'levels', TaskTurn> {
  let samples = 0;
  let judged = 0;
  /** The last sample after which this process has to judge. */
  let owed = 0;
  let pageSize = PAGE_ACCOUNTS;
  const sampling = new EventEmitter();
  const prices = async (): Promise<void> => {
    // A sample that fails counts, too: prices expire then.
    let hasNews = true;
    try {
      hasNews = await sample();
    } finally {
      samples += 1;
      if (hasNews) owed = samples;
      sampling.emit('ended');
    }
  };
  const isLeftToOthers = async (): Promise<boolean> =>
    owed <= judged && (await parts.claimTurn?.('margin_levels', marginPrices.pauseMs))?.isOurs === false;
  const levels: TaskTurn = async (signal) => {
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
  };
  return { prices, levels };
}
