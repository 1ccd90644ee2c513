import { createMetrics } from '../../src/platform/metrics';
import { type BinanceStream } from '../../src/quotes/binance/messages';
import { BinanceQuotes } from '../../src/quotes/binance/stream-quotes';
import { asSnapshot, depthFrame } from './binance';
import { fakeClock } from './fake-clock';
import { THRESHOLDS } from '../support/quote-source';

export const SYMBOL = 'BTCUSDT';
export const SNAPSHOT = asSnapshot({ lastUpdateId: 100, bids: [['10', '1']], asks: [['11', '1']] });

export const setup = (
  stream: BinanceStream = 'spot-depth',
  symbols: readonly string[] = [SYMBOL],
  startMs?: number,
) => {
  const clock = fakeClock(startMs);
  const metrics = createMetrics();
  const requested: string[] = [];
  const quotes = new BinanceQuotes(
    {
      feed: 'binance',
      stream,
      symbols,
      thresholds: THRESHOLDS,
      maxClockDriftMs: 100,
      requestSnapshot: (symbol) => requested.push(symbol),
      now: clock.now,
    },
    metrics,
  );
  const codeOf = (symbol = SYMBOL): string => {
    const { verdict, code } = quotes.look(symbol);
    return code ?? verdict;
  };
  /** Receives an event with the current time. */
  const event = (U: number, u: number, fields: object = {}): boolean =>
    quotes.receive(depthFrame({ U, u, E: clock.wallMs, ...fields }));
  return { clock, metrics, requested, quotes, codeOf, event };
};
