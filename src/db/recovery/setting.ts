import type { Author } from '../audit-log';
import type { Pool, PoolClient } from '../pool';

/** The values of a setting by their names. Undefined: there is none. */
export type Values<V = unknown> = ReadonlyMap<string, V | undefined>;

/** What one action has set, and how to reach that setting. */
export interface Setting<V = unknown> {
  /** The same for all actions about this setting. */
  readonly name: string;
  readonly values: Values<V>;
  /** Reads the present values. They stay locked if another change could be stricter than the lost one. */
  read(connection: PoolClient): Promise<Values<V>>;
  write(connection: PoolClient, changes: Values<V>, author: Author): Promise<unknown>;
  /** Takes what was written to other settings, after the commit. It is restored after them, so that it spares what they have of their own. */
  spread?(pool: Pool): Promise<void>;
  /** Returns the lost values as far as they allow no more than the present ones. */
  restrict(current: Values<V>, lost: Values<V>, defaultRequestsPerSecond: number): Values<V>;
}

/** Returns the lost values, each combined with the present one if both exist. */
export function merge<V>(
  current: Values<V>,
  lost: Values<V>,
  combine: (current: V, lost: V, name: string) => V,
): Values<V> {
  return new Map(
    [...lost].map(([name, after]) => {
      const before = current.get(name);
      return [name, before === undefined || after === undefined ? after : combine(before, after, name)];
    }),
  );
}

export function present<V>(values: Values<V>): V[] {
  return [...values.values()].filter((value) => value !== undefined);
}
