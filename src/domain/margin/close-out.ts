import { decimal, decimalText, ZERO } from '../decimal';
import { isTerminal } from '../order';
import { retryTime } from '../order-groups/pauses';
import {
  chooseHolding,
  closableOf,
  countsWhole,
  isClosing,
  isOn,
  isRecent,
  isUnfinished,
  waitingFor,
  type ClosingSide,
  type Holding,
  type Holdings,
  type PassedOver,
  type WatchedOrder,
} from './holdings';
import { findUncoveredOrders, type AddingOrder } from './uncovered-orders';

/**
 * One round of a close-out. Each plan follows from the account's claims, orders, positions and prices, so the next round makes up for
 * whatever a crash has left undone. Decimals are canonical text.
 */

export type Figures = Readonly<Record<'equity' | 'initialMargin' | 'maintenanceMargin', string>>;

/** An account's best case, with the fresh quote in the band and with what counts as closed. */
export interface Valuation {
  /** Null if a gain is unbounded. */
  readonly bestCase: Figures | null;
  /** What the figures at the price lack. */
  readonly missing: string | null;
  readonly adding: readonly AddingOrder[];
}

interface LiveGroup {
  readonly groupId: string;
  readonly symbol: string;
  /** The id of its last stop, or of its entry if it has yet to place one. Null if it is to have none. */
  readonly stopId: string | null;
}

export interface CloseOutSituation extends Holdings {
  readonly hasOptedIn: boolean;
  readonly isAtLevel: boolean;
  /** Why nothing may be done against the account now. */
  readonly brake: string | null;
  /** The live groups that aren't cancelled. */
  readonly groups: readonly LiveGroup[];
  /** The symbols of ended groups that have yet to plan. After a late fill or a bust, such a group wants to place a stop. */
  readonly wakingSymbols: readonly string[];
}

export interface ClosingOrder extends ClosingSide {
  readonly quantity: string;
  readonly venue: string;
}

export interface CloseOutPlan {
  /** All claims that the account has afterwards. */
  readonly claims: readonly ClosingSide[];
  readonly cancelledGroups: readonly LiveGroup[];
  readonly cancelled: readonly WatchedOrder[];
  /** The ids of the orders that get attention if their position stays. */
  readonly lostStops: readonly string[];
  /** It needs the totals of these orders. The workflow of an open order asks its venue by itself. */
  readonly awaited: readonly WatchedOrder[];
  readonly passedOver: readonly PassedOver[];
  /** What the close-out waits for, as sentences for operators. */
  readonly obstacles: readonly string[];
  readonly place?: ClosingOrder;
}

export function mayAct(situation: CloseOutSituation): boolean {
  return situation.hasOptedIn && situation.brake === null;
}

/** Stands for the valuation of an account against which nothing is done. */
export const UNVALUED: Valuation = { bestCase: null, missing: null, adding: [] };

export function planCloseOut(situation: CloseOutSituation, valuation: Valuation): CloseOutPlan {
  const { orders, holdings, isAtLevel } = situation;
  const { bestCase, missing, adding } = mayAct(situation) ? valuation : UNVALUED;
  const room = bestCase === null ? ZERO : decimal(bestCase.equity).minus(bestCase.maintenanceMargin);
  const isFailing = isAtLevel && room.lt(ZERO);
  const { next, passedOver } = isFailing ? chooseHolding(situation) : { passedOver: [] };
  const isWorkedOn = (side: ClosingSide): boolean => isFailing && holdings.some(isOn(side));
  const claims: ClosingSide[] = situation.claims.filter(
    (claim) =>
      claim.symbol !== next?.symbol && (isWorkedOn(claim) || orders.filter(isOn(claim)).some(isClosing)),
  );
  if (next !== undefined) claims.push({ symbol: next.symbol, side: next.side });
  const working = claims.filter(isWorkedOn);
  const awaited = awaitedOrders(situation, working);
  const { obstacle, ...step } = next === undefined ? {} : stepIn(next, situation);
  const obstacles = [
    isFailing ? undefined : doubtOf(situation, missing),
    ...passedOver.map((each) => each.obstacle),
    ...awaited.filter(isClosing).map((order) => waitingFor([order])),
    obstacle ?? waitingFor(awaited.filter((order) => !isClosing(order))),
  ];
  return {
    ...step,
    ...cancelsOf(situation, working, findUncoveredOrders(bestCase === null ? [] : adding, room)),
    claims,
    awaited: awaited.filter(({ status }) => situation.brake === null && isTerminal(status)),
    passedOver,
    obstacles: [...new Set(obstacles.filter((each) => each !== undefined))],
  };
}

/** Says why nothing is due for an account at the level CLOSE_OUT, if the books or the prices are the cause. */
function doubtOf(
  { hasOptedIn, isAtLevel, brake }: CloseOutSituation,
  missing: string | null,
): string | undefined {
  if (!hasOptedIn || !isAtLevel) return undefined;
  return brake ?? (missing === null ? undefined : `it lacks ${missing}`);
}

function awaitedOrders(
  { orders, holdings, hasOptedIn, isAtLevel }: CloseOutSituation,
  claims: readonly ClosingSide[],
): WatchedOrder[] {
  const countsAsClosed = (order: WatchedOrder): boolean =>
    hasOptedIn &&
    isAtLevel &&
    (countsWhole(order) || order.missingQuantity !== '0') &&
    holdings.some(isOn(order));
  return orders
    .filter(isUnfinished)
    .filter((order) => order.kind === 'closing' || claims.some(isOn(order)) || countsAsClosed(order));
}

function cancelsOf(
  { orders, holdings, groups, nowMs }: CloseOutSituation,
  claims: readonly ClosingSide[],
  uncovered: ReadonlySet<string>,
): Pick<CloseOutPlan, 'cancelled' | 'cancelledGroups' | 'lostStops'> {
  // The venue ends an immediate order by itself, and it may be an operator's, who closes the position by hand.
  const isInTheWay = (order: WatchedOrder): boolean =>
    claims.some(isOn(order)) && !(order.kind === 'immediate' && isRecent(order.placedAtMs, nowMs));
  const cancelled = orders.filter(
    (order) => (isInTheWay(order) || uncovered.has(order.id)) && needsCancel(order, nowMs),
  );
  const cancelledGroups = groups.filter((group) => claims.some(({ symbol }) => symbol === group.symbol));
  const protects = (stop: WatchedOrder): boolean =>
    holdings.some(isOn(stop)) ||
    orders.some((entry) => entry.symbol === stop.symbol && entry.side !== stop.side && isUnfinished(entry));
  const stops = cancelled.filter((order) => order.kind === 'stop' && protects(order));
  const ofGroups = cancelledGroups.flatMap(({ stopId }) => stopId ?? []);
  return { cancelled, cancelledGroups, lostStops: [...new Set([...stops.map(({ id }) => id), ...ofGroups])] };
}

/** A claim waits a while for the symbol's other orders, so that one order can close the whole holding. */
function stepIn(
  holding: Holding,
  { claims, orders, groups, wakingSymbols, nowMs }: CloseOutSituation,
): { readonly obstacle?: string; readonly place?: ClosingOrder } {
  const { symbol, side, venue } = holding;
  if (isRecent(claims.find(isOn(holding))?.claimedAtMs ?? nowMs, nowMs)) {
    const obstacle = waitingFor(orders.filter(isOn(holding)).filter(isUnfinished));
    if (obstacle !== undefined) return { obstacle };
    if (groups.some((group) => group.symbol === symbol) || wakingSymbols.includes(symbol))
      return { obstacle: `the groups in ${symbol} are being cancelled` };
  }
  return { place: { symbol, side, venue, quantity: decimalText(closableOf(holding, orders)) } };
}

function needsCancel(order: WatchedOrder, nowMs: number): boolean {
  const { kind, status, isCancelPending, changedAtMs, cancelRejections, unansweredCancels } = order;
  if (kind === 'closing' || isTerminal(status) || isCancelPending) return false;
  return nowMs >= retryTime(changedAtMs, cancelRejections + unansweredCancels);
}
