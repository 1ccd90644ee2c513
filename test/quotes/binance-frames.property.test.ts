import * as fc from 'fast-check';
import { createMetrics } from '../../src/platform/metrics';
import { BINANCE_STREAMS, type BinanceStream } from '../../src/quotes/binance/messages';
import { BinanceQuotes } from '../../src/quotes/binance/stream-quotes';
import { asSnapshot, depthFrame, tickerFrame } from './binance';
import { counted, total } from '../support/counted';
import { fakeClock } from './fake-clock';
import { THRESHOLDS } from '../support/quote-source';

const RUNS = 300;
const SYMBOL = 'BTCUSDT';

const id = fc.integer({ min: 95, max: 125 });
const level = fc.tuple(fc.constantFrom('9', '10', '11', '12', 'x', '0'), fc.constantFrom('0', '1', '-1'));
const valid = fc.oneof(
  fc
    .record({ U: id, u: id, pu: id, b: fc.array(level), a: fc.array(level) })
    .map((fields) => depthFrame({ E: Date.parse('2026-03-14T10:00:00Z'), ...fields })),
  id.map((u) => tickerFrame({ u, b: '10', E: Date.parse('2026-03-14T10:00:00Z') })),
);
/** A frame with some characters replaced or removed. */
const mutated = fc
  .tuple(valid, fc.array(fc.tuple(fc.nat(300), fc.constantFrom('', '"', '{', ']', '9', ',', 'e', '\u0000'))))
  .map(([frame, changes]) =>
    changes.reduce((text, [at, other]) => text.slice(0, at) + other + text.slice(at + 1), frame),
  );
const input = fc.oneof(
  { weight: 4, arbitrary: fc.record({ frame: valid }) },
  { weight: 4, arbitrary: fc.record({ frame: mutated }) },
  { weight: 1, arbitrary: fc.record({ frame: fc.oneof(fc.string(), fc.json()) }) },
  { weight: 1, arbitrary: fc.record({ snapshot: id }) },
  { weight: 1, arbitrary: fc.constant('pong' as const) },
  { weight: 1, arbitrary: fc.constant('reconnected' as const) },
);
type Input = typeof input extends fc.Arbitrary<infer T> ? T : never;

function apply(quotes: BinanceQuotes, change: Input): void {
  if (change === 'pong') quotes.pong();
  else if (change === 'reconnected') {
    quotes.disconnected();
    quotes.connected();
  } else if ('frame' in change) quotes.receive(change.frame);
  else {
    const snapshot = { lastUpdateId: change.snapshot, bids: [['9', '1']], asks: [['12', '1']] } as const;
    quotes.load(SYMBOL, asSnapshot(snapshot));
  }
}

const setup = (stream: BinanceStream) => {
  const clock = fakeClock();
  const metrics = createMetrics();
  const options = {
    feed: 'binance',
    stream,
    symbols: [SYMBOL],
    thresholds: THRESHOLDS,
    maxClockDriftMs: 100,
  };
  const quotes = new BinanceQuotes({ ...options, requestSnapshot: () => undefined, now: clock.now }, metrics);
  quotes.connected();
  return { quotes, metrics };
};

describe('random messages from Binance', () => {
  test.each(BINANCE_STREAMS)(
    '%s: they throw nothing, are all counted, and never open the gate for a crossed price',
    async (stream) => {
      await fc.assert(
        fc.property(fc.array(input, { maxLength: 60 }), async (inputs) => {
          const { quotes, metrics } = setup(stream);
          let lost = 0n;
          for (const change of inputs) {
            apply(quotes, change);
            const verdict = quotes.look(SYMBOL);
            if (stream !== 'futures-bookTicker' && verdict.verdict === 'open') {
              expect(verdict.bid!).toBeLessThan(verdict.ask!);
            }
            expect(BigInt(verdict.lost)).toBeGreaterThanOrEqual(lost);
            lost = BigInt(verdict.lost);
          }
          const frames = inputs.filter((change) => typeof change === 'object' && 'frame' in change).length;
          expect(await total(metrics.quoteStreamFrames)).toBe(frames);
          expect(await total(metrics.quoteTicksLost)).toBe(Number(lost));
          const { depth = 0, ticker = 0 } = await counted(metrics.quoteStreamFrames);
          expect(await total(metrics.quoteTicks)).toBeGreaterThanOrEqual(depth + ticker);
        }),
        { numRuns: RUNS },
      );
    },
  );
});
