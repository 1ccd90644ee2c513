import { EXITS_CHANGED, EXITS_REFUSED, type DecidedChange } from '../../contracts/exit-changes';
import type { Sender } from '../../contracts/order-messages';
import type { OrderKey } from '../../domain/order';
import type { GroupKey } from '../../domain/order-groups/group';
import { lockAcceptedOrder, updateOrder } from '../orders/order-updates';
import { firstRow, type PoolClient, type Queryable } from '../pool';

/** The rows of `exit_changes`: the decision about each `changeId`. */

const BY_KEY =
  'exit_changes c where (c.account_id, c.group_id, c.change_id) = ($1::text, $2::text, $3::text)';

export async function findExitChange(
  queryable: Queryable,
  { accountId, groupId }: GroupKey,
  changeId: string,
): Promise<DecidedChange | undefined> {
  const row = await firstRow<{ decision: DecidedChange }>(queryable, {
    text: `select c.decision as "decision" from ${BY_KEY}`,
    values: [accountId, groupId, changeId],
  });
  return row?.decision;
}

/**
 * Stores a decision with its event, unless it exists. The transaction must have locked the group. The GROUP_CHANGED of an accepted change
 * must be the order's next event.
 * @param first the first order of the group
 * @param sentBy undefined if a recovery has read the decision from Kafka
 */
export async function recordExitChange(
  connection: PoolClient,
  first: OrderKey,
  change: DecidedChange,
  sentBy?: Sender,
): Promise<void> {
  const order = await lockAcceptedOrder(connection, first);
  const isRefused = change.refusal !== undefined;
  const lastSequence = sentBy === undefined ? null : order.lastEventSequence + (isRefused ? 1 : 2);
  const { rowCount } = await connection.query({
    text: `
      insert into exit_changes (account_id, group_id, change_id, decision, client_order_id, last_sequence)
      values ($1::text, $2::text, $3::text, $4::jsonb, $5::text, $6::integer)
      on conflict on constraint exit_changes_pkey do nothing`,
    values: [first.accountId, change.groupId, change.changeId, change, first.clientOrderId, lastSequence],
  });
  const event = { type: isRefused ? EXITS_REFUSED : EXITS_CHANGED, detail: { ...change, ...sentBy } };
  if (rowCount === 1) await updateOrder(connection, order, order, [event]);
}

/** Returns true if Kafka has the events of a change. Only then does it survive a restore. */
export async function isChangePublished(
  queryable: Queryable,
  { accountId, groupId }: GroupKey,
  changeId: string,
): Promise<boolean> {
  const row = await firstRow(queryable, {
    text: `
      select from ${BY_KEY} and (c.last_sequence is null or (
        select e.number from order_events e
        where (e.account_id, e.client_order_id, e.sequence) = (c.account_id, c.client_order_id, c.last_sequence)
      ) <= (select last_number from event_publication))`,
    values: [accountId, groupId, changeId],
  });
  return row !== undefined;
}
