import type { GroupKey } from './group';

/** Which trailing stops move next, if there are fewer turns than stops that could. The others skip steps. */

export interface StopBehind extends GroupKey {
  /** How far the quote is beyond the price at which the stop could move, as a share of its distance. It only orders the stops. */
  readonly lag: number;
}

/** The number of rounds in a row in which each stop got no turn. */
export type Waits = ReadonlyMap<string, number>;

/** A stop that has waited for this many rounds more than another one goes first, however far that is behind. */
export const PATIENT_ROUNDS = 10;

const keyOf = ({ accountId, groupId }: GroupKey): string => `${accountId} ${groupId}`;

/** The furthest behind go first, but each account gets its first turn before any gets its second. */
export function chooseMoves(
  stops: readonly StopBehind[],
  turns: number,
  waits: Waits,
): { readonly chosen: StopBehind[]; readonly waits: Waits } {
  const waitOf = (stop: StopBehind): number => waits.get(keyOf(stop)) ?? 0;
  const ageOf = (stop: StopBehind): number => Math.floor(waitOf(stop) / PATIENT_ROUNDS);
  const counts = new Map<string, number>();
  const sorted = stops
    .toSorted((a, b) => ageOf(b) - ageOf(a) || b.lag - a.lag)
    .map((stop) => {
      const place = (counts.get(stop.accountId) ?? 0) + 1;
      counts.set(stop.accountId, place);
      return { stop, place };
    })
    .toSorted((a, b) => a.place - b.place)
    .map(({ stop }) => stop);
  return {
    chosen: sorted.slice(0, turns),
    waits: new Map(sorted.slice(turns).map((stop) => [keyOf(stop), waitOf(stop) + 1])),
  };
}
