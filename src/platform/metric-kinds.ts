import { Counter, Gauge, Histogram, type Registry } from 'prom-client';

/** How metrics.ts declares and creates a metric. */

type Kind = 'counter' | 'tallied' | 'histogram' | 'sampled';

export interface Declared<K extends Kind, L extends string> {
  readonly kind: K;
  readonly name: string;
  readonly help: string;
  readonly labelNames: readonly L[];
}

function declare<K extends Kind>(kind: K) {
  return <L extends string = never>(name: string, help: string, ...labelNames: L[]): Declared<K, L> => ({
    kind,
    name,
    help,
    labelNames,
  });
}

export const counter = declare('counter');
/** A counter for hot code, which counts in its own memory and adds the counts before the metric is read. */
export const tallied = declare('tallied');
export const histogram = declare('histogram');
/** A gauge that is set from time to time. It has no value until it is first set, and after its value was removed. */
export const sampled = declare('sampled');

const LATENCY_SECONDS = [0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10];

export function create(
  { kind, name, help, labelNames }: Declared<Kind, string>,
  registry: Registry,
  collect: () => void,
): Counter | Gauge | Histogram {
  const shape = { name, help, labelNames: [...labelNames], registers: [registry] };
  switch (kind) {
    case 'counter':
      return new Counter(shape);
    case 'tallied':
      return new Counter({ ...shape, collect });
    case 'histogram':
      return new Histogram({ ...shape, buckets: LATENCY_SECONDS });
    case 'sampled': {
      const gauge = new Gauge(shape);
      // prom-client starts a gauge without labels at 0, which would look like a measured value.
      if (labelNames.length === 0) gauge.remove();
      return gauge;
    }
  }
}
