import { PartitionProgress } from '../../src/fill-bridge/assigned-partitions';

const messages = (...offsets: string[]) => offsets.map((offset) => ({ offset }));

describe('the progress of a partition', () => {
  test('stops at the first pending message until that is done', () => {
    const progress = new PartitionProgress();
    progress.record(messages('5', '6', '9'), new Set(['5', '9']));
    expect(progress.firstPending).toBe('6');
    progress.record(messages('12'), new Set(['12']));
    expect(progress.firstPending).toBe('6');
    progress.record(messages('6', '9'), new Set(['6', '9']));
    expect(progress.firstPending).toBeUndefined();
  });

  test('gives up a pending message only if its offset was read again without it', () => {
    const progress = new PartitionProgress();
    progress.record(messages('5', '6', '7', '12'), new Set());
    expect(progress.dropRemoved('13', '20', [])).toEqual([]);
    expect(progress.dropRemoved('5', '7', messages('6'))).toEqual(['5', '7']);
    progress.record(messages('6'), new Set(['6']));
    expect(progress.firstPending).toBe('12');
  });

  test('compares offsets as numbers, even beyond 2^53', () => {
    const progress = new PartitionProgress();
    progress.record(messages('9007199254740992', '9007199254740993'), new Set(['9007199254740993']));
    expect(progress.isDone('9007199254740993')).toBe(true);
    progress.record(messages('9007199254740994'), new Set());
    expect([progress.firstPending, progress.readAhead]).toEqual(['9007199254740992', 2]);
  });

  test('remembers what was done after a pending message, and nothing else is done', () => {
    const progress = new PartitionProgress();
    progress.record(messages('2', '3', '10'), new Set(['3']));
    expect(['1', '2', '3', '10', '11'].map((offset) => progress.isDone(offset))).toEqual([
      false,
      false,
      true,
      false,
      false,
    ]);
    expect(progress.readAhead).toBe(8);
  });

  test('remembers what lies between two pending messages until it has been read again', () => {
    const progress = new PartitionProgress();
    progress.record(messages('1', '2', '3', '4'), new Set(['2', '4']));
    progress.record(messages('1'), new Set(['1']));
    progress.startAt('2');
    expect([progress.isDone('2'), progress.firstPending]).toEqual([true, '3']);
    progress.record(messages('2', '3'), new Set(['2', '3']));
    expect([progress.isDone('4'), progress.firstPending]).toEqual([true, undefined]);
    progress.record(messages('4', '5'), new Set(['4', '5']));
    expect(progress.isDone('4')).toBe(false);
  });

  test('is reset if reading restarts before everything that is known', () => {
    const progress = new PartitionProgress();
    progress.record(messages('700', '701'), new Set(['701']));
    progress.startAt('700');
    expect(progress.isDone('701')).toBe(true);
    // The topic was deleted and created again, so these are different messages.
    progress.startAt('0');
    expect([progress.isDone('701'), progress.firstPending]).toEqual([false, undefined]);
    progress.record(messages('0', '701'), new Set(['0']));
    expect(progress.firstPending).toBe('701');
  });
});
