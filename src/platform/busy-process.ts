const MAX_RUNS = 3;

interface Judged<Result> {
  readonly result: Result;
  /** True if even the last run has failed while this process was busy. */
  readonly isDoubtful: boolean;
}

/**
 * Runs checks with time limits, and repeats them if they fail while this process is busy for over `maxBusyMs`. On a loaded machine,
 * its own work uses up those limits, and a sound server would get the blame.
 * @param check gets the factor for its time limits, which doubles with each run
 */
export async function checkAgainIfBusy<Result>(
  check: (patience: number) => Promise<Result>,
  hasFailed: (result: Result) => boolean,
  maxBusyMs: number,
): Promise<Judged<Result>> {
  for (let runs = 1; ; runs += 1) {
    const startedAtMs = busyMs();
    const result = await check(2 ** (runs - 1));
    const isDoubtful = hasFailed(result) && busyMs() - startedAtMs > maxBusyMs;
    if (!isDoubtful || runs === MAX_RUNS) return { result, isDoubtful };
  }
}

/** The time in which this process has run, or has waited for a processor. */
function busyMs(): number {
  return performance.now() - performance.eventLoopUtilization().idle;
}
