import { foreignIdField } from '../../contracts/fields';
import { decimalText, type Decimal } from '../../domain/decimal';
import type { ExecutionType, ReportedStatus } from '../../domain/execution';
import type { CommandName } from '../../domain/venue-command';
import { orderStateOf, type VenueReport } from '../kit';
import type { Dialect } from './dialect';
import { withFees } from './fees';
import { fixDecimal, type FixMessage } from '../../fix/fix-message';
import {
  changedTerms,
  earlyEnd,
  openReplacements,
  otherOrder,
  shownReplacement,
  type TermsContext,
} from './order-terms';
import {
  dayId,
  exceedsAllTrades,
  hasExecId,
  inUnits,
  isAlike,
  missedTrades,
  tradesOf,
  type TradeContext,
} from './trades';

/** Translates the venue's messages about an order. docs/fix.md has the same tables. */

export interface OrderContext extends TradeContext, TermsContext {
  /** The command whose id the message names. */
  readonly command: CommandName;
  /** True while an OrderStatusRequest for the order has no answer. */
  readonly isAsked: boolean;
}

/** It has an `id` only if it answers another command than the message names. */
type Report = Partial<Omit<VenueReport, 'raw'>>;

export interface Translation {
  readonly reports: readonly Report[];
  /** Why a person has to look at the message. Its reports count all the same. */
  readonly fault?: string | undefined;
  /** The message answers an OrderStatusRequest. */
  readonly isAnswer?: boolean;
  /** The id to ask about, if only the venue can say what the message means for the order. */
  readonly ask?: string;
  /** The quantity that the venue has filled, if it differs from the known trades. */
  readonly differingTotal?: string | undefined;
}

/** A NOTICE, such as restated, suspended or done for day, says nothing but the state of the order. */
type Kind = ExecutionType | 'PENDING' | 'NOTICE';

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
/** An acknowledgement can be ahead of its trades, and Tekil itself compares the total of an order that has ended. */
const STATES_TOTAL: ReadonlySet<Kind> = new Set(['FILL', 'STATUS', 'REPLACED', 'NOTICE']);
const STATES_TERMS: ReadonlySet<Kind> = new Set(['NEW', 'STATUS', 'REPLACED', 'NOTICE']);
const SHOWS_REPLACEMENT: ReadonlySet<Kind> = new Set(['FILL', 'STATUS', 'NOTICE', 'CANCELLED', 'EXPIRED']);

/** OrdStatus (39). An order in any other status is live, or done for the day. */
const ENDS: Readonly<Record<string, ReportedStatus>> = {
  '2': 'FILLED',
  '4': 'CANCELLED',
  '8': 'REJECTED',
  C: 'EXPIRED',
};
const DONE_FOR_DAY = '3';
const PENDING_REPLACE = 'E';

export const REJECTIONS = {
  NEW_ORDER: 'REJECTED',
  CANCEL: 'CANCEL_REJECTED',
  REPLACE: 'REPLACE_REJECTED',
  STATUS_REQUEST: undefined,
} as const satisfies Record<CommandName, ExecutionType | undefined>;

/** OrdRejReason (103). */
const UNKNOWN_ORDER = '5';
const DUPLICATE_ORDER = '6';
/** BusinessRejectReason (380) and CxlRejReason (102). */
const UNKNOWN_ID = '1';
/** MultiLegReportingType (442). */
const LEG = '2';
/** OrderID (37) is a required field, also if the venue has no such order. */
const NO_ORDER_ID = /^(0|none|unknown|n\/a)$/i;

export function translate(message: FixMessage, context: OrderContext, dialect: Dialect): Translation {
  const type = message.get(35);
  if (type === '8') return translateReport(message, context, dialect);
  if (isEarlyCancel(message, context, dialect)) return { reports: [], ask: context.orderId };
  if (type === '9') return rejection(message, message.get(434) === '2' ? 'REPLACE' : 'CANCEL');
  return translateReject(message, context, dialect);
}

function translateReport(message: FixMessage, context: OrderContext, dialect: Dialect): Translation {
  const kind = kindOf(message);
  if (kind === undefined) return { reports: [], fault: 'the report has no ExecType (150)' };
  if (deniesOrder(kind, message, context, dialect)) return unknownOrder(message, context);
  if (kind === 'REJECTED') return translateRejected(message, context, dialect);
  if (message.get(442) === LEG) return translateLeg(message, context);
  const fault = otherOrder(message, context, dialect);
  if (fault !== undefined) return { reports: [], fault, isAnswer: kind === 'STATUS' };
  if (kind === 'BUST' || kind === 'CORRECT') return translateAmendment(kind, message, context, dialect);
  const translation = translateProgress(kind, message, context, dialect);
  // The fees of a trade that isn't booked are set aside with it.
  if (translation.fault !== undefined && translation.reports.length === 0) return translation;
  return { ...translation, reports: withFees(translation.reports, kind, message, context, dialect) };
}

/** Every report states the whole order, so it also shows a replacement and trades whose own reports were lost. */
function translateProgress(
  kind: Kind,
  message: FixMessage,
  context: OrderContext,
  dialect: Dialect,
): Translation {
  const read: typeof tradesOf = kind === 'FILL' ? tradesOf : missedTrades;
  const { trades, filled, fault } = read(message, context, dialect);
  const mayBeReplaced = SHOWS_REPLACEMENT.has(kind) && message.get(39) !== PENDING_REPLACE;
  const replacement = mayBeReplaced ? shownReplacement(message, context) : undefined;
  return {
    reports: [
      ...(replacement === undefined ? [] : [{ type: 'REPLACED' as const, id: replacement.id }]),
      ...trades.map((trade) => ({ type: 'FILL' as const, ...trade })),
      ...statementsOf(kind, message, context),
    ].map((report) => ({ ...common(message), ...report })),
    isAnswer: kind === 'STATUS',
    ...(filled === undefined ? { fault } : discrepancyOf(kind, message, context, filled)),
  };
}

type Discrepancy = Pick<Translation, 'fault' | 'differingTotal'>;

/** Compares a report with the order after its trades. */
function discrepancyOf(kind: Kind, message: FixMessage, context: OrderContext, filled: Decimal): Discrepancy {
  const total = inUnits(message.get(14), context.unit);
  // Any other report with a lower total may be a late copy.
  const isCurrent = kind === 'FILL' || kind === 'STATUS' || exceedsAllTrades(total, context);
  const differing = STATES_TOTAL.has(kind) && isCurrent ? compareTotal(total, filled) : undefined;
  if (differing !== undefined) return differing;
  if (kind === 'FILL') return { fault: earlyEnd(message, context, filled) };
  return STATES_TERMS.has(kind) ? { fault: changedTerms(message, context) } : {};
}

function compareTotal(total: Decimal | undefined, filled: Decimal): Discrepancy | undefined {
  if (total === undefined || total.eq(filled)) return undefined;
  const differingTotal = decimalText(total);
  const fault = `the venue has filled ${differingTotal}, but its trades add up to ${decimalText(filled)}`;
  return { differingTotal, fault };
}

/** What an execution report says about the order, beside its trades. */
function statementsOf(kind: Kind, message: FixMessage, context: OrderContext): Report[] {
  if (kind === 'NEW') return [{ type: kind }];
  if (kind === 'STATUS') return [{ type: kind, orderStatus: statusOf(message, context) }];
  if (kind !== 'REPLACED') return endOf(kind, message, context);
  // A change that the venue has made by itself confirms none of Tekil's replacements.
  const isOurs = context.command === 'REPLACE' || changedTerms(message, context) === undefined;
  return isOurs ? [{ type: kind }] : [];
}

function endOf(kind: Kind, message: FixMessage, context: OrderContext): Report[] {
  const type = kind === 'FILL' || kind === 'NOTICE' ? statusOf(message, context) : kind;
  if (type !== 'CANCELLED' && type !== 'EXPIRED') return [];
  const total = inUnits(message.get(14), context.unit);
  return [{ type, cumulativeQuantity: total && decimalText(total) }];
}

function kindOf(message: FixMessage): Kind | undefined {
  const execType = message.get(150);
  const transaction = TRANSACTIONS[message.get(20) ?? ''];
  if (transaction !== undefined || execType === undefined) return transaction;
  const kind = EXEC_TYPES[execType] ?? 'NOTICE';
  // Some venues acknowledge an order with the type of a trade, but without a quantity.
  return kind === 'FILL' && fixDecimal(message.get(32) ?? '0') === '0' && message.get(39) === '0'
    ? 'NEW'
    : kind;
}

function statusOf(message: FixMessage, context: OrderContext): ReportedStatus {
  const status = message.get(39) ?? '';
  if ([status, message.get(150)].includes(DONE_FOR_DAY))
    return ENDS[status] ?? statusAfterDay(message, context);
  const filled = fixDecimal(message.get(14)) ?? '0';
  // A status can be older than the last trade. Nothing is left of the order, so it is filled.
  if (status === '1' && fixDecimal(message.get(151)) === '0' && filled !== '0') return 'FILLED';
  return ENDS[status] ?? 'LIVE';
}

/** An order that is good for longer than a day is worked again on the next one. */
function statusAfterDay({ time = '' }: FixMessage, { history }: OrderContext): ReportedStatus {
  const { terms = history.commands[0], status } = orderStateOf(history);
  if (status !== 'LIVE' || terms === undefined) return status;
  const { timeInForce, expireAt = '' } = terms;
  const isOver = timeInForce === 'gtd' ? Date.parse(time) >= Date.parse(expireAt) : timeInForce !== 'gtc';
  return isOver ? 'EXPIRED' : 'LIVE';
}

/** The report of the whole spread counts. If the last leg comes without it, the venue's total shows what is missing. */
function translateLeg(message: FixMessage, { orderId, history }: OrderContext): Translation {
  const isBehind = message.get(39) === '2' && orderStateOf(history).status === 'LIVE';
  return isBehind && kindOf(message) === 'FILL' ? { reports: [], ask: orderId } : { reports: [] };
}

/** A bust or correction. The trade that it refers to may have been on another day. */
function translateAmendment(
  type: 'BUST' | 'CORRECT',
  message: FixMessage,
  context: OrderContext,
  dialect: Dialect,
): Translation {
  const { history, unit } = context;
  const { executions } = history;
  const [id, reference] = [message.get(17), message.get(19)];
  const quantity = inUnits(message.get(32), unit);
  const terms =
    type === 'BUST'
      ? {}
      : { quantity: quantity && decimalText(quantity), price: fixDecimal(message.get(31)) };
  const amended = executions.findLast((each) => each.type !== 'BUST' && hasExecId(each, reference));
  const report = { ...common(message), type, ...terms, executionId: dayId(message, id) };
  if (amended === undefined) {
    // Tekil may know the trade, if this journal is younger than the order.
    const reports = [{ ...report, refExecutionId: dayId(message, reference) }];
    return {
      reports: withFees(reports, type, message, context, dialect),
      fault: `${type} of the trade ${String(reference)}, which is not booked under this id`,
    };
  }
  const refExecutionId = amended.executionId;
  const isCopy = executions.some(
    (each) =>
      each.type === type &&
      hasExecId(each, id) &&
      each.refExecutionId === refExecutionId &&
      isAlike(each, terms),
  );
  if (isCopy) return { reports: [] };
  const { executionId = '', executedAt = amended.executedAt } = report;
  const event = { ...amended, quantity: undefined, ...report, executionId, executedAt, refExecutionId };
  const { filled } = orderStateOf({ ...history, executions: [...executions, event] });
  return {
    reports: withFees([{ ...report, refExecutionId }], type, message, context, dialect),
    ...compareTotal(inUnits(message.get(14), unit), filled),
  };
}

function translateRejected(message: FixMessage, context: OrderContext, dialect: Dialect): Translation {
  if (message.get(103) === DUPLICATE_ORDER) return { reports: [], ask: context.orderId };
  const { trades } = missedTrades(message, context, dialect);
  const fills = trades.map((trade) => ({ ...common(message), type: 'FILL' as const, ...trade }));
  // With another status the order goes on, and its replacement is refused.
  const { reports } = rejection(message, message.get(39) === '8' ? 'NEW_ORDER' : context.command);
  return { reports: [...fills, ...reports] };
}

/** The venue could not process a message (3), or refuses it (j). */
function translateReject(message: FixMessage, context: OrderContext, dialect: Dialect): Translation {
  const { command, isAsked } = context;
  // A cancel has an id of its own, and a question that of the order.
  const isAnswer =
    message.get(372) === 'H' || (message.get(372) === undefined && isAsked && command !== 'CANCEL');
  if (!isAnswer) return rejection(message, command);
  if (saysUnknown(message, dialect) || message.get(380) === UNKNOWN_ID) return unknownOrder(message, context);
  const fault = `the venue refuses the status request, so trades may be missing: ${message.reason ?? 'no reason given'}`;
  return { reports: [], isAnswer, fault };
}

/** True if the venue can't find the order of a cancel, but may still be entering or replacing it. That is no refusal. */
function isEarlyCancel(message: FixMessage, { command, history }: OrderContext, dialect: Dialect): boolean {
  if (command !== 'CANCEL' || history.commands[0]?.command !== 'NEW_ORDER') return false;
  const isUnknown =
    [message.get(102), message.get(380)].includes(UNKNOWN_ID) || saysUnknown(message, dialect);
  return isUnknown && (history.executions.length === 0 || openReplacements(history).length > 0);
}

function rejection(message: FixMessage, command: CommandName): Translation {
  const type = REJECTIONS[command];
  return { reports: type === undefined ? [] : [{ ...common(message), type }] };
}

function deniesOrder(kind: Kind, message: FixMessage, { isAsked }: OrderContext, dialect: Dialect): boolean {
  const isRefusal = kind === 'REJECTED' || (kind === 'STATUS' && message.get(39) === '8');
  const isAnswer = kind === 'STATUS' || isAsked;
  return isRefusal && (message.get(103) === UNKNOWN_ORDER || (isAnswer && saysUnknown(message, dialect)));
}

function unknownOrder(message: FixMessage, { history }: OrderContext): Translation {
  const replacement = openReplacements(history).at(-1);
  const named = message.get(11) ?? message.get(379);
  // If the confirmation of a replacement was lost, the venue may know the order only by the new id.
  if (replacement !== undefined && named !== undefined && named === orderStateOf(history).terms?.id)
    return { reports: [], ask: replacement.id };
  return { reports: [{ ...common(message), type: 'STATUS', orderStatus: 'UNKNOWN' }], isAnswer: true };
}

function saysUnknown({ reason = '' }: FixMessage, { unknownOrderTexts }: Dialect): boolean {
  return unknownOrderTexts.some((text) => reason.includes(text));
}

/** The venue's id of the order; undefined if the message has none that can be used. */
export function venueOrderIdOf(message: FixMessage): string | undefined {
  const { data: id } = foreignIdField.safeParse(message.get(37));
  return id === undefined || NO_ORDER_ID.test(id) ? undefined : id;
}

function common(message: FixMessage): Pick<VenueReport, 'executedAt' | 'venueOrderId' | 'reason'> {
  return { executedAt: message.time, venueOrderId: venueOrderIdOf(message), reason: message.reason };
}
