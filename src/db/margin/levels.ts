import { assert } from '../../domain/assert';
import { ARE_BOOKS_COMPLETE } from '../books';
import { IS_OPEN } from '../orders/open-orders';
import { allRows, firstRow, type Queryable } from '../pool';

/** The rows of `margin_levels`. Each function is one statement, so a process that freezes holds no lock. */

/** Stores the level of each margin account at the latest sample, and each change with its audit entry and event. */
export async function judgeLevels(queryable: Queryable): Promise<void> {
  await queryable.query({ text: `select judge_margin_levels(${ARE_BOOKS_COMPLETE})` });
}

/** True if the samples of the last second have justified a close-out of the row `l`, and its account has opted in, as SQL. */
export const IS_CLOSE_OUT_DUE = `
  l.level = 'CLOSE_OUT' and l.below_until > statement_timestamp()
  and exists (select from trading_rules r where r.account_id = l.account_id and r.symbol = '' and r.close_out offset 0)`;

/** If a round fails, or its process dies, the account is due again after this time. */
const RETRY_AFTER = `interval '3 s'`;

/**
 * Takes the accounts whose close-out needs a round: those that have had none, the worst first, and then the longest waiting. One with an
 * open closing order needs none, so a slow venue adds no work.
 */
export async function takeDueCloseOuts(queryable: Queryable, limit: number): Promise<string[]> {
  const rows = await allRows<{ accountId: string }>(queryable, {
    name: 'take-due-close-outs',
    text: `
      with next as materialized (
        select account_id, round_at, cover from margin_levels l
        where ${IS_CLOSE_OUT_DUE} and (round_at > now()) is not true and (
          select o.${IS_OPEN} from orders o where o.account_id = l.account_id and closes_out order by id desc limit 1) is not true
        order by round_at nulls first, cover nulls first limit $1::integer for update skip locked
      ), taken as (
        update margin_levels set round_at = now() + ${RETRY_AFTER} where account_id = any (array(select account_id from next))
      )
      select account_id as "accountId" from next order by round_at nulls first, cover nulls first`,
    values: [limit],
  });
  return rows.map(({ accountId }) => accountId);
}

/** Ends a round. The next one is due a second later. */
export async function endRound(
  queryable: Queryable,
  accountId: string,
  obstacle: string | undefined,
  hasAsked: boolean,
): Promise<void> {
  await queryable.query({
    name: 'end-close-out-round',
    text: `
      update margin_levels
      set round_at = now() + interval '1 s', obstacle = $2::text, asked_at = case when $3::boolean then now() else asked_at end
      where account_id = $1::text and level = 'CLOSE_OUT'`,
    values: [accountId, obstacle, hasAsked],
  });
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
