import {
  beginSample,
  listUrgentSymbols,
  listValuedSymbols,
  storeSample,
  type SampleTerms,
} from '../../db/valuation/prices';
import { findVenuePrices } from '../../db/valuation/venue-prices';
import { listTrailingSymbols } from '../../db/order-groups/wakes';
import type { Pool } from '../../db/pool';
import type { JumpSettings } from '../../domain/margin/jumps';
import { takeSample } from '../../domain/margin/readings';
import { createLimiter, finishAll } from '../../platform/limiter';
import type { QuoteReader } from '../../quotes/client/quote-reader';

const EVERY_MS = 1_000;
const PAGE_SYMBOLS = 200;
const PARALLEL_PAGES = 4;
/** Symbols that no account depends on are left out once a turn has taken this long, or the other prices would expire. */
const TURN_MS = 1_000;
/** A list of symbols is kept for this many times as long as it took to read, so a large installation reads it less often. */
const LIST_KEPT_FACTOR = 20;

export interface SamplerOptions extends SampleTerms {
  /** The least time between two samples of a symbol, whichever process takes them. */
  readonly everyMs?: number;
  readonly jumps?: JumpSettings | undefined;
  readonly monotonicMs?: () => number;
  /** Is called after each turn with the highest age of an urgent price that it has replaced, or 0. */
  readonly onTurn?: (ageMs: number) => void;
}

/**
 * Returns one turn of the sampler, which resolves with false if no symbol was due. It rejects if a page has failed or was left out, after
 * the others are stored.
 */
export function samplePrices(
  pool: Pool,
  quotesOf: QuoteReader,
  options: SamplerOptions,
): () => Promise<boolean> {
  const { monotonicMs = () => performance.now() } = options;
  const withGate = createLimiter(PARALLEL_PAGES);
  let list = { symbols: [] as string[], urgent: 0, untilMs: 0 };
  return async () => {
    const startMs = monotonicMs();
    if (startMs >= list.untilMs)
      list = {
        ...(await listSymbols(pool)),
        untilMs: startMs + (monotonicMs() - startMs) * LIST_KEPT_FACTOR,
      };
    const { symbols, urgent } = list;
    let oldestMs = 0;
    let wasDue = false;
    const sampleFrom = async (first: number): Promise<void> => {
      if (first >= urgent && monotonicMs() - startMs > TURN_MS)
        throw new Error(`there was only time for ${first} of ${symbols.length} symbols`);
      const ageMs = await samplePage(pool, symbols.slice(first, first + PAGE_SYMBOLS), quotesOf, options);
      if (ageMs === undefined) return;
      wasDue = true;
      if (first < urgent) oldestMs = Math.max(oldestMs, ageMs);
    };
    const length = Math.ceil(symbols.length / PAGE_SYMBOLS);
    const pages = Array.from({ length }, (_, page) => withGate(() => sampleFrom(page * PAGE_SYMBOLS)));
    await finishAll(pages).finally(() => options.onTurn?.(oldestMs));
    return wasDue;
  };
}

/** The first `urgent` symbols are always sampled. */
async function listSymbols(pool: Pool): Promise<{ symbols: string[]; urgent: number }> {
  // A trailing stop needs a steady price, also in a symbol that values no account.
  const trailing = await listTrailingSymbols(pool);
  const symbols = [...new Set([...(await listValuedSymbols(pool)), ...trailing])];
  if (symbols.length <= PAGE_SYMBOLS * PARALLEL_PAGES) return { symbols, urgent: symbols.length };
  const urgent = new Set(await listUrgentSymbols(pool));
  const first = symbols.filter((each) => urgent.has(each));
  return { symbols: [...first, ...symbols.filter((each) => !urgent.has(each))], urgent: first.length };
}

/**
 * If the gate doesn't answer, nothing is stored: another process may reach it.
 * @returns the age of the oldest sample when it was replaced, or undefined if none was due
 */
export async function samplePage(
  pool: Pool,
  symbols: readonly string[],
  quotesOf: QuoteReader,
  options: SamplerOptions,
): Promise<number | undefined> {
  const { monotonicMs = () => performance.now() } = options;
  const startMs = monotonicMs();
  const due = await beginSample(pool, symbols, options.everyMs ?? EVERY_MS);
  if (due.length === 0) return undefined;
  const verdicts = await quotesOf(due.map(({ symbol }) => symbol));
  const fills = await findVenuePrices(pool, due);
  await storeSample(
    pool,
    due,
    (each) =>
      takeSample({ ...each, fills: fills.get(each.symbol) }, verdicts.get(each.symbol), options.jumps),
    options,
  );
  return Math.max(...due.map(({ nowMs, history }) => nowMs - history.sampledMs)) + monotonicMs() - startMs;
}
