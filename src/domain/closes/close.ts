import type { Side } from '../order';

/**
 * A request to close a position. Its closing orders sell a long position, and buy back a short one. Quantities are positive, and
 * canonical text.
 */

export interface CloseKey {
  readonly accountId: string;
  readonly closeId: string;
}

export interface CloseRequest extends CloseKey {
  readonly symbol: string;
  /** Default: all that is held. */
  readonly quantity?: string;
  readonly venue?: string;
  readonly cancelOrders?: boolean;
}

/** What a close takes at one venue, and what it leaves there. */
export type ClosedHolding = Readonly<Record<'venue' | 'quantity' | 'stays', string>>;

/** What is decided when a close is accepted. */
export interface CloseTerms {
  /** The side of its closing orders. */
  readonly side: Side;
  readonly holdings: readonly ClosedHolding[];
  /** The `clientOrderId` of each order that it cancels for good. */
  readonly cancelled: readonly string[];
}

/** Each closing order carries its close, so a recovery that finds one can restore it. */
export interface CloseLink extends CloseTerms {
  readonly request: CloseRequest;
  /** RFC 3339. */
  readonly acceptedAt: string;
}

export const CLOSE_STATUSES = ['OPEN', 'DONE', 'INCOMPLETE'] as const;

export type CloseStatus = (typeof CLOSE_STATUSES)[number];

/** The id of each closing order begins like this. That of a client's own order may, too. */
export const CLOSING_ORDER_PREFIX = 'close:';

export function closingOrderPrefix(closeId: string): string {
  return `${CLOSING_ORDER_PREFIX}${closeId}:`;
}

/** Lists the fields in which a request differs from the first one with its id. A retry may spell out a default. */
export function findChangedFields(first: CloseRequest, again: CloseRequest): string[] {
  const fields = ['symbol', 'quantity', 'venue', 'cancelOrders'] as const;
  return fields.filter((name) => (first[name] ?? false) !== (again[name] ?? false));
}
