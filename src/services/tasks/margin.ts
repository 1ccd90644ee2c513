import { EventEmitter, once } from 'node:events';
import type { Config } from '../../config/config';
import { judgeLevels } from '../../db/margin/levels';
import { beginSample, listValuedSymbols, storeSample } from '../../db/margin/prices';
import type { Pool } from '../../db/pool';
import { quoteOf } from '../../domain/quote-gate';
import type { Lifecycle } from '../../platform/lifecycle';
import { createQuoteReader, type QuoteReader } from '../../quotes/client/quote-reader';
import { openPool } from '../shared/process-resources';
import { startTask, type TaskParts } from './start-task';

/** The list of symbols is kept for this many times as long as it took to read, so a large installation reads it less often. */
const LIST_KEPT_FACTOR = 20;

/**
 * Starts to sample the prices that value accounts, and to store the level of each margin account after each sample. Each of the two
 * has its own connection and loop, so that prices don't expire while many accounts are valued.
 */
export function startMarginWatch(lifecycle: Lifecycle, parts: TaskParts & { readonly config: Config }): void {
  const { config, logger } = parts;
  const pool = openPool(lifecycle, config, logger, 'tekil margin', { size: 2 });
  const gate = { url: config.QUOTE_GATE_URL, timeoutMs: config.QUOTE_GATE_TIMEOUT_MS };
  const sample = samplePrices(pool, createQuoteReader(gate));
  let samples = 0;
  let judged = 0;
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
    await judgeLevels(pool);
    judged = latest;
  });
}

/** Returns one turn. If the gate doesn't answer, nothing is stored: another process may reach it. */
export function samplePrices(pool: Pool, quotesOf: QuoteReader): () => Promise<void> {
  let list = { symbols: [] as string[], untilMs: 0 };
  return async () => {
    const startMs = performance.now();
    if (startMs >= list.untilMs) {
      const symbols = await listValuedSymbols(pool);
      list = { symbols, untilMs: startMs + (performance.now() - startMs) * LIST_KEPT_FACTOR };
    }
    if (list.symbols.length === 0) return;
    const sampledAt = await beginSample(pool);
    const verdicts = await quotesOf(list.symbols);
    await storeSample(
      pool,
      sampledAt,
      new Map(list.symbols.map((symbol) => [symbol, quoteOf(verdicts.get(symbol))])),
    );
  };
}
