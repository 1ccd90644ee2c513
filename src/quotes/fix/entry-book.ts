import { fixDecimal } from '../../fix/fix-message';

/** The prices of one instrument, as market data messages state and change them. */

type Entry = ReadonlyMap<number, string>;

/** MDEntryType (269). Trades and other statistics aren't prices that somebody can trade at. */
const BID = '0';
const OFFER = '1';
/** MDUpdateAction (279). Everything else adds an entry. */
const CHANGE = '1';
const DELETE = '2';
/** QuoteCondition (276): closed or inactive. */
const CLOSED = 'B';

interface Price {
  readonly side: string;
  readonly price: number;
  readonly isClosed: boolean;
}

export class EntryBook {
  readonly #prices = new Map<string, Price>();
  /** True if a side can have several prices. Otherwise an entry without an id replaces the price of its side. */
  #isDeep: boolean;

  constructor(isDeep: boolean) {
    this.#isDeep = isDeep;
  }

  /** Replaces all prices by those of a snapshot. Returns false if one of them can't be read. */
  load(entries: readonly Entry[]): boolean {
    this.#prices.clear();
    // Some venues send more than they were asked for.
    this.#isDeep ||= [BID, OFFER].some(
      (side) => entries.filter((entry) => entry.get(269) === side).length > 1,
    );
    return this.apply(entries);
  }

  /** Applies the changes of an increment. Returns false if one of them can't be read. */
  apply(entries: readonly Entry[]): boolean {
    return entries.map((entry) => this.#applyOne(entry)).every(Boolean);
  }

  /** The best prices. A side without an entry is 0, which the gate reads as no price. */
  get best(): { readonly bid: number; readonly ask: number } {
    const of = (wanted: string): number[] =>
      [...this.#prices.values()]
        .filter(({ side, isClosed }) => side === wanted && !isClosed)
        .map(({ price }) => price);
    const [bids, asks] = [of(BID), of(OFFER)];
    return { bid: bids.length === 0 ? 0 : Math.max(...bids), ask: asks.length === 0 ? 0 : Math.min(...asks) };
  }

  #applyOne(entry: Entry): boolean {
    const key = this.#keyOf(entry);
    const known = this.#prices.get(key);
    const side = entry.get(269) ?? known?.side;
    if (side !== BID && side !== OFFER) return true;
    if (known === undefined && this.#changesLevel(entry)) return false;
    if (entry.get(279) === DELETE) {
      this.#prices.delete(key);
      return true;
    }
    const price = priceOf(entry, side, known);
    if (price !== undefined) this.#prices.set(key, price);
    return price !== undefined;
  }

  /** An entry is known by its id, or else by its side and, in a deep book, its price. */
  #keyOf(entry: Entry): string {
    return entry.get(278) ?? [entry.get(269), this.#isDeep ? fixDecimal(entry.get(270)) : ''].join(' ');
  }

  /** True if only its price says which level an entry changes. With an unknown price, an old one would stay in the book. */
  #changesLevel(entry: Entry): boolean {
    return this.#isDeep && !entry.has(278) && [CHANGE, DELETE].includes(entry.get(279) ?? '');
  }
}

/** A change of the size alone keeps the price and its condition. Undefined if the entry can't be read. */
function priceOf(entry: Entry, side: string, known: Price | undefined): Price | undefined {
  const isClosed = entry.get(276)?.split(' ').includes(CLOSED);
  if (entry.has(270)) {
    const price = Number(fixDecimal(entry.get(270)));
    return Number.isFinite(price) ? { side, price, isClosed: isClosed === true } : undefined;
  }
  if (known !== undefined && entry.get(279) === CHANGE)
    return { ...known, isClosed: isClosed ?? known.isClosed };
  return isClosed === true ? { side, price: 0, isClosed } : undefined;
}
