import { Lifecycle } from '../../src/platform/lifecycle';
import { silentLogger } from '../../src/platform/logger';
import { createMetrics } from '../../src/platform/metrics';
import { startTask } from '../../src/services/tasks/start-task';
import { TASKS, type TaskName } from '../../src/services/tasks/task-list';
import { startWorkWatch } from '../../src/services/tasks/work-watch';

// Jest's clock doesn't reach this module by itself.
jest.mock('node:timers/promises', () => ({
  setTimeout: (ms: number, _: unknown, { signal }: { signal: AbortSignal }) =>
    new Promise((resolve) => {
      signal.onabort = resolve;
      if (signal.aborted) resolve(undefined);
      else setTimeout(resolve, ms);
    }),
}));
beforeEach(() => jest.useFakeTimers());
afterEach(() => jest.useRealTimers());

/** Starts a task, and lets it come to rest. */
async function setup(name: TaskName = 'cancels') {
  const logger = silentLogger();
  const lifecycle = new Lifecycle(logger);
  const findDue = jest.fn((): Promise<readonly string[]> => Promise.resolve([]));
  const run = jest.fn(() => Promise.resolve());
  const watch = startWorkWatch(lifecycle, logger, findDue);
  const { hurry } = startTask(lifecycle, { logger, metrics: createMetrics(), watch }, name, run);
  const turnsIn = async (ms: number): Promise<number> => {
    run.mockClear();
    await jest.advanceTimersByTimeAsync(ms);
    return run.mock.calls.length;
  };
  await turnsIn(3_000);
  return { lifecycle, findDue, run, turnsIn, hurry, watch };
}

const AWAITED = Object.entries(TASKS).flatMap(([name, { awaits = [] }]) =>
  awaits.map((work, index) => [name as TaskName, index, work] as const),
);

test.each(AWAITED)('%s begins within its own pause when its condition %i is true', async (name, _, work) => {
  const { findDue, turnsIn } = await setup(name);
  for (let phaseMs = 0; phaseMs < 100; phaseMs += 7) {
    findDue.mockResolvedValue([work]);
    expect(await turnsIn(TASKS[name].pauseMs)).toBeGreaterThan(0);
    findDue.mockResolvedValue([]);
    await turnsIn(4_000 + phaseMs);
    expect(await turnsIn(2_500)).toBe(0);
  }
});

test('a task that is hurried skips one pause, unless it rests', async () => {
  const { findDue, turnsIn, hurry } = await setup('closes');
  hurry();
  expect(await turnsIn(500)).toBe(0);
  findDue.mockResolvedValue(TASKS.closes.awaits!);
  await turnsIn(500);
  hurry();
  expect([await turnsIn(0), await turnsIn(99), await turnsIn(1)]).toEqual([1, 0, 1]);
});

describe('a task without work', () => {
  test('takes a turn every ten seconds, whatever the others have to do', async () => {
    const { findDue, turnsIn } = await setup();
    findDue.mockResolvedValue(TASKS.group_wakes.awaits!);
    expect(await turnsIn(60_000)).toBe(6);
  });

  test.each([
    ['fails', () => Promise.reject(new Error('no answer'))],
    ['hangs', () => new Promise<never>(() => undefined)],
  ])('keeps its own pace while the question %s', async (_, answer) => {
    const { findDue, turnsIn } = await setup();
    findDue.mockImplementation(answer);
    expect(await turnsIn(2_000)).toBe(10);
  });

  test.each(['group_wakes', 'cancels'] as const)(
    '%s begins its own pause after the last answer, if the next one is slow',
    async (name) => {
      const { findDue, turnsIn } = await setup(name);
      findDue.mockClear();
      while (findDue.mock.calls.length === 0) await turnsIn(1);
      findDue.mockImplementation(() => new Promise<never>(() => undefined));
      expect([await turnsIn(TASKS[name].pauseMs - 1), await turnsIn(1)]).toEqual([0, 1]);
    },
  );

  test('takes that turn at another time than the others, so that one connection is enough', async () => {
    const { watch, turnsIn } = await setup();
    const rests = [1, 2, 3].map(() =>
      watch.rest({ awaits: [], ...TASKS.cancels }, new AbortController().signal).then(() => Date.now()),
    );
    await turnsIn(11_000);
    expect(new Set(await Promise.all(rests)).size).toBe(3);
  });

  test('repeats a turn that has failed', async () => {
    const { run, turnsIn } = await setup();
    run.mockRejectedValue(new Error('no answer'));
    await turnsIn(10_000);
    expect(await turnsIn(2_000)).toBe(10);
  });

  test('stops with its process, without another turn', async () => {
    const { lifecycle, run } = await setup();
    await lifecycle.stop();
    expect(run).not.toHaveBeenCalled();
  });
});
