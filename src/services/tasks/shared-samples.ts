import { randomUUID } from 'node:crypto';
import type { Gauge } from 'prom-client';
import {
  findMeasurements,
  storeMeasurements,
  type GaugeValues,
  type Measurements,
  type StoredMeasurements,
} from '../../db/operators/measurements';
import type { Queryable } from '../../db/pool';
import type { Logger } from '../../platform/logger';
import type { Sample, SamplerRound } from '../../platform/sampler';

/** A sample whose values depend only on PostgreSQL, so they are the same in every process. `take` returns those of each gauge. */
export type SharedSample = readonly [
  name: string,
  gauges: readonly Gauge[],
  take: () => Promise<(number | GaugeValues)[]>,
];

/** The share of an interval that another process gets to store its next result. */
const GRACE_SHARE = 0.1;

/**
 * Lets a sampler export the values that another process has stored within the interval. It takes the missing samples itself, and all of
 * them in its first round. Nothing is claimed, so nobody waits for a process that hangs.
 */
export function shareSamples(
  queryable: Queryable,
  samples: readonly SharedSample[],
  intervalMs: number,
  logger: Logger,
): { readonly samples: Sample[]; readonly round: SamplerRound } {
  const processId = randomUUID();
  let isFirst = true;
  let found: StoredMeasurements | undefined;
  let taken: Measurements = {};
  const warn = (error: unknown): undefined => {
    logger.warn({ err: error }, 'could not share measurements with the other processes');
  };
  const takeOrCopy = async ([name, gauges, take]: SharedSample): Promise<void> => {
    const stored = found?.samples[name];
    const values =
      stored ?? (await take()).map((each): GaugeValues => (typeof each === 'number' ? [[{}, each]] : each));
    if (stored === undefined) taken[name] = values;
    show(gauges, values);
  };
  return {
    samples: samples.map((sample) => ({
      name: sample[0],
      take: () => takeOrCopy(sample),
      forget: () => {
        show(sample[1], []);
      },
    })),
    round: async (takeAll) => {
      found = isFirst ? undefined : await findMeasurements(queryable, processId, intervalMs).catch(warn);
      isFirst = false;
      taken = {};
      await takeAll();
      if (found !== undefined) return intervalMs * (1 + GRACE_SHARE) - found.ageMs;
      if (Object.keys(taken).length > 0) await storeMeasurements(queryable, processId, taken).catch(warn);
      return intervalMs;
    },
  };
}

function show(gauges: readonly Gauge[], values: readonly GaugeValues[]): void {
  for (const [index, gauge] of gauges.entries()) {
    gauge.reset();
    // The reset leaves a gauge without labels at 0.
    gauge.remove({});
    for (const [labels, value] of values[index] ?? []) gauge.set(labels, value);
  }
}
