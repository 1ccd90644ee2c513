import { decimalText } from '../../domain/decimal';
import type { FixMessage } from '../../fix/fix-message';
import type { VenueReport } from '../kit';
import type { Dialect } from './dialect';
import type { OrderContext, Translation } from './incoming';
import { otherOrder } from './order-terms';
import { kindOf, statusOf } from './report-fields';
import { inUnits } from './trades';

/**
 * Reads the status and the total in the answer to a check; undefined if the venue refuses to answer. Nothing else follows from it:
 * a trade that is derived from the total would be booked twice if its own report is only late.
 * @param translation of the same message as an ordinary answer
 */
export function statusOfCheck(
  message: FixMessage,
  { reports }: Translation,
  context: OrderContext,
  dialect: Dialect,
): Pick<VenueReport, 'orderStatus' | 'cumulativeQuantity'> | undefined {
  if (reports.some(({ orderStatus }) => orderStatus === 'UNKNOWN')) return { orderStatus: 'UNKNOWN' };
  if (kindOf(message) !== 'STATUS' || otherOrder(message, context, dialect) !== undefined) return undefined;
  const orderStatus = statusOf(message, context);
  // The order is acknowledged, and venues say "rejected" about one that they can't find. A status request would end it.
  if (orderStatus === 'REJECTED') return { orderStatus: 'UNKNOWN' };
  const total = inUnits(message.get(14), context.unit);
  return { orderStatus, cumulativeQuantity: total && decimalText(total) };
}
