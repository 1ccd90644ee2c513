import {
  depthFrame,
  RECORDED_SYMBOLS,
  recordedDepth,
  recordedFrames,
  recordedSnapshot,
  SlowDepth,
} from './binance';
import { counted, total } from '../support/counted';
import { testWithRecordings } from '../support/recordings';
import { waitFor } from '../support/wait-for';
import { setup } from './binance-feed';

describe('the recorded stream of four symbols', () => {
  testWithRecordings('yields the same prices as a simple order book', async () => {
    const { server, metrics, feed } = await setup({ symbols: RECORDED_SYMBOLS });
    await waitFor('the connection', () => server.openConnections === 1);
    const truth = new Map(
      RECORDED_SYMBOLS.map((symbol) => [symbol, new SlowDepth(recordedSnapshot(symbol))] as const),
    );
    server.answerWith = (symbol) => JSON.stringify(recordedSnapshot(symbol));
    const frames = recordedFrames();
    for (const { text } of frames) server.send(text);
    const expected = [...truth].map(([symbol, slow]) => {
      const last = recordedDepth(symbol)
        .map((event) => slow.apply(event))
        .at(-1);
      return [symbol, last];
    });
    await waitFor('all snapshots', async () => (await counted(metrics.quoteSnapshots))['loaded'] === 4);
    const seen = RECORDED_SYMBOLS.map((symbol) => {
      const { bid, ask } = feed.source.look(symbol);
      return [symbol, { bid, ask }];
    });
    expect(seen).toEqual(expected);
    expect(await total(metrics.quoteStreamFrames)).toBe(frames.length);
    expect(await counted(metrics.quoteStreamFrames)).toMatchObject({ depth: 177 });
    expect([await total(metrics.quoteTicksLost), await total(metrics.quoteResyncs)]).toEqual([0, 0]);
  });

  testWithRecordings('continues on another connection after a disconnect', async () => {
    const symbol = 'NKNUSDT';
    const { server, metrics, feed } = await setup({ symbols: [symbol] });
    const events = recordedDepth(symbol);
    const truth = new SlowDepth(recordedSnapshot(symbol));
    server.answerWith = () => JSON.stringify(truth.snapshot());
    let last: unknown;
    for (const [index, event] of events.entries()) {
      if (index === 70) server.hangUp();
      if (index === 70 || index === 0) {
        await waitFor('a connection', () => server.openConnections === 1);
      }
      last = truth.apply(event);
      server.send(depthFrame({ ...event, E: Date.now() }));
    }
    await waitFor('the last event', () => feed.source.look(symbol).lastSequence === String(events.at(-1)!.u));
    const { bid, ask, verdict } = feed.source.look(symbol);
    expect({ bid, ask, verdict }).toEqual({ ...(last as object), verdict: 'open' });
    expect(await counted(metrics.quoteStreamConnections)).toEqual({ opened: 2, closed: 1 });
  });
});
