import { createMetrics } from '../../src/platform/metrics';
import { FixQuotes } from '../../src/quotes/fix/fix-quotes';
import { FixMessage, isoTime } from '../../src/fix/fix-message';
import { fakeClock } from './fake-clock';
import { THRESHOLDS } from '../support/quote-source';

function setup() {
  const clock = fakeClock();
  const symbols = new Map([
    ['1', 'EURUSD'],
    ['2', 'GBPUSD'],
  ]);
  const options = { feed: 'fix', symbols, instrumentTag: 55, thresholds: THRESHOLDS, maxClockDriftMs: 100 };
  const quotes = new FixQuotes({ ...options, now: clock.now }, createMetrics());
  quotes.connected();
  const time = (): string =>
    new Date(clock.wallMs).toISOString().slice(0, 23).replaceAll('-', '').replace('T', '-');
  const receive = (text: string): boolean =>
    quotes.receive(new FixMessage(`${text}|`.replace('|', `|52=${time()}|`).replaceAll('|', '\u0001')));
  const gateOf = (symbol = 'EURUSD') => {
    const { verdict, code, bid, ask } = quotes.look(symbol);
    return [code ?? verdict, bid, ask];
  };
  return { clock, quotes, receive, gateOf };
}

const EURUSD = '35=W|55=1|268=2|269=0|270=1.0844|269=1|270=1.0846|10=1';

describe('quotes over FIX', () => {
  test('open the gate with a snapshot, and follow its changes', () => {
    const { receive, gateOf } = setup();
    expect(gateOf()).toEqual(['NO_QUOTE', null, null]);
    receive('35=W|55=1|268=3|269=0|278=a|270=1.0843|269=0|278=b|270=1.0844|269=1|278=c|270=1.0846|10=1');
    expect(gateOf()).toEqual(['open', 1.0844, 1.0846]);
    // The second entry is about the instrument of the first one.
    receive('35=X|268=2|279=2|278=b|55=1|279=0|269=1|278=d|270=1.0845|10=1');
    expect(gateOf()).toEqual(['open', 1.0843, 1.0845]);
  });

  test.each(['272=00000000|273=00:00:00.000', '272=20261301|273=10:00:00', '272=20260314|273=25:00:00'])(
    'are void with %s, and old prices of other symbols stay closed',
    (time) => {
      const { clock, quotes, receive, gateOf } = setup();
      receive(EURUSD.replace('|269=1', `|${time}|269=1`));
      const yesterday = new Date(clock.wallMs - 86_400_000).toISOString().slice(0, 10).replaceAll('-', '');
      receive(`35=W|55=2|268=2|269=0|270=1.27|272=${yesterday}|273=00:00:00|269=1|270=1.2702`);
      expect(quotes.look('GBPUSD').code).toBe('STALE_AT_SOURCE');
      expect(gateOf()[0]).toBe('NO_QUOTE');
    },
  );

  test.each([
    ['273=23:29:59', '20260314-23:59:59', 'STALE_AT_SOURCE'],
    ['273=23:30:00', '20260315-00:00:00', 'STALE_AT_SOURCE'],
    ['273=23:59:59.990', '20260315-00:00:00', 'open'],
    ['273=00:00:00.000', '20260314-23:59:59.990', 'open'],
    ['273=noon', '20260315-12:00:00', 'NO_QUOTE'],
    ['272=20260314', '20260315-12:00:00', 'STALE_AT_SOURCE'],
    ['272=20260315', '20260315-12:00:00', 'open'],
  ])('with only %s, sent at %s, leave the gate %s', (stamp, sentAt, expected) => {
    const { clock, receive, gateOf } = setup();
    clock.advance(Date.parse(isoTime(sentAt)!) - clock.wallMs);
    receive(EURUSD.replace('55=1', '55=2'));
    receive(EURUSD.replace('|269=1', `|${stamp}|269=1`));
    expect(gateOf()[0]).toBe(expected);
  });

  test('begin anew after a SequenceReset', () => {
    const { receive, gateOf } = setup();
    receive(EURUSD);
    expect(receive('35=4|123=N|36=9')).toBe(false);
    expect(gateOf()[0]).not.toBe('open');
  });

  test('are the best of several levels without ids', () => {
    const { receive, gateOf } = setup();
    receive('35=W|55=1|268=4|269=0|270=1.08|269=0|270=1.01|269=1|270=1.09|269=1|270=1.19');
    expect(gateOf().slice(1)).toEqual([1.08, 1.09]);
    receive('35=X|268=2|279=0|55=1|269=0|270=1.02|279=2|269=1|270=1.090');
    expect(gateOf().slice(1)).toEqual([1.08, 1.19]);
    // It doesn't say which level has moved.
    expect(receive('35=X|268=1|279=1|55=1|269=0|270=1.07')).toBe(false);
  });

  test('replace each other if a side has only one, or if only the id is named', () => {
    const { receive, gateOf } = setup();
    receive('35=W|55=1|268=2|269=0|270=1.0844|269=1|278=a|270=1.0846');
    receive('35=X|268=2|279=0|55=1|269=0|270=1.0843|279=1|278=a|270=1.0847');
    expect(gateOf()).toEqual(['open', 1.0843, 1.0847]);
  });

  test.each([
    '35=W|55=1|268=2|269=0|270=1.0844|276=B|269=1|270=1.0846|276=B',
    '35=X|268=1|279=0|55=1|269=1|270=1.0846|276=C B',
    '35=X|268=1|279=1|55=1|269=0|276=B',
  ])('are void while they are inactive: %s', (text) => {
    const { receive, gateOf } = setup();
    receive(EURUSD);
    receive(text);
    expect(gateOf()[0]).toBe('NO_QUOTE');
    receive(EURUSD.replace('|10=', '|276=A|10='));
    expect(gateOf()[0]).toBe('open');
  });

  test('are void from the end of a connection to the next snapshot', () => {
    const { quotes, receive, gateOf } = setup();
    receive(EURUSD);
    quotes.disconnected();
    expect(gateOf()[0]).toBe('SUSPECT_QUOTE');
    quotes.connected();
    receive('35=X|268=1|279=0|55=1|269=0|270=1.0844|10=1');
    expect(gateOf()[0]).toBe('SUSPECT_QUOTE');
    receive(EURUSD);
    expect(gateOf()[0]).toBe('open');
  });

  test('live on heartbeats, but not for longer than a price may be old', () => {
    const { clock, receive, gateOf } = setup();
    receive(EURUSD);
    clock.advance(THRESHOLDS.maxSilenceMs + 1);
    expect(gateOf()[0]).toBe('STALE_QUOTE');
    receive('35=0|112=quotes');
    expect(gateOf()[0]).toBe('open');
    clock.advance(THRESHOLDS.maxSourceAgeMs - THRESHOLDS.maxSilenceMs);
    receive('35=0|112=quotes');
    expect(gateOf()[0]).toBe('STALE_AT_SOURCE');
  });

  test('are void if the venue refuses a symbol, withdraws its price or sends something unreadable', () => {
    const { receive, gateOf } = setup();
    receive(EURUSD);
    receive(EURUSD.replace('55=1', '55=2'));
    expect(receive('35=Y|262=1|58=no such symbol')).toBe(true);
    expect([gateOf()[0], gateOf('GBPUSD')[0]]).toEqual(['NO_QUOTE', 'open']);
    receive(EURUSD);
    receive('35=W|55=1|268=1|269=0|270=1.0844|10=1');
    expect(gateOf()[0]).toBe('NO_QUOTE');
    expect(receive('35=W|55=2|268=1|269=0|270=abc|10=1')).toBe(false);
    expect(gateOf('GBPUSD')[0]).toBe('SUSPECT_QUOTE');
  });
});
