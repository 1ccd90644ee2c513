import { decimal, type Decimal } from '../../domain/decimal';
import { quoteText, type Quote } from '../../domain/price';

export type Market = Readonly<Record<'bid' | 'ask', Decimal>>;

/** Returns the price at which an order trades in this market, or undefined if it doesn't. */
export type PriceFinder = (market: Market) => Decimal | undefined;

/** How often the resting orders are compared with the last quote. */
const CHECK_INTERVAL_MS = 100;

/** Lets resting orders wait for their price. Each symbol has one timer and reads its quote once, however many orders rest. */
export class MarketWatch {
  readonly #lastQuote: (symbol: string) => Quote | undefined;
  readonly #checks = new Map<string, Set<(market: Market) => void>>();

  constructor(lastQuote: (symbol: string) => Quote | undefined) {
    this.#lastQuote = lastQuote;
  }

  priceNow(symbol: string, find: PriceFinder): Decimal | undefined {
    const market = this.#marketOf(symbol);
    return market && find(market);
  }

  /** Resolves with undefined if the wait is aborted. */
  waitForPrice(symbol: string, find: PriceFinder, signal: AbortSignal): Promise<Decimal | undefined> {
    if (signal.aborted) return Promise.resolve(undefined);
    const checks = this.#checks.get(symbol) ?? this.#watch(symbol);
    return new Promise((resolve) => {
      const end = (price?: Decimal): void => {
        checks.delete(check);
        signal.removeEventListener('abort', abort);
        resolve(price);
      };
      const abort = (): void => {
        end();
      };
      const check = (market: Market): void => {
        const price = find(market);
        if (price !== undefined) end(price);
      };
      checks.add(check);
      signal.addEventListener('abort', abort);
    });
  }

  #watch(symbol: string): Set<(market: Market) => void> {
    const checks = new Set<(market: Market) => void>();
    this.#checks.set(symbol, checks);
    const timer = setInterval(() => {
      const market = this.#marketOf(symbol);
      if (market !== undefined) for (const check of checks) check(market);
      if (checks.size > 0) return;
      clearInterval(timer);
      this.#checks.delete(symbol);
    }, CHECK_INTERVAL_MS);
    return checks;
  }

  #marketOf(symbol: string): Market | undefined {
    const quote = this.#lastQuote(symbol);
    if (quote === undefined) return undefined;
    const { bid, ask } = quoteText(quote);
    return { bid: decimal(bid), ask: decimal(ask) };
  }
}
