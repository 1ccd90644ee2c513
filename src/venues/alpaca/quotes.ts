import { z } from 'zod';
import { timestampField } from '../../contracts/fields';
import type { Logger } from '../../platform/logger';
import type { Metrics } from '../../platform/metrics';
import { pollUntil } from '../../platform/repeat';
import { PolledQuotes, type PolledQuotesOptions, type QuoteAnswer } from '../../quotes/polled-quotes';
import type { QuoteSource } from '../../quotes/quote-source';
import { AlpacaError, AlpacaHttp, contentOf } from './http';
import { keepPolling } from './polling';
import { isCoin, type AlpacaSettings } from './settings';

export interface AlpacaFeed {
  readonly source: QuoteSource;
  /** Resolves when every symbol has a quote, or after `timeoutMs`. */
  readonly waitForData: (timeoutMs: number) => Promise<unknown>;
  readonly close: () => Promise<void>;
}

/** `t` is the time of the last change, and 0 means no price. A quote that can't be read is none. */
const quotesBody = z.object({
  quotes: z.record(
    z.string(),
    z.object({ bp: z.number(), ap: z.number(), t: timestampField }).nullable().catch(null),
  ),
});

/** The header Date has whole seconds, so the measured offset varies by this much. */
export const CLOCK_STEP_MS = 1_000;

/** @param symbols only shares, or only coins */
export async function readQuotes(data: AlpacaHttp, symbols: readonly string[]): Promise<QuoteAnswer> {
  const query = `symbols=${encodeURIComponent(symbols.join(','))}`;
  const path = symbols.some((symbol) => isCoin(symbol))
    ? `/v1beta3/crypto/us/latest/quotes?${query}`
    : `/v2/stocks/quotes/latest?feed=iex&${query}`;
  const answer = await data.request('GET', path);
  const quotes = Object.entries(contentOf(answer, quotesBody).quotes).flatMap(([symbol, quote]) =>
    quote === null
      ? []
      : [[symbol, { bid: quote.bp, ask: quote.ap, sourceTimeMs: Date.parse(quote.t) }] as const],
  );
  if (Number.isNaN(answer.clockMs))
    throw new AlpacaError("Alpaca's answer has no Date, so the age of its quotes is unknown");
  return { clockMs: answer.clockMs, quotes: new Map(quotes) };
}

/** Polls the shares and the coins as two feeds, so that an answer for one doesn't vouch for the other. */
export function openAlpacaFeed(
  settings: AlpacaSettings,
  options: Omit<PolledQuotesOptions, 'feed'>,
  metrics: Metrics,
  logger: Logger,
): AlpacaFeed {
  const { ALPACA_SYMBOLS: all } = settings;
  const data = new AlpacaHttp(settings.ALPACA_DATA_URL, settings);
  const maxClockDriftMs = options.maxClockDriftMs + CLOCK_STEP_MS;
  const create = (feed: string) => new PolledQuotes({ ...options, feed, maxClockDriftMs }, metrics, logger);
  const [shares, coins] = [create('alpaca-shares'), create('alpaca-coins')];
  const feedOf = (symbol: string): PolledQuotes => (isCoin(symbol) ? coins : shares);
  const feeds = [...new Set(all.map((symbol) => feedOf(symbol)))];
  const polls = feeds.map((feed) => {
    const symbols = all.filter((symbol) => feedOf(symbol) === feed);
    const poll = async (): Promise<void> => {
      try {
        feed.receive(await readQuotes(data, symbols));
      } catch (error) {
        feed.missed();
        throw error;
      }
    };
    return keepPolling(`the quotes of ${symbols.join(', ')}`, poll, logger);
  });
  const symbols = (): string[] => feeds.flatMap((feed) => feed.symbols()).toSorted();
  return {
    source: {
      symbols,
      look: (symbol) => feedOf(symbol).look(symbol),
      feeds: () => feeds.flatMap((feed) => feed.feeds()),
    },
    waitForData: (timeoutMs) =>
      pollUntil(() => symbols().length >= all.length || undefined, { timeoutMs, intervalMs: 50 }),
    close: async () => {
      await Promise.all(polls.map((poll) => poll.stop()));
    },
  };
}
