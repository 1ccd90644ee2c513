import { REASONS, type Attention } from '../attention';
import { decimal, decimalText, largest, roundDownTo, smallest, ZERO, type Decimal } from '../decimal';
import { filledBy, isOpen, isWorking, tradedBy, unfilledOf, type Child } from './children';
import { exitsOf, planExit, type Exit } from './exits';
import { isLive, type GroupStatus } from './group';
import { cancelling, earliest, type Plan, type Situation, type Step } from './situation';

/** A bracket keeps each of its exits at the quantity that is open: what was entered and not closed since. */

interface Bracket {
  readonly entry: Child | undefined;
  readonly exits: readonly Exit[];
  readonly entered: Decimal;
  readonly exited: Decimal;
  readonly released: Decimal;
  /** Negative if the exits have closed more than was entered. */
  readonly open: Decimal;
}

export function planBracket(situation: Situation): Plan {
  const bracket = bracketOf(situation);
  const { entry, exits, open, released } = bracket;
  const plans = exits.map((exit) => planExit(situation, exit, open, mayPlace(situation, bracket, exit)));
  const exitSteps = plans.flatMap(({ steps }) => steps);
  const status = statusOf(bracket, situation.children);
  return {
    status,
    filledQuantity: decimalText(filledBy(entry === undefined ? [] : [entry])),
    openQuantity: decimalText(open),
    protectedQuantity: decimalText(protectedBy(stopOf(exits))),
    attention: attentionOf(
      bracket,
      plans.some(({ isPaused }) => isPaused === true),
    ),
    state: {
      ...situation.before.state,
      released: decimalText(released),
      cancelled: ownCancels(situation, exits, exitSteps),
    },
    steps: [...exitSteps, ...cancelling(entry !== undefined && endsEntry(bracket) ? [entry] : [])],
    claimedQuantity: decimalText(isLive(status) ? largest(open, ZERO) : ZERO),
    nextStep: NEXT_STEPS[status],
    wakeAtMs: earliest(plans.map(({ wakeAtMs }) => wakeAtMs)),
    wakePrice: plans[0]?.wakePrice,
  };
}

const NEXT_STEPS: Readonly<Partial<Record<GroupStatus, string>>> = {
  WAITING: 'place the exits when the entry has a fill',
  OPEN: 'keep the exits at the open quantity until it is closed',
};

function bracketOf(situation: Situation): Bracket {
  const { request, children, before } = situation;
  const entry = children.find(({ role }) => role === 'entry');
  const exits = exitsOf(situation);
  const filled = request.entry === undefined ? request.quantity : (entry?.cumulativeQuantity ?? '0');
  const entered = smallest(decimal(filled), decimal(request.quantity));
  const exited = tradedBy(exits.flatMap(({ orders }) => orders));
  const released = largest(decimal(before.state.released), notHeldOf(situation, entered.minus(exited)));
  return { entry, exits, entered, exited, released, open: entered.minus(exited).minus(released) };
}

/** A fee or an adjustment can leave a part of a lot, for which the venue would reject the exits. */
function notHeldOf({ held, increments }: Situation, quantity: Decimal): Decimal {
  if (quantity.lte(held)) return ZERO;
  return quantity.minus(roundDownTo(largest(decimal(held), ZERO), increments.lotSize));
}

function stopOf(exits: readonly Exit[]): Exit | undefined {
  return exits.find(({ role }) => role === 'stopLoss');
}

function protectedBy(stop: Exit | undefined): Decimal {
  const order = stop?.orders.at(-1);
  return order !== undefined && isWorking(order) ? largest(unfilledOf(order), ZERO) : ZERO;
}

/** The take profit follows the acknowledgement of the stop, so that a venue which takes only one of them has the stop. */
function mayPlace({ increments }: Situation, { entry, exits, open }: Bracket, { role }: Exit): boolean {
  if (entry !== undefined && isOpen(entry) && open.lt(increments.minQuantity)) return false;
  const stop = stopOf(exits);
  return role === 'stopLoss' || stop === undefined || stop.end !== undefined || protectedBy(stop).gt(ZERO);
}

/** The position must not grow once it is being closed, or without its stop. */
function endsEntry({ exits, exited }: Bracket): boolean {
  return exited.gt(ZERO) || stopOf(exits)?.end !== undefined;
}

/** Only the last order of an exit decides whether there is a successor. */
function ownCancels({ before }: Situation, exits: readonly Exit[], steps: readonly Step[]): string[] {
  const now = steps.flatMap((step) => (step.do === 'cancel' ? [step.clientOrderId] : []));
  return exits
    .flatMap(({ orders }) => orders.slice(-1))
    .map(({ clientOrderId }) => clientOrderId)
    .filter((id) => before.state.cancelled.includes(id) || now.includes(id));
}

function attentionOf({ exits, open }: Bracket, isPaused: boolean): Attention {
  if (open.lt(ZERO)) return [REASONS.overclosed];
  return open.gt(ZERO) && (isPaused || exits.some(({ end }) => end === 'lost')) ? [REASONS.exit_missing] : [];
}

function statusOf({ entry, exits, entered, open }: Bracket, children: readonly Child[]): GroupStatus {
  const hasExits = exits.some(({ orders }) => orders.length > 0);
  if (entered.eq(ZERO) && !hasExits) return STATUS_OF_ENTRY[entry?.status ?? 'EXPIRED'] ?? 'WAITING';
  if (children.some(isOpen)) return 'OPEN';
  if (open.lte(ZERO)) return 'DONE';
  return exits.every(({ end }) => end === 'cancelled') ? 'CANCELLED' : 'OPEN';
}

const STATUS_OF_ENTRY: Readonly<Partial<Record<Child['status'], GroupStatus>>> = {
  CANCELLED: 'CANCELLED',
  EXPIRED: 'EXPIRED',
  REJECTED: 'REJECTED',
};
