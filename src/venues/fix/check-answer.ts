import { decimalText } from '../../domain/decimal';
import type { FixMessage } from '../../fix/fix-message';
import type { VenueReport } from '../kit';
import type { Dialect } from './dialect';
import { translate, type OrderContext, type Translation } from './incoming';
import { otherOrder } from './order-terms';
import { kindOf, statusOf } from './report-fields';
import { inUnits } from './trades';

/**
 * Translates a message while the oldest open question about its order is a check. The answer gives only a STATUS, and a refusal gives
 * nothing: a trade that is derived from the total could be booked twice if its own report is only late.
 */
export function translateDuringCheck(
  message: FixMessage,
  context: OrderContext,
  dialect: Dialect,
): Translation {
  const ordinary = translate(message, context, dialect);
  if (ordinary.isAnswer !== true) return ordinary;
  const stated = statedOrder(message, ordinary, context, dialect);
  return { reports: stated === undefined ? [] : [{ type: 'STATUS', ...stated }], isAnswer: true };
}

function statedOrder(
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
