import { IS_OPEN } from '../orders/open-orders';
import { allRows, type Queryable } from '../pool';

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
