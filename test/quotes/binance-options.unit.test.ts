import { ConfigError, loadConfig } from '../../src/config/config';
import { streamUrl } from '../../src/quotes/binance/feed';
import { binanceFeedOptions, udpFeedOptions } from '../../src/services/shared/quote-feed-options';

const NEEDED = {
  DATABASE_URL: 'postgres://localhost/tekil',
  TEMPORAL_ADDRESS: 'localhost:7233',
  KAFKA_BROKERS: 'localhost:9092',
};
const optionsOf = (variables: Readonly<Record<string, string>>) =>
  binanceFeedOptions(loadConfig({ ...NEEDED, ...variables }));

describe('the configuration of the Binance feed', () => {
  test('only needs the symbols', () => {
    expect(optionsOf({ BINANCE_SYMBOLS: 'BTCUSDT,ETHUSDT,BTCUSDT' })).toEqual({
      feed: 'binance',
      stream: 'spot-depth',
      symbols: ['BTCUSDT', 'ETHUSDT'],
      thresholds: { maxSilenceMs: 1_000, maxSourceAgeMs: 2_000, maxClockOffsetMs: 1_500 },
      maxClockDriftMs: 100,
    });
  });

  test('can name other servers', () => {
    const urls = { BINANCE_WS_URL: 'ws://127.0.0.1:9443', BINANCE_REST_URL: 'http://127.0.0.1:8000/binance' };
    expect(optionsOf({ BINANCE_SYMBOLS: 'BTCUSDT', BINANCE_STREAM: 'futures-depth', ...urls })).toMatchObject(
      {
        stream: 'futures-depth',
        wsUrl: 'ws://127.0.0.1:9443',
        restUrl: 'http://127.0.0.1:8000/binance',
      },
    );
  });

  test.each([
    ['spot-depth', 'wss://stream.binance.com:9443/stream?streams=btcusdt@depth@100ms'],
    ['futures-depth', 'wss://fstream.binance.com/public/stream?streams=btcusdt@depth@100ms'],
    ['futures-bookTicker', 'wss://fstream.binance.com/public/stream?streams=btcusdt@bookTicker'],
  ])('connects %s to Binance, or to the server that is set', (stream, url) => {
    const variables = { BINANCE_SYMBOLS: 'BTCUSDT', BINANCE_STREAM: stream };
    expect(streamUrl(optionsOf(variables))).toBe(url);
    const own = streamUrl(optionsOf({ ...variables, BINANCE_WS_URL: 'ws://127.0.0.1:9443' }));
    expect(own).toBe(`ws://127.0.0.1:9443${url.slice(url.indexOf('/stream?'))}`);
  });

  test('is rejected without symbols', () => {
    expect(() => optionsOf({})).toThrow(ConfigError);
    expect(() => optionsOf({})).toThrow('BINANCE_SYMBOLS: must be set when QUOTE_SOURCE is binance');
  });

  test.each<[string, string, string]>([
    ['BINANCE_SYMBOLS', 'btcusdt', 'must be symbols separated by commas'],
    ['BINANCE_SYMBOLS', 'BTCUSDT,', 'must be symbols separated by commas'],
    ['BINANCE_SYMBOLS', 'BTC/USDT', 'must be symbols separated by commas'],
    ['BINANCE_SYMBOLS', Array.from({ length: 201 }, (_, index) => `S${index}`).join(','), 'at most 200'],
    ['BINANCE_STREAM', 'spot-bookTicker', 'spot-depth'],
    ['BINANCE_WS_URL', 'https://stream.binance.com', 'must start with wss:// and end without a slash'],
    ['BINANCE_WS_URL', 'wss://stream.binance.com/', 'must start with wss:// and end without a slash'],
    ['BINANCE_REST_URL', 'api.binance.com', 'must start with https:// and end without a slash'],
    ['QUOTE_SOURCE', 'tcp', 'udp'],
  ])('explains what is wrong if %s is %s', (variable, value, expected) => {
    expect(() => loadConfig({ ...NEEDED, [variable]: value })).toThrow(expected);
  });
});

describe('the senders of the UDP feed', () => {
  const sendersOf = (variables: Readonly<Record<string, string>>) =>
    udpFeedOptions(loadConfig({ ...NEEDED, ...variables })).lines.map(({ senders }) => senders);

  test.each([{ QUOTE_FEED_HOST: '0.0.0.0' }, { QUOTE_FEED_B_HOST: '10.0.0.2', QUOTE_FEED_B_PORT: '9101' }])(
    'must be named with %j',
    (variables) => {
      expect(() => sendersOf(variables)).toThrow('QUOTE_FEED_SENDERS: must list');
    },
  );

  test.each([
    [{}, undefined],
    [{ QUOTE_FEED_HOST: '0.0.0.0', QUOTE_FEED_SENDERS: 'any' }, undefined],
    [{ QUOTE_FEED_HOST: '0.0.0.0', QUOTE_FEED_SENDERS: '10.0.0.7,10.0.0.8' }, ['10.0.0.7', '10.0.0.8']],
  ])('with %j are %j', (variables, senders) => {
    expect(sendersOf(variables)).toEqual([senders]);
  });

  test.each(['', 'all', 'any,10.0.0.7'])('cannot be "%s"', (QUOTE_FEED_SENDERS) => {
    expect(() => sendersOf({ QUOTE_FEED_SENDERS })).toThrow('QUOTE_FEED_SENDERS: must be IPv4 addresses');
  });
});
