import type { QuoteBody } from '../../contracts/market-api';
import { quoteText } from '../../domain/price';
import { quoteOf, type GateVerdict } from '../../domain/quote-gate';

const SYMBOLS_PER_READING = 1_000;
/** Symbols that have never had a quote get only this many places in a full reading, so they can't delay real prices. */
const UNQUOTED_PER_READING = 100;

/** Reads the quotes of these symbols. Rejects if no gate answers. */
export type QuotesOf = (symbols: readonly string[]) => Promise<ReadonlyMap<string, GateVerdict>>;

export interface WatchedQuote {
  readonly symbol: string;
  watchers: number;
  quote?: QuoteBody;
  /** The quote as a server-sent event. */
  text: string;
  /** The `version` of all quotes when its prices or code last changed. */
  version: number;
}

/** The quote that a client sees. A closed gate shows no prices. */
export function quoteBodyOf(symbol: string, verdict: GateVerdict | undefined): QuoteBody {
  const quote = quoteOf(verdict);
  const ageMs = verdict?.sourceAgeMs ?? null;
  return quote === undefined
    ? { symbol, bid: null, ask: null, code: verdict?.code ?? 'NO_QUOTE', ageMs }
    : { symbol, ...quoteText(quote), code: null, ageMs };
}

/** The latest quote of each symbol that a stream wants. All streams share the readings. */
export class WatchedQuotes {
  readonly #quotesOf: QuotesOf;
  readonly #bySymbol = new Map<string, WatchedQuote>();
  /** Two queues. A symbol that is read moves to the end. */
  readonly #quoted = new Set<WatchedQuote>();
  readonly #unquoted = new Set<WatchedQuote>();
  #version = 0;

  constructor(quotesOf: QuotesOf) {
    this.#quotesOf = quotesOf;
  }

  /** Counts the changes. */
  get version(): number {
    return this.#version;
  }

  /** Returns quotes that are kept current until `release`. New symbols are read at once. */
  async watch(symbols: readonly string[]): Promise<readonly WatchedQuote[]> {
    const watched = symbols.map((symbol) => this.#add(symbol));
    const isUnread = ({ quote }: WatchedQuote): boolean => quote === undefined;
    const verdicts = await this.#read(watched.filter(isUnread));
    // Another reading may have been faster, and newer.
    for (const each of watched.filter(isUnread)) this.#store(each, verdicts.get(each.symbol));
    return watched;
  }

  release(watched: readonly WatchedQuote[]): void {
    for (const each of watched) {
      each.watchers -= 1;
      if (each.watchers > 0) continue;
      this.#bySymbol.delete(each.symbol);
      this.#quoted.delete(each);
      this.#unquoted.delete(each);
    }
  }

  /** Reads the symbols that have waited longest. */
  async refresh(): Promise<void> {
    const reserved = Math.min(this.#unquoted.size, UNQUOTED_PER_READING);
    const quoted = [...this.#quoted].slice(0, SYMBOLS_PER_READING - reserved);
    const due = [...quoted, ...this.#unquoted].slice(0, SYMBOLS_PER_READING);
    const verdicts = await this.#read(due);
    for (const each of due) {
      if (each.watchers > 0) this.#store(each, verdicts.get(each.symbol));
    }
  }

  #add(symbol: string): WatchedQuote {
    const watched = this.#bySymbol.get(symbol) ?? { symbol, watchers: 0, text: '', version: 0 };
    watched.watchers += 1;
    this.#bySymbol.set(symbol, watched);
    return watched;
  }

  /** If no gate answers, there are no verdicts, and the streams say `NO_QUOTE`. */
  async #read(watched: readonly WatchedQuote[]): ReturnType<QuotesOf> {
    const none = new Map<string, GateVerdict>();
    if (watched.length === 0) return none;
    return this.#quotesOf(watched.map(({ symbol }) => symbol)).catch(() => none);
  }

  #store(watched: WatchedQuote, verdict: GateVerdict | undefined): void {
    const before = watched.quote;
    const quote = quoteBodyOf(watched.symbol, verdict);
    if (before?.bid !== quote.bid || before.ask !== quote.ask || before.code !== quote.code) {
      this.#version += 1;
      watched.version = this.#version;
    }
    watched.quote = quote;
    watched.text = `data: ${JSON.stringify(quote)}\n\n`;
    const wasQuoted = this.#quoted.delete(watched);
    this.#unquoted.delete(watched);
    const queue = wasQuoted || quote.code !== 'NO_QUOTE' ? this.#quoted : this.#unquoted;
    queue.add(watched);
  }
}
