import { assert } from '../../domain/assert';
import { ARE_BOOKS_COMPLETE } from '../books';
import { firstRow, type Queryable } from '../pool';

/** The rows of `margin_levels`. Each function is one statement, so a process that freezes holds no lock. */

/** Stores the level of each margin account at the latest sample, and each change with its audit entry and event. */
export async function judgeLevels(queryable: Queryable): Promise<void> {
  await queryable.query({ text: `select judge_margin_levels(${ARE_BOOKS_COMPLETE})` });
}

export interface LevelCounts {
  readonly byLevel: Readonly<Record<'MARGIN_CALL' | 'CLOSE_OUT' | 'UNKNOWN', number>>;
  /** The longest time for which an account has been unknown or below its maintenance margin; 0 if none is. */
  readonly troubledSeconds: number;
  readonly negative: number;
}

export async function countLevels(queryable: Queryable): Promise<LevelCounts> {
  const row = await firstRow<LevelCounts>(queryable, {
    text: `
      select json_build_object(
               'MARGIN_CALL', count(*) filter (where level = 'MARGIN_CALL' and not is_unknown),
               'CLOSE_OUT', count(*) filter (where level = 'CLOSE_OUT' and not is_unknown),
               'UNKNOWN', count(*) filter (where is_unknown)) as "byLevel",
             coalesce(extract(epoch from now() - min(troubled_since)), 0)::float8 as "troubledSeconds",
             count(*) filter (where is_negative)::integer as "negative"
      from margin_levels`,
  });
  assert(row !== undefined, 'an aggregate has one row');
  return row;
}
