import { MAX_STALE_EVENTS } from '../../src/quotes/binance/symbol-quotes';
import { tickerFrame } from './binance';
import { counted, total } from '../support/counted';
import { SYMBOL, SNAPSHOT, setup } from './binance-quotes';

/** Like `setup`, with synced books after update 101. */
const setupSynced = (symbols: readonly string[] = [SYMBOL]) => {
  const system = setup('spot-depth', symbols);
  system.quotes.connected();
  for (const s of symbols) {
    system.event(100, 100, { s });
    system.quotes.load(s, SNAPSHOT);
    system.event(101, 101, { s });
    expect(system.codeOf(s)).toBe('open');
  }
  system.requested.length = 0;
  return system;
};

describe('the gate of a Binance symbol', () => {
  test('has no quote until a snapshot is loaded, which the first event requests', () => {
    const { quotes, requested, codeOf, event } = setup();
    expect(codeOf()).toBe('NO_QUOTE');
    quotes.connected();
    expect([codeOf(), requested]).toEqual(['NO_QUOTE', []]);
    event(99, 100);
    event(101, 101, { b: [['10.5', '3']] });
    expect([codeOf(), requested, quotes.needsSnapshot(SYMBOL)]).toEqual(['NO_QUOTE', [SYMBOL, SYMBOL], true]);
    quotes.load(SYMBOL, SNAPSHOT);
    expect(quotes.needsSnapshot(SYMBOL)).toBe(false);
    expect(quotes.look(SYMBOL)).toMatchObject({
      verdict: 'open',
      feed: 'binance',
      session: '2026-03-14T10:00:00.000Z#1/1',
      lastSequence: '101',
      bid: 10.5,
      ask: 11,
      suspect: false,
      lost: '0',
    });
    expect(quotes.symbols()).toEqual([SYMBOL]);
  });

  test('is suspect from a gap until the next snapshot', async () => {
    const { quotes, metrics, requested, codeOf, event } = setupSynced();
    event(105, 106);
    expect([codeOf(), requested]).toEqual(['SUSPECT_QUOTE', [SYMBOL]]);
    event(107, 107);
    quotes.pong();
    expect(codeOf()).toBe('SUSPECT_QUOTE');
    quotes.load(SYMBOL, { ...SNAPSHOT, lastUpdateId: 104 });
    expect([codeOf(), quotes.look(SYMBOL).lost]).toEqual(['open', '3']);
    expect(quotes.look(SYMBOL)).toMatchObject({
      lastSequence: '107',
      session: '2026-03-14T10:00:00.000Z#1/2',
    });
    expect(await counted(metrics.quoteResyncs)).toEqual({ gap: 1 });
    expect(await total(metrics.quoteTicksLost)).toBe(3);
    event(108, 108);
    expect(codeOf()).toBe('open');
  });

  test('counts a second gap while it waits, and stays suspect if the snapshot is too old', () => {
    const { quotes, requested, codeOf, event } = setupSynced();
    event(103, 103);
    event(106, 106);
    expect(quotes.look(SYMBOL).lost).toBe('3');
    requested.length = 0;
    quotes.load(SYMBOL, { ...SNAPSHOT, lastUpdateId: 104 });
    expect([codeOf(), requested]).toEqual(['SUSPECT_QUOTE', [SYMBOL]]);
    quotes.load(SYMBOL, { ...SNAPSHOT, lastUpdateId: 105 });
    expect([codeOf(), quotes.look(SYMBOL).lost]).toEqual(['open', '3']);
  });

  test('is suspect if its book is crossed', () => {
    const { quotes, codeOf, event } = setupSynced();
    event(102, 102, { b: [['11', '1']] });
    expect(codeOf()).toBe('SUSPECT_QUOTE');
    quotes.load(SYMBOL, { ...SNAPSHOT, lastUpdateId: 102 });
    expect([codeOf(), quotes.look(SYMBOL).lost]).toEqual(['open', '0']);
  });

  test('ignores a repeated event', async () => {
    const { metrics, codeOf, event } = setupSynced();
    event(100, 101, { b: [['10.9', '1']] });
    expect(codeOf()).toBe('open');
    expect(await counted(metrics.quoteTicks)).toEqual({ held: 1, taken: 2, repeat: 1 });
  });

  test('is not affected by a gap of another symbol', () => {
    const { codeOf, event } = setupSynced([SYMBOL, 'ETHUSDT']);
    event(105, 105, { s: 'ETHUSDT' });
    expect([codeOf(), codeOf('ETHUSDT')]).toEqual(['open', 'SUSPECT_QUOTE']);
  });

  test('is closed during silence, and pongs do not make an old price fresh', () => {
    const { quotes, clock, codeOf } = setupSynced();
    clock.advance(1_000);
    expect(codeOf()).toBe('open');
    clock.advance(1);
    expect(codeOf()).toBe('STALE_QUOTE');
    quotes.pong();
    expect(codeOf()).toBe('open');
    clock.advance(1_000);
    quotes.pong();
    expect(codeOf()).toBe('STALE_AT_SOURCE');
  });

  test('is closed by events that arrive too late', () => {
    const { clock, codeOf, event } = setupSynced();
    clock.advance(2_500);
    event(102, 102, { E: clock.wallMs - 2_500 });
    expect(codeOf()).toBe('STALE_AT_SOURCE');
  });

  test('is suspect from a disconnect until the first snapshot of the next connection', async () => {
    const { quotes, clock, metrics, requested, codeOf, event } = setupSynced();
    expect(quotes.feeds()).toEqual([
      {
        feed: 'binance',
        session: '2026-03-14T10:00:00.000Z#1',
        lost: '0',
        lines: [{ line: 'A', silenceMs: 0, alive: true }],
      },
    ]);
    quotes.disconnected();
    expect([codeOf(), quotes.silenceMs]).toEqual(['SUSPECT_QUOTE', null]);
    expect(quotes.feeds()[0]!.lines).toEqual([{ line: 'A', silenceMs: null, alive: false }]);
    clock.advance(10);
    quotes.connected();
    quotes.pong();
    expect([codeOf(), requested]).toEqual(['SUSPECT_QUOTE', []]);
    // No update was missed, but that cannot be known without a snapshot.
    event(102, 102);
    expect([codeOf(), requested]).toEqual(['SUSPECT_QUOTE', [SYMBOL]]);
    quotes.load(SYMBOL, { ...SNAPSHOT, lastUpdateId: 101 });
    expect(quotes.look(SYMBOL)).toMatchObject({ verdict: 'open', session: '2026-03-14T10:00:00.010Z#2/1' });
    expect(await total(metrics.quoteSessions)).toBe(2);
  });

  test('is not opened by a snapshot that arrives before the first event of the next connection', () => {
    const { quotes, codeOf } = setupSynced();
    quotes.disconnected();
    quotes.connected();
    quotes.load(SYMBOL, SNAPSHOT);
    expect(codeOf()).toBe('SUSPECT_QUOTE');
  });

  test('is closed for a symbol that is not subscribed', () => {
    expect(setupSynced().codeOf('ETHUSDT')).toBe('NO_QUOTE');
  });

  test('is closed if the clock offset is too large', () => {
    const { quotes, clock, codeOf, event } = setup();
    quotes.connected();
    event(100, 100, { E: clock.wallMs - 501 });
    quotes.load(SYMBOL, SNAPSHOT);
    expect(codeOf()).toBe('CLOCK_OFFSET');
  });
});

describe('a frame', () => {
  test('with an invalid message makes its symbol suspect until the next snapshot', async () => {
    const { quotes, metrics, codeOf, event } = setupSynced([SYMBOL, 'ETHUSDT']);
    expect(event(102, 102, { b: [['-1', '1']] })).toBe(true);
    expect([codeOf(), codeOf('ETHUSDT')]).toEqual(['SUSPECT_QUOTE', 'open']);
    event(103, 103);
    quotes.load(SYMBOL, { ...SNAPSHOT, lastUpdateId: 103 });
    expect(codeOf()).toBe('open');
    expect(await counted(metrics.quoteStreamFrames)).toEqual({ depth: 5, unread_fields: 1 });
    expect(await counted(metrics.quoteResyncs)).toEqual({ unread: 1 });
  });

  const invalid = {
    'another event type': { e: 'trade' },
    'no time': { E: undefined },
    'another symbol': { s: 'ETHUSDT' },
    'an update id beyond 2^53': { u: 2 ** 53 },
    'an update id as text': { U: '102' },
    'update ids in the wrong order': { U: 105, u: 103 },
    'a missing side': { a: undefined },
    'a price in words': { b: [['ten', '1']] },
    'a price of zero': { b: [['0', '1']] },
    'a negative quantity': { a: [['11', '-1']] },
    'a level without quantity': { a: [['11']] },
    'an infinite price': { a: [['1'.repeat(400), '1']] },
  };
  test.each(Object.entries(invalid))('is invalid with %s', async (_, fields) => {
    const { quotes, metrics, codeOf } = setupSynced();
    const data = { e: 'depthUpdate', E: 1, s: SYMBOL, U: 102, u: 102, b: [], a: [], ...fields };
    expect(quotes.receive(JSON.stringify({ stream: 'btcusdt@depth@100ms', data }))).toBe(true);
    expect(codeOf()).toBe('SUSPECT_QUOTE');
    expect(await counted(metrics.quoteStreamFrames)).toMatchObject({ unread_fields: 1 });
  });

  test.each(['{}', '[]', 'null', '17', '{"stream":"ethusdt@depth@100ms"}', '{"result":null,"id":1}'])(
    'of an unknown stream changes nothing: %s',
    async (text) => {
      const { quotes, metrics, codeOf } = setupSynced();
      expect(quotes.receive(text)).toBe(true);
      expect(codeOf()).toBe('open');
      expect(await counted(metrics.quoteStreamFrames)).toMatchObject({ other: 1 });
    },
  );

  test.each(['', 'nonsense', '{"stream":'])('that is not JSON ends the connection: "%s"', (text) => {
    expect(setupSynced().quotes.receive(text)).toBe(false);
  });
});

describe('the bookTicker stream of futures', () => {
  const setupTicker = () => {
    const system = setup('futures-bookTicker');
    system.quotes.connected();
    const ticker = (u: number, b: string) =>
      system.quotes.receive(tickerFrame({ u, b, E: system.clock.wallMs }));
    return { ...system, ticker };
  };

  test('yields the last price and ignores lower update ids', async () => {
    const { quotes, metrics, requested, codeOf, ticker } = setupTicker();
    ticker(100, '10');
    ticker(500, '12');
    ticker(400, '11');
    expect(quotes.look(SYMBOL)).toMatchObject({ verdict: 'open', bid: 12, lastSequence: '500', lost: '0' });
    expect(await counted(metrics.quoteTicks)).toEqual({ taken: 2, repeat: 1 });
    expect([codeOf(), requested]).toEqual(['open', []]);
  });

  test('is suspect after an invalid message or a disconnect, until the next price', () => {
    const { quotes, codeOf, ticker } = setupTicker();
    ticker(100, '10');
    ticker(101, 'ten');
    expect(codeOf()).toBe('SUSPECT_QUOTE');
    ticker(102, '10');
    expect(codeOf()).toBe('open');
    quotes.disconnected();
    quotes.connected();
    expect(codeOf()).toBe('SUSPECT_QUOTE');
    ticker(103, '10');
    expect(codeOf()).toBe('open');
  });

  test('ignores prices without a time, as the spot market sends them', async () => {
    const { quotes, metrics, codeOf } = setupTicker();
    const data = { u: 1, s: SYMBOL, b: '10', B: '1', a: '11', A: '1' };
    quotes.receive(JSON.stringify({ stream: 'btcusdt@bookTicker', data }));
    expect(codeOf()).toBe('NO_QUOTE');
    expect(await counted(metrics.quoteStreamFrames)).toEqual({ unread_fields: 1 });
  });
});

test('update ids that begin at 1 again on a living connection rebuild the order book', () => {
  const { quotes, codeOf, event, requested } = setupSynced();
  for (let id = 1; id <= MAX_STALE_EVENTS; id += 1) event(id, id);
  expect([codeOf(), requested]).toEqual(['SUSPECT_QUOTE', [SYMBOL]]);
  quotes.load(SYMBOL, { ...SNAPSHOT, lastUpdateId: MAX_STALE_EVENTS });
  event(MAX_STALE_EVENTS + 1, MAX_STALE_EVENTS + 1);
  expect(codeOf()).toBe('open');
});

test('update ids that begin at 1 again on a living connection continue the best prices', () => {
  const { quotes, clock } = setup('futures-bookTicker');
  quotes.connected();
  const bidAfter = (u: number): number | null => {
    quotes.receive(tickerFrame({ u, E: clock.wallMs, b: String(u) }));
    return quotes.look(SYMBOL).bid;
  };
  bidAfter(1_000);
  for (let id = 1; id <= MAX_STALE_EVENTS; id += 1) expect(bidAfter(id)).toBe(1_000);
  expect(bidAfter(MAX_STALE_EVENTS + 1)).toBe(MAX_STALE_EVENTS + 1);
});
