import { deadlinesOf } from '../../src/domain/deadlines';
import type { OrderRequest } from '../../src/domain/order';
import { anOrderCommand, DEADLINE_RULES } from '../support/orders';

const requestOf = (change: Partial<OrderRequest>): OrderRequest => anOrderCommand(change).request;

/** When a day order that arrives now must have ended. The trading day ends at 17:00 in New York. */
function dayOrderEnds(now: string): string | undefined {
  const rules = { ...DEADLINE_RULES, tradingDayMarginMs: 0 };
  return deadlinesOf(requestOf({ timeInForce: 'day' }), Date.parse(now), rules).expiresAt;
}

describe('the deadlines of an order', () => {
  const now = Date.parse('2026-03-14T09:26:53.000Z');

  test('follow from the time at which it arrives', () => {
    expect(deadlinesOf(requestOf({ timeInForce: 'gtc' }), now, DEADLINE_RULES)).toEqual({
      acceptBy: '2026-03-14T09:27:03.000Z',
      sendBy: '2026-03-14T09:27:13.000Z',
    });
  });

  test('end before a good-till-date order expires, which needs no timer', () => {
    const expireAt = '2026-03-14T09:27:00.5Z';
    expect(deadlinesOf(requestOf({ timeInForce: 'gtd', expireAt }), now, DEADLINE_RULES)).toEqual({
      acceptBy: '2026-03-14T09:27:03.000Z',
      sendBy: '2026-03-14T09:27:00.500Z',
    });
  });

  test.each([
    ['before the end of the day', '2026-01-14T21:59:59Z', '2026-01-14T22:00:00.000Z'],
    ['at the end of the day', '2026-01-14T22:00:00Z', '2026-01-15T22:00:00.000Z'],
    ['in summer', '2026-07-14T12:00:00Z', '2026-07-14T21:00:00.000Z'],
    ['before the clocks go forward at night', '2026-03-07T23:00:00Z', '2026-03-08T21:00:00.000Z'],
    ['before the clocks go back at night', '2026-10-31T22:00:00Z', '2026-11-01T22:00:00.000Z'],
  ])('contain the end of the trading day for an order %s', (_, arrival, end) => {
    expect(dayOrderEnds(arrival)).toBe(end);
  });
});
