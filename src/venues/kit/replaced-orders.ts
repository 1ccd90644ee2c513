import type { Declarations } from './adapter-options';
import type { OrderRecord } from './journal';
import type { IdentifiedCommand } from './journal-commands';
import { latestReplacement, orderStateOf } from './order-state';
import { isEntered } from './unknown-order';
import type { VenueReport } from './venue-report';

/**
 * Some venues replace an order by cancelling it and entering another. Their answers show the cancelled half until the new one is
 * entered. If the adapter asks by the first id, they always show it.
 */

/** Returns a doubt if a STATUS, or an event that it lists, may be about that half. */
export function doubtOfReplaced(
  report: VenueReport,
  order: OrderRecord,
  receivedAt: string,
  venue: Declarations,
): string | undefined {
  const replacement = latestReplacement(order);
  if (replacement === undefined || !endsLiveOrder(report, order)) return undefined;
  const successors = order.commands.slice(order.commands.indexOf(replacement));
  if (successors.some(({ id, command }) => id === report.id && command !== 'STATUS_REQUEST'))
    return undefined;
  const [isOlder, isWanted] = [precedesReplaced(report, order), isCancelling(successors, order)];
  // A STATUS may have the time of its answer, so a late one proves nothing.
  const isOfSuccessor =
    report.type === 'STATUS'
      ? !isOlder && isWanted && isEntered(replacement, report.askedAtMs ?? Date.parse(receivedAt), venue)
      : !isOlder || isWanted;
  return isOfSuccessor
    ? undefined
    : `the status CANCELLED may be that of the order before its replacement ${replacement.id}`;
}

function endsLiveOrder({ type, orderStatus }: VenueReport, order: OrderRecord): boolean {
  const end = type === 'STATUS' ? orderStatus : type;
  return end === 'CANCELLED' && orderStateOf(order).status === 'LIVE';
}

function precedesReplaced({ executedAt = '' }: VenueReport, { executions }: OrderRecord): boolean {
  return executions.some(
    (each) => each.type === 'REPLACED' && Date.parse(executedAt) <= Date.parse(each.executedAt),
  );
}

/** True if the latest cancel has followed the replacement, and isn't refused. A venue refuses one for the cancelled half. */
function isCancelling(successors: readonly IdentifiedCommand[], { executions }: OrderRecord): boolean {
  const cancel = successors.findLast(({ command }) => command === 'CANCEL');
  return (
    cancel !== undefined &&
    !executions.some(({ type, attempt = 0 }) => type === 'CANCEL_REJECTED' && attempt >= cancel.attempt)
  );
}
