import { checkAgainIfBusy } from '../../src/platform/busy-process';

afterEach(() => jest.restoreAllMocks());

test.each([
  ['a silent server is checked once', ['silent', 'good'], 1, false],
  ['a success counts, however busy the process was', ['good', 'busy'], 1, false],
  ['a failure of a busy process is checked again', ['busy', 'good'], 2, false],
  ['a failure stands once the process has had time', ['busy', 'silent', 'good'], 2, false],
  ['the third failure of a busy process is doubtful', ['busy', 'busy', 'busy', 'good'], 3, true],
])('%s', async (_, runs, count, isDoubtful) => {
  const clock = { now: 0, idle: 0, active: 0, utilization: 0 };
  jest.spyOn(performance, 'now').mockImplementation(() => clock.now);
  jest.spyOn(performance, 'eventLoopUtilization').mockReturnValue(clock);
  const waiting = [...runs];
  const factors: number[] = [];
  const check = (patience: number) => {
    factors.push(patience);
    const run = waiting.shift();
    clock.now += 3_000;
    if (run === 'silent') clock.idle += 2_900;
    return Promise.resolve(run);
  };
  const judged = await checkAgainIfBusy(check, (run) => run !== 'good', 1_000);
  expect(judged).toEqual({ result: runs[count - 1], isDoubtful });
  expect(waiting).toEqual(runs.slice(count));
  expect(factors).toEqual([1, 2, 4].slice(0, count));
});
