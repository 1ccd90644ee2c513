import { namesOf } from '../names-of';
import { noteIf, unsafeIf, type Finding } from './finding';

export interface VenueFacts {
  readonly name: string;
  readonly health: 'up' | 'down' | 'unknown';
  readonly stopOrders: boolean;
  /** Undefined while no order-worker checks its open orders. */
  readonly checks?: { readonly fromRecords: boolean } | undefined;
  /** True if VENUE_CHECKS gives it 0. */
  readonly hasChecksOff: boolean;
  /** True if VENUE_HEALTH_URLS names it. */
  readonly hasHealthUrl: boolean;
  /** True if an adapter stores the state of its line in a journal, as fix-adapter does. */
  readonly isReported: boolean;
}

/** An instrument, and whether it trades at this time. */
export interface Market {
  readonly symbol: string;
  readonly isOpen: boolean;
}

/** What the quote gate knows. */
export interface QuoteFacts {
  readonly feeds: readonly { readonly feed: string }[];
  readonly symbols: readonly { readonly symbol: string }[];
}

/** The name that the UDP feed has until an operator gives it another. */
const SIMULATED_FEED = 'simulated';

export function judgeVenue(venue: VenueFacts): Finding[] {
  const { name, health, stopOrders, checks, hasChecksOff, hasHealthUrl, isReported } = venue;
  // With an address, an unknown health fails the check `routing`.
  const isUnwatched = health === 'unknown' && !hasHealthUrl;
  const setting = `VENUE_HEALTH_URLS=${name}=http://HOST:PORT/readyz`;
  return [
    ...unsafeIf(
      isUnwatched && !isReported,
      'adapter',
      `none is known for ${name}; start it with "tekil run fix-adapter", or name any other in ${setting}`,
    ),
    ...noteIf(
      isUnwatched && isReported,
      'routing',
      `while ${name} is down, its orders expire; with ${setting}, they are refused at once or go to another venue`,
    ),
    ...noteIf(
      !stopOrders,
      'routing',
      `${name} gets no stop orders; "tekil venues set ${name} --stop-orders --reason TEXT" changes that`,
    ),
    ...unsafeIf(
      checks === undefined && !hasChecksOff,
      'checks',
      `open orders at ${name} are not checked, so a lost fill stays lost; start order-worker, with the same VENUE_CHECKS as this command`,
    ),
    ...noteIf(
      checks === undefined && hasChecksOff,
      'checks',
      `VENUE_CHECKS turns off the checks of open orders at ${name}, so a lost fill stays lost`,
    ),
    ...noteIf(
      checks?.fromRecords === true,
      'checks',
      `${name} takes no status requests or states no totals, so its open orders are only compared with its adapter`,
    ),
  ];
}

/** Lists the instruments that trade at this time, and that the gate doesn't know. */
export function unquotedMarkets(markets: readonly Market[], symbols: QuoteFacts['symbols']): string[] {
  const known = new Set(symbols.map(({ symbol }) => symbol));
  return markets.filter(({ symbol, isOpen }) => isOpen && !known.has(symbol)).map(({ symbol }) => symbol);
}

/** A gate without any symbol fails its own check. */
export function judgeQuotes(markets: readonly Market[], { feeds, symbols }: QuoteFacts): Finding[] {
  const lacking = unquotedMarkets(markets, symbols);
  return [
    ...unsafeIf(
      feeds.some(({ feed }) => feed === SIMULATED_FEED),
      'quotes',
      `they come from the feed "${SIMULATED_FEED}"; give quote-health a QUOTE_SOURCE, or a QUOTE_FEED_NAME if this is your own feed`,
    ),
    ...unsafeIf(
      symbols.length > 0 && lacking.length > 0,
      'quotes',
      `the feed has none for ${namesOf(lacking)}; add each to the feed, or run "tekil instruments remove SYMBOL"`,
    ),
  ];
}
