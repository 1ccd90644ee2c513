import {
  changedIn,
  describeChanges,
  restarted,
  START_FIELD,
  textsOf,
} from '../../src/console/actions/stored-values';
import { isSameValue } from '../../src/domain/expected-values';
import { tightensStop } from '../../src/domain/replacement';

test.each([
  ['1.50', '1.5', true],
  [5, '5', true],
  [false, undefined, true],
  [null, undefined, true],
  [[{ symbol: null, rate: '0.20' }], [{ rate: '0.2', symbol: null }], true],
  ['0.100000000000000001', '0.1', false],
  ['0', null, false],
  ['', null, false],
  [true, undefined, false],
  [['a', 'b'], ['b', 'a'], false],
  [['a'], ['a', 'b'], false],
])('whether %j is the same value as %j: %s', (one, other, isSame) => {
  expect([isSameValue(one, other), isSameValue(other, one)]).toEqual([isSame, isSame]);
});

test.each([
  ['sell', { stopPrice: '96' }, true],
  ['sell', { stopPrice: '94' }, false],
  ['buy', { stopPrice: '94' }, true],
  ['buy', { stopPrice: '96' }, false],
  ['sell', { stopPrice: '96', quantity: '20' }, false],
  ['sell', { stopPrice: '96', limitPrice: '99' }, false],
] as const)('whether a %s stop at 95 gets tighter with %j: %s', (side, terms, isTighter) => {
  const order = { side, quantity: '10', stopPrice: '95', limitPrice: '90' };
  expect(tightensStop(order, { replaceId: 'r1', ...terms })).toBe(isTighter);
});

const TIMES = [{ changedAt: '2026-03-14T09:00:00.5Z' }, { changedAt: '2026-03-14T09:00:07.1Z' }] as const;

test.each([
  [
    { quantity: '1000', limitPrice: '1.5' },
    { quantity: '100', limitPrice: '1.50' },
    ['Quantity: 1,000 → 100'],
  ],
  [
    { closeOut: true, convert: null },
    { convert: '0.5' },
    ['Close-out: on → off', 'Conversion fee, %: none → 0.5'],
  ],
  [{ marginRate: '0.04' }, { marginRate: '0.2' }, ['Margin rate: 4 % → 20 %']],
  [{ displayName: '12345' }, { displayName: 'Acme' }, ['Name: 12345 → Acme']],
  [
    { minMarginRates: [] },
    { minMarginRates: [{ symbol: 'ES', minMarginRate: '0.1' }] },
    ['Rate floors: none → ES 10 %'],
  ],
  [{ state: 'ACTIVE', ...TIMES[0] }, { state: 'HALTED', ...TIMES[1] }, ['State: Active → Halted']],
  [TIMES[0], TIMES[1], ['Last change: 2026-03-14 09:00:00 UTC → 2026-03-14 09:00:07 UTC']],
])('a dialog shows the difference between %j and %j', (before, after, lines) => {
  expect(describeChanges(before, after)).toEqual(lines);
});

test('a form has changed the fields that it shows with another text, also an empty one', () => {
  const stored = {
    maxPosition: '5',
    maxOpenOrders: 7,
    marginRate: '0.04',
    venues: ['a', 'b'],
    funds: 'cash',
  };
  const form = new FormData();
  form.set(
    START_FIELD,
    JSON.stringify({ texts: textsOf(stored, [...Object.keys(stored), 'maxOrderValue']) }),
  );
  const typed = {
    maxPosition: '',
    maxOpenOrders: '7 ',
    marginRate: '4 %',
    venues: 'a, b',
    maxOrderValue: '9',
  };
  for (const [name, text] of Object.entries(typed)) form.set(name, text);
  expect(changedIn(form)).toEqual(['maxPosition', 'maxOrderValue']);
});

test.each([
  ['1000', '100'],
  ['500', '500'],
  ['', ''],
])('a field that began with 1000 and has %j shows %j once 100 is stored', (text, shown) => {
  expect(restarted({ start: '1000', text }, '100')).toEqual({ start: '100', text: shown });
});
