import { decimal, decimalText, largest, roundDownTo, roundUpTo, smallest, ZERO } from '../decimal';
import { marketPrice } from '../price';
import { isWorking, OWN_REPLACEMENT, tradedBy, type Child } from './children';
import { replacementTime } from './pauses';
import { earliest, type Plan, type Situation } from './situation';

/** Without a `trailingStep`, a stop moves by at least this share of its distance. */
const DEFAULT_STEP_SHARE = '0.1';

type TrailingPlan = Pick<Plan, 'steps' | 'wakePrice' | 'wakeAtMs'>;

/** Moves each order of a stop. The group wakes at the first price at which one of them can move. */
export function planTrailing(situation: Situation, stops: readonly Child[]): TrailingPlan {
  const plans = stops.map((stop) => planMove(situation, stop));
  const prices = plans.flatMap(({ wakePrice }) => (wakePrice === undefined ? [] : decimal(wakePrice)));
  const nearest = situation.request.side === 'buy' ? smallest : largest;
  return {
    steps: plans.flatMap(({ steps }) => steps),
    wakePrice: prices.length === 0 ? undefined : decimalText(nearest(...prices)),
    wakeAtMs: earliest(plans.map(({ wakeAtMs }) => wakeAtMs)),
  };
}

/** The time from which a stop counts as stuck, unless the venue moves it. Undefined if it has followed. */
export function stuckTime({ children, answerTimeoutMs }: Situation): number | undefined {
  const resting = children.filter((child) => isWorking(child) && tradedBy([child]).eq(ZERO));
  const sinceMs = earliest(resting.map(({ unmovedSinceMs }) => unmovedSinceMs ?? undefined));
  return sinceMs === undefined ? undefined : sinceMs + answerTimeoutMs;
}

/**
 * Moves an order that rests at the venue. Its own price is the only memory, so a restart can't reset it. The
 * prices of a short position are negated here, so that a better stop is always a higher one.
 */
function planMove({ request, quote, nowMs, increments: { tickSize } }: Situation, stop: Child): TrailingPlan {
  const { trailingDistance: distance, trailingStep } = { ...request.stopLoss };
  if (distance === undefined || stop.stopPrice === null || tradedBy([stop]).gt(ZERO)) return { steps: [] };
  const sign = request.side === 'buy' ? '1' : '-1';
  const { failedPrice = stop.stopPrice, wakeAtMs } = pauseOf(stop, nowMs);
  const tried = [stop.stopPrice, failedPrice];
  const least = largest(...tried.map((price) => decimal(price).times(sign))).plus(
    trailingStep ?? decimal(distance).times(DEFAULT_STEP_SHARE),
  );
  const next = roundUpTo(least, tickSize);
  if (quote !== undefined) {
    const market = marketPrice(request.side === 'buy' ? 'sell' : 'buy', quote).times(sign);
    const price = roundDownTo(market.minus(distance), tickSize);
    const terms = { stopPrice: decimalText(price.times(sign)) };
    if (price.gte(next)) return { steps: [{ do: 'replace', clientOrderId: stop.clientOrderId, terms }] };
  }
  const wakePrice = decimalText(next.plus(distance).times(sign));
  return { steps: [], wakePrice, wakeAtMs };
}

/** A move that has failed is only repeated after a pause. Until then, the next one must go beyond it. */
function pauseOf(stop: Child, nowMs: number): { readonly failedPrice?: string; readonly wakeAtMs?: number } {
  const { replaceId = '', stopPrice = null } = { ...stop.replacement };
  const wakeAtMs = replacementTime(stop.replacement);
  const isPaused = replaceId.startsWith(OWN_REPLACEMENT) && stopPrice !== null && nowMs < wakeAtMs;
  return isPaused ? { failedPrice: stopPrice, wakeAtMs } : {};
}
