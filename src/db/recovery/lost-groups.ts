import type { DecidedChange } from '../../contracts/exit-changes';
import type { GroupChange } from '../../contracts/order-groups';
import { reasonOf, type Reason } from '../../domain/attention';
import { convertReasons, type GroupKey, type GroupLink } from '../../domain/order-groups/group';
import { recordExitChange } from '../order-groups/exit-changes';
import { insertGroup, isLive, listChildren, lockGroup } from '../order-groups/groups';
import { isOfKindThat } from '../orders/group-kinds';
import { storePlan } from '../order-groups/store-plan';
import { wakeGroups } from '../order-groups/wakes';
import { allRows, type Pool, type Queryable } from '../pool';
import { inTransaction } from '../transaction';

/** Groups that went on while the database didn't know. None of them plans before the recovery has ended. */

/** Stores the group of a forgotten order again, unless it exists. Call it before the order is stored. */
export async function restoreGroup(queryable: Queryable, link: GroupLink, venue: string): Promise<void> {
  await insertGroup(queryable, link, venue);
  await wakeGroups(queryable, [link.request]);
}

/** Gives a group the state of its last published event, unless it has that or a later one. A cancel is never undone. */
export function restoreGroupChange(pool: Pool, accountId: string, change: GroupChange): Promise<void> {
  const key = { accountId, groupId: change.groupId };
  return inTransaction(pool, async (connection) => {
    const group = await lockGroup(connection, key);
    const [first] = await listChildren(connection, key);
    if (group === undefined || first === undefined || group.revision >= change.revision) return;
    const cancelRequestedAt = change.cancelRequestedAt ?? group.cancelRequestedAt;
    await connection.query({
      text: 'update order_groups set cancel_requested_at = $2::timestamptz where id = $1::bigint',
      values: [group.id, cancelRequestedAt],
    });
    await storePlan(
      connection,
      { ...group, cancelRequestedAt },
      convertReasons(change, reasonOf),
      first.clientOrderId,
      change.revision,
    );
    await wakeGroups(connection, [key]);
  });
}

/**
 * Stores the decision about a change of exits again, so that its retry undoes no later one. Call it once the group has its state. A change
 * whose GROUP_CHANGED was never published has no effect and got no 200, so its retry is decided anew.
 */
export function restoreExitChange(pool: Pool, accountId: string, change: DecidedChange): Promise<void> {
  const key = { accountId, groupId: change.groupId };
  return inTransaction(pool, async (connection) => {
    const group = await lockGroup(connection, key);
    const [first] = await listChildren(connection, key);
    if (group !== undefined && first !== undefined && group.revision >= (change.revision ?? 0))
      await recordExitChange(connection, first, change);
  });
}

/** Cancels the open TWAPs with a reason for attention. If one of their slices is missing, they would trade it again. */
export async function interruptTwaps(queryable: Queryable): Promise<GroupKey[]> {
  return allRows<GroupKey>(queryable, {
    text: `
      with interrupted as (
        update order_groups set progress = jsonb_set(progress, '{state,interruption}', to_jsonb($1::text))
        where ${isLive('order_groups')} and ${isOfKindThat('request', 'repeatsLostOrders')} and cancel_requested_at is null
        returning account_id, group_id
      )
      insert into group_wakes (account_id, group_id, cause) select account_id, group_id, 'request' from interrupted
      returning account_id as "accountId", group_id as "groupId"`,
    values: ['group_incomplete' satisfies Reason],
  });
}
