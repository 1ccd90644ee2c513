import type { AcceptOrderCommand } from '../../../src/contracts/order-messages';
import type { Execution } from '../../../src/domain/execution';
import { sum, toCents } from './arithmetic';

export const VENUES = ['main', 'b'] as const;
export type Venue = (typeof VENUES)[number];

/** 1 buys, and -1 sells. */
export type Sign = 1 | -1;

/** What is traded. It stays the same when its symbol changes. */
export interface Asset {
  symbol: string;
  readonly multiplier: number;
  readonly currency: string;
  /** The currency that a spot pair delivers. */
  readonly base?: string;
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
}

export interface Trade {
  readonly order: Order;
  readonly fill: Execution;
  readonly price: number;
  /** 0 after a bust. */
  quantity: number;
  /** What later splits have made of one unit. They only double and halve, so it is exact. */
  units: number;
}

export const isOpen = ({ cancelledAt, filled, terms }: Order): boolean =>
  cancelledAt === undefined && filled < terms.quantity;

/** What the venue may still report as filled. */
export const unfilled = ({ cancelledAt, filled, terms, requested }: Order): number =>
  (cancelledAt ?? Math.max(terms.quantity, requested?.quantity ?? 0)) - filled;

/** What has happened to an account. Every figure is calculated from these lists. */
export class Books {
  readonly assets: readonly Asset[] = [
    { symbol: 'ACME', multiplier: 1, currency: 'USD' },
    { symbol: 'CALL', multiplier: 100, currency: 'USD' },
    { symbol: 'BTCUSDT', multiplier: 1, currency: 'USDT', base: 'BTC' },
  ];
  readonly orders: Order[] = [];
  readonly trades: Trade[] = [];
  /** Money that has moved without a trade. */
  readonly payments: { readonly currency: string; readonly amount: number }[] = [];
  readonly halted = new Set<Venue>();

  /** The quantity that an order with this sign would close, at one venue or in sum. Negative if it would add to the position. */
  heldAgainst(asset: Asset, sign: Sign, venue?: Venue): number {
    const own = this.trades.filter(({ order }) => isIn(order, asset, venue));
    return sum(own.map(({ order, quantity, units }) => -sign * order.sign * quantity * units));
  }

  /** The same, less what the given orders on that side may still fill. */
  closable(asset: Asset, sign: Sign, venue?: Venue, orders = this.orders): number {
    const rivals = orders.filter((order) => order.sign === sign && isIn(order, asset, venue));
    return this.heldAgainst(asset, sign, venue) - sum(rivals.map(unfilled));
  }

  balance(currency: string): number {
    const traded = this.trades.map(({ order: { asset, sign }, quantity, price }) => {
      if (asset.base === currency) return sign * quantity * 1_000;
      return asset.currency === currency ? -toCents(sign * quantity * price * asset.multiplier) : 0;
    });
    const paid = this.payments.filter((each) => each.currency === currency);
    return sum([...traded, ...paid.map(({ amount }) => amount)]);
  }

  available(currency: string, orders = this.orders): number {
    const reserved = orders.map((order) => {
      const { asset, sign, terms, requested } = order;
      if (sign < 0) return asset.base === currency ? unfilled(order) * 1_000 : 0;
      const price = Math.max(terms.price, requested?.price ?? 0);
      return asset.currency === currency ? unfilled(order) * price * asset.multiplier : 0;
    });
    return this.balance(currency) - sum(reserved);
  }
}

function isIn(order: Order, asset: Asset, venue = order.venue): boolean {
  return order.asset === asset && order.venue === venue;
}
