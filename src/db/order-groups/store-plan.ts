import { isDeepStrictEqual } from 'node:util';
import { GROUP_CHANGED, type GroupChange } from '../../contracts/order-groups';
import { sentenceOf, withReasons } from '../../domain/attention';
import { changedRequest } from '../../domain/order-groups/exit-changes';
import { convertReasons, type GroupProgress } from '../../domain/order-groups/group';
import type { Plan } from '../../domain/order-groups/situation';
import { lockAcceptedOrder, updateOrder } from '../orders/order-updates';
import type { PoolClient } from '../pool';
import type { GroupRow } from './groups';

type Progress = GroupProgress & Pick<GroupChange, 'cancelRequestedAt'>;

/** The part of a plan that is stored and published. */
function progressOf(
  { status, filledQuantity, openQuantity, protectedQuantity, attention, state }: GroupProgress,
  cancelRequestedAt: string | null,
): Progress {
  return {
    ...{ status, filledQuantity, openQuantity, protectedQuantity, attention, state },
    ...(cancelRequestedAt === null ? {} : { cancelRequestedAt }),
  };
}

/** Returns true if storing the plan adds an event. */
export function isNews(group: GroupRow, plan: GroupProgress): boolean {
  return (
    group.revision === 0 || !isDeepStrictEqual(group.progress, progressOf(plan, group.cancelRequestedAt))
  );
}

/**
 * Stores a plan without its steps. A change is an event of the group's first order, which also gets the group's reasons for attention.
 * Groups therefore need no event stream and no check for restores of their own. The stored request follows the changes of exits in the state.
 */
export async function storePlan(
  connection: PoolClient,
  group: GroupRow,
  plan: Omit<Plan, 'steps'>,
  firstOrderId: string,
  revision = group.revision + (isNews(group, plan) ? 1 : 0),
): Promise<void> {
  const { accountId, groupId } = group.request;
  const progress = progressOf(plan, group.cancelRequestedAt);
  const { changes } = plan.state;
  await connection.query({
    name: 'store-plan',
    text: `
      update order_groups
      set status = $3::text, progress = $4::jsonb, revision = $5::integer, next_step = $6::text, claimed_quantity = $7::numeric,
          wake_price = $8::numeric, updated_at = case revision when $5::integer then updated_at else clock_timestamp() end,
          request = coalesce($9::jsonb, request), first_request = coalesce(first_request, case when $9::jsonb is not null then request end)
      where account_id = $1::text and group_id = $2::text
        and (progress, revision, next_step, claimed_quantity, wake_price) is distinct from ($4, $5, $6, $7, $8)`,
    values: [
      ...[accountId, groupId, plan.status, progress, revision, plan.nextStep],
      ...[plan.claimedQuantity ?? '0', plan.wakePrice, changes && changedRequest(group.request, changes)],
    ],
  });
  if (revision === group.revision) return;
  const order = await lockAcceptedOrder(connection, { accountId, clientOrderId: firstOrderId });
  const before = group.progress.attention;
  // A reason that an operator has marked as seen doesn't come back while it lasts.
  const kept = order.attention.filter(
    (reason) => !before.includes(reason) || plan.attention.includes(reason),
  );
  const attention = withReasons(kept, ...plan.attention.filter((reason) => !before.includes(reason)));
  await updateOrder(connection, order, { ...order, attention }, [
    { type: GROUP_CHANGED, detail: { groupId, revision, ...convertReasons(progress, sentenceOf) } },
  ]);
}
