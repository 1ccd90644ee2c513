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

/** A sample whose values depend only on PostgreSQL, so they are the same in every process. */
export interface SharedSample extends Pick<Sample, 'name' | 'take'> {
  readonly gauges: readonly Gauge[];
}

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
  const takeOrCopy = async ({ name, gauges, take }: SharedSample): Promise<void> => {
    const stored = found?.samples[name];
    if (stored === undefined) {
      await take();
      taken[name] = await Promise.all(gauges.map(valuesOf));
    } else show(gauges, stored);
  };
  return {
    samples: samples.map((sample) => ({
      name: sample.name,
      take: () => takeOrCopy(sample),
      forget: () => {
        show(sample.gauges, []);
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

async function valuesOf(gauge: Gauge): Promise<GaugeValues> {
  return (await gauge.get()).values.map(({ labels, value }) => [labels, value]);
}

function show(gauges: readonly Gauge[], values: readonly GaugeValues[]): void {
  for (const [index, gauge] of gauges.entries()) {
    gauge.reset();
    // The reset leaves a gauge without labels at 0.
    gauge.remove({});
    for (const [labels, value] of values[index] ?? []) gauge.set(labels, value);
  }
}
