import {
  attentionAfter,
  attentionAfterMending,
  isReopened,
  withReasons,
  type WatchedOrder,
} from './attention';
import { decimal, type Decimal } from './decimal';
import { isCancelRefusal, type Execution } from './execution';
import { isTerminal } from './order';
import { mergeReports, reportOf, stateOf, type ConfirmedTerms, type VenueReports } from './order-state';
import type { CommandName } from './venue-command';

/** The part of an order that executions change. */
export interface OrderProgress extends WatchedOrder {
  /** The sum of quantity × price over all fills, exact. */
  readonly cumulativeCost: Decimal;
  /** The latest cancel that was requested; 0 if none. */
  readonly cancelAttempt: number;
  /** How many attempts of the latest cancel request got no answer. */
  readonly unansweredCancels: number;
}

/** How many attempts one cancel request gets before an operator is called. */
export const MAX_CANCEL_ATTEMPTS = 5;

/** Exact sums over fills. */
export interface Totals {
  readonly quantity: Decimal;
  /** The sum of quantity × price. */
  readonly cost: Decimal;
}

/** The order after a venue command that got no answer or was never sent; undefined if that changes nothing. */
export function giveUpCommand(
  order: OrderProgress,
  command: Exclude<CommandName, 'REPLACE'>,
  attempt: number,
): OrderProgress | undefined {
  switch (command) {
    case 'NEW_ORDER': {
      const after = withReport(order, { isOverdue: true });
      if (after.status === order.status) return undefined;
      return { ...after, attention: withReasons(after.attention, 'unacknowledged') };
    }
    case 'CANCEL':
      return order.isCancelPending && attempt === order.cancelAttempt ? pursueCancel(order) : undefined;
    case 'STATUS_REQUEST':
      // A missing acknowledgement already says that the venue is silent.
      return order.attention.includes('silent') || order.attention.includes('unacknowledged')
        ? undefined
        : { ...order, attention: withReasons(order.attention, 'silent') };
  }
}

/** True if a person was called because the venue has refused the order's cancels, or hasn't answered them. */
export function hasFailedCancels(
  order: Pick<OrderProgress, 'cancelRejections' | 'unansweredCancels'>,
): boolean {
  return order.cancelRejections > 1 || order.unansweredCancels >= MAX_CANCEL_ATTEMPTS;
}

/** The order after a new cancel request. */
export function beginCancel(order: OrderProgress, attempt: number): OrderProgress {
  return { ...order, cancelAttempt: attempt, isCancelPending: true, unansweredCancels: 0 };
}

/**
 * The attempt of an open order's latest cancel, if one of the executions refuses it. Any other refusal causes no status request,
 * because the venue might answer that with another one.
 */
export function refusedCancelOf(
  { status, cancelAttempt }: Pick<OrderProgress, 'status' | 'cancelAttempt'>,
  executions: readonly Execution[],
): number | undefined {
  const isRefused = executions.some((each) => isCancelRefusal(each) && each.attempt === cancelAttempt);
  return isRefused && !isTerminal(status) ? cancelAttempt : undefined;
}

/** An unanswered cancel stays pending under the next attempt, so that no crash can come between the two. */
function pursueCancel(before: OrderProgress): OrderProgress {
  const order = { ...before, unansweredCancels: before.unansweredCancels + 1 };
  if (order.unansweredCancels < MAX_CANCEL_ATTEMPTS)
    return { ...order, cancelAttempt: order.cancelAttempt + 1 };
  return {
    ...order,
    isCancelPending: false,
    attention: withReasons(order.attention, 'cancel_unanswered'),
  };
}

/** What an execution changes besides the reports of the venue. */
export interface ExecutionEffect {
  /** What a FILL, BUST or CORRECT adds to the order's totals; absent if it doesn't change them. */
  readonly totals?: Totals | undefined;
  /** The terms that a REPLACED confirms. */
  readonly terms?: ConfirmedTerms | undefined;
}

/** The order after one execution. */
export function advanceOrder(
  before: OrderProgress,
  execution: Execution,
  { totals, terms }: ExecutionEffect = {},
): OrderProgress {
  const counted = {
    ...before,
    ...(isCancelRefusal(execution) ? rejectedCancel(before, execution) : {}),
    ...(totals === undefined ? {} : addTotals(before, totals)),
  };
  const after = withReport(counted, reportOf(execution, terms));
  // The cancels of an order that had really ended were answered or are pointless. If it is open again, the next one is new.
  const isCancelOver = isReopened(before, after) && !before.attention.includes('may_be_live');
  return {
    ...after,
    isCancelPending: after.isCancelPending && !isCancelOver,
    attention: attentionAfter(before, after, execution),
  };
}

/** The order after a report that isn't an execution, or with other requested replacements. */
export function withReport<O extends OrderProgress>(order: O, report: VenueReports): O {
  const reports = mergeReports(order.reports, report);
  const { replacement } = reports;
  const facts = {
    ...order,
    reports,
    ...(replacement === undefined
      ? {}
      : {
          quantity: decimal(replacement.quantity),
          limitPrice: replacement.limitPrice,
          stopPrice: replacement.stopPrice ?? null,
        }),
  };
  // Tekil has never sent a refused order, so nothing that a venue says about it can open it.
  return order.status === 'REFUSED' ? facts : { ...facts, ...stateOf(facts) };
}

/** The order after its stored state was corrected from its messages. */
export function mendOrder(
  stored: OrderProgress,
  facts: Pick<OrderProgress, 'reports' | 'requestedQuantity' | 'cumulativeQuantity' | 'cumulativeCost'>,
): OrderProgress {
  const right = withReport({ ...stored, ...facts }, {});
  return {
    ...right,
    isCancelPending: right.isCancelPending && !isReopened(stored, right),
    attention: attentionAfterMending(stored, right),
  };
}

function addTotals(order: OrderProgress, change: Totals): Partial<OrderProgress> {
  return {
    cumulativeQuantity: order.cumulativeQuantity.plus(change.quantity),
    cumulativeCost: order.cumulativeCost.plus(change.cost),
  };
}

function rejectedCancel(order: OrderProgress, { attempt }: Execution): Partial<OrderProgress> {
  return {
    cancelRejections: order.cancelRejections + 1,
    isCancelPending: order.isCancelPending && attempt !== order.cancelAttempt,
  };
}
