import { decimalText } from '../../domain/decimal';
import type { FixMessage } from '../../fix/fix-message';
import type { VenueReport } from '../kit';
import type { Dialect } from './dialect';
import { translate, type OrderContext, type Translation } from './incoming';
import { otherOrder } from './order-terms';
import { kindOf, statusOf } from './report-fields';
import { exceedsAllTrades, inUnits } from './trades';

/** Tells the answers to checks from other messages. The journal stores none of them, and no trade is derived from their totals. */

export interface CheckContext extends OrderContext {
  /** True if the oldest open question about the order is a check. */
  readonly awaitsCheck: boolean;
  /** True if this process has sent any check. */
  readonly hasChecked: boolean;
}

export interface CheckedTranslation extends Translation {
  /** True for the answer to a check. It has no report if the venue refuses to answer, or if nobody waits for it. */
  readonly isCheck?: boolean;
}

type Stated = Pick<VenueReport, 'orderStatus' | 'cumulativeQuantity'>;

export function translateWithChecks(
  message: FixMessage,
  context: CheckContext,
  dialect: Dialect,
): CheckedTranslation {
  const ordinary = translate(message, context, dialect);
  if (ordinary.isAnswer !== true && !rejectsCheck(message, context)) return ordinary;
  const stated = statedOrder(message, ordinary, context, dialect);
  if (context.awaitsCheck)
    return { reports: stated === undefined ? [] : [{ type: 'STATUS', ...stated }], isCheck: true };
  const isUnasked = context.askedId === undefined && context.history.executions.length > 0;
  return isUnasked && isOldAnswer(message, stated, context) ? { reports: [], isCheck: true } : ordinary;
}

/** Some venues refuse a status request as they would an order. */
function rejectsCheck(message: FixMessage, { awaitsCheck, askedId }: CheckContext): boolean {
  return awaitsCheck && kindOf(message) === 'REJECTED' && message.get(11) === askedId;
}

function statedOrder(
  message: FixMessage,
  { reports }: Translation,
  context: OrderContext,
  dialect: Dialect,
): Stated | undefined {
  const orderStatus = statusOf(message, context);
  // The order is acknowledged, and venues say "rejected" about one that they can't find. A status request would end it.
  if (orderStatus === 'REJECTED' || reports.some((each) => each.orderStatus === 'UNKNOWN'))
    return { orderStatus: 'UNKNOWN' };
  if (kindOf(message) !== 'STATUS' || otherOrder(message, context, dialect) !== undefined) return undefined;
  const total = inUnits(message.get(14), context.unit);
  return { orderStatus, cumulativeQuantity: total && decimalText(total) };
}

/**
 * True for a copy of an answer that shows neither a trade nor an end. After a crash, the venue resends the answers to checks, which
 * would contradict the later reports. Each open order is asked about after that logon.
 */
function isOldAnswer(message: FixMessage, stated: Stated | undefined, context: CheckContext): boolean {
  if (stated === undefined || stated.orderStatus === 'UNKNOWN')
    return message.isRepeated || context.hasChecked;
  const hasTrade = exceedsAllTrades(inUnits(message.get(14), context.unit), context);
  return message.isRepeated && stated.orderStatus === 'LIVE' && !hasTrade;
}
