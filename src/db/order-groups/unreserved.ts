import { assert } from '../../domain/assert';
import type { GroupKey } from '../../domain/order-groups/group';
import { sharePosition, type PositionHistory } from '../../domain/order-groups/shares';
import { exclusive, LOCKS } from '../locks';
import { isClosingOrder } from '../orders/close-link';
import { firstRow, type Queryable } from '../pool';
import { heldForExits, positionOf } from './held';

/** What a bracket has to know before its exits take a quantity that they had given up. */

const GROUP = 'g.account_id = $1::text and g.group_id = $2::text';

export const positionHistory = (group: string): string => `position_history(${positionOf(group)})`;
export const releasedOf = (group: string): string => `${group}.progress #>> '{state,released}'`;

/** Finds `Situation.kept`. Undefined if the bracket ended too long ago, or before a split. */
export async function findKept(queryable: Queryable, key: GroupKey): Promise<string | undefined> {
  const row = await firstRow<{ history: PositionHistory | null }>(queryable, {
    text: `select ${positionHistory('g')} as "history" from watched_brackets() g where ${GROUP} and ${releasedOf('g')} <> '0'`,
    values: [key.accountId, key.groupId],
  });
  return row?.history == null ? undefined : sharePosition(row.history).get(key.groupId)?.kept;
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
