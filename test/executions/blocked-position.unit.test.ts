import { blockedAfterMs } from '../../src/domain/blocked-position';

const setsOf = (...durations: number[]) => durations.map((tookMs) => ({ endedAtMs: 0, tookMs }));
const SLOW = setsOf(3_000, 3_000, 3_000);

test.each([
  ['no set', [], 0, 5_000, 1_000],
  ['quick sets', setsOf(5, 250, 250, 250), 0, 5_000, 1_000],
  ['two sets that have waited for a lock', setsOf(4_000, 5, 4_000), 0, 5_000, 1_000],
  ['slow sets', setsOf(5, 500, 900, 700), 0, 5_000, 2_000],
  ['very slow sets', SLOW, 29_999, 60_000, 2_300],
  ['slow sets long ago', SLOW, 30_000, 5_000, 1_000],
  ['slow sets and a short time for statements', SLOW, 0, 3_000, 1_380],
])('the wait for a lock after %s', (_, sets, nowMs, statementTimeoutMs, expected) => {
  expect(blockedAfterMs(sets, nowMs, statementTimeoutMs)).toBe(expected);
});
