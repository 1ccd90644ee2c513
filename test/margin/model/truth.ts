/** What the model knows of the market, and what an account is worth by that. It imports nothing of Tekil. */

export interface Listing {
  symbol: string;
  readonly currency: string;
  marginRate: number;
  readonly lotSize: number;
  /** The true price. */
  price: number;
  /** The last price that Tekil could be certain of: that of sound trading, of the close or of an operator. */
  certain: number;
  /** All prices that have been true. */
  readonly prices: number[];
  /** The prices of undisturbed trading since the last operator's price. */
  earlier: number[];
  /** The last true price that the feed has shown. */
  shown?: number;
  feed: Feed;
  /**
   * After any trouble, or a gap without a fill: Tekil may hold close-outs back. It is `overdue` if the time of a doubt has passed
   * without sound quotes, so that the next three readings count at whatever price.
   */
  grace?: 'running' | 'overdue' | undefined;
  isHalted: boolean;
  isClosed: boolean;
  isGiven: boolean;
  /** What has happened since it last traded soundly. */
  troubles: string[];
  /** The same at the day's end. */
  lastTroubles?: string;
}

/** The bid and the ask, as multiples of the true price. */
const FEEDS = {
  sound: [0.99995, 1.00005],
  missing: null,
  'high ask': [0.99995, 1.19],
  'low bid': [0.83, 1.00005],
  tenfold: [9.9995, 10.0005],
  tenth: [0.099995, 0.100005],
  'too high': [1.27, 1.2701],
  'too low': [0.8, 0.8001],
  'dead after wrong quotes': null,
} as const;

export type Feed = keyof typeof FEEDS;

export const FAR_FEEDS: readonly Feed[] = ['tenfold', 'tenth'];
export const WRONG_FEEDS: readonly Feed[] = [...FAR_FEEDS, 'too high', 'too low'];

/** A share of each amount that covers a sound spread. The judge's doubles are far more exact than that. */
const TOLERANCE = 0.0002;

export const textOf = (value: number): string => String(Number(value.toFixed(9)));

export function quoteOf({ feed, price }: Listing): string | null {
  return FEEDS[feed]?.map((factor) => textOf(price * factor)).join('/') ?? null;
}

export const isSound = ({ troubles }: Listing): boolean => troubles.length === 0;

export const isCalm = (listing: Listing): boolean => isSound(listing) && listing.grace === undefined;

export const isWrong = ({ feed }: Listing): boolean => WRONG_FEEDS.includes(feed);

export const isQuoted = (listing: Listing): boolean =>
  !listing.isHalted && !listing.isClosed && quoteOf(listing) !== null;

/** True if nothing that Tekil has seen lately is near the true price. */
export const isHidden = (listing: Listing): boolean =>
  !listing.isGiven && (isWrong(listing) || listing.feed === 'dead after wrong quotes');

export interface Holding {
  readonly listing: Listing;
  readonly quantity: number;
  readonly averagePrice: number;
  /** The signed quantity that was filled after the market's close, at the true price. */
  readonly afterHours: number;
}

export interface Books {
  readonly balances: Readonly<Record<string, number>>;
  readonly holdings: readonly Holding[];
}

/** The books after a fill at the true price. */
export function withFill({ balances, holdings }: Books, listing: Listing, quantity: number): Books {
  const { price, currency } = listing;
  const held = holdings.find((each) => each.listing === listing);
  const profit = held === undefined ? 0 : held.quantity * (price - held.averagePrice);
  return {
    balances: { ...balances, [currency]: (balances[currency] ?? 0) + profit },
    holdings: [
      ...holdings.filter((each) => each !== held),
      { listing, quantity: (held?.quantity ?? 0) + quantity, averagePrice: price, afterHours: 0 },
    ],
  };
}

export function pairOf(listings: readonly Listing[], currency: string): Listing | undefined {
  return listings.find(({ symbol }) => symbol === `${currency}USD` || symbol === `USD${currency}`);
}

export function inDollars(amount: number, pair: Listing | undefined, price = pair?.price ?? 1): number {
  return pair?.currency === 'USD' ? amount * price : amount / price;
}

/** The P&L less the maintenance margin, at the true price and at that of a market's close. */
function surplusesOf({ listing, quantity, averagePrice, afterHours }: Holding): number[] {
  const { price, certain, marginRate } = listing;
  const at = (each: number): number =>
    quantity * (each - averagePrice) - (Math.abs(quantity) * each * marginRate) / 2;
  // The close is certain, but says nothing about what was traded after it.
  return listing.isClosed ? [at(price), at(certain) + afterHours * (price - certain)] : [at(price)];
}

/** The equity less the maintenance margin, in USD. An account is sound if `least` is positive, and fails if `most` is negative. */
export function surplusOf(books: Books, listings: readonly Listing[]): Record<'least' | 'most', number> {
  const parts = [
    ...Object.entries(books.balances).map(([currency, size]) => ({ currency, size, values: [size] })),
    ...books.holdings.map((each) => ({
      currency: each.listing.currency,
      size: each.quantity * each.listing.price,
      values: surplusesOf(each),
    })),
  ];
  const surplus = { least: 0, most: 0 };
  for (const { currency, size, values } of parts) {
    const pair = pairOf(listings, currency);
    const tolerance = Math.abs(size) * TOLERANCE;
    surplus.least += inDollars(Math.min(...values) - tolerance, pair);
    surplus.most += inDollars(Math.max(...values) + tolerance, pair);
  }
  return surplus;
}

/** The symbols that an account holds, and those that convert its money. */
export function dependenciesOf({ balances, holdings }: Books, listings: readonly Listing[]): Listing[] {
  const held = holdings.map(({ listing }) => listing);
  const currencies = [...Object.keys(balances), ...held.map(({ currency }) => currency)];
  return [...new Set([...held, ...currencies.flatMap((each) => pairOf(listings, each) ?? [])])];
}
