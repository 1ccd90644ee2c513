import { describeWait, fillWaits, lengthOf } from './fill-waits';

/** Faults last from second 10 to 30, and from 50 to 60. */
const LOG = Object.entries({
  10: 'crash Kafka (3000 ms)',
  12: 'kill the adapter (3000 ms)',
  20: 'crash Kafka: over',
  30: 'kill the adapter: over',
  50: 'crash Temporal (3000 ms)',
  60: 'crash Temporal: over',
}).map(([second, text]) => ({
  what: 'fault' as const,
  at: new Date(Number(second) * 1_000).toISOString(),
  text,
}));

function waitsOf(traded: number | undefined, published: number, booked: number) {
  const report = { accountId: 'a', clientOrderId: 'o', source: 'V', type: 'FILL', executionId: 'T1' };
  const publishedMs = new Map([published, 99].map((second) => [{ ...report }, second * 1_000]));
  const fills = [{ id: 'V T1', order: 'a/o', bookedMs: String(booked * 1_000) }];
  return fillWaits(
    { fills, executions: [...publishedMs.keys()], publishedMs },
    () => (traded === undefined ? undefined : traded * 1_000),
    LOG,
  );
}

test.each([
  ['from the end of overlapping faults', 9, 31, 34, [4_000]],
  ['between two faults', 11, 31, 61, [20_000]],
  ['from the trade after the last fault', 70, 71, 90, [20_000]],
  ['from the first publication if the report may have been lost', undefined, 80, 82, [2_000]],
  ['not at all during a fault', 11, 21, 29, []],
])('the wait of a fill counts %s', (_, traded, published, booked, expected) => {
  expect(waitsOf(traded, published, booked).map(lengthOf)).toEqual(expected);
});

test('a wait is divided among adapter, fill-bridge and workflow', () => {
  expect(describeWait(waitsOf(55, 62, 80)[0]!, 67_000)).toBe(
    'T1 waited 20.0 s from 1970-01-01T00:01:00.000Z: 2.0 s for the adapter, 5.0 s for fill-bridge, 13.0 s in its workflow',
  );
  expect(describeWait(waitsOf(51, 52, 80)[0]!, 53_000)).toContain(
    '0.0 s for the adapter, 0.0 s for fill-bridge, 20.0 s in its workflow',
  );
});
