import { foreignIdField } from '../../contracts/fields';
import type { ExecutionType, ReportedStatus } from '../../domain/execution';
import { fixDecimal, type FixMessage } from '../../fix/fix-message';
import { orderStateOf, type VenueReport } from '../kit';
import type { TradeContext } from './trades';

/** Reads the kind of an execution report, the status of its order, and the fields that all reports have. */

/** A NOTICE, such as restated, suspended or done for day, says nothing but the state of the order. */
export type Kind = ExecutionType | 'PENDING' | 'NOTICE';

/** ExecType (150). Everything that isn't listed is a notice. */
const EXEC_TYPES: Readonly<Record<string, Kind>> = {
  '0': 'NEW',
  '1': 'FILL',
  '2': 'FILL',
  '4': 'CANCELLED',
  '5': 'REPLACED',
  '6': 'PENDING',
  '8': 'REJECTED',
  A: 'PENDING',
  C: 'EXPIRED',
  E: 'PENDING',
  F: 'FILL',
  G: 'CORRECT',
  H: 'BUST',
  I: 'STATUS',
};
/** ExecTransType (20), up to FIX 4.2. */
const TRANSACTIONS: Readonly<Record<string, Kind>> = { '1': 'BUST', '2': 'CORRECT', '3': 'STATUS' };

/** OrdStatus (39). An order in any other status is live, or done for the day. */
export const ENDS: Readonly<Record<string, ReportedStatus>> = {
  '2': 'FILLED',
  '4': 'CANCELLED',
  '8': 'REJECTED',
  C: 'EXPIRED',
};
const DONE_FOR_DAY = '3';
/** OrderID (37) is a required field, also if the venue has no such order. */
const NO_ORDER_ID = /^(0|none|unknown|n\/a)$/i;

export function kindOf(message: FixMessage): Kind | undefined {
  const execType = message.get(150);
  const transaction = TRANSACTIONS[message.get(20) ?? ''];
  if (transaction !== undefined || execType === undefined) return transaction;
  const kind = EXEC_TYPES[execType] ?? 'NOTICE';
  // Some venues acknowledge an order with the type of a trade, but without a quantity.
  return kind === 'FILL' && fixDecimal(message.get(32) ?? '0') === '0' && message.get(39) === '0'
    ? 'NEW'
    : kind;
}

export function statusOf(message: FixMessage, context: TradeContext): ReportedStatus {
  const status = message.get(39) ?? '';
  if ([status, message.get(150)].includes(DONE_FOR_DAY))
    return ENDS[status] ?? statusAfterDay(message, context);
  const filled = fixDecimal(message.get(14)) ?? '0';
  // A status can be older than the last trade. Nothing is left of the order, so it is filled.
  if (status === '1' && fixDecimal(message.get(151)) === '0' && filled !== '0') return 'FILLED';
  return ENDS[status] ?? 'LIVE';
}

/** An order that is good for longer than a day is worked again on the next one. */
function statusAfterDay({ time = '' }: FixMessage, { history }: TradeContext): ReportedStatus {
  const { terms = history.commands[0], status } = orderStateOf(history);
  if (status !== 'LIVE' || terms === undefined) return status;
  const { timeInForce, expireAt = '' } = terms;
  const isOver = timeInForce === 'gtd' ? Date.parse(time) >= Date.parse(expireAt) : timeInForce !== 'gtc';
  return isOver ? 'EXPIRED' : 'LIVE';
}

/** The venue's id of the order; undefined if the message has none that can be used. */
export function venueOrderIdOf(message: FixMessage): string | undefined {
  const { data: id } = foreignIdField.safeParse(message.get(37));
  return id === undefined || NO_ORDER_ID.test(id) ? undefined : id;
}

export function common(message: FixMessage): Pick<VenueReport, 'executedAt' | 'venueOrderId' | 'reason'> {
  return { executedAt: message.time, venueOrderId: venueOrderIdOf(message), reason: message.reason };
}
