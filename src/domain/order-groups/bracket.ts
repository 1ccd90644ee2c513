import { type Attention } from '../attention';
import { decimal, decimalText, largest, roundDownTo, ZERO, type Decimal } from '../decimal';
import {
  awaitsOnlyFills,
  filledBy,
  isOpen,
  isWorking,
  unfilledBy,
  wasRejected,
  type Child,
} from './children';
import { isMoveRefused, statusOfChange } from './exit-changes';
import { exitsOf, isMissing, isRejected, planExit, type Exit } from './exits';
import { isLive, type GroupState, type GroupStatus } from './group';
import { quantitiesOf, type Quantities } from './open-quantity';
import { cancelling, earliest, type Plan, type Situation, type Step } from './situation';
import { stuckTime } from './trailing-stop';
import { hasUnworkableExit } from './unworkable-stop';

/** A bracket keeps each of its exits at the quantity that is open: what was entered and not closed since. */

interface Bracket extends Quantities {
  readonly entry: Child | undefined;
  readonly exits: readonly Exit[];
  /** False while other orders have taken the place of its exits. */
  readonly mayGrow: boolean;
}

/** Nothing wakes a bracket when the orders end that have taken the place of its exits. */
const ROOM_PAUSE_MS = 10_000;
/** A stop counts as protection for this long after its cancel, so that a prompt answer adds no event. */
const CANCEL_ANSWER_MS = 5_000;

export function planBracket(situation: Situation): Plan {
  const bracket = bracketOf(situation);
  const { entry, exits, open, released, mayGrow } = bracket;
  const plans = exits.map((exit) =>
    planExit(situation, exit, wantedOf(situation, exit, open), {
      mayGrow,
      mayPlace: mayPlace(situation, bracket, exit),
    }),
  );
  const filled = new Set(situation.children.filter(awaitsOnlyFills).map((child) => child.clientOrderId));
  const exitSteps = plans
    .flatMap(({ steps }) => steps)
    .filter((step) => step.do === 'place' || !filled.has(step.clientOrderId));
  const status = statusOf(bracket, situation.children);
  const protecting = protectingOrders(stopOf(exits), situation.nowMs);
  const doubts = doubtsAbout(situation, exits);
  const changed = changesOf(situation, bracket);
  const isChanging = exits.some(({ role }) => changed.changes?.[role]?.status === 'PENDING');
  const times = mayGrow ? plans.map(({ wakeAtMs }) => wakeAtMs) : [situation.nowMs + ROOM_PAUSE_MS];
  return {
    status,
    filledQuantity: decimalText(filledBy(entry === undefined ? [] : [entry])),
    openQuantity: decimalText(open),
    protectedQuantity: decimalText(largest(unfilledBy(protecting), ZERO)),
    protectedUntilMs: earliest(protecting.map(doubtTime)),
    attention: [...attentionOf(bracket), ...(isLive(status) ? doubts.attention : [])],
    state: {
      ...situation.before.state,
      released: decimalText(released),
      cancelled: ownCancels(situation, exits, exitSteps),
      ...changed,
    },
    steps: [...exitSteps, ...cancelling(entry !== undefined && endsEntry(bracket) ? [entry] : [])],
    claimedQuantity: decimalText(claims(bracket) ? largest(open, ZERO) : ZERO),
    nextStep:
      isChanging && isLive(status) ? 'wait until the venue has changed the exits' : NEXT_STEPS[status],
    wakeAtMs: earliest([...times, doubts.wakeAtMs]),
    wakePrice: plans[0]?.wakePrice,
  };
}

/**
 * True if an exit is to grow by a quantity that may not have been reserved for it. Only then does the plan depend on `room`. The client
 * may have sent a stop of its own for a rejected one, or for a bracket that was done. In an account that must not go short, any sell may
 * have taken what a correction of the books gives back, or what an entry fills after its end.
 */
export function needsRoom(situation: Situation): boolean {
  const { before, isChecked } = situation;
  const { entry, exits, open, released } = bracketOf(situation);
  const lacking = exits.filter(
    ({ end, orders }) => end === undefined && unfilledBy(orders.filter(isOpen)).lt(open),
  );
  if (lacking.length === 0) return false;
  if (lacking.some(isRejected)) return true;
  if (released.lt(before.state.released)) return isChecked || !isLive(before.status);
  return isChecked && (hasEndedUnfilled(entry) || exits.some(({ orders }) => !orders.every(isOpen)));
}

/** The take profit makes room for a close first, so the stop stays if the venue refuses that. */
function wantedOf({ profitRoom = null, increments }: Situation, { role }: Exit, open: Decimal): Decimal {
  if (role === 'stopLoss' || profitRoom === null || open.lte(profitRoom)) return open;
  return roundDownTo(decimal(profitRoom), increments.lotSize);
}

function hasEndedUnfilled(entry: Child | undefined): boolean {
  return entry !== undefined && !isOpen(entry) && entry.status !== 'FILLED';
}

const NEXT_STEPS: Readonly<Partial<Record<GroupStatus, string>>> = {
  WAITING: 'place the exits when the entry has a fill',
  OPEN: 'keep the exits at the open quantity until it is closed',
};

function bracketOf(situation: Situation): Bracket {
  const { children, room } = situation;
  const quantities = quantitiesOf(situation);
  return {
    ...quantities,
    entry: children.find(({ role }) => role === 'entry'),
    exits: exitsOf(situation),
    mayGrow: room === undefined || quantities.open.lte(room),
  };
}

/** The latest changes of the exits, each with the status that it has reached. */
function changesOf(situation: Situation, { exits, open }: Bracket): Pick<GroupState, 'changes'> {
  const isCancelled = situation.isCancelRequested || situation.isOutdated;
  const changes = exits.flatMap(({ role, orders, end, change }) => {
    if (change === undefined) return [];
    const hasEnded = end !== undefined || isCancelled;
    const status = statusOfChange(change, { orders, hasEnded, isNeeded: open.gt(ZERO) });
    return [[role, { ...change, status }] as const];
  });
  return changes.length === 0 ? {} : { changes: Object.fromEntries(changes) };
}

function stopOf(exits: readonly Exit[]): Exit | undefined {
  return exits.find(({ role }) => role === 'stopLoss');
}

/** The stops that the venue has confirmed, and isn't likely to have cancelled. */
function protectingOrders(stop: Exit | undefined, nowMs: number): Child[] {
  const working = stop === undefined ? [] : [...stop.parts, ...stop.orders.slice(-1).filter(isWorking)];
  return working.filter((order) => nowMs < (doubtTime(order) ?? Infinity));
}

function doubtTime({ cancellingSinceMs }: Child): number | undefined {
  return cancellingSinceMs === null ? undefined : cancellingSinceMs + CANCEL_ANSWER_MS;
}

/** A bracket without a working or coming exit leaves its position to younger groups. */
function claims({ exits, mayGrow }: Bracket): boolean {
  return exits.some(
    (exit) => exit.orders.some(isOpen) || (mayGrow && exit.end === undefined && !isRejected(exit)),
  );
}

/** The take profit follows the venue's answer to the stop, so that a venue which takes only one of them has the stop. */
function mayPlace(
  { increments, nowMs }: Situation,
  { entry, exits, open }: Bracket,
  { role }: Exit,
): boolean {
  if (entry !== undefined && isOpen(entry) && open.lt(increments.minQuantity)) return false;
  const stop = stopOf(exits);
  if (role === 'stopLoss' || stop === undefined) return true;
  if (stop.end === 'removed') return !stop.orders.some(isOpen);
  return isRefused(stop) || unfilledBy(protectingOrders(stop, nowMs)).gt(ZERO);
}

/** The position must not grow once it is being closed, or without the stop that it is to have. */
function endsEntry({ exits, exited }: Bracket): boolean {
  const stop = stopOf(exits);
  return exited.gt(ZERO) || (stop !== undefined && stop.end !== 'removed' && isRefused(stop));
}

function isRefused({ end, failed }: Exit): boolean {
  return end !== undefined || failed.some(wasRejected);
}

/** Only the last order of an exit decides whether there is a successor. */
function ownCancels({ before }: Situation, exits: readonly Exit[], steps: readonly Step[]): string[] {
  const now = steps.flatMap((step) => (step.do === 'cancel' ? [step.clientOrderId] : []));
  return exits
    .flatMap(({ orders }) => orders.slice(-1))
    .map(({ clientOrderId }) => clientOrderId)
    .filter((id) => before.state.cancelled.includes(id) || now.includes(id));
}

/** The stop has a reason of its own, which an operator hasn't seen yet if only the take profit was missing. */
function attentionOf({ exits, open }: Bracket): Attention {
  if (open.lt(ZERO)) return ['overclosed'];
  const missing = open.gt(ZERO) ? exits.filter(isMissing) : [];
  if (missing.length === 0) return [];
  return stopOf(missing) === undefined ? ['exit_missing'] : ['exit_missing', 'stop_missing'];
}

/** Why exits may not do their job, although the venue takes them. */
function doubtsAbout(situation: Situation, exits: readonly Exit[]): Pick<Plan, 'attention' | 'wakeAtMs'> {
  const stuckAtMs = stuckTime(situation);
  const isStuck = stuckAtMs !== undefined && stuckAtMs <= situation.nowMs;
  const isUnmoved = exits.some(({ orders, change }) =>
    orders.some((order) => isOpen(order) && isMoveRefused(order, change)),
  );
  return {
    attention: [
      ...(hasUnworkableExit(situation) ? ['stop_unworkable' as const] : []),
      ...(isStuck ? ['stop_stuck' as const] : []),
      ...(isUnmoved ? ['exit_unmoved' as const] : []),
      ...(situation.isUnfunded ? ['stop_unfunded' as const] : []),
    ],
    wakeAtMs: isStuck ? undefined : stuckAtMs,
  };
}

function statusOf({ entry, exits, entered, open }: Bracket, children: readonly Child[]): GroupStatus {
  const hasExits = exits.some(({ orders }) => orders.length > 0);
  if (entered.eq(ZERO) && !hasExits) return STATUS_OF_ENTRY[entry?.status ?? 'EXPIRED'] ?? 'WAITING';
  if (children.some(isOpen)) return 'OPEN';
  if (open.lte(ZERO)) return 'DONE';
  return exits.every(({ end }) => end === 'cancelled' || end === 'removed') ? 'CANCELLED' : 'OPEN';
}

const STATUS_OF_ENTRY: Readonly<Partial<Record<Child['status'], GroupStatus>>> = {
  CANCELLED: 'CANCELLED',
  EXPIRED: 'EXPIRED',
  REJECTED: 'REJECTED',
};
