import type { SlotPermit } from '@temporalio/worker';
import { TaskSlots } from '../../src/temporal/task-slots';

const TIMEOUT_MS = 5_000;

afterEach(() => {
  jest.restoreAllMocks();
});

function setup() {
  let nowMs = 0;
  jest.spyOn(performance, 'now').mockImplementation(() => nowMs);
  const slots = new TaskSlots(24, TIMEOUT_MS);
  /** Takes every slot that a queue's pollers can get now. */
  const takeAll = async (isSticky: boolean): Promise<SlotPermit[]> => {
    const stopping = new AbortController();
    const wanted = Array.from({ length: 30 }, () => slots.reserveSlot({ isSticky }, stopping.signal));
    stopping.abort();
    return (await Promise.allSettled(wanted)).flatMap((each) =>
      each.status === 'fulfilled' ? [each.value] : [],
    );
  };
  const finish = (permits: readonly SlotPermit[], afterMs: number): number => {
    for (const permit of permits) slots.markSlotUsed({ permit });
    nowMs += afterMs;
    for (const permit of permits) slots.releaseSlot({ permit });
    return permits.length;
  };
  return { slots, takeAll, finish };
}

test('a worker takes fewer cold tasks after timeouts, and more again while they end in time', async () => {
  const { slots, takeAll, finish } = setup();
  const taken = [finish(await takeAll(false), TIMEOUT_MS + 1)];
  expect(slots.hasTimedOut(1_000)).toBe(true);
  expect(finish(await takeAll(true), 10)).toBe(24);
  for (let round = 0; round < 6; round += 1) taken.push(finish(await takeAll(false), 500));
  expect(taken).toEqual([24, 2, 4, 8, 16, 24, 24]);
  expect(slots.hasTimedOut(1_000)).toBe(false);
});

test('a poller gets the next free slot, and a long poll without a task is no timeout', async () => {
  const { slots, takeAll, finish } = setup();
  const [permit] = await takeAll(true);
  const waiting = slots.reserveSlot({ isSticky: false }, new AbortController().signal);
  finish([], 60_000);
  slots.releaseSlot({ permit: permit! });
  expect(await waiting).toEqual({ isCold: true });
  expect([slots.tryReserveSlot(), slots.hasTimedOut(1_000)]).toEqual([null, false]);
});
