import { firstRow, type Queryable } from './pool';

/**
 * Processes tell each other that they reach Temporal through the name of one connection. That needs no write, and it ends with
 * the process.
 */

/** The connection of a frozen process stays open, but silent. */
const MAX_SILENCE_SECONDS = 10;

const nameOf = (program: string, isReached: boolean): string =>
  `tekil ${program} ${isReached ? 'with' : 'without'} Temporal`;

export async function announceReach(
  queryable: Queryable,
  program: string,
  isReached: boolean,
): Promise<void> {
  await firstRow(queryable, {
    text: `select set_config('application_name', $1::text, false)`,
    values: [nameOf(program, isReached)],
  });
}

/** Returns true if a running process of this program has announced that it reaches Temporal. */
export async function isReachedByAny(queryable: Queryable, program: string): Promise<boolean> {
  const row = await firstRow(queryable, {
    text: `
      select from pg_stat_activity
      where datname = current_database() and application_name = $1::text and state_change > now() - make_interval(secs => $2::int)
      limit 1`,
    values: [nameOf(program, true), MAX_SILENCE_SECONDS],
  });
  return row !== undefined;
}
