import type { JumpSettings } from '../../src/domain/margin/jumps';
import {
  takeSample,
  withOperatorPrice,
  type Sample,
  type SampledSymbol,
} from '../../src/domain/margin/readings';
import { aVerdict } from '../support/quote-source';

const START_MS = Date.parse('2026-03-10T15:59:30Z');

/** One symbol that is sampled once a second, without a database. A quote is a mid or `bid/ask`, and null closes the gate. */
export class Tape {
  symbol: SampledSymbol = {
    nowMs: START_MS,
    history: { readings: [], sampledMs: START_MS },
    isClosed: false,
    isHalted: false,
    awaitsOpen: false,
    openMs: null,
    jumpTerms: {},
  };
  price: Sample['price'];
  jumps: JumpSettings | undefined;

  set(change: Partial<SampledSymbol>): this {
    this.symbol = { ...this.symbol, ...change };
    return this;
  }

  wait(seconds: number): this {
    return this.set({ nowMs: this.symbol.nowMs + seconds * 1_000 });
  }

  read(...quotes: (string | null)[]): this {
    for (const quote of quotes) this.aged(quote, 0);
    return this;
  }

  aged(quote: string | null, sourceAgeMs: number): this {
    const [bid = 1, ask = bid] = quote?.split('/').map(Number) ?? [];
    const decidedAt = new Date(this.wait(1).symbol.nowMs).toISOString();
    const verdict = quote === null ? 'closed' : 'open';
    return this.#keep(
      takeSample(this.symbol, aVerdict('X', { verdict, bid, ask, sourceAgeMs, decidedAt }), this.jumps),
    );
  }

  /** Books a fill that the venue has made this long ago. */
  fill(price: string, ageSeconds = 0): this {
    const { fills = [], nowMs } = this.symbol;
    return this.set({ fills: [{ price, executedMs: nowMs - ageSeconds * 1_000 }, ...fills] });
  }

  give(price: string): this {
    return this.#keep(withOperatorPrice(this.symbol, price));
  }

  #keep({ price, ...stored }: Sample): this {
    this.price = price;
    return this.set({ ...stored, openMs: null });
  }
}
