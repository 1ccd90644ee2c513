import type { OrderTimes } from '../../src/domain/order-steps';

/** The parts of a filled order's life, in their sequence, with their usual milliseconds. */
export const LEGS = {
  accept: 10,
  publish: 10,
  read: 10,
  send: 10,
  answer: 10,
  bookAnswer: 10,
  work: 10,
  bookFill: 10,
};

export type Leg = keyof typeof LEGS;

/** The time, so many milliseconds after the order's request. */
export const at = (ms: number): string => new Date(Date.parse('2026-03-14T09:26:00Z') + ms).toISOString();

/** What is stored about an order that is acknowledged and filled. */
export function timesOf(change: Partial<Record<Leg, number>> = {}, venueAheadMs = 0): OrderTimes {
  const legs = Object.entries({ ...LEGS, ...change });
  const endOf = (leg: Leg, aheadMs = 0): string =>
    at(
      legs.slice(0, legs.findIndex(([name]) => name === leg) + 1).reduce((sum, [, ms]) => sum + ms, aheadMs),
    );
  const order = { command: 'NEW_ORDER', attempt: 1 };
  const reports = [
    ['NEW', 'answer', 'bookAnswer'],
    ['FILL', 'work', 'bookFill'],
  ] as const;
  return {
    receivedAt: at(0),
    events: [
      { type: 'ACCEPTED', recordedAt: endOf('accept'), detail: {} },
      ...reports.map(([type, made, booked]) => ({
        type,
        recordedAt: endOf(booked),
        detail: { executionId: 'E', executedAt: endOf(made, venueAheadMs) },
      })),
    ],
    publications: [{ ...order, publishedAt: endOf('publish') }],
    journal: {
      commands: [{ ...order, storedAt: endOf('read'), calledAt: endOf('send'), isUnsent: false }],
      reports: reports.map(([type, made]) => ({ type, executionId: 'E', storedAt: endOf(made) })),
    },
  };
}
