import { MAX_LISTED_EXITS, type PositionExits } from '../../contracts/exit-changes';
import { exitChangesOf } from '../../contracts/order-groups';
import { groupBy } from '../../domain/groups';
import type { ExitChanges, ExitRole } from '../../domain/order-groups/group';
import { isAcknowledged, isOpen } from '../order-status';
import { allRows, type Queryable } from '../pool';
import type { PositionKey } from '../positions/positions';
import { hasExits, isLive, isPlanned } from './groups';

/** The exits that a position lists. Ended groups are never read, and only the listed ones are read with their orders. */

/** An exit of the bracket `g`, with the prices of its latest order. Null if it has none, or that was cancelled on request. */
const exitOf = (role: ExitRole): string => `(
  select case when g.request ? '${role}' or working > 0 then
           coalesce(g.request -> '${role}', '{}') - case when prices is null then '' else 'limitPrice' end || coalesce(prices, '{}')
             || jsonb_build_object('workingQuantity', trim_scale(working)::text) end
  from (
    select coalesce(sum(greatest(o.quantity - o.cumulative_quantity - coalesce(o.missing_quantity, 0), 0))
                      filter (where ${isAcknowledged('o')}), 0) as working,
           (array_agg(jsonb_strip_nulls(jsonb_build_object('stopPrice', trim_scale(o.stop_price)::text, 'limitPrice', trim_scale(o.limit_price)::text))
                      order by ${isOpen('o')} desc, o.id desc)
              filter (where ${isOpen('o')} or not is_superseded_exit(o, g.progress)))[1] as prices,
           bool_or(${isOpen('o')}) as is_open, bool_or(o.cancel_attempt > 0 and is_cancelled_exit(o)) as is_cancelled
    from orders o where (o.account_id, o.group_id, o.group_role) = (g.account_id, g.group_id, '${role}')) own
  where is_open or is_cancelled is not true)`;

/** What the entry has filled since the last plan. An app may read the position before the group has heard of it. */
const ENTERED_SINCE = `coalesce((
  select o.cumulative_quantity - (g.progress ->> 'filledQuantity')::numeric from orders o
  where (o.account_id, o.group_id, o.group_role) = (g.account_id, g.group_id, 'entry')), 0)`;

const IS_CHANGED = `exists (select from group_wakes w where (w.account_id, w.group_id, w.cause) = (g.account_id, g.group_id, 'order') offset 0)`;

type Listed = NonNullable<PositionExits['exits']>[number];

interface Row extends Pick<Listed, 'groupId' | 'openQuantity'> {
  readonly place: number;
  readonly stopLoss: Listed['stopLoss'] | null;
  readonly takeProfit: Listed['takeProfit'] | null;
  readonly changes: ExitChanges | null;
}

async function listExits(queryable: Queryable, positions: readonly PositionKey[]): Promise<Row[]> {
  return allRows<Row>(queryable, {
    text: `
      select p.place::integer - 1 as "place", g.group_id as "groupId", g.progress #> '{state,changes}' as "changes",
             trim_scale((g.progress ->> 'openQuantity')::numeric + ${ENTERED_SINCE})::text as "openQuantity",
             ${exitOf('stopLoss')} as "stopLoss", ${exitOf('takeProfit')} as "takeProfit"
      from unnest($1::text[], $2::text[]) with ordinality as p (account_id, symbol, place), lateral (
        select * from (
          select * from order_groups g where (g.account_id, g.symbol) = (p.account_id, p.symbol) and ${isLive('g')} order by g.id + 0 offset 0) g
        where ${hasExits('g')} and ${isPlanned('g')}
          and case when g.status = 'OPEN' then true when ${IS_CHANGED} then ${ENTERED_SINCE} > 0 end
        limit ${MAX_LISTED_EXITS + 1}) g
      order by p.place, g.id`,
    values: [positions.map(({ accountId }) => accountId), positions.map(({ symbol }) => symbol)],
  });
}

/** Adds their exits to present positions, with one statement. */
export async function withExits<P extends Pick<PositionKey, 'symbol'>>(
  queryable: Queryable,
  positions: readonly P[],
  accountOf: (position: P) => string,
): Promise<(P & PositionExits)[]> {
  const keys = positions.map((position) => ({ accountId: accountOf(position), symbol: position.symbol }));
  const rows = keys.length === 0 ? [] : await listExits(queryable, keys);
  const byPlace = groupBy(rows, ({ place }) => String(place));
  return positions.map((position, place) => {
    const own = byPlace.get(String(place)) ?? [];
    return {
      ...position,
      ...(own.length === 0 ? {} : { exits: own.slice(0, MAX_LISTED_EXITS).map(listed) }),
      ...(own.length > MAX_LISTED_EXITS ? { hasMoreExits: true as const } : {}),
    };
  });
}

function listed({ groupId, openQuantity, stopLoss, takeProfit, changes }: Row): Listed {
  return {
    ...{ groupId, openQuantity },
    ...{ stopLoss: stopLoss ?? undefined, takeProfit: takeProfit ?? undefined },
    exitChanges: exitChangesOf(changes ?? undefined),
  };
}
