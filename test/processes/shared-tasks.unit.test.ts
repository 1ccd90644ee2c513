import { Pool } from 'pg';
import { judgeLevels } from '../../src/db/margin/levels';
import { Lifecycle } from '../../src/platform/lifecycle';
import { silentLogger } from '../../src/platform/logger';
import { createMetrics } from '../../src/platform/metrics';
import { createMarginTurns } from '../../src/services/tasks/margin';
import { claimOrAssume, type ClaimTurn } from '../../src/services/tasks/shared-turns';
import { startTask } from '../../src/services/tasks/start-task';
import type { TaskParts } from '../../src/services/tasks/task';
import { TASKS, type TaskName } from '../../src/services/tasks/task-list';

// Jest's clock doesn't reach this module by itself.
jest.mock('node:timers/promises', () => ({
  setTimeout: (ms: number) => new Promise((resolve) => setTimeout(resolve, ms)),
}));
jest.mock('../../src/db/margin/levels', () => ({ PAGE_ACCOUNTS: 1, judgeLevels: jest.fn() }));
beforeEach(() => jest.useFakeTimers({ now: 0 }));
afterEach(() => jest.useRealTimers());

const hang = () => new Promise<never>(() => undefined);
const takes = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));
const fail = () => Promise.reject(new Error('no answer'));

/** Starts three processes, of which the first gets the turns. */
async function startProcesses(start: (lifecycle: Lifecycle, parts: TaskParts, index: number) => unknown) {
  let claimed = -1;
  const claim: ClaimTurn = (_, intervalMs) => {
    const interval = Math.floor(Date.now() / intervalMs);
    const isOurs = interval > claimed;
    claimed = interval;
    return Promise.resolve({ isOurs, remainingMs: intervalMs - (Date.now() % intervalMs) });
  };
  const logger = silentLogger();
  const processes = [1, 2, 3].map(() => ({ claim: jest.fn(claim), metrics: createMetrics() }));
  for (const [index, each] of processes.entries()) {
    start(new Lifecycle(logger), { ...each, logger, claimTurn: claimOrAssume(each.claim, logger) }, index);
    await jest.advanceTimersByTimeAsync(2_100);
  }
  return processes;
}

async function setup(name: TaskName = 'group_markets') {
  const runs = [1, 2, 3].map(() => jest.fn((): Promise<unknown> => Promise.resolve()));
  const processes = await startProcesses((lifecycle, parts, index) =>
    startTask(lifecycle, parts, name, runs[index]!),
  );
  const turnsIn = async (seconds: number): Promise<number[]> => {
    for (const run of runs) run.mockClear();
    await jest.advanceTimersByTimeAsync(seconds * 1_000);
    return runs.map(({ mock }) => mock.calls.length);
  };
  const areAlive = () =>
    Promise.all(
      processes.map(
        async ({ metrics }) =>
          (await metrics.sampleTimestampSeconds.get()).values[0]!.value > Date.now() / 1_000 - 2,
      ),
    );
  return { runs, processes, turnsIn, areAlive };
}

describe('a shared task', () => {
  test('runs at the start of each process, then once in its interval, and is alive in all of them', async () => {
    const { runs, turnsIn, areAlive } = await setup();
    expect(runs[2]).toHaveBeenCalledTimes(1);
    expect(await turnsIn(9)).toEqual([10, 0, 0]);
    expect(await areAlive()).toEqual([true, true, true]);
  });

  test.each([
    ['hangs', hang, 1],
    ['fails', fail, 9],
    ['finds work for all', () => Promise.resolve(true), 9],
  ])('that %s in one process runs in another from the same interval on', async (_, run, own) => {
    const { runs, turnsIn } = await setup();
    runs[0]!.mockImplementation(run);
    expect(await turnsIn(9)).toEqual([own, 10, 0]);
  });

  test.each([
    ['hangs', hang],
    ['fails', fail],
  ])('that %s everywhere is alive nowhere', async (_, outcome) => {
    const { runs, turnsIn, areAlive } = await setup();
    for (const run of runs) run.mockImplementation(outcome);
    await turnsIn(5);
    expect(await areAlive()).toEqual([false, false, false]);
  });

  test.each([
    ['hangs', hang],
    ['fails', fail],
  ])('runs in each process while the claim %s', async (_, answer) => {
    const { processes, turnsIn } = await setup();
    for (const { claim } of processes) claim.mockImplementation(answer);
    expect(await turnsIn(3)).not.toContain(0);
  });

  test.each([
    ['during its run', (run: jest.Mock) => run.mockImplementation(hang)],
    ['during its run, and thaws', (run: jest.Mock) => run.mockImplementationOnce(() => takes(1_850))],
  ])('waits no longer than its pause if a process freezes %s', async (_, freeze) => {
    const { runs, turnsIn } = await setup();
    const times: number[] = [];
    for (const run of runs) run.mockImplementation(() => Promise.resolve(times.push(Date.now())));
    await turnsIn(2);
    freeze(runs[0]!);
    await turnsIn(6);
    const gaps = times.map((time, index) => (times[index + 1] ?? Date.now()) - time);
    expect(Math.max(...gaps)).toBeLessThanOrEqual(TASKS.group_markets.pauseMs);
  });

  test.each([200, 800, 2_000])(
    'that takes %i ms runs at most twice in an interval, and pauses in each process',
    async (workMs) => {
      const { runs, turnsIn } = await setup();
      for (const run of runs) run.mockImplementation(() => takes(workMs));
      const turns = await turnsIn(18);
      expect(turns.reduce((sum, each) => sum + each)).toBeLessThanOrEqual(40);
      expect(Math.max(...turns)).toBeLessThanOrEqual(Math.ceil(18_000 / (workMs + Math.min(workMs, 1_000))));
    },
  );
});

test('any other task runs in each process', async () => {
  const { turnsIn } = await setup('quote_minutes');
  expect(await turnsIn(10)).toEqual([10, 10, 10]);
});

test.each([
  ['has stored prices', () => Promise.resolve(true), [10, 0, 10]],
  ['could not read them', fail, [10, 0, 10]],
  ['found none due', () => Promise.resolve(false), [10, 0, 0]],
])(
  'margin levels are judged once a second, and after a sample with news: the last process %s',
  async (_, sample, turns) => {
    const judge = jest.mocked(judgeLevels).mockResolvedValue(false);
    const pools = [new Pool(), new Pool(), new Pool()];
    await startProcesses((lifecycle, parts, index) => {
      const { prices, levels } = createMarginTurns(
        parts,
        pools[index]!,
        index === 2 ? sample : () => Promise.resolve(false),
      );
      startTask(lifecycle, parts, 'margin_prices', prices);
      startTask(lifecycle, parts, 'margin_levels', levels);
    });
    judge.mockClear();
    await jest.advanceTimersByTimeAsync(10_000);
    expect(pools.map((pool) => judge.mock.calls.filter(([used]) => used === pool).length)).toEqual(turns);
  },
);
