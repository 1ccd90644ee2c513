import { decimal, type Decimal } from './decimal';
import type { ReplaceRequest } from './order';

export const PRICES = ['limitPrice', 'stopPrice'] as const;

/** A replacement that adds risk is refused if it has waited this long, as for a server that was down. */
export const MAX_REPLACEMENT_WAIT_MS = 60_000;

export interface PresentTerms extends Readonly<Record<(typeof PRICES)[number], string | null>> {
  readonly quantity: Decimal | string;
}

/** True for a replacement that only cancels a part of the order. It needs no check. */
export function onlyShrinks(order: PresentTerms, request: ReplaceRequest): boolean {
  const keepsPrices = PRICES.every((name) => (request[name] ?? order[name]) === order[name]);
  return keepsPrices && decimal(request.quantity ?? '0').lte(order.quantity);
}
