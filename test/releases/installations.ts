/** The installations that are recorded for a release, each in a folder of its own. */

export interface Venue {
  readonly name: string;
  /** The source of its reports. */
  readonly source: string;
}

export const MAIN: Venue = { name: 'main', source: 'SIM' };
export const SECOND: Venue = { name: 'b', source: 'SIM-B' };

export interface Installation {
  /** Follows `stored` in the name of its folder, and the version in the name of its record. */
  readonly suffix: string;
  /** The venue of the orders whose workflows are recorded. `SECOND` exists only where it is this one. */
  readonly venue: Venue;
  /** The only version that has this installation. Default: all have it. */
  readonly version?: string;
}

/** It has nothing but two brackets, whose exits were stored and never sent. */
export const UNSENT_EXITS: Installation = { suffix: '-unsent-exits', venue: MAIN, version: '0.5.0' };

export const INSTALLATIONS: readonly Installation[] = [
  { suffix: '', venue: MAIN },
  { suffix: '-two-venues', venue: SECOND },
  UNSENT_EXITS,
];

const isFrom = (first: string) => (version: string) =>
  version.localeCompare(first, 'en', { numeric: true }) >= 0;

/** True if a version has order groups, so that its installations store some. */
export const hasGroups = isFrom('0.5.0');

/** True if a version has margin and commissions, so that its installations have the accounts below. */
export const hasMargin = isFrom('0.6.0');

/** It has an order that is partly filled, and whose schedule has changed since. */
export const LEVERAGED = 'leveraged';
/** Its closing order is at the venue. */
export const CLOSED_OUT = 'closed-out';
export const GOLD = 'GOLD.CFD';
export const CLOSING_ORDER = `close-out:${GOLD}:1`;

/** True if a version has plans, nights and single sign-on, so that its installations have the following. */
export const hasPlans = isFrom('0.7.0');

/** It is on a plan, has paid a swap and a charge, and is in a margin call. */
export const CALLED = 'called';
/** The user name of somebody who has signed on, and has given that account its display name. */
export const PERSON = 'dealer';

/** True if a version has backends, closes and idempotency keys, so that its installations have the following. */
export const hasBackend = isFrom('0.8.0');

/** The name of the key that has opened the two accounts below. */
export const BACKEND = 'backend';
/** It is closed. */
export const DEPARTED = 'departed';
/** It is closing its position, and the sale is at the venue. */
export const CLOSING = 'closing';
export const CLOSE = { path: `/v1/positions/${GOLD}/close`, closeId: 'tap', sale: 'close:tap:1' };
/** Its limit was set by a request with an idempotency key, and then corrected. */
export const MAX_OPEN_ORDERS = { keyed: 5, corrected: 7 };

/** True if a version has changes of exits, and plans with limits. It keeps an old fill's time only if an operator adopts the fill. */
export const hasExitChanges = isFrom('0.11.0');
