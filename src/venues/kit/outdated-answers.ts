import { decimalField } from '../../contracts/fields';
import type { Declarations } from './adapter-options';
import type { OrderRecord } from './journal';
import { latestReplacement, orderStateOf } from './order-state';
import { isEntered } from './unknown-order';
import type { VenueReport } from './venue-report';

/** The answer to a status request can be older than an order's end, a bust, a correction or a replacement. */

/** Turns such an answer into a doubt if it contradicts the books, so that the venue is asked again. Other reports stay as they are. */
export function doubtIfOutdated(
  report: VenueReport,
  order: OrderRecord,
  receivedAt: string,
  venue: Declarations,
): VenueReport {
  const { type, orderStatus, raw } = report;
  if (type !== 'STATUS' || orderStatus === 'UNKNOWN') return report;
  const own =
    mayPrecedeChange(report, order) && contradictsBooks(report, order)
      ? `the status ${orderStatus}, received at ${receivedAt}, may be older than the order's last change`
      : doubtOfReplaced(report, order, receivedAt, venue);
  if (own === undefined) return report;
  const doubt = report.doubt === undefined ? own : `${report.doubt}; ${own}`;
  return { ...report, type: undefined, orderStatus: undefined, doubt, raw: raw ?? JSON.stringify(report) };
}

/** Some venues replace an order by cancelling it, and their answers show that half until the new one is entered. */
function doubtOfReplaced(
  { id, orderStatus, executedAt = '', askedAtMs }: VenueReport,
  order: OrderRecord,
  receivedAt: string,
  venue: Declarations,
): string | undefined {
  const replacement = latestReplacement(order);
  if (orderStatus !== 'CANCELLED' || replacement === undefined || !isAsked(order)) return undefined;
  const successors = order.commands.slice(order.commands.indexOf(replacement));
  const namesSuccessor = successors.some((each) => each.id === id && each.command !== 'STATUS_REQUEST');
  if (namesSuccessor || orderStateOf(order).status !== 'LIVE') return undefined;
  const isOlder = order.executions.some(
    (each) => each.type === 'REPLACED' && Date.parse(executedAt) <= Date.parse(each.executedAt),
  );
  return isOlder || !isEntered(replacement, askedAtMs ?? Date.parse(receivedAt), venue)
    ? `the status CANCELLED may be that of the order before its replacement ${replacement.id}`
    : undefined;
}

/** True if a question of Tekil or of the kit has no answer yet. An adapter that asks by itself answers for what it reports. */
function isAsked({ questions, statements }: OrderRecord): boolean {
  const last = statements.findLast(({ type, question }) => type === 'STATUS' || question !== undefined);
  return questions.length > 0 || last?.question !== undefined;
}

function mayPrecedeChange(
  { askedAtMs = 0, executedAt = '' }: VenueReport,
  { statements }: OrderRecord,
): boolean {
  const index = statements.findLastIndex(({ change }) => change !== undefined);
  const change = statements[index]?.change;
  if (change === undefined) return false;
  if (askedAtMs > 0) return askedAtMs <= Date.parse(change.receivedAt);
  // A venue may give every answer the time of the order's entry, so its time only counts until the kit has asked again.
  const isAskedAgain = statements.slice(index).some(({ question }) => question !== undefined);
  return !isAskedAgain && Date.parse(executedAt) < Date.parse(change.executedAt);
}

function contradictsBooks({ orderStatus, cumulativeQuantity }: VenueReport, order: OrderRecord): boolean {
  const { status, filled } = orderStateOf(order);
  if (orderStatus === 'LIVE' && status !== 'LIVE') return true;
  const total = decimalField.safeParse(cumulativeQuantity).data;
  const isAmended = order.executions.some(({ refExecutionId }) => refExecutionId !== undefined);
  return isAmended && total !== undefined && !filled.eq(total);
}
