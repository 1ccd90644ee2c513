import type { Reason } from '../../domain/attention';
import type { CloseLink } from '../../domain/closes/close';
import { MAIN_VENUE } from '../../domain/venue';
import { markCancelled } from '../order-groups/cancel-group';
import { hasExits, isLive, isPlanned, lockGroup } from '../order-groups/groups';
import { releasedOf } from '../order-groups/unreserved';
import { recordCancels } from '../orders/cancels';
import { isOpen } from '../order-status';
import { allRows, type PoolClient, type Queryable } from '../pool';
import { isPlainStop, type CloseRow } from './closes';

/** What a close does to the other orders and groups of its position. */

const ON_POSITION = `
  g.account_id = $1::text and g.symbol = $2::text and g.side <> $3::text and g.venue = any ($4::text[]) and ${hasExits('g')} and ${isPlanned('g')}`;
/** True if a bracket `g` may only be done because the close has reserved its position. */
const HAS_MADE_ROOM = `g.status = 'DONE' and g.updated_at >= $5::timestamptz and ${releasedOf('g')} <> '0'`;

function positionValues({ request, side, holdings, acceptedAt }: CloseLink): unknown[] {
  return [request.accountId, request.symbol, side, holdings.map(({ venue }) => venue), acceptedAt];
}

/** Makes the brackets plan with the present reservation. An earlier wake doesn't do, because a running plan may have deleted it. */
export async function wakeBrackets(queryable: Queryable, close: CloseLink): Promise<void> {
  await queryable.query({
    name: 'wake-brackets',
    text: `
      insert into group_wakes (account_id, group_id, cause)
      select account_id, group_id, 'position' from order_groups g where ${ON_POSITION} and (${isLive('g')} or ${HAS_MADE_ROOM})`,
    values: positionValues(close),
  });
}

/** After a split or a symbol change, no stop can come back at its old price. Live groups notice that by themselves. */
export async function outdateBrackets(queryable: Queryable, close: CloseLink): Promise<void> {
  await queryable.query({
    text: `
      with outdated as (
        update order_groups g set progress = jsonb_set(progress, '{state,interruption}', to_jsonb($6::text))
        where ${ON_POSITION} and ${HAS_MADE_ROOM} returning account_id, group_id
      )
      insert into group_wakes (account_id, group_id, cause) select account_id, group_id, 'request' from outdated`,
    values: [...positionValues(close), 'group_outdated' satisfies Reason],
  });
}

/** Lists the plain stops among the orders in the way, at these venues. */
export async function listStopsInTheWay(
  queryable: Queryable,
  { request, cancelled }: CloseRow,
  venues: readonly string[],
): Promise<string[]> {
  if (venues.length === 0) return [];
  const stops = await allRows<{ id: string }>(queryable, {
    text: `
      select client_order_id as "id" from orders
      where account_id = $1::text and client_order_id = any ($2::text[]) and ${isPlainStop('orders')}
        and coalesce(venue, '${MAIN_VENUE}') = any ($3::text[])`,
    values: [request.accountId, cancelled, venues],
  });
  return stops.map(({ id }) => id);
}

/** Cancels what is in the way. A stop among it gets attention if its position stays. Don't hold the account's lock. */
export async function cancelSells(connection: PoolClient, close: CloseRow): Promise<void> {
  const { accountId } = close.request;
  for (const groupId of close.cancelledGroups) {
    const group = await lockGroup(connection, { accountId, groupId });
    if (group?.cancelRequestedAt === null) await markCancelled(connection, group);
  }
  const orders = await allRows<{ id: string }>(connection, {
    text: `
      with sells as materialized (
        select id, stop_price, group_id from orders where account_id = $1::text and client_order_id = any ($2::text[]) and ${isOpen('orders')}
        order by client_order_id for update
      ), watched as (
        insert into close_out_watches (order_id, account_id) select id, $1::text from sells where ${isPlainStop('sells')}
        on conflict on constraint close_out_watches_pkey do update set state = 'watched', since = excluded.since
      )
      select id::text as "id" from sells`,
    values: [accountId, close.cancelled],
  });
  const ids = orders.map(({ id }) => id);
  await recordCancels(connection, ids, { sentBy: close.sentBy ?? undefined });
}
