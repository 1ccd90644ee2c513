/** How metrics.ts declares a metric. */

export type Kind = 'counter' | 'tallied' | 'histogram' | 'sampled';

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
