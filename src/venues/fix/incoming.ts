import { decimalText, ZERO, type Decimal } from '../../domain/decimal';
import type { ExecutionType, ReportedStatus } from '../../domain/execution';
import type { CommandName } from '../../domain/venue-command';
import { openReplacements, orderStateOf, type VenueReport } from '../kit';
import type { Dialect } from './dialect';
import { withFees } from './fees';
import { fixDecimal, type FixMessage } from '../../fix/fix-message';
import { changedTerms, earlyEnd, latestId, otherOrder, type TermsContext } from './order-terms';
import { confirmedBy, isOutdated } from './replacements';
import { common, ENDS, kindOf, statusOf, type Kind } from './report-fields';
import {
  beginsRecount,
  dayId,
  exceedsAllTrades,
  hasExecId,
  inUnits,
  isAlike,
  missedTrades,
  nameOf,
  RECOUNTED,
  tradesOf,
  type TradeContext,
} from './trades';

/** Translates the venue's messages about an order. docs/fix-reference.md has the same tables. */

export interface OrderContext extends TradeContext, TermsContext {
  /** The command whose id the message names. */
  readonly command: CommandName;
  /** True if an OrderStatusRequest may have had that id, so that the message may answer it and not the command. */
  readonly isAsked: boolean;
  /** The ClOrdID of the oldest OrderStatusRequest for the order that has no answer. */
  readonly askedId?: string | undefined;
  readonly askedAtMs?: number;
  /** True if the venue was asked about this replacement after it had answered that the order before it is cancelled. */
  readonly followsCancel?: boolean;
}

/** It has an `id` only if it answers another command than the message names. */
type Report = Partial<Omit<VenueReport, 'raw'>>;

export interface Translation {
  readonly reports: readonly Report[];
  /** Why a person has to look at the message. Its reports count all the same. */
  readonly fault?: string | undefined;
  /** Why the message isn't booked, if the order's status can show that nothing is missing. */
  readonly doubt?: string | undefined;
  readonly isDoubtOfCancel?: boolean;
  /** The message answers an OrderStatusRequest. */
  readonly isAnswer?: boolean;
  /** The id to ask about, if only the venue can say what the message means for the order. */
  readonly ask?: string;
  /** With `ask`: the venue has answered that the order is cancelled under an earlier id. */
  readonly isCancelled?: boolean;
  /** The quantity that the venue has filled, if it differs from the known trades. */
  readonly differingTotal?: string | undefined;
}

/** An acknowledgement can be ahead of its trades, and Tekil itself compares the total of an order that has ended. */
const STATES_TOTAL: ReadonlySet<Kind> = new Set(['FILL', 'STATUS', 'REPLACED', 'NOTICE']);
const STATES_TERMS: ReadonlySet<Kind> = new Set(['NEW', 'STATUS', 'REPLACED', 'NOTICE']);

/** OrdStatus (39): new, partially filled, replaced and suspended. */
const WORKING: ReadonlySet<string | undefined> = new Set(['0', '1', '5', '9']);
/** ExecType (150). It may repeat the order's last trade. */
const CALCULATED = 'B';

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
/** The time that a venue has to enter a replacement. The kit's last question about a doubt comes after 20 seconds. */
const MAX_REPLACING_MS = 15_000;
const NOT_REPLACED = 'the venue has cancelled the order instead';

export function translate(message: FixMessage, context: OrderContext, dialect: Dialect): Translation {
  const type = message.get(35);
  if (type === '8') return translateReport(message, context, dialect);
  if (type !== '9' && type !== '3' && type !== 'j')
    return { reports: [], doubt: `${nameOf(message)} is not read` };
  if (leavesCancelOpen(message, context, dialect)) return { reports: [], ask: context.orderId };
  if (type === '9') return rejection(message, message.get(434) === '2' ? 'REPLACE' : 'CANCEL', context);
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
  const replaced = replacementsOf(kind, message, context);
  const isRecounted = [...context.history.executions, ...replaced].some(({ reason }) => reason === RECOUNTED);
  const read: typeof tradesOf = kind === 'FILL' ? tradesOf : missedTrades;
  const { trades, filled, fault, doubt } = read(message, { ...context, isRecounted }, dialect);
  const { reports, ...question } = statementsOf(kind, message, context, dialect);
  // An answer that leads to another question may be about the order before its replacement.
  const found =
    filled === undefined || question.ask !== undefined
      ? { fault }
      : discrepancyOf(kind, message, context, filled);
  const discrepancy: Discrepancy = replaced[0]?.reason === RECOUNTED ? { fault: RECOUNTED } : found;
  // An answer may lag, so the kit compares its total and asks again before it calls a person.
  const answered =
    kind === 'STATUS' && discrepancy.differingTotal !== undefined ? totalOf(message, context) : {};
  const total =
    filled && discrepancy.fault === undefined ? unbookedTotal(kind, message, context, filled) : [];
  return {
    reports: [
      ...replaced,
      ...trades.map((trade) => ({ type: 'FILL' as const, ...trade })),
      ...reports.map((report) => ({ ...report, ...answered })),
      ...total,
    ].map((report) => ({ ...common(message), ...report })),
    isAnswer: kind === 'STATUS',
    ...besideTrades(question, doubt),
    ...discrepancy,
  };
}

type Question = Omit<Translation, 'reports'>;

/** One question also serves a doubt about the trades, which the order's end doesn't settle. */
function besideTrades(question: Question, doubt: string | undefined): Question {
  return { doubt, ...question, ...(doubt !== undefined && { isDoubtOfCancel: false }) };
}

/** The replacement that a report confirms or shows. */
function replacementsOf(kind: Kind, message: FixMessage, context: OrderContext): Report[] {
  return confirmedBy(kind, message, context).map((named) => ({
    type: 'REPLACED',
    ...named,
    ...recountOf(kind, message, context, named.id ?? context.id),
  }));
}

function recountOf(kind: Kind, message: FixMessage, context: OrderContext, id: string): Report {
  const traded = (kind === 'FILL' ? inUnits(message.get(32), context.unit) : undefined) ?? ZERO;
  const isLateCopy = kind === 'REPLACED' && !openReplacements(context.history).some((each) => each.id === id);
  return !isLateCopy && beginsRecount(message, traded, context) ? { reason: RECOUNTED } : {};
}

/** A total that other reports may still explain. The kit asks the venue if they don't. */
function unbookedTotal(kind: Kind, message: FixMessage, { unit }: OrderContext, filled: Decimal): Report[] {
  const total = inUnits(message.get(14), unit) ?? filled;
  const differs =
    kind === 'REPLACED' || kind === 'NOTICE' ? !total.eq(filled) : kind === 'NEW' && total.gt(filled);
  return differs ? [{ cumulativeQuantity: decimalText(total) }] : [];
}

type Discrepancy = Pick<Translation, 'fault' | 'differingTotal'>;

/** Compares a report with the order after its trades. */
function discrepancyOf(kind: Kind, message: FixMessage, context: OrderContext, filled: Decimal): Discrepancy {
  const total = inUnits(message.get(14), context.unit);
  // Any other report with a lower total may be a late copy.
  const isCurrent = kind === 'FILL' || kind === 'STATUS' || exceedsAllTrades(total, context);
  const differing = STATES_TOTAL.has(kind) && isCurrent ? compareTotal(total, filled) : undefined;
  if (differing !== undefined) return kind === 'STATUS' ? { ...differing, fault: undefined } : differing;
  if (kind === 'FILL') return { fault: earlyEnd(message, context, filled) };
  return STATES_TERMS.has(kind) && !isOutdated(message, context)
    ? { fault: changedTerms(message, context) }
    : {};
}

function compareTotal(total: Decimal | undefined, filled: Decimal): Discrepancy | undefined {
  if (total === undefined || total.eq(filled)) return undefined;
  const differingTotal = decimalText(total);
  const fault = `the venue has filled ${differingTotal}, but its trades add up to ${decimalText(filled)}`;
  return { differingTotal, fault };
}

/** What an execution report says about the order, beside its trades. */
function statementsOf(kind: Kind, message: FixMessage, context: OrderContext, dialect: Dialect): Translation {
  if (kind === 'NEW') return { reports: [{ type: kind }] };
  if (kind === 'REPLACED' || kind === 'PENDING') return { reports: [] };
  const orderStatus = kind === 'CANCELLED' || kind === 'EXPIRED' ? kind : statusOf(message, context);
  const doubtful = orderStatus === 'CANCELLED' ? doubtfulCancel(kind, message, context, dialect) : undefined;
  return doubtful ?? translateStatus(kind, orderStatus, message, context);
}

function translateStatus(
  kind: Kind,
  orderStatus: ReportedStatus,
  message: FixMessage,
  context: OrderContext,
): Translation {
  const hasEnded = orderStatus === 'CANCELLED' || orderStatus === 'EXPIRED';
  if (kind === 'STATUS') {
    const end = hasEnded && { ...higherTotal(message, context), ...askedReplacement(context) };
    return { reports: [{ type: kind, orderStatus, ...end }] };
  }
  if (hasEnded) return { reports: [{ type: orderStatus, ...totalOf(message, context) }] };
  if (kind !== 'NOTICE') return { reports: [] };
  const isStated = orderStatus !== 'LIVE' || WORKING.has(message.get(39));
  return { reports: isStated ? [{ orderStatus }] : [], doubt: tradeInNotice(message) };
}

/**
 * A venue that has never got a replacement answers the question about it with the order's earlier id. So does one that is still
 * entering it, so an early answer stays a doubt of the kit.
 */
function askedReplacement({ history, askedId, askedAtMs = 0 }: OrderContext): Report {
  const open = openReplacements(history).at(-1);
  if (open === undefined || open.id !== askedId) return {};
  return askedAtMs > Date.parse(open.sentAt) + MAX_REPLACING_MS ? { id: open.id } : {};
}

function tradeInNotice(message: FixMessage): string | undefined {
  const hasTrade = (fixDecimal(message.get(32)) ?? '0') !== '0' && message.get(150) !== CALCULATED;
  return hasTrade ? `the trade in ${nameOf(message)} is not booked` : undefined;
}

function totalOf(message: FixMessage, { unit }: OrderContext): Report {
  const total = inUnits(message.get(14), unit);
  return { cumulativeQuantity: total && decimalText(total) };
}

/** Some venues replace an order by cancelling it and entering another. So only an answer about the latest id ends the order. */
function doubtfulCancel(
  kind: Kind,
  message: FixMessage,
  context: OrderContext,
  { statusRequests }: Dialect,
): Translation | undefined {
  const { id, command, askedId, history } = context;
  const latest = latestId(context) ?? id;
  const isReplacing = openReplacements(history).length > 0;
  const isCertain = kind === 'STATUS' ? [id, askedId].includes(latest) : id === latest && !isReplacing;
  if (isCertain || command === 'CANCEL') return undefined;
  // Some venues give each cancel the same ExecID.
  const doubt = `${nameOf(message, true)} may cancel the order only to replace it`;
  const total = totalOf(message, context);
  if (!statusRequests) return { reports: [{ type: 'CANCELLED', ...total }], doubt };
  // This status counts if the venue refuses the replacement, and then doesn't know the order.
  const reports = [{ orderStatus: isReplacing ? ('CANCELLED' as const) : undefined, ...total }];
  if (kind !== 'STATUS') return { reports, doubt, isDoubtOfCancel: tradeInNotice(message) === undefined };
  // Each answer has a new time, with which it would raise a new doubt.
  return { reports: [{ ...reports[0], executedAt: undefined }], ask: latest, isCancelled: true };
}

/** The report of the whole spread counts. If a leg comes without it, the kit finds the leg's total or status unbooked. */
function translateLeg(message: FixMessage, context: OrderContext): Translation {
  const orderStatus = ENDS[message.get(39) ?? ''];
  const reports = [{ orderStatus, ...higherTotal(message, context) }];
  const isAmendment = ['BUST', 'CORRECT'].includes(kindOf(message) ?? '');
  return { reports, doubt: isAmendment ? `${nameOf(message)} amends a leg` : undefined };
}

function higherTotal(message: FixMessage, { unit, known }: OrderContext): Report {
  const total = inUnits(message.get(14), unit);
  return total?.gt(known.quantity) === true ? { cumulativeQuantity: decimalText(total) } : {};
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
  const { reports } = rejection(message, message.get(39) === '8' ? 'NEW_ORDER' : context.command, context);
  return { reports: [...fills, ...reports] };
}

/** The venue could not process a message (3), or refuses it (j). */
function translateReject(message: FixMessage, context: OrderContext, dialect: Dialect): Translation {
  const refusedType = message.get(372);
  const isAnswer = refusedType === undefined ? mayBeAnswer(message, context, dialect) : refusedType === 'H';
  if (!isAnswer) return rejection(message, context.command, context);
  if (saysUnknown(message, dialect) || message.get(380) === UNKNOWN_ID) return unknownOrder(message, context);
  // The venue may only be throttling, so the kit asks again. A doubt's text counts once, so it has the day.
  const doubt = `the venue refuses the status request on ${String(message.get(52)).slice(0, 8)}, so trades may be missing: ${message.reason ?? 'no reason given'}`;
  return { reports: [], isAnswer, doubt };
}

/** A question has the id of an order or a replacement, never that of a cancel. No venue refuses a new order because it is unknown. */
function mayBeAnswer(message: FixMessage, { command, isAsked }: OrderContext, dialect: Dialect): boolean {
  return command !== 'CANCEL' && (isAsked || (command === 'NEW_ORDER' && saysUnknown(message, dialect)));
}

/**
 * True if the venue can't find the order of a cancel, but may still be entering or replacing it, or has lost its answer. That is no
 * refusal, and only a status request shows which. Tekil itself repeats an early cancel that is refused.
 */
function leavesCancelOpen(
  message: FixMessage,
  { command, history }: OrderContext,
  dialect: Dialect,
): boolean {
  if (command !== 'CANCEL' || history.commands[0]?.command !== 'NEW_ORDER') return false;
  const isUnknown =
    [message.get(102), message.get(380)].includes(UNKNOWN_ID) || saysUnknown(message, dialect);
  return isUnknown && (history.executions.length === 0 || openReplacements(history).length > 0);
}

function rejection(message: FixMessage, command: CommandName, context: OrderContext): Translation {
  const type = REJECTIONS[command];
  const orderStatus = WORKING.has(message.get(39)) ? 'LIVE' : undefined;
  return { reports: [{ ...common(message), type, orderStatus, ...higherTotal(message, context) }] };
}

function deniesOrder(kind: Kind, message: FixMessage, context: OrderContext, dialect: Dialect): boolean {
  const isRefusal = kind === 'REJECTED' || (kind === 'STATUS' && message.get(39) === '8');
  const isAnswer = kind === 'STATUS' || message.get(39) === '8' || mayBeAnswer(message, context, dialect);
  return isRefusal && (message.get(103) === UNKNOWN_ORDER || (isAnswer && saysUnknown(message, dialect)));
}

function unknownOrder(message: FixMessage, { history, id, followsCancel }: OrderContext): Translation {
  const replacement = openReplacements(history).at(-1);
  const named = message.get(11) ?? message.get(379);
  // If the confirmation of a replacement was lost, the venue may know the order only by the new id.
  if (replacement !== undefined && named !== undefined && named === orderStateOf(history).terms?.id)
    return { reports: [], ask: replacement.id, isAnswer: true };
  const unknown: Report = { ...common(message), type: 'STATUS', orderStatus: 'UNKNOWN' };
  // A venue that still knows the cancelled order would also know its successor.
  const isRefused = followsCancel === true && id === replacement?.id;
  const refusal: Report[] = isRefused
    ? [{ ...common(message), type: 'REPLACE_REJECTED', reason: NOT_REPLACED }]
    : [];
  return { reports: [...refusal, unknown], isAnswer: true };
}

function saysUnknown({ reason = '' }: FixMessage, { unknownOrderTexts }: Dialect): boolean {
  return unknownOrderTexts.some((text) => reason.includes(text));
}
