import {
  changeText,
  exitChangeOf,
  exitText,
  expectedNames,
  type ExitValues,
  type GroupExits,
} from '../../src/console/positions/exit-changes';

const STOP = { stopLoss: '97' };
const BOTH = { ...STOP, takeProfit: '110' };
const TRAILING = { ...STOP, trailingDistance: '5', trailingStep: '2' };

test.each<[ExitValues, ExitValues, object, string]>([
  [STOP, BOTH, { takeProfit: { limitPrice: '110' } }, 'Adds a take profit at 110.'],
  [
    BOTH,
    { ...BOTH, stopLoss: '98' },
    { stopLoss: { stopPrice: '98' } },
    'Moves the stop loss from 97 to 98.',
  ],
  [BOTH, STOP, { takeProfit: null }, 'Removes the take profit.'],
  [TRAILING, { trailingDistance: '5' }, { stopLoss: null }, 'Removes the stop loss. That cancels the group.'],
  [
    TRAILING,
    { stopLoss: '98', trailingDistance: '5' },
    { stopLoss: { stopPrice: '98', trailingDistance: '5', trailingStep: '2' } },
    'Moves the stop loss from 97 trailing by 5 to 98 trailing by 5.',
  ],
  [TRAILING, STOP, { stopLoss: { stopPrice: '97' } }, 'Moves the stop loss from 97 trailing by 5 to 97.'],
  [
    { ...STOP, stopLimit: '96' },
    { stopLoss: '98', stopLimit: '96' },
    { stopLoss: { stopPrice: '98', limitPrice: '96' } },
    'Moves the stop loss from 97 limit 96 to 98 limit 96.',
  ],
])('the exits %j, edited to %j, send only their difference', (before, typed, change, text) => {
  const edited = { before, typed, group: undefined };
  expect([exitChangeOf(edited), changeText(edited, change)]).toEqual([change, text]);
});

const aGroup = (workingQuantity: string): GroupExits => ({
  groupId: 'g',
  openQuantity: '100',
  stopLoss: { stopPrice: '97', workingQuantity },
  takeProfit: { limitPrice: '110', workingQuantity: '100' },
});

test('a form without a change only asks again for an exit that does not work', () => {
  const changeOf = (group: GroupExits) => exitChangeOf({ before: BOTH, typed: BOTH, group });
  expect(changeOf(aGroup('100'))).toMatch(/^Change a price/);
  expect(changeOf(aGroup('0'))).toEqual({ stopLoss: { stopPrice: '97' } });
});

test('a distance without a stop is not sent', () => {
  const before = { takeProfit: '110' };
  const typed = { ...before, trailingDistance: '5' };
  expect(exitChangeOf({ before, typed, group: undefined })).toMatch(/^Type the price/);
});

test('a change does not expect the price of a trailing stop', () => {
  expect([STOP, TRAILING].map((each) => expectedNames(each).includes('stopLoss'))).toEqual([true, false]);
});

test('an exit says what the venue has not confirmed', () => {
  const refused = {
    ...aGroup('40'),
    exitChanges: { stopLoss: { changeId: 'c', status: 'REFUSED' } },
  } as const;
  expect([aGroup('100'), aGroup('0'), refused].map((each) => exitText(each, 'stopLoss', undefined))).toEqual([
    '97.0000',
    '97.0000, unconfirmed',
    '97.0000 for 40, change refused',
  ]);
});
