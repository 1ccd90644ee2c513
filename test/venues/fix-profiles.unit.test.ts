import { subscriptionTo } from '../../src/quotes/fix/feed';
import { readQuoteSettings } from '../../src/quotes/fix/quote-settings';
import { FixMessage, formatFields, type FixFields } from '../../src/fix/fix-message';
import { messageOf } from '../../src/venues/fix/outgoing';
import { readFixSettings } from '../../src/venues/fix/fix-settings';
import { engineSettings, logonFields } from '../../src/fix/session-settings';
import type { IdentifiedCommand } from '../../src/venues/kit';
import { CTRADER_TAGS, LMAX_TAGS, standardTags, violationsOf, type Dictionary } from './fix-dictionaries';
import { anIdentifiedCommand } from './venue-commands';

const SESSION = { host: 'venue.test', port: 1, senderCompId: 'US', targetCompId: 'VENUE' };
const NOW = '2026-03-14T09:26:53.589Z';
const VENDORS = [
  [{ profile: 'ctrader' }, CTRADER_TAGS],
  [{ profile: 'lmax' }, LMAX_TAGS],
  ...['FIX.4.2', 'FIX.4.3', 'FIX.4.4'].map((version) => [{ version }, standardTags(version)] as const),
] as const;

const settingsOf = (change: object) => readFixSettings({ ...SESSION, ...change });
const check = (fields: FixFields, dictionary: Dictionary): string[] =>
  violationsOf(new FixMessage(formatFields(fields)), dictionary);

function commandsOf(type: string, timeInForce: string): IdentifiedCommand[] {
  const terms = {
    ...{ type, timeInForce },
    limitPrice: type.endsWith('limit') ? '1.08' : undefined,
    stopPrice: type.startsWith('stop') ? '1.07' : undefined,
    expireAt: timeInForce === 'gtd' ? NOW : undefined,
  } as Partial<IdentifiedCommand>;
  return (['NEW_ORDER', 'CANCEL', 'STATUS_REQUEST', 'REPLACE'] as const)
    .filter((command) => command !== 'REPLACE' || type !== 'market')
    .map((command) => anIdentifiedCommand({ ...terms, command }));
}

test.each([...VENDORS, [{ profile: 'executor' }, standardTags('FIX.4.4')] as const])(
  'every command of %j has the fields that the vendor documents',
  (change, dictionary) => {
    const settings = settingsOf(change);
    const order = anIdentifiedCommand();
    const known = {
      ...order,
      source: 'FIX',
      type: 'NEW',
      executionId: 'N',
      executedAt: NOW,
      venueOrderId: 'V1',
    } as const;
    const history = { commands: [order], executions: [known] };
    const messages = Object.keys(settings.orderTypes)
      .flatMap((type) => Object.keys(settings.timesInForce).flatMap((time) => commandsOf(type, time)))
      .map((command) => messageOf(command, history, { name: '1' }, settings, NOW));
    messages.push(new Map([[35, 'A'], ...logonFields({ username: 'u', password: 'p' }, settings.fields.A)]));
    expect(new Set(messages.map((message) => message.get(35)))).toEqual(new Set('ADFGH'));
    expect([...new Set(messages.flatMap((message) => check(message, dictionary)))]).toEqual([]);
  },
);

test.each(VENDORS)('a subscription of %j has the fields that the vendor documents', (change, dictionary) => {
  const settings = readQuoteSettings({ ...SESSION, ...change, instruments: { EURUSD: {} } });
  expect(check(subscriptionTo('1', settings), dictionary)).toEqual([]);
});

test.each(['standard', 'executor', 'ctrader', 'lmax'])(
  '%s promises nothing about ids and ended orders',
  (profile) => {
    expect(settingsOf({ profile })).toMatchObject({ remembersOrders: false, refusesRepeatedIds: false });
  },
);

test.each([
  [{}, 'NonStopSession=Y StartTime=00:00:00'],
  [{ schedule: { startTime: '00:00:00', endTime: '00:00:00' } }, 'NonStopSession=N StartTime=00:00:00'],
  [{ profile: 'lmax' }, 'NonStopSession=N StartTime=22:05:00 StartDay=Saturday'],
  [{ profile: 'lmax', schedule: { startTime: '08:00:00' } }, 'NonStopSession=N StartTime=08:00:00'],
])('the session of %j has %s', (change, expected) => {
  const lines = engineSettings(settingsOf(change), SESSION);
  expect(lines.filter((line) => /^(NonStop|Start)/.test(line)).join(' ')).toBe(expected);
});

test.each([{ unit: '0' }, { quantityStep: '-1' }, { priceStep: 'tick' }])(
  'an instrument with %j is refused',
  (EURUSD) => {
    expect(() => settingsOf({ instruments: { EURUSD } })).toThrow('must be a number above 0');
  },
);
