import { lengthText } from '../../src/domain/length-text';
import { lightsOf, type Observation } from '../../src/domain/lights';

const GOOD = [
  ...['probe', 'recovery', 'new orders', 'routing', 'adapter', 'FIX sessions'].map((name) => ({ name })),
  ...['stores', 'workers', 'workflows', 'tasks', 'schedules', 'processes', 'a new check'].map((name) => ({
    name,
  })),
  { name: 'quote gate', headline: 'Quotes 2 of 2' },
  { name: 'venues', headline: 'Venues: no answer overdue' },
  { name: 'fill-bridge', headline: 'Executions up to date' },
].map((check) => ({ ...check, state: 'ok' }));
const ACTIVE = { rules: [], hasMoreRules: false, venues: [{ name: 'main', state: 'ACTIVE' }] };
const halt = (accountId: string | null, state = 'HALTED') => ({ accountId, symbol: null, state });

const failing = (headlines: Record<string, string | undefined>) =>
  GOOD.map(({ name, ...rest }) =>
    name in headlines ? { name, state: 'FAILED', headline: headlines[name] } : { name, ...rest },
  );
const notGreen = (checks: Observation[], states = {}) =>
  lightsOf(checks, { ...ACTIVE, ...states })
    .filter(({ state }) => state !== 'good')
    .map(({ state, text }) => `${state}: ${text}`);

test('a sound system has four green lights, also before its first night and with unsafe settings', () => {
  const others = [
    { name: 'positions', state: 'pending' },
    { name: 'adapter', state: 'UNSAFE' },
    { name: 'routing', state: 'note' },
  ];
  expect(lightsOf([...GOOD, ...others], ACTIVE).map(({ state, text }) => `${state}: ${text}`)).toEqual([
    'good: Trading active',
    'good: Quotes 2 of 2',
    'good: Venues: no answer overdue',
    'good: Executions up to date',
  ]);
});

test.each(GOOD.map(({ name }) => name))('the header is not green if the check "%s" fails', (name) => {
  expect(notGreen(failing({ [name]: 'its finding' }))).toEqual(['warn: its finding']);
  expect(notGreen(failing({ [name]: undefined }))).toEqual([
    expect.stringMatching(new RegExp(`^unknown: |^warn: System: check ${name}$`)),
  ]);
});

test('no restriction hides a danger, or another restriction', () => {
  const states = { rules: [halt('acme')], venues: [{ name: 'b', state: 'REDUCE_ONLY' }] };
  const checks = failing({ probe: 'Trading at risk: lock' });
  expect(notGreen(checks, states)).toEqual([
    'warn: Trading at risk: lock',
    'warn: acme halted',
    'warn: Venue b only reduces',
  ]);
  expect(lightsOf(checks, ACTIVE).map(({ text }) => text)).not.toContain('Trading active');
});

test.each([
  [{ rules: [halt(null), halt('acme')] }, ['halted: Trading halted']],
  [{ rules: [halt(null, 'REDUCE_ONLY')] }, ['warn: Only reducing orders']],
  [{ rules: [halt('acme', 'REDUCE_ONLY')] }, ['warn: acme may only reduce']],
  [{ rules: [halt('a'), halt('b')] }, ['warn: Trading restricted in 2 places']],
  [{ hasMoreRules: true }, ['warn: Trading restricted in many places']],
  [{ rules: [halt('acme', 'ACTIVE')] }, []],
])('the restrictions %j are %j', (states, expected) => {
  expect(notGreen(GOOD, states)).toEqual(expected);
});

test('what was not checked is grey', () => {
  expect(lightsOf([], undefined).map(({ state }) => state)).toEqual(Array(4).fill('unknown'));
});

test.each([
  [9, '9 ms'],
  [1_240, '1.2 s'],
  [59_960, '1 min'],
  [114_600, '1 min 55 s'],
  [3_599_700, '1 h'],
  [5_400_000, '1 h 30 min'],
  [180_000_000, '2 d 2 h'],
])('%i ms are %s', (ms, text) => {
  expect(lengthText(ms)).toBe(text);
});
