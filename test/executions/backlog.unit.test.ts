import {
  backlogPauseMs,
  MAX_BACKLOG_WAIT_MS,
  unreadForMs,
  unreadLooks,
  withoutStuckOrders,
  type TopicLook,
} from '../../src/domain/backlog';

/** Returns the time of the oldest unread look after each one. A look is the committed offset and the end of a partition. */
function oldestAfter(...looks: [number, number][]): (number | undefined)[] {
  let unread: TopicLook[] = [];
  return looks.map(([committed, end], atMs) => {
    const partitions = [{ partition: 0, committed: BigInt(committed), lag: BigInt(end - committed) }];
    unread = unreadLooks(unread, { atMs, partitions });
    return unread[0]?.atMs;
  });
}

test('a consumer that keeps up has no old messages, although it always has some', () => {
  expect(oldestAfter([0, 5], [5, 9], [12, 20], [20, 20])).toEqual([0, 1, 2, undefined]);
});

test('a backlog is as old as the first look whose messages are not all read', () => {
  expect(oldestAfter([0, 0], [0, 100], [40, 200], [100, 300], [300, 300])).toEqual([
    undefined,
    1,
    1,
    2,
    undefined,
  ]);
});

test('a backlog ends if its topic is created again and is empty', () => {
  expect(oldestAfter([40, 100], [0, 0])).toEqual([0, undefined]);
});

test('a topic that was fully read is not behind as soon as its offsets are set back', () => {
  const looks = [
    { atMs: 0, partitions: [{ partition: 0, committed: 100n, lag: 0n }] },
    { atMs: 1, partitions: [{ partition: 0, committed: 40n, lag: 60n }] },
  ];
  expect(unreadForMs(looks, 1)).toBe(0);
});

test('the wait for an answer in the backlog has one pause, and ends', () => {
  const lateMs = [0, 2_000, 4_000, 100_000, MAX_BACKLOG_WAIT_MS];
  expect(lateMs.map(backlogPauseMs)).toEqual([30_000, 30_000, 30_000, 30_000, undefined]);
});

test.each([
  ['is idle', [0n, 0n, 0n], 0n, false],
  ['has one stuck partition', [5n, 0n, 0n], 0n, false],
  ['is busy and being read', [5n, 5n, 5n], 5n, false],
  ['has mostly old messages', [5n, 5n, 0n], 4n, true],
])('the heartbeat judges a topic that %s', (_, lags, read, isBehind) => {
  const looks = [0n, read].map((committed) => ({
    atMs: 0,
    partitions: lags.map((lag, partition) => ({ partition, committed, lag })),
  }));
  expect(unreadForMs(looks, 0) > 0).toBe(isBehind);
});

/** A look is its second, the committed offset and the end of the only partition. */
test.each([
  [
    'keeps up',
    [
      [0, 0, 5],
      [1, 5, 9],
    ],
    0,
  ],
  [
    'is two looks behind',
    [
      [0, 0, 5],
      [1, 2, 9],
      [2, 5, 14],
      [3, 6, 20],
    ],
    2_000,
  ],
  [
    'was frozen between two looks',
    [
      [0, 5, 5],
      [20, 5, 900],
    ],
    19_000,
  ],
  [
    'was frozen while nothing came',
    [
      [0, 5, 5],
      [20, 5, 5],
    ],
    0,
  ],
  ['starts with a backlog', [[0, 5, 900]], Infinity],
] as const)('the delay of a consumer that %s', (_, seen, delayMs) => {
  const looks = seen.map(([second, committed, end]) => ({
    atMs: second * 1_000,
    partitions: [{ partition: 0, committed: BigInt(committed), lag: BigInt(end - committed) }],
  }));
  expect(unreadForMs(looks, 1_000)).toBe(delayMs);
});

test.each([
  [9, 1n],
  [10, 50n],
])('beside stuck orders of %i accounts, %i messages count as unread', (length, lag) => {
  const bypass = { end: 149n, accountIds: Array.from({ length }, (_, index) => String(index)) };
  const [seen] = withoutStuckOrders([{ partition: 0, committed: 100n, lag: 50n }], new Map([[0, bypass]]));
  expect(seen?.lag).toBe(lag);
});
