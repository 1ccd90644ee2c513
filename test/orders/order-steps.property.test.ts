import * as fc from 'fast-check';
import { EXECUTION_TYPES } from '../../src/domain/execution';
import { orderSteps, type OrderTimes, type Party } from '../../src/domain/order-steps';
import { at, LEGS, timesOf, type Leg } from './order-times';

const OPTIONS = { numRuns: 2_000, seed: 47 };

const time = fc.integer({ min: -5_000, max: 20_000 }).map(at);
const attempt = fc.integer({ min: 1, max: 2 });
const command = fc.constantFrom('NEW_ORDER', 'CANCEL', 'REPLACE');
const executionId = fc.constantFrom('a', 'b');
const reportType = fc.constantFrom(...EXECUTION_TYPES);
const laterEvent = fc.record({
  type: fc.oneof(reportType, fc.constantFrom('CANCEL_REQUESTED', 'REPLACE_REQUESTED', 'UNACKNOWLEDGED')),
  recordedAt: time,
  detail: fc.record({ attempt, executionId, executedAt: time }, { requiredKeys: [] }),
});

/** No clock agrees with another one, and anything may be missing. */
const anyTimes: fc.Arbitrary<OrderTimes> = fc.record({
  receivedAt: fc.option(time),
  events: fc
    .array(laterEvent)
    .map((later) => [{ type: 'ACCEPTED', recordedAt: at(0), detail: {} }, ...later]),
  publications: fc.array(fc.record({ command, attempt, publishedAt: time })),
  journal: fc.record({
    commands: fc.array(
      fc.record({ command, attempt, storedAt: time, calledAt: fc.option(time), isUnsent: fc.boolean() }),
    ),
    reports: fc.array(fc.record({ type: reportType, executionId, storedAt: time })),
  }),
});

test('whatever the clocks say, each step takes time, names somebody, and begins where the one before it ends', async () => {
  const law = fc.property(anyTimes, (times) => {
    let endMs = Math.min(Date.parse(times.receivedAt ?? at(0)), Date.parse(at(0)));
    for (const { startedAt, durationMs, parties } of orderSteps(times)) {
      expect([Date.parse(startedAt), durationMs > 0, parties.length > 0]).toEqual([endMs, true, true]);
      endMs += durationMs;
    }
  });
  await fc.assert(law, OPTIONS);
});

const OWNERS: Record<Leg, Party> = {
  ...{ accept: 'tekil', publish: 'tekil', read: 'adapter', send: 'adapter' },
  ...{ answer: 'venue', bookAnswer: 'tekil', work: 'venue', bookFill: 'tekil' },
};
const NAMES = Object.keys(LEGS) as Leg[];
const anyLegs = fc.record(Object.fromEntries(NAMES.map((leg) => [leg, fc.integer({ min: 1, max: 5_000 })])));

test('the steps cover the whole order, and each moment names its true party, whatever is missing', async () => {
  const law = fc.property(
    anyLegs,
    fc.boolean(),
    fc.boolean(),
    fc.integer({ min: -60_000, max: 60_000 }),
    (legs, hasJournal, isRecorded, offsetMs) => {
      // Without a journal, the venue's time is the only one there is.
      const full = timesOf(legs, hasJournal ? offsetMs : 0);
      const steps = orderSteps({
        ...full,
        publications: isRecorded ? full.publications : [],
        journal: hasJournal ? full.journal : { commands: [], reports: [] },
      });
      let endMs = 0;
      for (const leg of NAMES) {
        const [from, to] = [at(endMs), at((endMs += legs[leg]!))];
        const during = steps.filter(
          ({ startedAt, durationMs }) =>
            startedAt < to && Date.parse(startedAt) + durationMs > Date.parse(from),
        );
        expect(during.filter(({ parties }) => !parties.includes(OWNERS[leg]))).toEqual([]);
      }
      expect(steps.reduce((sum, { durationMs }) => sum + durationMs, 0)).toBe(endMs);
    },
  );
  await fc.assert(law, OPTIONS);
});
