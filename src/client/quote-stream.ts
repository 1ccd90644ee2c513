import type { Connection } from './connection';
import { StreamEndedError, streamEvents, type EventOptions } from './event-stream';
import type { Schemas } from './operations';

export type QuoteOptions = Pick<EventOptions, 'signal' | 'onRetry' | 'waitForTekil'>;

type Quote = Schemas['Quote'];

/** Tekil sends something every second. */
const MAX_SILENCE_MS = 3_000;

/** Yields quotes as they change. The connection is read meanwhile, so a slow loop gets only the latest of each symbol. */
export async function* streamQuotes(
  connection: Connection,
  symbols: readonly string[],
  options: QuoteOptions,
  timeoutMs: number,
): AsyncGenerator<Quote, void, undefined> {
  const left = new AbortController();
  const signal = AbortSignal.any([left.signal, options.signal ?? left.signal]);
  const unread = new Map<string, Quote>();
  let wake = (): void => undefined;
  const receiving = receive(connection, symbols, { ...options, signal }, timeoutMs, (quote) => {
    unread.set(quote.symbol, quote);
    wake();
  });
  const stop = (): void => {
    left.abort();
    wake();
  };
  receiving.then(stop, stop);
  try {
    while (!signal.aborted) {
      const [quote] = unread.values();
      if (quote === undefined) {
        await new Promise<void>((resolve) => {
          wake = resolve;
        });
      } else {
        unread.delete(quote.symbol);
        yield quote;
      }
    }
    await receiving;
  } finally {
    stop();
  }
}

/** Passes on each quote, and withdraws all prices when the connection is lost. */
async function receive(
  connection: Connection,
  symbols: readonly string[],
  options: QuoteOptions,
  timeoutMs: number,
  onQuote: (quote: Quote) => void,
): Promise<void> {
  let state: 'connecting' | 'live' | 'stale' = 'connecting';
  const onRetry = (cause: unknown): void => {
    if (state === 'live' && cause instanceof StreamEndedError) {
      // Tekil ends each stream after ten minutes. The prices stay, unless the next attempt fails.
      state = 'connecting';
    } else if (state !== 'stale') {
      state = 'stale';
      for (const symbol of symbols)
        onQuote({ symbol, bid: null, ask: null, code: 'STALE_QUOTE', ageMs: null });
    }
    options.onRetry?.(cause);
  };
  const route = `quote-stream?symbols=${encodeURIComponent(symbols.join(','))}`;
  const format = { hasIds: false, maxSilenceMs: MAX_SILENCE_MS };
  for await (const quote of streamEvents<Quote>(
    connection,
    { ...options, onRetry },
    timeoutMs,
    route,
    format,
  )) {
    state = 'live';
    onQuote(quote);
  }
}
