import { ZERO } from './decimal';
import { isCancelRefusal, type Execution } from './execution';
import { lacksFills, missingQuantity } from './missing-fills';
import { isTerminal, type OrderStatus } from './order';
import { isAfterEnd, isEndedByOperator, type OrderFacts, type OrderState } from './order-state';

/** The sentences of the fixed reasons. Their keys are stored, and most are metric labels, so no key may change. */
export const REASONS = {
  unacknowledged: 'the venue has not acknowledged the order',
  silent: 'the venue does not answer questions about the order',
  contradictory: 'the venue rejected the order after it had acknowledged it',
  reopened: 'the order had ended, but the venue may still work it',
  uncancellable: 'the venue has rejected more than one cancel',
  cancel_unanswered: 'the venue did not answer repeated cancels in time',
  fills_missing: 'the venue has filled the order, but fills are missing',
  overfilled: 'more was filled than ordered',
  set_aside: 'a report of the venue about the order was set aside',
  two_sources: 'two sources have acknowledged the order, so it may trade twice',
  copied_fill: 'two sources have reported the same fill, so it counts twice',
  old_report: 'a report is older than the order, and may belong to an earlier one with this id',
  may_be_live: 'the order has ended with an old report, and may still be live at the venue',
  misdated: 'a fill is dated far in the future',
  impossible_price: 'a fill has an impossible price, so the account can only reduce and pays nothing out',
  uncovered: 'the venue has carried out a replacement late, and the account can go short',
  stopped: 'the workflow of the order has stopped, and its fills wait',
  overdue: 'the order is overdue, and its workflow does not go on',
  exit_missing: 'an exit of the order group has ended, and the position is still open',
  stop_missing: 'the stop loss of the order group does not work at the venue',
  stop_unworkable: 'the stop loss of the order group cannot protect its position at these prices',
  stop_stuck: 'the trailing stop of the order group does not follow the market',
  exit_unmoved: 'the venue has refused to move an exit of the order group, which keeps its old price',
  stop_unfunded: 'the account cannot pay for the stop loss of the order group',
  unprotected: 'the stops that the venue has confirmed do not cover the position of the order group',
  overclosed: 'the exits of the order group have closed more than its position',
  total_unknown: 'the venue does not say how much it has filled of an order of the group',
  group_outdated: 'the order group was cancelled because of a split or a symbol change',
  group_incomplete: 'the order group was cancelled because a recovery may have missed some of its orders',
  stop_cancelled: 'a close-out has cancelled the stop loss, and the position is still open',
  close_out_overclosed: 'after a bust or correction, the close-out has closed more than the position',
  close_unfinished:
    'the venue has not finished the order that closes the position, which has no stop meanwhile',
  check_differs: 'the venue states a fill or an end of the order that is not booked',
  check_surplus: 'more is booked than the venue states as filled',
  check_unknown: 'the venue does not know the open order',
  check_replaced: 'the venue calls the replaced order cancelled, but may mean its predecessor',
} as const;

export type FixedReason = keyof typeof REASONS;

/**
 * The stored code of a reason. `surprise:STATUS:TYPE:ID` is an execution that arrived after its order's end. `text:` has a sentence of its
 * own, such as the detail of a quarantined execution.
 */
export type Reason = FixedReason | `surprise:${string}` | `text:${string}`;

/**
 * Why an operator should look at an order, oldest reason first, but `may_be_live` before all. Each lasts until its cause
 * ends or an operator has seen it.
 */
export type Attention = readonly Reason[];

/** The reasons that the checks of open orders give and clear. */
export const CHECK_REASONS: Attention = ['check_differs', 'check_surplus', 'check_unknown', 'check_replaced'];

/** Metrics count these reasons under the label of a like trouble, for which an alert exists. */
const COUNTED_AS: Partial<Record<string, FixedReason>> = {
  stop_cancelled: 'stop_missing',
  close_out_overclosed: 'overclosed',
  close_unfinished: 'unprotected',
  ...Object.fromEntries(CHECK_REASONS.map((reason) => [reason, 'fills_missing'])),
};

/** The metric label of each fixed reason, in the sequence of `REASONS`. */
export const REASON_LABELS = Object.keys(REASONS).map((reason) => COUNTED_AS[reason] ?? reason);

/** The sentence with which the API, the events and the audit log show a reason. */
export function sentenceOf(reason: Reason): string {
  const [kind, ...parts] = reason.split(':');
  if (kind === 'text') return parts.join(':');
  if (kind !== 'surprise') return REASONS[reason as FixedReason];
  const [status, type, ...executionId] = parts;
  return `${type} ${executionId.join(':')} arrived when the order was ${status}`;
}

/** The inverse of `sentenceOf` for a fixed reason. A recovery reads those of a group from its events. */
export function reasonOf(sentence: string): Reason {
  const reasons = Object.keys(REASONS) as FixedReason[];
  return reasons.find((reason) => REASONS[reason] === sentence) ?? `text:${sentence}`;
}

/** No further quarantined execution is listed beyond this many reasons. A decision about a listed one brings up the next. */
const MAX_REASONS = 20;

/** The part of an order that decides about its attention. */
export interface WatchedOrder extends OrderFacts, OrderState {
  readonly attention: Attention;
  /** True until the venue has answered the latest cancel, or Tekil has given it up. */
  readonly isCancelPending: boolean;
  /** How many cancels the venue has rejected. */
  readonly cancelRejections: number;
}

export function withReasons(attention: Attention, ...reasons: Attention): Attention {
  return [...new Set([...attention, ...reasons])];
}

export function withoutReason(attention: Attention, reason: Reason): Attention {
  return attention.filter((each) => each !== reason);
}

interface Quarantined {
  readonly reason: string;
  readonly detail: string;
}

/** The reason for attention that a quarantined message gives. Clients read it, so it never quotes an unreadable message. */
export function reasonOfQuarantined({ reason, detail }: Quarantined): Reason {
  return reason === 'malformed' ? 'set_aside' : `text:${detail}`;
}

export function withQuarantined(attention: Attention, messages: readonly Quarantined[]): Attention {
  const all = withReasons(attention, ...messages.map(reasonOfQuarantined));
  return all.slice(0, Math.max(MAX_REASONS, attention.length));
}

/** The reasons that outlast an execution, and those that it adds. */
export function attentionAfter(before: WatchedOrder, after: WatchedOrder, execution: Execution): Attention {
  const answered = {
    status: execution.type === 'STATUS',
    // A rejection of a cancel that was given up may only mean that the adapter got it too late.
    cancel: isCancelRefusal(execution) && before.isCancelPending && !after.isCancelPending,
  };
  const kept = before.attention.filter((reason) => !isSettled(reason, after, answered));
  const raised = isTerminal(after.status)
    ? [...surprises(before, execution), ...overfill(after), ...missingFills(after, execution)]
    : [...overfill(after), ...questions(before, after, execution)];
  return withReasons(kept, ...raised);
}

/** The reasons of an order whose stored state was wrong. A surprise was one because of that state. */
export function attentionAfterMending(stored: WatchedOrder, right: WatchedOrder): Attention {
  const kept = stored.attention.filter((reason) => !isSurprise(reason) && !isSettled(reason, right));
  return withReasons(kept, ...overfill(right), ...(isReopened(stored, right) ? ['reopened' as const] : []));
}

/**
 * The reasons of an order whose executions were applied in any sequence, as after a restore. One of them is only a surprise if the
 * order had ended by the venue's time as well. The surprises of an order that was refused, rejected or ended by an operator stay.
 */
export function attentionInSequence(order: WatchedOrder, executions: readonly Execution[]): Attention {
  const { status, reports } = order;
  const kept = order.attention.filter((reason) => !isSettled(reason, order));
  const listed = kept.find((reason) =>
    executions.some((each) => reason === surpriseOf(each, reason.split(':')[1])),
  );
  const staysSurprising = status === 'REFUSED' || status === 'REJECTED' || isEndedByOperator(reports);
  if (listed === undefined || staysSurprising) return kept;
  const fills = executions.filter(({ type }) => type === 'FILL');
  const real = executions.find((each) => isSurprising(status, each) && isAfterEnd(each, order, fills));
  return withReasons(withoutReason(kept, listed), ...(real === undefined ? [] : [surpriseOf(real, status)]));
}

function surpriseOf({ type, executionId }: Execution, status: string | undefined): Reason {
  return `surprise:${status}:${type}:${executionId}`;
}

function isSurprise(reason: Reason): boolean {
  return reason.startsWith('surprise:');
}

export function isReopened(before: OrderState, after: OrderState): boolean {
  return isTerminal(before.status) && !isTerminal(after.status);
}

/** Only the first surprise is listed. The timeline has the others. */
function surprises(before: WatchedOrder, execution: Execution): Attention {
  const isUnexpected =
    (isSurprising(before.status, execution) && !lacksFills(before)) ||
    (execution.type === 'NEW' && isEndedByOperator(before.reports));
  const isListed = before.attention.some(isSurprise);
  return isUnexpected && !isListed ? [surpriseOf(execution, before.status)] : [];
}

function overfill({ overfilled }: OrderState): Attention {
  return overfilled ? ['overfilled'] : [];
}

function missingFills(order: OrderFacts, { type, cumulativeQuantity, orderStatus }: Execution): Attention {
  // One from before the total may arrive after it, and only then show that a fill is missing.
  if (type === 'BUST' || type === 'CORRECT') return missingQuantity(order).gt(ZERO) ? ['fills_missing'] : [];
  const statesTotal = cumulativeQuantity !== undefined || orderStatus === 'FILLED';
  return statesTotal && lacksFills(order) ? ['fills_missing'] : [];
}

function questions(before: WatchedOrder, after: WatchedOrder, execution: Execution): Attention {
  if (execution.orderStatus === 'FILLED') return ['fills_missing'];
  if (execution.type === 'REJECTED' || before.status === 'REJECTED') return ['contradictory'];
  if (isReopened(before, after)) return ['reopened'];
  return isCancelRefusal(execution) && after.cancelRejections > 1 ? ['uncancellable'] : [];
}

const NO_ANSWER = { status: false, cancel: false };

/** True if the cause of a reason has ended. */
function isSettled(reason: Reason, order: WatchedOrder, answered = NO_ANSWER): boolean {
  const hasEnded = isTerminal(order.status);
  const isClarified = answered.status || hasEnded;
  const settled: Partial<Record<Reason, boolean>> = {
    unacknowledged: order.status !== 'UNACKNOWLEDGED',
    silent: isClarified,
    contradictory: isClarified,
    reopened: isClarified,
    uncancellable: hasEnded,
    cancel_unanswered: answered.cancel || hasEnded,
    fills_missing: hasEnded && !lacksFills(order),
    overfilled: !order.overfilled,
  };
  return settled[reason] === true;
}

/** True if an order with this status shouldn't receive such an execution, so an operator should look at it. */
export function isSurprising(
  status: OrderStatus,
  { type, orderStatus, fromStatement }: Pick<Execution, 'type' | 'orderStatus' | 'fromStatement'>,
): boolean {
  // Two operators have looked at what was adopted from a statement.
  if (!isTerminal(status) || fromStatement === true) return false;
  // The venue still works an order that Tekil considers ended.
  if (type === 'REPLACED' || orderStatus === 'LIVE') return true;
  if (type === 'FILL' || type === 'BUST' || type === 'CORRECT') return true;
  return status === 'REFUSED' ? type !== 'NEW' : status === 'REJECTED' && type === 'NEW';
}

const UNRESOLVED: ReadonlySet<Reason> = new Set([
  'silent',
  'uncancellable',
  'cancel_unanswered',
  'fills_missing',
  ...CHECK_REASONS,
]);

/** True if an order is open and the venue has failed to resolve it. Only then may an operator end it. */
export function isUnresolved({ status, attention }: Pick<WatchedOrder, 'status' | 'attention'>): boolean {
  if (isTerminal(status)) return false;
  return status === 'UNACKNOWLEDGED' || attention.some((reason) => UNRESOLVED.has(reason));
}

export type Acknowledgement = Pick<Execution, 'source' | 'executionId' | 'executedAt' | 'venueOrderId'>;

/** An order can only be sent for a short time, so two venues that both get it acknowledge it closer together than this. */
const MAX_ENTRY_GAP_MS = 3_600_000;

/**
 * True if two acknowledgements stand for two orders. Different sources alone don't prove it: a source may name the day or the
 * session, and a venue may repeat its acknowledgement in the next one, or restate the order under a new id.
 */
export function isEnteredTwice(a: Acknowledgement, b: Acknowledgement): boolean {
  const gapMs = Math.abs(Date.parse(a.executedAt) - Date.parse(b.executedAt));
  if (a.source === b.source || gapMs > MAX_ENTRY_GAP_MS) return false;
  if (a.venueOrderId !== undefined && b.venueOrderId !== undefined) return a.venueOrderId !== b.venueOrderId;
  return a.executionId !== b.executionId || a.executedAt !== b.executedAt;
}
