import type { GroupDelivery, GroupRound } from '../../contracts/order-messages';
import { assert } from '../../domain/assert';
import { sentenceOf } from '../../domain/attention';
import type { DeadlineRules } from '../../domain/deadlines';
import { markdownCode } from '../../domain/markdown';
import { groupSummary, isLive } from '../../domain/order-groups/group';
import type { Plan } from '../../domain/order-groups/situation';
import { findOrder } from '../orders/orders';
import { orderRequestOf } from '../orders/resumable-orders';
import type { Queryable } from '../pool';
import { linkOf, type GroupRow } from './groups';
import { childCommand } from './place-child';
import type { StoredChild } from './situation';

/** What the workflow of a group gets from a plan. */

/** A background task plans a group when its time has come. The workflow's timer only steps in this much later. */
export const TIMER_DELAY_MS = 5_000;

export function roundOf({ request }: GroupRow, plan: Plan, nowMs: number): Omit<GroupRound, 'deliveries'> {
  const { status, filledQuantity, openQuantity, protectedQuantity, attention, nextStep, wakeAtMs } = plan;
  const stop = request.stopLoss === undefined ? '' : `, protected ${protectedQuantity}`;
  const details = [
    `${markdownCode(groupSummary(request))}: **${status}**, filled ${filledQuantity}, open ${openQuantity}${stop}`,
    ...attention.map((reason) => `Needs attention: ${sentenceOf(reason)}.`),
    ...(nextStep === undefined ? [] : [`Next step: ${nextStep}.`]),
  ].join('\n\n');
  // A slice that waits for its turn gets none from a timer. The workflow is signalled once it is placed.
  if (wakeAtMs === undefined || (plan.awaitsSlice === true && wakeAtMs <= nowMs))
    return { details, nextStep, isOver: !isLive(status) };
  const afterMs = Math.max(wakeAtMs - nowMs, 0) + TIMER_DELAY_MS;
  return { details, nextStep, timer: { afterMs, summary: nextStep ?? 'ask the venue again' }, isOver: false };
}

/** Lists the orders and replacements that processes of 0.5.0 have stored but not delivered. The group's workflow delivers them. */
export async function deliveriesOf(
  queryable: Queryable,
  group: GroupRow,
  children: readonly StoredChild[],
  rules: DeadlineRules,
): Promise<GroupDelivery[]> {
  const { request, acceptedAt } = linkOf(group);
  const deliveries: GroupDelivery[] = [];
  for (const { clientOrderId, status, role, placedAtMs, replacement } of children) {
    const key = { accountId: request.accountId, clientOrderId };
    if (replacement === null || status === 'PENDING_NEW') {
      const order = await findOrder(queryable, key);
      assert(order !== undefined, 'orders are never deleted');
      const { route, commission, ...terms } = orderRequestOf(order);
      const command = childCommand({ ...terms, group: { request, acceptedAt, role } }, placedAtMs, rules);
      deliveries.push({ do: 'start', command, isRefused: false });
    } else {
      // The order's workflow finds the stored replacement by its id. If a restore has removed it, the quantity is refused.
      const { replaceId, quantity } = replacement;
      deliveries.push({ do: 'replace', order: key, request: { replaceId, quantity } });
    }
  }
  return deliveries;
}
