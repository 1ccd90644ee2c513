import type { Sender } from '../../contracts/order-messages';
import { isLive, type GroupKey } from '../../domain/order-groups/group';
import { recordOnce, type Author } from '../audit-log';
import { recordCancels } from '../orders/cancels';
import type { Pool, PoolClient } from '../pool';
import { inTransaction } from '../transaction';
import { listChildren, lockGroup, subjectOfGroup, type GroupRow } from './groups';
import { wakeGroups } from './wakes';

/**
 * Cancels a group and its open orders, and leaves its position. It places no order afterwards. Needs no Temporal, and is safe to repeat.
 * A group that is done stays so, and a bust can't open it again any more.
 * @param author the operator who does it; undefined for the account itself
 * @returns false if the group has ended otherwise, or doesn't exist
 */
export function cancelGroup(
  pool: Pool,
  { accountId, groupId }: GroupKey,
  sentBy: Sender,
  author?: Author,
): Promise<boolean> {
  const key = { accountId, groupId };
  return inTransaction(pool, async (connection) => {
    const group = await lockGroup(connection, key);
    if (group === undefined) return false;
    const { status } = group.progress;
    const hasEndedOtherwise = !isLive(status) && status !== 'CANCELLED' && status !== 'DONE';
    if (hasEndedOtherwise && group.attentionOfOrders !== 'may_be_live') return false;
    if (group.cancelRequestedAt === null) await markCancelled(connection, group);
    const orderIds = (await listChildren(connection, key)).map(({ id }) => id);
    await recordCancels(connection, orderIds, { sentBy });
    if (author !== undefined)
      await recordOnce(connection, {
        ...author,
        action: 'cancel order group',
        subject: subjectOfGroup(key),
        input: key,
      });
    return status !== 'DONE';
  });
}

/** The transaction must have locked the group. Its next plan cancels its orders. */
export async function markCancelled(connection: PoolClient, { id, request }: GroupRow): Promise<void> {
  await connection.query({
    text: 'update order_groups set cancel_requested_at = clock_timestamp() where id = $1::bigint',
    values: [id],
  });
  await wakeGroups(connection, [request]);
}
