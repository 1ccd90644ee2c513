import { isSurprising, isUnresolved } from '../../src/domain/attention';
import { hasFailedCancels, MAX_CANCEL_ATTEMPTS } from '../../src/domain/order-progress';

test.each([
  ['CANCELLED', { type: 'REPLACED' }, true],
  ['CANCELLED', { type: 'STATUS', orderStatus: 'LIVE' }, true],
  ['CANCELLED', { type: 'STATUS', orderStatus: 'CANCELLED' }, false],
  ['CANCELLED', { type: 'BUST' }, true],
  ['CANCELLED', { type: 'CORRECT' }, true],
  ['CANCELLED', { type: 'NEW' }, false],
  ['REJECTED', { type: 'NEW' }, true],
  ['REJECTED', { type: 'CANCEL_REJECTED' }, false],
] as const)('an order that is %s and gets %j needs attention: %s', (status, execution, expected) => {
  expect(isSurprising(status, execution)).toBe(expected);
});

test.each([
  'silent',
  'uncancellable',
  'cancel_unanswered',
  'fills_missing',
  'check_differs',
  'check_unknown',
])('an operator may end an open order if %s', (reason) => {
  expect(isUnresolved({ status: 'NEW', attention: [reason] })).toBe(true);
});

test.each([
  [1, MAX_CANCEL_ATTEMPTS - 1, false],
  [2, 0, true],
  [0, MAX_CANCEL_ATTEMPTS, true],
])(
  '%i rejected and %i unanswered cancels are left to an operator: %s',
  (cancelRejections, unansweredCancels, expected) => {
    expect(hasFailedCancels({ cancelRejections, unansweredCancels })).toBe(expected);
  },
);
