import { decimal, type Decimal } from './decimal';
import type { ReplaceRequest, Side } from './order';

export const PRICES = ['limitPrice', 'stopPrice'] as const;

/** A replacement that adds risk is refused if it has waited this long, as for a server that was down. */
export const MAX_REPLACEMENT_WAIT_MS = 60_000;

/** The stored reason of a replacement that was based on other terms than the order has. */
export const CHANGED_MEANWHILE = 'the order was changed meanwhile';

export interface PresentTerms extends Readonly<Record<(typeof PRICES)[number], string | null>> {
  readonly quantity: Decimal | string;
}

/** True for a replacement that only cancels a part of the order. It needs no check. */
export function onlyShrinks(order: PresentTerms, request: ReplaceRequest): boolean {
  const keepsPrices = PRICES.every((name) => (request[name] ?? order[name]) === order[name]);
  return keepsPrices && decimal(request.quantity ?? '0').lte(order.quantity);
}

/** True for a replacement that only makes a stop trigger sooner. */
export function tightensStop(
  order: PresentTerms & { readonly side: Side },
  request: ReplaceRequest,
): boolean {
  const { quantity, limitPrice, stopPrice } = request;
  if (stopPrice === undefined || order.stopPrice === null || (quantity ?? limitPrice) !== undefined)
    return false;
  return decimal(stopPrice)[order.side === 'sell' ? 'gte' : 'lte'](order.stopPrice);
}
