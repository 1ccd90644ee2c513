import type { ExecutionEvent } from '../../contracts/execution-event';
import { amendmentsByFill, decidingAmendment, type Amendment } from '../../domain/amendment';
import { decimal, ZERO, type Decimal } from '../../domain/decimal';

/** Finds the sequence in which a venue has filled, corrected and busted an order, whatever the order of arrival. */

/** A fill, or one of its corrections and busts. */
export interface TradeStep {
  readonly key: string;
  readonly fillId: string;
  /** 1 for the fill, and one more for each amendment. The position follows the highest. */
  readonly revision: number;
  /** The quantity of the fill after this step. */
  readonly quantity: string;
  readonly price: string;
  /** The step of the same fill that this one replaces. */
  readonly previous: TradeStep | undefined;
  /** Never earlier than the previous step. */
  readonly moment: Moment;
}

/** When something happened. Its place in the journal only decides if the venue's times don't. */
export interface Moment {
  /** RFC 3339, canonical. */
  readonly time?: string | undefined;
  /** The number of executions that the journal had with it. */
  readonly place: number;
}

/** A step, and the order's filled total after it. */
export interface Stage {
  readonly step: TradeStep;
  readonly filled: Decimal;
}

/** The search tries a step this often on average. It needs more only if reports are missing. */
const MAX_TRIES_PER_STEP = 200;

/** Execution ids are unique only within their type. */
export function keyOf({ type, executionId }: Pick<ExecutionEvent, 'type' | 'executionId'>): string {
  return `${type} ${executionId}`;
}

export function compareMoments(a: Moment, b: Moment): number {
  if (a.time === undefined || b.time === undefined || a.time === b.time) return a.place - b.place;
  return sortableTime(a.time) < sortableTime(b.time) ? -1 : 1;
}

/** A canonical time has no trailing zeros, and its Z sorts after a fraction. */
function sortableTime(time: string): string {
  return time.slice(0, -1);
}

/** The steps of all fills. Of two executions with one id the first counts, as in Tekil's books. */
export function stepsOf(executions: readonly ExecutionEvent[]): TradeStep[] {
  const trades = new Map<string, Trade>();
  for (const [index, event] of executions.entries())
    if (isTrade(event) && !trades.has(keyOf(event)))
      trades.set(keyOf(event), { event, moment: { time: event.executedAt, place: index + 1 } });
  const amendments = [...trades.values()].flatMap(amendmentOf);
  const fills = [...trades.values()].filter(({ event }) => event.type === 'FILL');
  const fillIds = new Set([...fills.map(({ event }) => event.executionId), ...originsOf(amendments)]);
  const amended = amendmentsByFill(fillIds, amendments);
  return [...fillIds].flatMap((fillId) => {
    const fill = trades.get(keyOf({ type: 'FILL', executionId: fillId }));
    return chainOf(fillId, [fill, ...byPrecedence(fillId, amended.get(fillId) ?? [])]);
  });
}

export function isTrade({ type }: ExecutionEvent): boolean {
  return type === 'FILL' || type === 'CORRECT' || type === 'BUST';
}

interface Trade {
  readonly event: ExecutionEvent;
  readonly moment: Moment;
}

function amendmentOf(trade: Trade): (Trade & Amendment)[] {
  const { type, executionId, refExecutionId = '', executedAt } = trade.event;
  return type === 'CORRECT' || type === 'BUST'
    ? [{ ...trade, type, executionId, refExecutionId, executedAt: sortableTime(executedAt) }]
    : [];
}

/** The references that lead to no other amendment. Tekil may have such a fill even if the journal doesn't. */
function originsOf(amendments: readonly Amendment[]): string[] {
  const ids = new Set(amendments.map(({ executionId }) => executionId));
  return amendments
    .filter(({ executionId, refExecutionId }) => refExecutionId === executionId || !ids.has(refExecutionId))
    .map(({ refExecutionId }) => refExecutionId);
}

/** Each amendment is the one that the position would follow without those after it. */
function byPrecedence<A extends Amendment>(fillId: string, amendments: readonly A[]): A[] {
  const left = new Set(amendments);
  const sorted: A[] = [];
  for (let last; (last = decidingAmendment(fillId, [...left])) !== undefined; left.delete(last))
    sorted.unshift(last);
  return sorted;
}

/** @param trades the fill, if the journal has it, and its amendments */
function chainOf(fillId: string, trades: readonly (Trade | undefined)[]): TradeStep[] {
  const steps: TradeStep[] = [];
  for (const [index, trade] of trades.entries()) {
    if (trade === undefined) continue;
    const { quantity = '0', price = '0' } = trade.event;
    const previous = steps.at(-1);
    const isEarly = previous !== undefined && compareMoments(trade.moment, previous.moment) < 0;
    const moment = isEarly ? previous.moment : trade.moment;
    steps.push({ key: keyOf(trade.event), fillId, revision: index + 1, quantity, price, previous, moment });
  }
  return steps;
}

/**
 * Sorts steps so that each leads to the filled total that it states, and otherwise by time.
 * @param stated the filled totals, by the key of their step
 */
export function inVenueSequence(steps: readonly TradeStep[], stated: ReadonlyMap<string, string>): Stage[] {
  const moves = movesOf(steps, stated);
  // Without amendments the total only grows, so it also sorts fills between which one is missing.
  const isGrowing = moves.every((move) => move.step.revision === 1 && move.stated !== undefined);
  moves.sort((a, b) =>
    isGrowing ? (a.stated ?? ZERO).cmp(b.stated ?? ZERO) : compareMoments(a.step.moment, b.step.moment),
  );
  let filled = ZERO;
  return ((isGrowing ? undefined : firstThatFits(moves)) ?? moves).map((move) => {
    filled = move.stated ?? filled.plus(move.change);
    return { step: move.step, filled };
  });
}

/**
 * True if no step is missing or too many, as far as the stated totals show. The times give the sequence, or else the totals if every
 * step states one.
 * @param isTimed true if the times are known to be the venue's, so that no other sequence counts
 */
export function fitsTotals(
  steps: readonly TradeStep[],
  stated: ReadonlyMap<string, string>,
  isTimed: boolean,
): boolean {
  const moves = movesOf(steps, stated).sort((a, b) => compareMoments(a.step.moment, b.step.moment));
  const path = firstThatFits(moves);
  if (path === undefined) return false;
  if (path.every((move, index) => move === moves[index])) return true;
  const keepsTimes = path.every(({ step }, index) => step.moment.time === moves[index]?.step.moment.time);
  return (keepsTimes || !isTimed) && moves.every((move) => move.stated !== undefined);
}

/**
 * The fills that have the quantity, price and stated total of an earlier one in the list, although the times put no amendment between
 * them. An amendment that has the time of its trade may belong anywhere after it.
 */
export function repeatedFills(steps: readonly TradeStep[], stated: ReadonlyMap<string, string>): TradeStep[] {
  const amendments = steps.filter(({ revision }) => revision > 1);
  if (amendments.some(({ moment, previous }) => moment.time === (previous?.moment ?? moment).time)) return [];
  const seen = new Set<string>();
  return steps.filter(({ key, revision, quantity, price, moment }) => {
    if (revision > 1 || !stated.has(key)) return false;
    const sides = amendments.map((each) => compareMoments({ ...each.moment, place: moment.place }, moment));
    const terms = [quantity, price, stated.get(key), ...sides].join();
    const isRepeated = seen.has(terms) && !sides.includes(0);
    seen.add(terms);
    return isRepeated;
  });
}

function movesOf(steps: readonly TradeStep[], stated: ReadonlyMap<string, string>): Move[] {
  return steps.map((step) => {
    const total = stated.get(step.key);
    const change = decimal(step.quantity).minus(step.previous?.quantity ?? '0');
    return { step, change, stated: total === undefined ? undefined : decimal(total) };
  });
}

interface Move {
  readonly step: TradeStep;
  readonly change: Decimal;
  readonly stated: Decimal | undefined;
}

/** A depth-first search for the first sequence in which all stated totals are right; undefined if it finds none. */
function firstThatFits(moves: readonly Move[]): Move[] | undefined {
  const left = [...moves];
  const path: { move: Move; index: number; filled: Decimal }[] = [];
  const taken = new Set<TradeStep | undefined>([undefined]);
  let index = 0;
  for (let tries = MAX_TRIES_PER_STEP * moves.length; tries > 0; tries -= 1) {
    if (left.length === 0) return path.map((each) => each.move);
    const move = left[index];
    if (move === undefined) {
      const deadEnd = path.pop();
      if (deadEnd === undefined) return undefined;
      left.splice(deadEnd.index, 0, deadEnd.move);
      taken.delete(deadEnd.move.step);
      index = deadEnd.index + 1;
      continue;
    }
    const filled = move.change.plus(path.at(-1)?.filled ?? ZERO);
    if (taken.has(move.step.previous) && filled.eq(move.stated ?? filled)) {
      path.push({ move, index, filled });
      left.splice(index, 1);
      taken.add(move.step);
      index = 0;
    } else index += 1;
  }
  return undefined;
}
