import { scheduleRetry } from '../../src/domain/retry-after';

test.each([
  ['soon, if no other one is expected', [-5_000, 0, 0], { waitMs: 125, bookedMs: 125 }],
  ['after the others, at the given pace', [10_000, 100, 0], { waitMs: 10_010, bookedMs: 10_010 }],
  [
    'after half a minute at least, if a minute is booked',
    [60_000, 0, 0],
    { waitMs: 30_000, bookedMs: 60_000 },
  ],
  ['after a minute at most', [60_000, 0, 1], { waitMs: 60_000, bookedMs: 60_000 }],
] as const)('a refused close comes back %s', (_, [bookedMs, perSecond, chance], retry) => {
  expect(scheduleRetry(bookedMs, perSecond, chance)).toEqual(retry);
});
