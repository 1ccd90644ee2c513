/** The venue that every installation has. Its topics have no prefix of their own. */
export const MAIN_VENUE = 'main';

/** A name is a part of topic names, in which Kafka treats dots and underscores alike. */
export const VENUE_NAME = /^[a-z][a-z0-9-]{0,31}$/;

export const ROUTING_REASONS = ['request', 'position', 'rule', 'failover'] as const;

/** Where an order went, and why. migrations/functions/route_order.sql decides it once, at acceptance. */
export interface Route {
  readonly venue: string;
  readonly routedBy: (typeof ROUTING_REASONS)[number];
}

/** An order or a command with its route. There is none if `main` was the only venue. */
export type Routed<T> = T & { readonly route?: Route | undefined };

export function venueOf({ route }: { readonly route?: Route | null | undefined }): string {
  return route?.venue ?? MAIN_VENUE;
}

/** Coming back takes longer than failing, so that a venue with an unsteady line gets no orders. */
const FAILURES_UNTIL_DOWN = 2;
const SUCCESSES_UNTIL_UP = 5;

export interface VenueHealth {
  /** Undefined until enough checks agree. */
  readonly isUp: boolean | undefined;
  /** Checks in a row. */
  readonly successes: number;
  readonly failures: number;
}

export const UNCHECKED: VenueHealth = { isUp: undefined, successes: 0, failures: 0 };

export function withHealthCheck({ isUp, successes, failures }: VenueHealth, isReady: boolean): VenueHealth {
  return isReady
    ? { isUp: successes + 1 >= SUCCESSES_UNTIL_UP ? true : isUp, successes: successes + 1, failures: 0 }
    : { isUp: failures + 1 >= FAILURES_UNTIL_DOWN ? false : isUp, successes: 0, failures: failures + 1 };
}
