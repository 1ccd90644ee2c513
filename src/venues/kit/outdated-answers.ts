import { decimalField } from '../../contracts/fields';
import type { Declarations } from './adapter-options';
import type { OrderRecord } from './journal';
import { orderStateOf } from './order-state';
import { doubtOfReplaced } from './replaced-orders';
import type { VenueReport } from './venue-report';

/** The answer to a status request can be older than an order's end, a bust, a correction or a replacement. */

/**
 * Turns such an answer into a doubt if it contradicts the books, so that the venue is asked again. Other reports stay as they are.
 * @param isListed true if the report has come in one call with a STATUS
 */
export function doubtIfOutdated(
  report: VenueReport,
  order: OrderRecord,
  { receivedAt, isListed }: { readonly receivedAt: string; readonly isListed: boolean },
  venue: Declarations,
): VenueReport {
  const { type, orderStatus } = report;
  if (type === 'STATUS' ? orderStatus === 'UNKNOWN' : !isListed) return report;
  if (type === 'STATUS' && mayPrecedeChange(report, order) && contradictsBooks(report, order)) {
    const doubt = `the status ${orderStatus}, received at ${receivedAt}, may be older than the order's last change`;
    return asDoubt(report, doubt, false);
  }
  const doubt = doubtOfReplaced(report, order, receivedAt, venue);
  return doubt === undefined ? report : asDoubt(report, doubt, true);
}

/** Keeps a doubt that the adapter has given the report. */
function asDoubt(report: VenueReport, doubt: string, isOfCancel: boolean): VenueReport {
  return {
    ...report,
    type: undefined,
    orderStatus: undefined,
    doubt: report.doubt === undefined ? doubt : `${report.doubt}; ${doubt}`,
    isDoubtOfCancel: isOfCancel && (report.doubt === undefined || report.isDoubtOfCancel),
    raw: report.raw ?? JSON.stringify(report),
  };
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
