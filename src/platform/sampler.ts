import type { Lifecycle } from './lifecycle';
import type { Logger } from './logger';
import type { Metrics } from './metrics';
import { repeat } from './repeat';

/** A set of gauges whose values have to be queried, because no event changes them. */
export interface Sample {
  /** The `sample` label of the sampler's own metrics. */
  readonly name: string;
  /** Queries the values and sets the gauges. Must have its own time limit, and reject if it fails. */
  readonly take: (stopping: AbortSignal) => Promise<void>;
  /** Removes the gauges, because their values are too old. */
  readonly forget: () => void;
}

/** Wraps one round of all samples, and returns the pause after it. It must not reject. */
export type SamplerRound = (takeAll: () => Promise<void>) => Promise<number>;

/** The gauges of a failing sample are removed after this many intervals. A single failure leaves no gap in a graph. */
const MAX_AGE_INTERVALS = 4;

/**
 * Takes all samples one after the other, waits for `intervalMs`, and repeats. A sample that fails is counted and
 * logged, and the others continue. The process's end waits for the sample in progress.
 */
export function startSampler(
  { lifecycle, metrics, logger }: { lifecycle: Lifecycle; metrics: Metrics; logger: Logger },
  samples: readonly Sample[],
  intervalMs: number,
  round: SamplerRound = (takeAll) => takeAll().then(() => intervalMs),
): void {
  const takers = samples.map((sample) => track(sample, intervalMs * MAX_AGE_INTERVALS, metrics, logger));
  let pauseMs = intervalMs;
  const takeRound = async (signal: AbortSignal): Promise<void> => {
    pauseMs = await round(async () => {
      for (const take of takers) if (!signal.aborted) await take(signal);
    });
  };
  lifecycle.started('sampler', repeat(takeRound, () => pauseMs).stop);
}

/** Returns a function that takes the sample and updates the sampler's metrics. It never rejects. */
function track(sample: Sample, maxAgeMs: number, metrics: Metrics, logger: Logger): Sample['take'] {
  const { name } = sample;
  let takenAtMs = performance.now();
  metrics.sampleTimestampSeconds.setToCurrentTime({ sample: name });
  return async (stopping) => {
    try {
      await sample.take(stopping);
      takenAtMs = performance.now();
      metrics.sampleTimestampSeconds.setToCurrentTime({ sample: name });
      metrics.samplesTaken.inc({ sample: name, outcome: 'taken' });
    } catch (error) {
      metrics.samplesTaken.inc({ sample: name, outcome: 'failed' });
      logger.warn({ err: error, sample: name }, 'a sample for the metrics could not be taken');
      if (performance.now() - takenAtMs > maxAgeMs) sample.forget();
    }
  };
}
