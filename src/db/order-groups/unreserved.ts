import { assert } from '../../domain/assert';
import type { GroupKey } from '../../domain/order-groups/group';
import { findDisplacing, type ClaimingBracket } from '../../domain/order-groups/share-checks';
import { sharePosition, type PositionHistory } from '../../domain/order-groups/shares';
import { exclusive, LOCKS } from '../locks';
import { isClosingOrder } from '../orders/close-link';
import { firstRow, type Queryable } from '../pool';
import { isPlanned } from './groups';
import { exitLot, heldForExits, positionOf } from './held';

/** What a bracket has to know before its exits take a quantity that they had given up. */

const GROUP = 'g.account_id = $1::text and g.group_id = $2::text';

export const positionHistory = (group: string): string => `position_history(${positionOf(group)})`;
export const releasedOf = (group: string): string => `${group}.progress #>> '{state,released}'`;

/** True if an order is the exit of a bracket, as SQL. */
export const isBracketExit = (order: string): string =>
  `coalesce(${order}.group_role, 'slice') in ('stopLoss', 'takeProfit')`;

/** True if other orders than exits take a part of a position, as SQL. A bracket may then have no room to grow. */
export const isPartlyTaken = (position: string): string =>
  `${takenByExits(position, (order) => `not ${isBracketExit(order)}`)} > 0`;

/** Each `ClaimingBracket` in the `history` of a position, as SQL. There are none while it `isPartlyTaken`. */
export const claimingBrackets = (position: string, history: string): string => `(
  select coalesce(json_agg(json_build_object(
    'groupId', b.group_id, 'open', b.progress ->> 'openQuantity', 'released', ${releasedOf('b')},
    'claimed', trim_scale(b.claimed_quantity)::text, 'lot', trim_scale(${exitLot('b', 'i')})::text) order by place), '[]')
  from json_array_elements_text(${history} -> 'groupIds') with ordinality listed (id, place), lateral (
    select * from order_groups where (account_id, group_id) = (${position}.account_id, listed.id) offset 0) b
  left join lateral (select * from instruments where symbol = b.symbol offset 0) i on true
  where ${isPlanned('b')} and b.cancel_requested_at is null and not (select ${isPartlyTaken(position)}))`;

export interface HistoricalShare {
  /** `Situation.kept` */
  readonly kept?: string | undefined;
  /** The most that the bracket may keep, if it displaces a younger one. */
  readonly limit?: string | undefined;
}

/** Empty if no bracket of the position has released anything, or if this one ended too long ago, or before a split. */
export async function findShare(queryable: Queryable, key: GroupKey): Promise<HistoricalShare> {
  const row = await firstRow<{ history: PositionHistory | null; brackets: ClaimingBracket[] }>(queryable, {
    text: `
      select history as "history", ${claimingBrackets('g', 'history')} as "brackets"
      from watched_brackets() g, lateral (select ${positionHistory('g')} as history offset 0) h where ${GROUP}`,
    values: [key.accountId, key.groupId],
  });
  if (row?.history == null) return {};
  return {
    kept: sharePosition(row.history).get(key.groupId)?.kept,
    limit: findDisplacing(row.brackets, row.history).get(key.groupId),
  };
}

/** Without the offset, PostgreSQL may read all rules. */
export const hasCashCheck = (group: string): string =>
  `exists (select from trading_rules own where own.account_id = ${group}.account_id and own.funds = 'cash' offset 0)`;

/**
 * The part of a group's position that the orders which meet a condition will close. With the cash check, every order on the
 * side of the exits counts. Without it, only those count that protect the position as well, or must not reverse it.
 * It leaves out the announced sales, which `held_for_exits` has taken off.
 */
export const takenByExits = (group: string, condition: (order: string) => string): string => `(
  select coalesce(sum(greatest(due.quantity - coalesce(announced.quantity, 0), 0)), 0) from commitments(${group}.account_id) due
  left join announced_sales(${positionOf(group)}) announced on announced.order_id = due.order_id
  left join lateral (select * from orders where id = due.order_id offset 0) live on true
  where (due.symbol, due.venue) = (${group}.symbol, ${group}.venue) and due.side <> ${group}.side and ${condition('live')}
    and (live.id is null or live.stop_price is not null or live.group_role = 'takeProfit' or ${hasCashCheck(group)}
         or live.reduce_only and not live.closes_out and not ${isClosingOrder('live')}))`;

/** Finds `Situation.room`, which no other order can take until the transaction ends. */
export async function lockRoom(queryable: Queryable, key: GroupKey): Promise<string | undefined> {
  const values = [key.accountId, key.groupId];
  await queryable.query({
    text: `
      select ${exclusive(LOCKS.account('$1::text'))} from (
        select count(*) from (
          select from orders g where ${GROUP} order by client_order_id for update) locked) orders_first`,
    values,
  });
  const row = await firstRow<{ room: string | null }>(queryable, {
    text: `
      select trim_scale(${heldForExits('g')} - ${takenByExits('g', (order) => `${order}.group_id is distinct from g.group_id`)}
        + (select coalesce(sum(p.quantity), 0) from pending_exits(g.account_id) p where p.group_id = g.group_id))::text as "room"
      from order_groups g where ${GROUP}`,
    values,
  });
  assert(row !== undefined, 'groups are never deleted');
  return row.room ?? undefined;
}
