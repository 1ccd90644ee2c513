import * as fc from 'fast-check';
import { PartitionProgress } from '../../src/fill-bridge/assigned-partitions';

const SLICE = 7;

/** The consumer's next step, and for each message of the slice whether processing succeeds. */
const aStep = fc.record({
  action: fc.constantFrom(
    'read' as const,
    'read' as const,
    'read' as const,
    'retry' as const,
    'restart' as const,
  ),
  outcomes: fc.array(fc.boolean(), { minLength: SLICE, maxLength: SLICE }),
});

test('no pending message is ever skipped, and no member processes a message twice, with any failures and retries', async () => {
  await fc.assert(
    fc.property(
      fc.uniqueArray(fc.nat(200), { minLength: 1, maxLength: 60 }),
      fc.array(aStep, { maxLength: 60 }),
      (numbers, steps) => {
        const topic = numbers.toSorted((a, b) => a - b).map((number) => ({ offset: String(number) }));
        const done = new Set<string>();
        let doneByThisMember = new Set<string>();
        let progress = new PartitionProgress();
        let position = 0;
        let committed = 0;

        const read = (outcomes: readonly boolean[]): void => {
          const slice = topic.slice(position, position + SLICE);
          if (slice[0] === undefined) return;
          progress.startAt(slice[0].offset);
          const offsets = slice.map(({ offset }) => offset);
          const doneBefore = offsets.filter((offset) => progress.isDone(offset));
          expect(doneBefore).toEqual(offsets.filter((offset) => doneByThisMember.has(offset)));
          const doneNow = new Set(doneBefore);
          slice.forEach(({ offset }, index) => {
            if (outcomes[index] === true) doneNow.add(offset);
          });
          for (const offset of doneNow) {
            done.add(offset);
            doneByThisMember.add(offset);
          }
          progress.record(slice, doneNow);
          position += slice.length;
          const { firstPending } = progress;
          committed =
            firstPending === undefined ? position : topic.findIndex(({ offset }) => offset === firstPending);
          expect(topic.slice(0, committed).filter(({ offset }) => !done.has(offset))).toEqual([]);
        };

        const retry = (): void => {
          const { firstPending } = progress;
          if (firstPending !== undefined) position = topic.findIndex(({ offset }) => offset === firstPending);
        };

        for (const { action, outcomes } of steps) {
          if (action === 'read') read(outcomes);
          else if (action === 'retry') retry();
          else {
            progress = new PartitionProgress();
            doneByThisMember = new Set();
            position = committed;
          }
        }
        // Once nothing fails any more, a retry and reading to the end complete everything.
        retry();
        while (position < topic.length) read(Array<boolean>(SLICE).fill(true));
        expect([done.size, committed, progress.firstPending]).toEqual([
          topic.length,
          topic.length,
          undefined,
        ]);
      },
    ),
    { numRuns: 3_000 },
  );
});
