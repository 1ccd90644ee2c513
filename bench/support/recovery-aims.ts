import type { Round } from './cases';
import { table } from './measurements';
import { FIGURES, IN_TIME_SHARE, textOf } from './recovery-figures';

/** What must hold in the benchmark `recovery`, and the tables that compare builds. */

export type Aim = readonly [figure: string, relation: 'at most' | 'at least', limit: number];

/** A build's figures, by trigger. */
export interface Build {
  readonly name: string;
  readonly results: ReadonlyMap<string, Round>;
}

/** What reduces risk goes first, in any burst and beside any neighbour. */
export const PROBE_AIMS: readonly Aim[] = [
  [FIGURES.stop, 'at most', 5],
  [FIGURES.cancel, 'at most', 2],
];
export const NEIGHBOUR_AIMS: readonly Aim[] = [
  ...PROBE_AIMS,
  [FIGURES.inTime, 'at least', 100 * IN_TIME_SHARE],
];
export const CERTAIN_ANSWERS: Aim = [FIGURES.unknown, 'at most', 1];

const valuesOf = (builds: readonly Build[], trigger: string, figure: string): number[] =>
  builds.map(({ results }) => results.get(trigger)?.[figure] ?? NaN);

const isMet = ([, relation, limit]: Aim, [value = NaN]: readonly number[]): boolean =>
  relation === 'at most' ? value <= limit : value >= limit;

/** A row for each aim. The first build is judged. */
export function aimTable(
  builds: readonly Build[],
  aims: readonly (readonly [trigger: string, Aim])[],
): string {
  const rows = aims.map(([trigger, aim]) => {
    const [figure, relation, limit] = aim;
    const values = valuesOf(builds, trigger, figure);
    const verdict = isMet(aim, values) ? 'yes' : '**no**';
    return [
      `${trigger}: ${figure}`,
      ...values.map((value) => textOf(value)),
      `${relation} ${limit}`,
      verdict,
    ];
  });
  return table(['recovery', ...builds.map(({ name }) => name), 'aim', 'met'], rows);
}

/** A row for each flood, and a column for each aim. A cell has the figures of all builds. */
export function floodTable(builds: readonly Build[], floods: readonly string[]): string {
  const rows = floods.map((flood) => {
    const cells = NEIGHBOUR_AIMS.map((aim) => ({ aim, values: valuesOf(builds, flood, aim[0]) }));
    return [
      flood,
      ...cells.map(({ values }) => values.map((value) => textOf(value)).join(' / ')),
      cells.every(({ aim, values }) => isMet(aim, values)) ? 'yes' : '**no**',
    ];
  });
  const head = NEIGHBOUR_AIMS.map(([figure, relation, limit]) => `${figure}: ${relation} ${limit}`);
  return table([builds.map(({ name }) => name).join(' / '), ...head, 'met'], rows);
}

/** All figures of one trigger. */
export function figureTable(builds: readonly Build[], trigger: string): string {
  const figures = new Set(builds.flatMap(({ results }) => Object.keys(results.get(trigger) ?? {})));
  const rows = [...figures].map((figure) => [
    figure,
    ...valuesOf(builds, trigger, figure).map((value) => textOf(value)),
  ]);
  return table([trigger, ...builds.map(({ name }) => name)], rows);
}
