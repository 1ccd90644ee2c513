import { assert } from '../../domain/assert';
import type { GroupKey } from '../../domain/order-groups/group';
import { sharePosition, type PositionHistory } from '../../domain/order-groups/shares';
import { exclusive, LOCKS } from '../locks';
import { IS_SALE } from '../orders/close-link';
import { firstRow, type Queryable } from '../pool';
import { HELD } from './held';

/** What a bracket has to know before its exits take a quantity that they had given up. */

const GROUP = 'g.account_id = $1::text and g.group_id = $2::text';

/** The `PositionHistory` of a group `g`, as SQL. */
export const HISTORY = 'position_history(g.account_id, g.symbol, g.side, g.venue)';
export const RELEASED = `g.progress #>> '{state,released}'`;

/** Finds `Situation.kept`. Undefined if the bracket ended too long ago, or before a split. */
export async function findKept(queryable: Queryable, key: GroupKey): Promise<string | undefined> {
  const row = await firstRow<{ history: PositionHistory | null }>(queryable, {
    text: `select ${HISTORY} as "history" from watched_brackets() g where ${GROUP} and ${RELEASED} <> '0'`,
    values: [key.accountId, key.groupId],
  });
  return row?.history == null ? undefined : sharePosition(row.history).get(key.groupId)?.kept;
}

/** True if the account of a group `g` has the cash check, as SQL. Without the offset, PostgreSQL may read all rules. */
export const IS_CHECKED = `exists (select from trading_rules t where t.account_id = g.account_id and t.funds = 'cash' offset 0)`;

/**
 * What the orders `o` that meet a condition will close of the position of a group `g`, as SQL. With the cash check, every order on the
 * side of the exits counts. Without it, only those count that protect the position as well, or must not reverse it.
 * It leaves out the announced sales, which `held_for_exits` has taken off.
 */
export function takenByExits(condition: string): string {
  return `(
    select coalesce(sum(greatest(c.quantity - coalesce(announced.quantity, 0), 0)), 0) from commitments(g.account_id) c
    left join announced_sales(g.account_id, g.symbol, g.side, g.venue) announced on announced.order_id = c.order_id
    left join lateral (select * from orders where id = c.order_id offset 0) o on true
    where (c.symbol, c.venue) = (g.symbol, g.venue) and c.side <> g.side and ${condition}
      and (o.id is null or o.stop_price is not null or o.group_role = 'takeProfit' or ${IS_CHECKED}
           or o.reduce_only and not o.closes_out and not ${IS_SALE}))`;
}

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
      select trim_scale(${HELD} - ${takenByExits('o.group_id is distinct from g.group_id')}
        + (select coalesce(sum(p.quantity), 0) from pending_exits(g.account_id) p where p.group_id = g.group_id))::text as "room"
      from order_groups g where ${GROUP}`,
    values,
  });
  assert(row !== undefined, 'groups are never deleted');
  return row.room ?? undefined;
}
