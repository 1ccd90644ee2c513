import { decimal, decimalText, smallest, ZERO, type Decimal } from '../decimal';
import {
  countedFor,
  hasMissedVenue,
  isFinal,
  isOpen,
  isWorking,
  tradedBy,
  unfilledBy,
  unfilledOf,
  wasRejected,
  type Child,
} from './children';
import { awaitsMove, isEarlier, isSuperseded, planMove } from './exit-changes';
import { EXIT_ROLES, type ExitChange, type ExitRole, type GroupRequest } from './group';
import { replacementTime, retryTime } from './pauses';
import { cancelling, earliest, type Placement, type Plan, type Situation } from './situation';
import { planTrailing } from './trailing-stop';

/** A stop is given up when the venue has rejected it this often in a row, which takes about a quarter of an hour. */
const MAX_REJECTIONS = 20;
/** After this many rejections of a larger quantity, a stop gets a further order for the difference. */
const MAX_ENLARGEMENTS = 3;

/** The orders of one exit of a bracket, oldest first. */
export interface Exit {
  readonly role: ExitRole;
  readonly orders: readonly Child[];
  /** Earlier stops that still work, because the venue didn't enlarge them. The last order covers the rest. */
  readonly parts: readonly Child[];
  /** The latest orders in a row that the venue has rejected or never got. Empty once it has acknowledged one. */
  readonly failed: readonly Child[];
  /** Why the exit gets no further order: somebody has removed it or cancelled an order, or the venue has ended it. */
  readonly end: 'removed' | 'cancelled' | 'lost' | undefined;
  readonly change: ExitChange | undefined;
}

/** The exits that a bracket has asked for or has had orders for, the stop loss first. */
export function exitsOf({ request, children, before }: Situation): Exit[] {
  return EXIT_ROLES.flatMap((role) => {
    const orders = children.filter((child) => child.role === role);
    const change = before.state.changes?.[role];
    if (request[role] === undefined && change === undefined && orders.length === 0) return [];
    const current = orders.filter((order) => !isSuperseded(order, change));
    const answered = current.filter((order) => !isOpen(order) || isWorking(order));
    const failed = answered.slice(
      answered.findLastIndex((order) => !hasMissedVenue(order) && !wasRejected(order)) + 1,
    );
    const parts = role === 'stopLoss' ? orders.slice(0, -1).filter(hasNeverEnded) : [];
    const exit = { role, orders, parts, failed, change };
    // A later order is from a change that a restore has lost. It stays, because its client has asked for it.
    if (change?.terms === null && orders.every((order) => isEarlier(order, change)))
      return { ...exit, end: 'removed' };
    if (current.some((order) => order.isCancelledOnRequest && unfilledOf(order).gt(ZERO)))
      return { ...exit, end: 'cancelled' };
    const last = current.find((order) => order === orders.at(-1));
    return { ...exit, end: endOf(last, failed, before.state.cancelled) };
  });
}

function hasNeverEnded(order: Child): boolean {
  const { ends, answers = {} } = order.reports;
  return isWorking(order) && ends === undefined && Object.keys(answers).every((answer) => answer === 'LIVE');
}

function endOf(
  last: Child | undefined,
  failed: readonly Child[],
  cancelledByGroup: readonly string[],
): Exit['end'] {
  if (last === undefined || isOpen(last) || unfilledOf(last).lte(ZERO)) return undefined;
  // A venue that has filled an order doesn't work a busted quantity again.
  const wasFilled = last.reports.answers?.FILLED !== undefined;
  if (wasFilled || cancelledByGroup.includes(last.clientOrderId) || hasMissedVenue(last)) return undefined;
  return isTriedAgain(last, failed) ? undefined : 'lost';
}

function isTriedAgain(last: Child, failed: readonly Child[]): boolean {
  return last.role === 'stopLoss' && wasRejected(last) && failed.filter(wasRejected).length < MAX_REJECTIONS;
}

/** True if the venue has rejected the exit's last order. */
export function isRejected({ orders, change }: Exit): boolean {
  return orders.slice(-1).some((order) => wasRejected(order) && !isSuperseded(order, change));
}

/** True if a person should know that the exit doesn't work. One order that didn't reach the venue is not worth a call. */
export function isMissing({ end, failed }: Exit): boolean {
  return end === 'lost' || (end === undefined && (failed.length > 1 || failed.some(wasRejected)));
}

export type ExitPlan = Pick<Plan, 'steps' | 'wakeAtMs' | 'wakePrice'>;

export interface Permissions {
  /** False if a new order has to wait. */
  readonly mayPlace: boolean;
  /** False if the exit must not become larger. */
  readonly mayGrow: boolean;
}

/** Brings an exit to `wanted` unfilled. An order that has opened again beside its successor is cancelled. */
export function planExit(situation: Situation, exit: Exit, wanted: Decimal, may: Permissions): ExitPlan {
  if (wanted.lte(ZERO) || exit.end === 'removed') return { steps: cancelling(exit.orders) };
  if (exit.end !== 'cancelled') return planOrders(situation, exit, wanted, may);
  // A cancel ends only its own order. The other orders of a stop keep working, and never grow.
  const orders = exit.orders.slice(0, exit.orders.findLastIndex((order) => isRemaining(exit, order)) + 1);
  const parts = exit.parts.filter((part) => part !== orders.at(-1));
  const plan = planOrders(situation, { ...exit, orders, parts }, wanted, { mayPlace: false, mayGrow: false });
  return { ...plan, steps: [...cancelling(exit.orders.slice(orders.length)), ...plan.steps] };
}

function isRemaining({ orders, parts }: Exit, order: Child): boolean {
  return parts.includes(order) || (order === orders.at(-1) && isOpen(order));
}

function planOrders(situation: Situation, exit: Exit, wanted: Decimal, may: Permissions): ExitPlan {
  const { orders, change } = exit;
  const parts = neededParts(exit, wanted);
  const rest = wanted.minus(unfilledBy(parts));
  const surplus = orders.slice(0, -1).filter((order) => !parts.includes(order));
  const last = orders.at(-1);
  // The youngest order shrinks first, because the venue wouldn't enlarge it in the place of an older one.
  const sizings = [
    ...parts.map((part, index) => {
      const left = wanted.minus(unfilledBy(parts.slice(0, index)));
      return planResting(situation, exit, part, smallest(left, unfilledOf(part)), may);
    }),
    last !== undefined && isOpen(last)
      ? planResting(situation, exit, last, rest, may)
      : planSuccessor(situation, exit, rest, may),
  ];
  const steps = [...cancelling(surplus), ...sizings.flatMap((plan) => plan.steps)];
  const changed = new Set(steps.flatMap((step) => (step.do === 'place' ? [] : step.clientOrderId)));
  // A stop trails whatever its size is.
  const idle = [...parts, ...orders.slice(-1)].filter(
    (order) => !awaitsAnswer(order) && !changed.has(order.clientOrderId),
  );
  const unmoved = idle.filter((order) => awaitsMove(order, change));
  const moves = unmoved.map((order) => planMove(situation, order, change));
  const trailing = planTrailing(
    situation,
    idle.filter((order) => !unmoved.includes(order)),
  );
  return {
    steps: [...steps, ...[...moves, trailing].flatMap((plan) => plan.steps)],
    wakeAtMs: earliest([...sizings, ...moves, trailing].map(({ wakeAtMs }) => wakeAtMs)),
    wakePrice: trailing.wakePrice,
  };
}

/** The parts are only given up if the last order works, and covers everything without them. */
function neededParts({ orders, parts }: Exit, wanted: Decimal): readonly Child[] {
  const last = orders.slice(-1).filter((order) => isWorking(order) && !order.isCancelPending);
  return wanted.lt(unfilledBy(parts)) && wanted.lte(unfilledBy(last)) ? [] : parts;
}

function planSuccessor(situation: Situation, exit: Exit, wanted: Decimal, may: Permissions): ExitPlan {
  const { role, orders, failed, end } = exit;
  if (!may.mayPlace || !may.mayGrow || end !== undefined || wanted.lte(ZERO) || !isSettled(exit, orders))
    return { steps: [] };
  const dueMs = successorTime(failed);
  if (situation.nowMs < dueMs) return { steps: [], wakeAtMs: dueMs };
  const { request } = situation;
  const trails = role === 'stopLoss' && request.stopLoss?.trailingDistance !== undefined;
  return { steps: [nextOrder(request, exit, wanted, trails ? lastToTrail(exit) : orders.at(-1))] };
}

/** A further order has the prices of the one before it, unless a change is still to replace those. */
function nextOrder(
  request: GroupRequest,
  exit: Exit,
  quantity: Decimal,
  before: Child | undefined,
): Placement {
  const isOutdated = before !== undefined && awaitsMove(before, exit.change);
  return exitOrder(request, exit.role, decimalText(quantity), isOutdated ? undefined : before);
}

/** An older order can have trailed on after the youngest one has ended. */
function lastToTrail({ orders, parts }: Exit): Child | undefined {
  return parts.at(-1) ?? orders.toSorted((a, b) => pricedAtMs(a) - pricedAtMs(b)).at(-1);
}

function pricedAtMs({ replacement, placedAtMs }: Child): number {
  return replacement?.changedAtMs ?? placedAtMs;
}

/** After one order that didn't reach the venue, the next follows at once. */
function successorTime(failed: readonly Child[]): number {
  return retryTime(failed.at(-1)?.changedAtMs ?? 0, failed.length - (failed.some(wasRejected) ? 0 : 1));
}

/** True if these orders can't trade more than is known. */
function isSettled({ parts }: Exit, orders: readonly Child[]): boolean {
  return orders.every((order) => isFinal(order) || parts.includes(order));
}

function planResting(
  situation: Situation,
  exit: Exit,
  order: Child,
  wanted: Decimal,
  { mayGrow }: Permissions,
): ExitPlan {
  if (wanted.lte(ZERO)) return { steps: cancelling([order]) };
  if (awaitsAnswer(order)) return { steps: [] };
  const quantity = tradedBy([order]).plus(wanted);
  const direction = quantity.cmp(order.quantity);
  if (direction === 0) return { steps: [] };
  if (direction < 0) return planResizing(situation, order, quantity);
  const isTooLarge = countedFor(exit.orders.slice(0, -1)).plus(quantity).gt(situation.request.quantity);
  return isTooLarge || !mayGrow ? { steps: [] } : planGrowth(situation, exit, order, quantity);
}

function awaitsAnswer(order: Child): boolean {
  return !isWorking(order) || order.isCancelPending || order.requestedQuantity !== null;
}

/** An order that the venue won't enlarge gets a second one beside it, where that is possible. */
function planGrowth(situation: Situation, exit: Exit, order: Child, quantity: Decimal): ExitPlan {
  const { request, increments } = situation;
  const rest = quantity.minus(order.quantity);
  const failed = failedResizing(order, quantity);
  const isInVain =
    failed?.status === 'REJECTED' && (failed.failures >= MAX_ENLARGEMENTS || exit.parts.length > 0);
  const fits = order.role === 'stopLoss' && hasNeverEnded(order) && rest.gte(increments.minQuantity);
  return isInVain && fits && isSettled(exit, exit.orders.slice(0, -1))
    ? { steps: [nextOrder(request, exit, rest, order)] }
    : planResizing(situation, order, quantity);
}

/** A stop that is too small is never cancelled: its successor might be rejected, too. Any other exit is, if the venue won't resize it. */
function planResizing({ nowMs }: Situation, order: Child, quantity: Decimal): ExitPlan {
  const { clientOrderId, role } = order;
  const failed = failedResizing(order, quantity);
  if (failed?.status === 'REJECTED' && (role !== 'stopLoss' || quantity.lt(order.quantity)))
    return { steps: cancelling([order]) };
  const dueMs = replacementTime(failed);
  if (nowMs < dueMs) return { steps: [], wakeAtMs: dueMs };
  return { steps: [{ do: 'replace', clientOrderId, terms: { quantity: decimalText(quantity) } }] };
}

/** The order's latest resizing, if that would have changed its quantity in the same direction. */
function failedResizing({ resizing, quantity }: Child, wanted: Decimal): Child['resizing'] {
  return resizing !== null && decimal(resizing.quantity).cmp(quantity) === wanted.cmp(quantity)
    ? resizing
    : null;
}

/** A successor keeps the prices of the order before it, which may have been moved. */
export function exitOrder(
  request: GroupRequest,
  role: ExitRole,
  quantity: string,
  before?: Child,
): Placement {
  const asked: Partial<Record<'limitPrice' | 'stopPrice', string>> = { ...request[role] };
  const { limitPrice = null, stopPrice = null } = before ?? asked;
  return {
    do: 'place',
    role,
    terms: {
      side: request.side === 'buy' ? 'sell' : 'buy',
      quantity,
      ...(limitPrice === null ? { type: 'market' } : { type: 'limit', limitPrice }),
      ...(stopPrice === null ? {} : { stopPrice }),
      timeInForce: 'gtc',
    },
  };
}
