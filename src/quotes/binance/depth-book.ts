/** A change of the order book. It covers the updates after `previousId`, up to `lastId`. */
export interface DepthEvent {
  /** Spot: `U` − 1; futures: `pu`. No update is missing if it equals the previous event's `lastId`. */
  readonly previousId: number;
  /** `u` in Binance's message. */
  readonly lastId: number;
  /** `E` in Binance's message, in milliseconds since 1970. */
  readonly eventTimeMs: number;
  readonly bids: readonly DepthLevel[];
  readonly asks: readonly DepthLevel[];
}

/** A price and the total quantity at that price. Quantity 0 removes the level. */
export type DepthLevel = readonly [price: number, quantity: number];

/** The order book, or the `SNAPSHOT_LEVELS` best prices of each side. */
export interface DepthSnapshot {
  readonly lastUpdateId: number;
  readonly bids: readonly DepthLevel[];
  readonly asks: readonly DepthLevel[];
}

/** The best prices after the update `lastId`. */
export interface DepthPrice {
  readonly kind: 'price';
  readonly bid: number;
  readonly ask: number;
  /** The time of the newest event. Snapshots carry no time, so right after one the price may be newer than this. */
  readonly eventTimeMs: number;
  readonly lastId: number;
}

export type DepthEffect =
  | DepthPrice
  /** The event is held until a snapshot arrives. */
  | { readonly kind: 'held' }
  /** The event is not newer than the book, or the snapshot is not needed. */
  | { readonly kind: 'stale' }
  /** The book is no longer correct and needs a snapshot. */
  | { readonly kind: 'broken'; readonly cause: BreakCause };

export type BreakCause =
  /** Updates are missing between two events. */
  | 'gap'
  /** Two events overlap. */
  | 'overlap'
  /** Too many events were held. */
  | 'overflow'
  /** The snapshot is older than the first held event. */
  | 'snapshot_too_old'
  /** The best bid is not below the best ask. */
  | 'crossed'
  /** A side has no known price left. */
  | 'side_empty';

export const MAX_HELD_EVENTS = 1_000;
/** Limit for all held events together, to bound their memory. */
export const MAX_HELD_LEVELS = 20_000;
/** Limit per side. If it is exceeded, the half that is farther from the best price is dropped. */
export const MAX_SIDE_LEVELS = 10_000;
/** Levels per side that are requested with a snapshot. */
export const SNAPSHOT_LEVELS = 1_000;

/**
 * The order book of one symbol, built from a snapshot and the events after it. It only stores prices, because the gate
 * needs no quantities.
 *
 * The first event after a snapshot with the `lastUpdateId` L must have `U` ≤ L + 1 (spot) or `pu` ≤ L (futures). For futures,
 * Binance documents `U` ≤ L ≤ `u`; an L between `pu` and `U` is accepted too, because the symbol has no updates there.
 * A gap, an overlap, or a crossed or one-sided book needs a new snapshot.
 */
export class DepthBook {
  readonly #bids = new BookSide(1);
  readonly #asks = new BookSide(-1);
  #isSynced = false;
  /** The last update that is held or applied; null if there is none. */
  #lastId: number | null = null;
  /** True until the first event after a snapshot. Only that event may overlap with what came before. */
  #isAtSnapshot = false;
  /** Events without a gap between them. */
  #held: DepthEvent[] = [];
  #heldLevels = 0;

  /** True if events are applied, false if they are held for a snapshot. */
  get isSynced(): boolean {
    return this.#isSynced;
  }

  /** Number of events that are held for a snapshot. */
  get held(): number {
    return this.#held.length;
  }

  get levels(): number {
    return this.#bids.size + this.#asks.size;
  }

  apply(event: DepthEvent): DepthEffect {
    if (this.#lastId !== null) {
      if (event.lastId <= this.#lastId) return { kind: 'stale' };
      if (event.previousId > this.#lastId) return this.#breakAt(event, 'gap');
      if (event.previousId < this.#lastId && !this.#isAtSnapshot) return this.#breakAt(event, 'overlap');
    }
    return this.#isSynced ? this.#update(event) : this.#hold(event);
  }

  /**
   * Loads a snapshot and applies the held events that are newer. Without a held event the snapshot is ignored, because
   * it has no time of its own.
   */
  load(snapshot: DepthSnapshot): DepthEffect {
    const newest = this.#held.at(-1);
    if (newest === undefined) return { kind: 'stale' };
    const newer = this.#held.filter(({ lastId }) => lastId > snapshot.lastUpdateId);
    const first = newer[0];
    if (first !== undefined && first.previousId > snapshot.lastUpdateId) {
      return { kind: 'broken', cause: 'snapshot_too_old' };
    }
    this.reset();
    this.#bids.fill(snapshot.bids);
    this.#asks.fill(snapshot.asks);
    this.#isSynced = true;
    this.#isAtSnapshot = true;
    this.#lastId = snapshot.lastUpdateId;
    if (first === undefined) return this.#priceAfter(newest);
    let effect: DepthEffect = { kind: 'stale' };
    for (const event of newer) {
      const next = this.apply(event);
      if (effect.kind !== 'broken') effect = next;
    }
    return effect;
  }

  reset(): void {
    this.#isSynced = false;
    this.#isAtSnapshot = false;
    this.#lastId = null;
    this.#held = [];
    this.#heldLevels = 0;
    this.#bids.fill([]);
    this.#asks.fill([]);
  }

  #update(event: DepthEvent): DepthEffect {
    this.#isAtSnapshot = false;
    this.#lastId = event.lastId;
    for (const level of event.bids) this.#bids.set(level);
    for (const level of event.asks) this.#asks.set(level);
    return this.#priceAfter(event);
  }

  #priceAfter(event: DepthEvent): DepthEffect {
    const bid = this.#bids.best;
    const ask = this.#asks.best;
    if (bid === undefined || ask === undefined) return this.#breakAt(event, 'side_empty');
    if (bid >= ask) return this.#breakAt(event, 'crossed');
    return { kind: 'price', bid, ask, eventTimeMs: event.eventTimeMs, lastId: this.#lastId ?? event.lastId };
  }

  #hold(event: DepthEvent): DepthEffect {
    const levels = event.bids.length + event.asks.length;
    if (this.#held.length >= MAX_HELD_EVENTS || this.#heldLevels + levels > MAX_HELD_LEVELS) {
      // Holding starts again with this event, so an older snapshot will be recognised as too old.
      return this.#breakAt(event, 'overflow');
    }
    this.#keep(event);
    return { kind: 'held' };
  }

  /** Drops the book and starts holding events, beginning with this one. */
  #breakAt(event: DepthEvent, cause: BreakCause): DepthEffect {
    this.reset();
    this.#keep(event);
    return { kind: 'broken', cause };
  }

  #keep(event: DepthEvent): void {
    this.#held.push(event);
    this.#heldLevels += event.bids.length + event.asks.length;
    this.#lastId = event.lastId;
  }
}

/** The known prices on one side of the book. */
class BookSide {
  /** 1 for bids, −1 for asks. Multiplied by it, the best price is the greatest on both sides. */
  readonly #sign: 1 | -1;
  /** Prices times the sign, in ascending order. Most changes are near the best price and so near the end. */
  #prices: number[] = [];
  /** Prices below this are unknown, because the snapshot was cut off there. */
  #edge = Number.NEGATIVE_INFINITY;

  constructor(sign: 1 | -1) {
    this.#sign = sign;
  }

  get size(): number {
    return this.#prices.length;
  }

  get best(): number | undefined {
    const best = this.#prices.at(-1);
    return best === undefined ? undefined : best * this.#sign;
  }

  fill(levels: readonly DepthLevel[]): void {
    this.#prices = [];
    this.#edge = Number.NEGATIVE_INFINITY;
    for (const level of levels) this.set(level);
    if (levels.length >= SNAPSHOT_LEVELS) this.#edge = this.#prices[0] ?? Number.NEGATIVE_INFINITY;
  }

  set([price, quantity]: DepthLevel): void {
    const signed = price * this.#sign;
    if (signed < this.#edge) return;
    const index = this.#indexOf(signed);
    const exists = this.#prices[index] === signed;
    if (quantity === 0) {
      if (exists) this.#prices.splice(index, 1);
      return;
    }
    if (exists) return;
    this.#prices.splice(index, 0, signed);
    if (this.#prices.length > MAX_SIDE_LEVELS) {
      this.#prices = this.#prices.slice(MAX_SIDE_LEVELS / 2);
      this.#edge = this.#prices[0] ?? Number.NEGATIVE_INFINITY;
    }
  }

  /** The index of the first price that is not below `signed`. */
  #indexOf(signed: number): number {
    let low = 0;
    let high = this.#prices.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.#prices[middle] ?? 0) < signed) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
