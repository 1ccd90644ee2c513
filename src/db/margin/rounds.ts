import { STEP_MS } from '../../domain/margin/holdings';
import { isOpen } from '../order-status';
import { allRows, type Queryable } from '../pool';
import { defineQueue } from '../queue';

/** When the close-out of an account has its next round. Each function is one statement, so a process that freezes holds no lock. */

const PAUSE = `interval '1 s'`;

const URGENCY = `round_at nulls first, level <> 'CLOSE_OUT', cover nulls first`;

/** A round also ends the claims and the obstacle of an account that needs nothing more. */
const CANDIDATES = `
  select account_id from margin_levels l
  where (level = 'CLOSE_OUT' or has_uncovered_orders)
    and exists (select from trading_rules r where r.account_id = l.account_id and r.symbol = '' and r.close_out offset 0)
  union select account_id from margin_levels where obstacle is not null
  union select account_id from close_out_claims`;

/**
 * True while the row `l` waits for its last closing order, so that a slow venue adds no work. If that order leaves a position, another
 * order or another claim, the account has a round in the time of each step.
 */
const IS_WAITING = `(
  select ${isOpen('o')} and strpos(l.obstacle, o.client_order_id) > 0
    and not exists (select from close_out_claims c where c.account_id = l.account_id and c.symbol <> o.symbol and c.claimed_at > o.accepted_at)
    and (l.round_at - ${PAUSE} between now() - interval '${STEP_MS} ms' and now()
         or not exists (select from orders where account_id = l.account_id and ${isOpen('orders')} and id <> o.id)
            and not exists (select from close_out_claims where account_id = l.account_id and symbol <> o.symbol)
            and (select sum(abs(quantity)) from positions where account_id = l.account_id) = live_quantity(o))
  from orders o where o.account_id = l.account_id and closes_out order by id desc limit 1)`;

export const CLOSE_OUTS = defineQueue({
  table: 'margin_levels',
  time: 'round_at',
  isDueWithoutTime: true,
  where: (row) => `${row}.account_id = any (array(${CANDIDATES}))`,
  lease: { firstMs: 3_000 },
  duringRecovery: 'goes on',
  hasWork: `
    exists (select from margin_levels where level = 'CLOSE_OUT') or exists (select from margin_levels where has_uncovered_orders)
    or exists (select from margin_levels where obstacle is not null) or exists (select from close_out_claims)`,
});

/**
 * Takes the accounts that need a round: those that have had none, the worst first, and then the longest waiting. An account that has lost
 * its margin loses its claims.
 */
export async function takeDueCloseOuts(queryable: Queryable, limit: number): Promise<string[]> {
  const rows = await allRows<{ accountId: string }>(queryable, {
    name: 'take-due-close-outs',
    text: `
      with next as materialized (
        select account_id, round_at, level, cover from margin_levels l
        where ${CLOSE_OUTS.isDue('l')} and (round_at is null or ${IS_WAITING} is not true)
        order by ${URGENCY} limit $1::integer for update skip locked
      ), taken as (
        update margin_levels l set ${CLOSE_OUTS.renew('l')} where account_id = any (array(select account_id from next))
      ), ended as (
        delete from close_out_claims c where not exists (select from margin_levels where account_id = c.account_id offset 0)
      )
      select account_id as "accountId" from next order by ${URGENCY}`,
    values: [limit],
  });
  return rows.map(({ accountId }) => accountId);
}

export async function endRound(
  queryable: Queryable,
  accountId: string,
  obstacles: readonly string[],
): Promise<void> {
  await queryable.query({
    name: 'end-close-out-round',
    text: `
      update margin_levels
      set round_at = now() + ${PAUSE}, obstacle = nullif($2::text, '')
      where account_id = $1::text`,
    values: [accountId, obstacles.join('; ')],
  });
}
