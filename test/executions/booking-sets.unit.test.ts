import { nextSetLength } from '../../src/domain/booking-sets';
import type { Execution } from '../../src/domain/execution';
import { anExecutionOf, anOrderCommand } from '../support/orders';

function aBooking(clientOrderId: string, change: Partial<Execution> = {}, length = 1) {
  const order = anOrderCommand({ clientOrderId });
  return { clientOrderId, executions: Array.from({ length }, () => anExecutionOf(order, 'FILL', change)) };
}

const [a, b] = [aBooking('a', { executionId: 'E1' }), aBooking('b')];

test.each([
  ['is empty if nothing waits', [], 0],
  ['takes fills and other reports', [a, aBooking('c', { type: 'CANCELLED' }), b], 3],
  ['ends before the same order', [a, b, aBooking('a'), aBooking('c')], 2],
  ['ends before the same execution', [a, b, aBooking('c', { executionId: 'E1' })], 2],
  ['ends before a bust', [a, b, aBooking('c', { type: 'BUST' })], 2],
  ['ends before parked executions', [a, { ...b, includeParked: true }], 1],
  ['ends after a correction', [aBooking('c', { type: 'CORRECT' }), a], 1],
  ['has at most 500 executions', [a, aBooking('c', {}, 499), b], 2],
  ['takes a larger booking alone', [aBooking('c', {}, 501), a], 1],
  ['has at most 50 orders', Array.from({ length: 51 }, (_, index) => aBooking(String(index))), 50],
])('a set of bookings %s', (_, waiting, length) => {
  expect(nextSetLength(waiting)).toBe(length);
});
