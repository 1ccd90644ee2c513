import { durationText, judgeWindow, type TopicRetention } from '../../src/domain/dedup-window';
import { aTopic, DAY_MS } from './dedup-rows';

const topic = (change: Partial<TopicRetention> = {}) => aTopic('executions', change);
const deadLetters = aTopic('executions.dlq');

function judge(windowDays: number, executions: TopicRetention, letters = deadLetters) {
  return judgeWindow({ windowMs: windowDays * DAY_MS, executions, deadLetters: letters });
}

describe('a dedup window', () => {
  test('as long as the retention of both topics together is safe', () => {
    expect(judge(14, topic())).toEqual({
      safe: true,
      reason: 'window 14 d, retention of executions 7 d, retention of executions.dlq 7 d',
    });
  });

  test('a millisecond shorter is not safe, and the reason contains all durations', () => {
    const verdict = judgeWindow({ windowMs: 14 * DAY_MS - 1, executions: topic(), deadLetters });
    expect(verdict).toMatchObject({ safe: false, code: 'TOO_SHORT' });
    for (const text of ['14 d', 'window 1209599999 ms', 'executions 7 d', 'executions.dlq 7 d']) {
      expect(verdict.reason).toContain(text);
    }
  });

  test('covers the segments, whose first message stays until the last one is old enough', () => {
    const executions = topic({ segmentMs: 7 * DAY_MS });
    expect(judge(14, executions)).toMatchObject({
      safe: false,
      code: 'TOO_SHORT',
      reason: expect.stringContaining('must be at least 21 d') as unknown,
    });
    expect(judge(21, executions)).toMatchObject({ safe: true });
  });

  test.each([
    ['UNLIMITED', { retentionMs: -1 }],
    ['SIZE_ONLY', { retentionMs: -1, retentionBytes: 1_000_000 }],
    ['COMPACTED', { deletesByTime: false }],
  ] as const)('is never safe if the retention is %s', (code, change) => {
    const verdict = judge(3_650, topic(change));
    expect(verdict).toMatchObject({ safe: false, code });
    for (const text of ['window 3650 d', 'executions unlimited', 'executions.dlq 7 d']) {
      expect(verdict.reason).toContain(text);
    }
  });

  test('is never safe if dead letters are kept forever', () => {
    const verdict = judge(3_650, topic(), aTopic('executions.dlq', { retentionMs: -1 }));
    expect(verdict).toMatchObject({ safe: false, code: 'UNLIMITED' });
    expect(verdict.reason).toContain('executions.dlq keeps messages forever');
  });

  test('is too short for the longest possible retention', () => {
    expect(judge(3_650, topic({ retentionMs: Number('9223372036854775807') }))).toMatchObject({
      safe: false,
    });
  });
});

test.each([
  [30 * DAY_MS, '30 d'],
  [36 * 3_600_000, '36 h'],
  [90 * 60_000, '90 min'],
  [1_500, '1500 ms'],
  [0, '0 ms'],
])('%d ms is formatted as %s', (ms, text) => {
  expect(durationText(ms)).toBe(text);
});
