import { MAX_HELD_EVENTS } from '../../src/quotes/binance/depth-book';
import { MAX_SNAPSHOT_BYTES } from '../../src/quotes/binance/snapshot-queue';
import { MAX_FRAME_BYTES } from '../../src/quotes/binance/stream-socket';
import { depthFrame, tickerFrame } from './binance';
import { BinanceServer } from './binance-server';
import { counted, total } from '../support/counted';
import { freeTestPort } from '../support/ports';
import { THRESHOLDS } from '../support/quote-source';
import { waitFor } from '../support/wait-for';
import { SYMBOL, closers, setupFeed, setup, setupOpen } from './binance-feed';

describe('the gate of a Binance feed', () => {
  test('opens when the book is built, is suspect after a gap, and is stale in silence', async () => {
    const thresholds = { ...THRESHOLDS, maxSilenceMs: 500 };
    const { server, metrics, askGate, becomes } = await setup({ thresholds });
    expect(await askGate(SYMBOL)).toMatchObject({ verdict: 'closed', code: 'NO_QUOTE' });
    server.ticking = [SYMBOL];
    const open = await becomes('open');
    expect(open).toMatchObject({ feed: 'binance', bid: 10, ask: 11, suspect: false, lost: '0' });
    expect(server.connections).toEqual(['/stream?streams=btcusdt@depth@100ms']);

    server.answers.push('never');
    server.hold();
    server.tick(SYMBOL, 3);
    expect(await becomes('SUSPECT_QUOTE')).toMatchObject({ suspect: true, lost: '3' });
    server.release();
    const again = await becomes('open');
    expect(again).toMatchObject({ lost: '3' });
    expect(again.session).not.toBe(open.session);
    expect(await counted(metrics.quoteResyncs)).toEqual({ gap: 1 });
    expect(await counted(metrics.quoteSnapshots)).toEqual({ loaded: 2, timeout: 1 });

    server.isMute = true;
    const stale = await becomes('STALE_QUOTE');
    expect(stale.silenceMs).toBeGreaterThan(thresholds.maxSilenceMs);
  });

  test('is closed when a price becomes too old, even if pongs arrive', async () => {
    const { server, becomes } = await setupOpen({ thresholds: { ...THRESHOLDS, maxSourceAgeMs: 600 } });
    server.ticking = [];
    const old = await becomes('STALE_AT_SOURCE');
    expect(old.silenceMs).toBeLessThanOrEqual(THRESHOLDS.maxSilenceMs);
    server.ticking = [SYMBOL];
    await becomes('open');
  });

  test('opens again after a silent connection was replaced', async () => {
    const { server, metrics, becomes } = await setupOpen({ pace: { maxLinkSilenceMs: 600 } });
    server.isMute = true;
    await waitFor('another connection', () => server.connections.length >= 2);
    server.isMute = false;
    await becomes('open');
    const ended = await counted(metrics.quoteStreamConnections);
    expect(ended['silent']).toBeGreaterThanOrEqual(1);
  });

  test('is suspect while the connection is lost, and opens after a reconnect with a new book', async () => {
    const { server, metrics, becomes } = await setupOpen();
    server.hold();
    server.hangUp();
    expect((await becomes('SUSPECT_QUOTE')).reason).toBe('the provider has ended its session');
    server.release();
    const { session } = await becomes('open');
    expect(session).toMatch(/#2\/1$/);
    expect(await counted(metrics.quoteStreamConnections)).toEqual({ opened: 2, closed: 1 });
    expect(await total(metrics.quoteSessions)).toBe(2);
  });

  test('opens once a server is up that could not be reached at first', async () => {
    const port = await freeTestPort();
    const { metrics, askGate, becomes } = await setupFeed(port);
    await waitFor('three failed attempts', async () => {
      const { failed = 0 } = await counted(metrics.quoteStreamConnections);
      return failed >= 3;
    });
    expect(await askGate(SYMBOL)).toMatchObject({ code: 'NO_QUOTE', session: null });
    const server = new BinanceServer();
    await server.listen(port);
    closers.push(() => server.close());
    server.ticking = [SYMBOL];
    await becomes('open');
  });
});

test('waitForData resolves when every symbol has a price, or after the timeout', async () => {
  const { server, feed } = await setup({ symbols: [SYMBOL, 'ETHUSDT'] });
  server.ticking = [SYMBOL];
  await feed.waitForData(100);
  expect(feed.source.symbols()).not.toContain('ETHUSDT');
  server.ticking = [SYMBOL, 'ETHUSDT'];
  // Longer than a test may take.
  await feed.waitForData(3_600_000);
  expect(feed.source.symbols()).toEqual([SYMBOL, 'ETHUSDT']);
});

describe('the futures market', () => {
  test('has its own path for snapshots and its own rule for gaps', async () => {
    const { server, becomes } = await setup({ stream: 'futures-depth' });
    await waitFor('the connection', () => server.openConnections === 1);
    const send = (pu: number, U: number, u: number): void => {
      server.send(depthFrame({ pu, U, u, E: Date.now() }));
    };
    send(100, 150, 200);
    await becomes('open');
    expect(server.snapshotRequests[0]).toMatchObject({ path: '/fapi/v1/depth', symbol: SYMBOL });
    send(200, 250, 300);
    await waitFor('the event', async () => (await becomes('open')).lastSequence === '300');
    server.hold();
    send(310, 350, 400);
    expect(await becomes('SUSPECT_QUOTE')).toMatchObject({ lost: '10' });
  });

  test('has a bookTicker stream that needs no snapshot', async () => {
    const { server, becomes } = await setup({ stream: 'futures-bookTicker' });
    await waitFor('the connection', () => server.openConnections === 1);
    server.send(tickerFrame({ u: 7, b: '10', E: Date.now() }));
    expect(await becomes('open')).toMatchObject({ lastSequence: '7', bid: 10 });
    expect(server.connections).toEqual(['/stream?streams=btcusdt@bookTicker']);
    expect(server.snapshotRequests).toEqual([]);
  });
});

describe('snapshots', () => {
  test('are requested again if they are older than the stream', async () => {
    const { server, metrics, becomes } = await setup();
    server.answers.push({ body: server.snapshotOf(SYMBOL, 50) }, { body: server.snapshotOf(SYMBOL, 40) });
    server.ticking = [SYMBOL];
    await becomes('open');
    expect(await counted(metrics.quoteResyncs)).toEqual({ snapshot_too_old: 2 });
    expect(server.snapshotRequests.length).toBeGreaterThanOrEqual(3);
  });

  test('can be so late that too many events are held', async () => {
    const { server, metrics, becomes } = await setup({ pace: { snapshotTimeoutMs: 20_000 } });
    await waitFor('the connection', () => server.openConnections === 1);
    server.hold();
    await waitFor('the overflow', async () => {
      for (let sent = 0; sent <= MAX_HELD_EVENTS / 10; sent += 1) server.tick(SYMBOL);
      const { overflow = 0 } = await counted(metrics.quoteResyncs);
      return overflow >= 1;
    });
    server.release();
    server.ticking = [SYMBOL];
    await becomes('open');
  });

  test('are requested until a response is valid', async () => {
    const snapshotIntervalMs = 5;
    const { server, metrics, becomes } = await setup({ pace: { snapshotIntervalMs } });
    server.answers.push(
      { status: 500, body: 'out of order' },
      { body: 'nonsense' },
      { body: '{"lastUpdateId":1}' },
      { body: 'x'.repeat(MAX_SNAPSHOT_BYTES + 1) },
      'never',
      { status: 302, headers: { location: `/elsewhere?symbol=${SYMBOL}` }, body: '' },
    );
    server.ticking = [SYMBOL];
    await becomes('open');
    expect(await counted(metrics.quoteSnapshots)).toEqual({
      refused: 1,
      unreadable: 2,
      too_large: 1,
      timeout: 1,
      failed: 1,
      loaded: 1,
    });
  });

  test('are requested again after a failure even if no other event arrives', async () => {
    const { server, metrics, becomes } = await setup();
    server.answers.push({ status: 500, body: '' });
    await waitFor('the connection', () => server.openConnections === 1);
    server.tick(SYMBOL);
    await becomes('open');
    expect(await counted(metrics.quoteTicks)).toEqual({ held: 1, taken: 1 });
  });

  test('are requested again after a rate limit', async () => {
    const { server, metrics, becomes } = await setup();
    server.answers.push({ status: 429, headers: { 'retry-after': '1' }, body: '' });
    server.ticking = [SYMBOL];
    await becomes('open');
    expect(await counted(metrics.quoteSnapshots)).toEqual({ rate_limited: 1, loaded: 1 });
  });

  test('are requested once for each symbol', async () => {
    const symbols = ['BTCUSDT', 'ETHUSDT', 'BNBUSDT', 'XRPUSDT'];
    const { server, becomes } = await setup({ symbols });
    server.ticking = symbols;
    for (const symbol of symbols) await becomes('open', symbol);
    expect(server.snapshotRequests.map(({ symbol }) => symbol).toSorted()).toEqual(symbols.toSorted());
  });
});

describe('a frame', () => {
  test.each<[string, string | Buffer, string]>([
    ['is not JSON', 'nonsense', 'unreadable'],
    ['is binary', Buffer.from('{}'), 'unreadable'],
    ['is too large', 'x'.repeat(MAX_FRAME_BYTES + 1), 'too_large'],
  ])('that %s closes the connection', async (_, frame, outcome) => {
    const { server, metrics, becomes } = await setupOpen();
    server.send(frame);
    await waitFor('another connection', () => server.connections.length === 2);
    expect(await counted(metrics.quoteStreamConnections)).toMatchObject({ [outcome]: 1 });
    await becomes('open');
  });

  test('of an unknown stream is ignored', async () => {
    const { server, metrics, askGate } = await setupOpen();
    server.send('{"result":null,"id":1}');
    server.send('{"stream":"ethusdt@depth@100ms","data":{}}');
    await waitFor('the frames', async () => (await counted(metrics.quoteStreamFrames))['other'] === 2);
    expect(await askGate(SYMBOL)).toMatchObject({ verdict: 'open' });
    expect(server.connections).toHaveLength(1);
  });
});
