import { decimal, ZERO } from './decimal';
import { OPERATOR_END } from './execution';
import { isTerminal, type Side } from './order';
import { isFinal, type Child } from './order-groups/children';
import { retryTime } from './order-groups/pauses';

/**
 * One round of a close-out. It keeps no state: each plan follows from the account's orders, positions and prices, so a crash can only
 * repeat a plan that has stored nothing. Decimals are canonical text.
 */

export interface MarginFigures {
  readonly currency: string;
  readonly equity: string;
  readonly initialMargin: string;
  readonly maintenanceMargin: string;
  /** The mid of each symbol that the figures rest on. */
  readonly prices: Readonly<Record<string, string>>;
}

/** A position with the settlement `profit`. */
export interface MarginPosition {
  readonly symbol: string;
  /** The side of an order that closes it. */
  readonly side: Side;
  /** The unrealised P&L, in the account's currency. */
  readonly profit: string;
  /** What one order can close at the open venue with the largest holding. Null while the market or those venues are closed, and until the first sample after the open. */
  readonly closable: { readonly quantity: string; readonly venue?: string } | null;
}

export interface WatchedOrder extends Pick<
  Child,
  | 'clientOrderId'
  | 'status'
  | 'reports'
  | 'missingQuantity'
  | 'changedAtMs'
  | 'cancelRejections'
  | 'unansweredCancels'
  | 'isCancelPending'
> {
  readonly id: string;
  /** The symbol in which its fills count. */
  readonly symbol: string;
  readonly closesOut: boolean;
  readonly onlyReduces: boolean;
}

export interface CloseOutSituation {
  readonly nowMs: number;
  /** True if the account has opted in, and the latest samples have put it at the level CLOSE_OUT. */
  readonly isDue: boolean;
  readonly areBooksComplete: boolean;
  readonly hasLostActions: boolean;
  /** A held symbol in which trading is halted. */
  readonly haltedSymbol: string | null;
  /** Null if they aren't known. */
  readonly figures: MarginFigures | null;
  readonly missing: string | null;
  readonly positions: readonly MarginPosition[];
  /** The open orders, those that have ended lately and may still get fills, and the last closing order. */
  readonly orders: readonly WatchedOrder[];
  /** The live groups that aren't cancelled. */
  readonly groups: readonly { readonly groupId: string; readonly symbol: string }[];
  /** The symbols of ended groups that have yet to plan. After a late fill or a bust, such a group places a stop. */
  readonly wakingSymbols: readonly string[];
  /** How many closing orders in a row have filled nothing, up to the latest. */
  readonly failures: number;
  readonly askedAtMs: number | null;
}

export interface ClosingOrder {
  readonly symbol: string;
  readonly side: Side;
  readonly quantity: string;
  readonly venue?: string;
}

export interface CloseOutPlan {
  /** What the close-out waits for, as a sentence for operators. */
  readonly obstacle?: string;
  readonly cancelledGroups?: readonly string[];
  readonly cancelled?: readonly WatchedOrder[];
  /** The venue is asked for the status of these orders. */
  readonly asked?: readonly WatchedOrder[];
  readonly place?: { readonly order: ClosingOrder; readonly figures: MarginFigures };
}

export function planCloseOut(situation: CloseOutSituation): CloseOutPlan {
  const { isDue, figures, positions, orders } = situation;
  if (!isDue) return {};
  const doubt = doubtOf(situation);
  if (doubt !== undefined || figures === null) return { obstacle: doubt ?? `it lacks ${situation.missing}` };
  const closing = orders.filter((order) => order.closesOut && isUnresolved(order));
  if (closing.length > 0) return waitingFor(closing, situation);
  if (decimal(figures.equity).gte(figures.maintenanceMargin) || positions.length === 0) return {};
  const order = worstPosition(positions);
  if (order === undefined) return { obstacle: 'the market or the venue of each position is closed' };
  return planPosition(situation, order, figures);
}

/** Says why the books or the prices can't justify a closing order now. */
function doubtOf({ areBooksComplete, hasLostActions, haltedSymbol }: CloseOutSituation): string | undefined {
  if (!areBooksComplete) return 'the database is not checked or recovered yet';
  if (hasLostActions) return 'a lost action waits for an operator';
  return haltedSymbol === null ? undefined : `trading in ${haltedSymbol} is halted`;
}

function worstPosition(positions: readonly MarginPosition[]): ClosingOrder | undefined {
  return positions
    .toSorted((a, b) => decimal(a.profit).cmp(b.profit) || (a.symbol < b.symbol ? -1 : 1))
    .flatMap(({ symbol, side, closable }) => (closable === null ? [] : [{ symbol, side, ...closable }]))
    .at(0);
}

/** Nothing else may trade the symbol beside the closing order: a stop that fills as well would reverse the position. */
function planPosition(
  situation: CloseOutSituation,
  order: ClosingOrder,
  figures: MarginFigures,
): CloseOutPlan {
  const { orders, groups, wakingSymbols, failures, nowMs } = situation;
  const isOwn = ({ symbol }: { readonly symbol: string }): boolean => symbol === order.symbol;
  const cancels = {
    cancelledGroups: groups.filter(isOwn).map(({ groupId }) => groupId),
    cancelled: orders.filter((each) => (isOwn(each) || !each.onlyReduces) && needsCancel(each, nowMs)),
  };
  const unresolved = orders.filter((each) => isOwn(each) && isUnresolved(each));
  if (unresolved.length > 0) return { ...cancels, ...waitingFor(unresolved, situation) };
  if (cancels.cancelledGroups.length > 0 || wakingSymbols.includes(order.symbol))
    return { ...cancels, obstacle: `the groups in ${order.symbol} are being cancelled` };
  const last = orders.findLast(({ closesOut }) => closesOut);
  if (last !== undefined && nowMs < retryTime(last.changedAtMs, failures))
    return { ...cancels, obstacle: `${last.clientOrderId} has filled nothing; it is ${last.status}` };
  return { ...cancels, place: { order, figures } };
}

/** True if the order can still change the position. */
function isUnresolved(order: WatchedOrder): boolean {
  if (order.reports.ends?.CANCELLED?.reason === OPERATOR_END.reason && isTerminal(order.status)) return false;
  return !isFinal(order) || decimal(order.missingQuantity).gt(ZERO);
}

function needsCancel(order: WatchedOrder, nowMs: number): boolean {
  const { status, isCancelPending, changedAtMs, cancelRejections, unansweredCancels } = order;
  return (
    !isTerminal(status) &&
    !isCancelPending &&
    nowMs >= retryTime(changedAtMs, cancelRejections + unansweredCancels)
  );
}

const MIN_ASK_PAUSE_MS = 5_000;
const MAX_ASK_PAUSE_MS = 60_000;

/** The workflow of an open order asks its venue by itself. About an ended one, the close-out asks, with pauses that double. */
function waitingFor(orders: readonly WatchedOrder[], { askedAtMs, nowMs }: CloseOutSituation): CloseOutPlan {
  const isToAsk = ({ status, changedAtMs }: WatchedOrder): boolean => {
    if (!isTerminal(status)) return false;
    if (askedAtMs === null) return true;
    return (
      nowMs >= askedAtMs + Math.min(Math.max(askedAtMs - changedAtMs, MIN_ASK_PAUSE_MS), MAX_ASK_PAUSE_MS)
    );
  };
  return { obstacle: unresolvedObstacle(orders), asked: orders.filter(isToAsk) };
}

export function unresolvedObstacle(orders: readonly { readonly clientOrderId: string }[]): string {
  const others = orders.length > 1 ? ` and ${orders.length - 1} more` : '';
  return `the venue has not finished ${orders[0]?.clientOrderId}${others}`;
}
