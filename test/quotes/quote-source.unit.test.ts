import { loadStandaloneConfig } from '../../src/config/config';
import { quoteSourceOf } from '../../src/services/shared/quote-feed-options';
import { readFixSettings } from '../../src/venues/fix';

const SESSION = { host: 'venue', port: 9880, senderCompId: 'TEKIL', targetCompId: 'VENUE' };
const QUOTES = { ...SESSION, instruments: { EURUSD: {} } };
const fileOf = (content: object): string => JSON.stringify(content);
const sourceOf = (settings: object) => quoteSourceOf({ ...loadStandaloneConfig({}), ...settings });

describe('the source of quotes', () => {
  test.each([
    [{}, 'udp'],
    [{ FIX_SETTINGS_FILE: fileOf(SESSION) }, 'udp'],
    [{ FIX_SETTINGS_FILE: fileOf({ ...SESSION, quotes: QUOTES }) }, 'fix'],
    [{ QUOTE_FIX_SETTINGS_FILE: fileOf(QUOTES) }, 'fix'],
    [{ QUOTE_FIX_SETTINGS_FILE: fileOf(QUOTES), QUOTE_SOURCE: 'udp' }, 'udp'],
  ])('follows from %j', (settings, source) => {
    expect(sourceOf(settings)).toBe(source);
  });

  test.each([
    [{ port: 'x' }, 'FIX_SETTINGS_FILE: quotes.port '],
    [{ profile: 'executor' }, 'FIX_SETTINGS_FILE: quotes.profile '],
  ])('names the place of the mistake in %j', (change, message) => {
    const file = fileOf({ ...SESSION, quotes: { ...QUOTES, ...change } });
    expect(() => sourceOf({ FIX_SETTINGS_FILE: file })).toThrow(message);
  });

  test('does not disturb the session for orders', () => {
    expect(readFixSettings({ ...SESSION, quotes: { ...QUOTES, port: 1 } })).toMatchObject(SESSION);
  });
});
