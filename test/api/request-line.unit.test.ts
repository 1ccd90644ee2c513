import { setImmediate as nextTurn } from 'node:timers/promises';
import { RequestLine } from '../../src/http/request-line';
import { batched } from '../../src/platform/limiter';

afterEach(() => jest.restoreAllMocks());

function setup(requests: number) {
  const clock = jest.spyOn(performance, 'now').mockReturnValue(0);
  const line = new RequestLine();
  const begun: number[] = [];
  for (let request = 0; request < requests; request += 1) line.enter(() => begun.push(request));
  return { clock, line, begun };
}

test('a burst of requests begins a few in each turn, the oldest first', async () => {
  const { begun } = setup(20);
  const counts = [];
  for (let turn = 0; turn < 3; turn += 1) counts.push(await nextTurn().then(() => begun.length));
  expect(counts).toEqual([8, 16, 20]);
  expect(begun).toEqual([...Array(20).keys()]);
});

test('requests wait while connections are accepted, but a flood of those does not stop them', async () => {
  const { clock, line, begun } = setup(20);
  const counts = [];
  for (const nowMs of [0, 99, 100, 150, 200]) {
    clock.mockReturnValue(nowMs);
    line.noteConnection();
    counts.push(await nextTurn().then(() => begun.length));
  }
  await nextTurn();
  expect([...counts, begun.length]).toEqual([0, 0, 8, 8, 16, 20]);
});

test('waiting lookups share a read of limited size, and a failed read fails only its own', async () => {
  const reads: number[][] = [];
  const double = batched(async (items) => {
    reads.push([...items]);
    await nextTurn();
    if (items.includes(4)) throw new Error('lost');
    return items.map((item) => 2 * item);
  }, 3);
  const results = await Promise.all([1, 2, 3, 4, 5, 6, 7].map((item) => double(item).catch(() => 'failed')));
  expect(results).toEqual([2, 4, 6, 'failed', 'failed', 'failed', 14]);
  expect(await double(8)).toBe(16);
  expect(reads).toEqual([[1, 2, 3], [4, 5, 6], [7], [8]]);
});
