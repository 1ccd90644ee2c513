import type { DayReport } from '../../../src/contracts/day-report';
import type { AcceptOrderCommand } from '../../../src/contracts/order-messages';
import type { Execution } from '../../../src/domain/execution';
import type { Traded } from '../funded-account';
import { sum, toCents } from './arithmetic';

export const VENUES = ['main', 'b'] as const;
export type Venue = (typeof VENUES)[number];

/** 1 buys, and -1 sells. */
export type Sign = 1 | -1;

/** What is traded. It stays the same when its symbol changes. */
export interface Asset {
  symbol: string;
  multiplier: number;
  readonly currency: string;
  /** The currency that a spot pair delivers. */
  readonly base?: string;
  /** Oldest first. They only double and halve, so they are exact. With `isRounded`, each venue keeps only whole units. */
  readonly splits: { readonly factor: number; readonly atMs: number; readonly isRounded: boolean }[];
}

export interface Terms {
  readonly quantity: number;
  readonly price: number;
}

export interface Order {
  readonly command: AcceptOrderCommand;
  readonly asset: Asset;
  readonly sign: Sign;
  readonly venue: Venue;
  terms: Terms;
  /** A replacement that the venue hasn't answered. */
  requested: Terms | undefined;
  replacements: number;
  filled: number;
  /** The total that the venue has stated in its cancel. */
  cancelledAt: number | undefined;
  readonly acceptedAtMs: number;
  /** The time of that cancel, and of the fills that it has announced. */
  endedAtMs?: number;
}

export interface Trade {
  readonly order: Order;
  readonly fill: Execution;
  readonly price: number;
  /** 0 after a bust. */
  quantity: number;
}

interface FutureTrade {
  readonly traded: Traded;
  readonly price: number;
  /** Signed, and 0 after a bust. */
  quantity: number;
}

const isBefore = ({ executedAt }: Execution, endMs: number): boolean => Date.parse(executedAt) < endMs;

/** What the trades of an asset at one venue add up to at a time. */
function quantityOf({ splits }: Asset, trades: readonly Trade[], endMs = Infinity): number {
  const between = (fromMs: number, toMs: number): number =>
    sum(
      trades
        .filter(({ fill }) => !isBefore(fill, fromMs) && isBefore(fill, toMs))
        .map(({ order, quantity }) => order.sign * quantity),
    );
  let [held, reachedMs] = [0, 0];
  for (const { factor, atMs, isRounded } of splits.filter((split) => split.atMs < endMs)) {
    held = (held + between(reachedMs, atMs + 1)) * factor;
    if (isRounded) held = Math.trunc(held);
    reachedMs = atMs + 1;
  }
  return held + between(reachedMs, endMs);
}

export const isOpen = ({ cancelledAt, filled, terms }: Order): boolean =>
  cancelledAt === undefined && filled < terms.quantity;

/** What the venue may still report as filled. */
export const unfilled = ({ cancelledAt, filled, terms, requested }: Order): number =>
  (cancelledAt ?? Math.max(terms.quantity, requested?.quantity ?? 0)) - filled;

/** The same in today's units. An announced fill may be on either side of a split during its order's life, so the larger result counts. */
function committed(order: Order): number {
  const { asset, acceptedAtMs, endedAtMs } = order;
  if (endedAtMs === undefined) return unfilled(order);
  return asset.splits
    .filter(({ atMs }) => atMs > acceptedAtMs)
    .reduce(
      (units, { factor, atMs }) => units * (atMs > endedAtMs ? factor : Math.max(factor, 1)),
      unfilled(order),
    );
}

/** What has happened to an account. Every figure is calculated from these lists. */
export class Books {
  /** Further ones have taken an earlier symbol of the first. */
  readonly assets: Asset[] = [
    { symbol: 'ACME', multiplier: 1, currency: 'USD', splits: [] },
    { symbol: 'CALL', multiplier: 100, currency: 'USD', splits: [] },
    { symbol: 'BTCUSDT', multiplier: 1, currency: 'USDT', base: 'BTC', splits: [] },
  ];
  readonly orders: Order[] = [];
  readonly trades: Trade[] = [];
  /** Money that has moved without a trade. Transfers have no time in the story: they have today's. */
  readonly payments: { readonly currency: string; readonly amount: number; readonly atMs?: number }[] = [];
  /** It is the only thing in EUR, and its trades are in the order of booking. */
  readonly future = { multiplier: 20, trades: [] as FutureTrade[] };
  /** An order for each coin that a venue has charged, and that the position still contains. */
  coinFees: Order[] = [];
  readonly closed: DayReport[] = [];
  readonly halted = new Set<Venue>();

  /** The quantity that an order with this sign would close, at one venue or in sum. Negative if it would add to the position. */
  heldAgainst(asset: Asset, sign: Sign, venue?: Venue): number {
    return sum((venue === undefined ? VENUES : [venue]).map((each) => -sign * this.#held(asset, each)));
  }

  #held(asset: Asset, venue: Venue, endMs?: number): number {
    const own = this.trades.filter(({ order }) => isIn(order, asset, venue));
    return quantityOf(asset, own, endMs);
  }

  /** The same, less what the given orders on that side may still fill. */
  closable(asset: Asset, sign: Sign, venue?: Venue, orders = this.orders): number {
    const rivals = orders.filter((order) => order.sign === sign && isIn(order, asset, venue));
    return this.heldAgainst(asset, sign, venue) - sum(rivals.map(committed));
  }

  balance(currency: string, endMs = Infinity): number {
    const paid = this.payments.filter(
      ({ atMs = Date.now(), ...each }) => each.currency === currency && atMs < endMs,
    );
    return sum([this.traded(currency, endMs), ...paid.map(({ amount }) => amount)]);
  }

  /** The money of the trades before a time, as they count now and at today's terms. */
  traded(currency: string, endMs: number): number {
    if (currency === 'EUR') return this.#realisedByFuture(endMs);
    const pair = this.assets.find(({ base }) => base === currency);
    if (pair !== undefined) return sum(VENUES.map((venue) => this.#held(pair, venue, endMs) * 1_000));
    const earlier = this.trades.filter(({ fill }) => isBefore(fill, endMs));
    return sum(
      earlier.map((trade) => {
        const { asset, sign } = trade.order;
        return asset.currency === currency
          ? -toCents(sign * trade.quantity * trade.price * asset.multiplier)
          : 0;
      }),
    );
  }

  /** Goes through the trades one contract at a time. */
  #realisedByFuture(endMs: number): number {
    let [held, average, profit] = [0, 0, 0];
    for (const { traded, quantity, price } of this.future.trades) {
      const sign = Math.sign(quantity);
      for (let left = isBefore(traded.fill, endMs) ? Math.abs(quantity) : 0; left > 0; left -= 1) {
        if (held * sign < 0) profit += sign * (average - price);
        else average = (average * held + price * sign) / (held + sign);
        held += sign;
      }
    }
    return toCents(profit * this.future.multiplier);
  }

  /** True if it owes shares, a coin, or at least a cent. */
  owes(): boolean {
    const isShort = (asset: Asset): boolean => asset.base === undefined && this.heldAgainst(asset, 1) > 0;
    return (
      this.assets.some(isShort) ||
      ['USD', 'EUR'].some((currency) => this.balance(currency) <= -10) ||
      ['USDT', 'BTC'].some((currency) => this.balance(currency) < 0)
    );
  }

  available(currency: string, orders = this.orders): number {
    const reserved = orders.map((order) => {
      const { asset, sign, terms, requested } = order;
      if (sign < 0) return asset.base === currency ? committed(order) * 1_000 : 0;
      const price = Math.max(terms.price, requested?.price ?? 0);
      return asset.currency === currency ? unfilled(order) * price * asset.multiplier : 0;
    });
    return this.balance(currency) - sum(reserved);
  }
}

function isIn(order: Order, asset: Asset, venue = order.venue): boolean {
  return order.asset === asset && order.venue === venue;
}
