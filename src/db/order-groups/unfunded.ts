import type { GroupKey } from '../../domain/order-groups/group';
import { firstRow, type Queryable } from '../pool';
import { isLive, isPlanned } from './groups';

/**
 * Selects the brackets `g` of cash accounts whose stop buys for more than the account has, as SQL. The stop for what an entry has filled
 * is reserved already. For the rest, the free balance must cover what the stop costs beyond the proceeds, the oldest bracket first.
 */
export const unfundedStops = (condition: string): string => `
  with stops as materialized (
    select g.account_id, g.group_id, g.accepted_at, t.quote_currency as currency,
           greatest(own.unfilled * t.multiplier * (price * (1 + 0.01 * coalesce(r.reserve_percent, 0)) - own.proceeds), 0) as loss
    from order_groups g join instrument_terms t using (symbol), lateral (
      select reserve_percent from trading_rules where account_id = g.account_id and symbol = '' and funds = 'cash' offset 0
    ) r, lateral (
      select sum(live_quantity(o)) filter (where o.group_role = 'entry') as unfilled,
             max(greatest(o.limit_price, least(o.stop_price, (o.quote_evidence ->> 'bid')::numeric)))
               filter (where o.group_role = 'entry') as proceeds,
             max(coalesce(o.limit_price, o.stop_price)) filter (where o.group_role = 'stopLoss' and live_quantity(o) > 0) as stop,
             bool_or(o.group_role = 'stopLoss' and is_cancelled_exit(o)) as is_cancelled
      from orders o where (o.account_id, o.group_id) = (g.account_id, g.group_id)
    ) own, coalesce(own.stop, (g.request #>> '{stopLoss,limitPrice}')::numeric, (g.request #>> '{stopLoss,stopPrice}')::numeric) price
    where ${isLive('g')} and ${isPlanned('g')} and g.side = 'sell' and g.request ? 'stopLoss' and ${condition}
      and t.settlement in ('full', 'spot') and (own.stop is not null or not own.is_cancelled)
  ), free as materialized (
    select a.account_id, f.currency, f.balance - f.reserved as amount
    from (select distinct account_id from stops) a, funds(a.account_id, null) f
  )
  select account_id, group_id
  from (select *, sum(loss) over (partition by account_id, currency order by loss > 0, accepted_at, group_id) as needed from stops) s
  left join free using (account_id, currency) where needed > coalesce(free.amount, 0)`;

/** Finds `Situation.isUnfunded`. */
export async function isStopUnfunded(queryable: Queryable, key: GroupKey): Promise<boolean> {
  const row = await firstRow(queryable, {
    name: 'is-stop-unfunded',
    text: `select from (${unfundedStops('g.account_id = $1::text')}) found where group_id = $2::text`,
    values: [key.accountId, key.groupId],
  });
  return row !== undefined;
}
