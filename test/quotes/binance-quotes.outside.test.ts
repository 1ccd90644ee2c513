import { parseSnapshot } from '../../src/quotes/binance/messages';
import {
  asSnapshot,
  depthFrame,
  RECORDED_SYMBOLS,
  recordedDepth,
  recordedFrames,
  recordedSnapshot,
  recordedSnapshots,
  SlowDepth,
  type RecordedFrame,
  type RecordedSnapshot,
  type SlowEvent,
} from './binance';
import { counted, total } from '../support/counted';
import { testWithRecordings } from '../support/recordings';
import { seeded } from '../support/seeded';
import { setup } from './binance-quotes';

describe('the recorded depth of four symbols', () => {
  testWithRecordings('yields the same prices as a simple order book after each event', async () => {
    const inputs: (RecordedFrame | RecordedSnapshot)[] = [...recordedFrames(), ...recordedSnapshots()];
    inputs.sort((a, b) => a.arrivedMs - b.arrivedMs);
    const startMs = inputs[0]!.arrivedMs;
    const { clock, metrics, quotes } = setup('spot-depth', RECORDED_SYMBOLS, startMs);
    const slow = new Map(RECORDED_SYMBOLS.map((symbol) => [symbol, new SlowDepth(recordedSnapshot(symbol))]));
    let compared = 0;
    quotes.connected();
    for (const input of inputs) {
      clock.advance(input.arrivedMs - clock.wallMs);
      if ('symbol' in input) {
        quotes.load(input.symbol, parseSnapshot(input.text)!);
        continue;
      }
      quotes.receive(input.text);
      const { stream, data } = JSON.parse(input.text) as { stream: string; data: SlowEvent };
      const expected = stream.includes('@depth') ? slow.get(data.s)!.apply(data) : 'of another stream';
      if (typeof expected === 'string') continue;
      compared += 1;
      const { verdict, bid, ask, lastSequence } = quotes.look(data.s);
      expect({ verdict, bid, ask, lastSequence }).toEqual({
        verdict: 'open',
        ...expected,
        lastSequence: String(data.u),
      });
    }
    // Counted by hand: 5 of the 177 depth frames are older than their snapshots, and one of them arrives after it.
    expect(compared).toBe(172);
    expect(await counted(metrics.quoteStreamFrames)).toEqual({ depth: 177, other: inputs.length - 4 - 177 });
    expect(await counted(metrics.quoteTicks)).toEqual({ held: 4, repeat: 1, taken: 176 });
    expect([await total(metrics.quoteTicksLost), await total(metrics.quoteResyncs)]).toEqual([0, 0]);
  });

  testWithRecordings.each([1, 2, 3, 4, 5])(
    'counts exactly the omitted updates as lost (seed %i)',
    async (seed) => {
      const random = seeded(seed);
      const { metrics, requested, quotes } = setup('spot-depth', RECORDED_SYMBOLS);
      quotes.connected();
      let omitted = 0;
      let gaps = 0;
      for (const symbol of RECORDED_SYMBOLS) {
        const truth = new SlowDepth(recordedSnapshot(symbol));
        const events = recordedDepth(symbol);
        // The first event starts the stream, and the last one shows if the event before it is missing.
        const isOmitted = events.map((_, index) => index > 0 && index < events.length - 1 && random() < 0.2);
        for (const [index, event] of events.entries()) {
          truth.apply(event);
          if (isOmitted[index]!) {
            omitted += event.u - event.U + 1;
            continue;
          }
          const before = quotes.look(symbol);
          quotes.receive(depthFrame(event));
          const after = quotes.look(symbol);
          if (index > 0 && isOmitted[index - 1]!) {
            gaps += 1;
            if (before.bid !== null) expect([before.lost, after.suspect]).not.toEqual([after.lost, false]);
          }
          if (requested.splice(0).length > 0) quotes.load(symbol, asSnapshot(truth.snapshot()));
          const { bids, asks } = asSnapshot(truth.snapshot());
          expect(quotes.look(symbol)).toMatchObject({
            suspect: false,
            bid: Math.max(...bids.map(([price]) => price)),
            ask: Math.min(...asks.map(([price]) => price)),
          });
        }
      }
      expect(omitted).toBeGreaterThan(20);
      expect(await total(metrics.quoteTicksLost)).toBe(omitted);
      expect(await counted(metrics.quoteResyncs)).toEqual({ gap: gaps });
    },
  );
});
