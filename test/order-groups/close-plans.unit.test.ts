import { judgeClose } from '../../src/domain/closes/acceptance';
import { findLargeExits } from '../../src/domain/closes/large-exits';
import type { ClosingPosition, VenuePosition } from '../../src/domain/closes/position';
import { planClose, type CloseSituation, type SeenOrder } from '../../src/domain/closes/round';
import { STEP_MS } from '../../src/domain/margin/holdings';

const NOW_MS = 1_000_000;
const HOLDING = { venue: 'main', quantity: '100', stays: '0', unsold: '100' };

function aVenue(change: Partial<VenuePosition> = {}): VenuePosition {
  return {
    venue: 'main',
    held: '100',
    withheld: '0',
    sellable: '100',
    committed: '0',
    exits: '0',
    plainStops: '0',
    isPlanning: false,
    isTrading: true,
    areReportsBooked: true,
    ...change,
  };
}

const POSITION: ClosingPosition = {
  venues: [aVenue()],
  sells: [],
  lotSize: '10',
  maxQuantity: null,
  isClaimed: false,
  redefinitions: 0,
};

function planOf(change: Partial<CloseSituation>) {
  const situation: CloseSituation = {
    ...POSITION,
    waitsAt: [],
    largeExits: [],
    holdings: [HOLDING],
    orders: [],
    ended: [],
    reason: null,
    nowMs: NOW_MS,
    isLateForStops: false,
    isLate: false,
    hasLapsed: false,
    isOutdated: false,
    isRestarted: false,
    ...change,
  };
  return planClose(situation, () => true);
}

test.each([
  ['an odd lot, if that is all that is held', {}, '10', '105', '0'],
  ['whole lots, if the balance lacks some', { sellable: '104' }, '10', '100', '4'],
  ['whole lots, if an earlier close may have sold some', { withheld: '30' }, '10', '100', '5'],
  ['all that it can, if the instrument has no lot size', { sellable: '104' }, null, '104', '0'],
])('a close takes %s', (_, change, lotSize, quantity, stays) => {
  const venues = [aVenue({ held: '105', sellable: '105', ...change })];
  const terms = judgeClose(
    { accountId: 'a', closeId: 'c', symbol: 'ACME' },
    { ...POSITION, venues, lotSize, side: 'sell', isInDoubt: false, openCloseId: null },
  );
  expect(terms).toMatchObject({ holdings: [{ venue: 'main', quantity, stays }] });
});

describe('a stop that is all that keeps the closing order back', () => {
  const PROTECTED = aVenue({ committed: '100', exits: '100' });

  test.each<[string, Partial<CloseSituation>, string[]]>([
    ['goes', {}, []],
    ['stays if the close sells no more', { isRestarted: true }, ['main']],
    [
      'stays if little time is left, although another venue still sells',
      {
        isLateForStops: true,
        venues: [PROTECTED, aVenue({ venue: 'b' })],
        holdings: [HOLDING, { ...HOLDING, venue: 'b' }],
      },
      ['main'],
    ],
  ])('%s', (_, change, waitsAt) => {
    expect(planOf({ venues: [PROTECTED], waitsAt: ['main'], ...change }).waitsAt).toEqual(waitsAt);
  });
});

describe('a closing order that the venue is working', () => {
  const aClosingOrder = (ageMs: number): SeenOrder => ({
    id: '1',
    clientOrderId: 'close:c:1',
    venue: 'main',
    status: 'NEW',
    unconfirmedQuantity: '0',
    quantity: '100',
    cumulativeQuantity: '0',
    missingQuantity: '0',
    placedAtMs: NOW_MS - ageMs,
  });

  test('does not stop its close when the time for stops is over', () => {
    expect(planOf({ orders: [aClosingOrder(0)], isLateForStops: true })).toMatchObject({
      status: 'OPEN',
      reason: null,
    });
  });

  test.each([
    ['is not overdue before the deadline', STEP_MS, false, 0],
    ['gets a moment after the deadline', STEP_MS - 1, true, 0],
    ['is overdue after that moment', STEP_MS, true, 1],
  ])('%s', (_, ageMs, isLate, count) => {
    expect(planOf({ orders: [aClosingOrder(ageMs)], isLate }).overdue).toHaveLength(count);
  });
});

test.each([
  ['needs a cancel if nothing of it may stay', '0', false, true],
  ['needs no cancel if a part may stay', '60', false, false],
  ['needs no second cancel', '0', true, false],
])('an exit that is too large %s', (_, unclaimed, isLeaving, needsCancel) => {
  const exit = {
    clientOrderId: 'g:tp:1',
    groupId: 'g',
    role: 'takeProfit',
    liveQuantity: '100',
    cancelRejections: 0,
    unansweredCancels: 0,
    isResizing: false,
    unclaimed,
    isLeaving,
  } as const;
  const large = findLargeExits({ venue: 'main', exits: [exit], awaited: null, history: null });
  expect(large).toMatchObject([{ needsCancel }]);
});
