import { decimal, decimalText, largest, roundDownTo, roundUpTo, ZERO } from '../decimal';
import { marketPrice } from '../price';
import { OWN_REPLACEMENT, tradedBy, type Child } from './children';
import type { Plan, Situation } from './situation';

/** Without a `trailingStep`, a stop moves by at least this share of its distance. */
const DEFAULT_STEP_SHARE = '0.1';

/**
 * Moves a stop that rests at the venue with the right quantity. Its own price is the only memory, so a restart can't reset it. The
 * prices of a short position are negated here, so that a better stop is always a higher one.
 */
export function planTrailing(
  { request, quote, increments: { tickSize } }: Situation,
  stop: Child,
): Pick<Plan, 'steps' | 'wakePrice'> {
  const { trailingDistance: distance, trailingStep } = { ...request.stopLoss };
  if (distance === undefined || stop.stopPrice === null || tradedBy([stop]).gt(ZERO)) return { steps: [] };
  const sign = request.side === 'buy' ? '1' : '-1';
  const tried = [stop.stopPrice, rejectedPrice(stop) ?? stop.stopPrice];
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
  return { steps: [], wakePrice: decimalText(next.plus(distance).times(sign)) };
}

function rejectedPrice({ replacement }: Child): string | null {
  const isOwnRejected =
    replacement?.status === 'REJECTED' && replacement.replaceId.startsWith(OWN_REPLACEMENT);
  return isOwnRejected ? replacement.stopPrice : null;
}
