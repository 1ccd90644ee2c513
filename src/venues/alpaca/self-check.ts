import { randomUUID } from 'node:crypto';
import type { Instrument } from '../../contracts/instruments';
import {
  decimal,
  decimalOfDouble,
  decimalText,
  roundDownTo,
  smallest,
  ZERO,
  type Decimal,
} from '../../domain/decimal';
import { pollUntil } from '../../platform/repeat';
import { statusOf } from './comparison';
import { AlpacaHttp, type Exchange } from './http';
import { readInstrument, trialQuantity, trialSymbol } from './instruments';
import { POLL_INTERVAL_MS } from './polling';
import { CLOCK_STEP_MS, readQuotes } from './quotes';
import type { AlpacaSettings } from './settings';
import { sumOf, TradingApi, type AlpacaOrder, type OrderTerms } from './trading-api';

export interface Finding {
  readonly assumption: string;
  readonly holds: boolean;
  readonly detail: string;
  readonly durationMs: number;
}

export interface SelfCheckOptions {
  readonly settings: AlpacaSettings;
  readonly maxClockOffsetMs: number;
  /** Ends the check early. It still cancels its orders. */
  readonly signal: AbortSignal;
  readonly onFinding: (finding: Finding) => void;
  /** Gets each exchange, without keys and account numbers. */
  readonly onExchange: (exchange: Exchange & { readonly name: string }) => void;
}

const WAITING = { timeoutMs: 30_000, intervalMs: POLL_INTERVAL_MS };

/** Tests what the adapter assumes of Alpaca, with the adapter's own requests. */
export class SelfCheck {
  readonly #options: SelfCheckOptions;
  readonly #api: TradingApi;
  readonly #data: AlpacaHttp;
  readonly #symbol: string;
  /** Our ids of the orders that may be at Alpaca. */
  readonly #sent = new Set<string>();
  #heldBefore: Decimal | undefined;
  #step = '';

  constructor(options: SelfCheckOptions) {
    const { settings, onExchange } = options;
    const record = (exchange: Exchange): void => {
      onExchange({ name: this.#step, ...exchange, body: withoutAccount(exchange) });
    };
    this.#options = options;
    this.#api = new TradingApi(settings, record);
    this.#data = new AlpacaHttp(settings.ALPACA_DATA_URL, settings, record);
    this.#symbol = trialSymbol(settings);
  }

  /** Returns what it has left at Alpaca. A failure only skips the steps that depend on it. */
  async run(): Promise<string[]> {
    if (!(await this.#test('the keys work', async () => `${(await this.#api.account()).cash} USD in cash`)))
      return [];
    await this.#test('the clocks agree', () => this.#compareClocks());
    for (const symbol of this.#options.settings.ALPACA_SYMBOLS)
      await this.#test(`${symbol} has a quote`, async () => (await this.#quote(symbol)).text);
    await this.#test('an unknown id gets "order not found"', async () => {
      demand((await this.#api.find(newId())) === undefined, 'Alpaca has found an order');
    });
    await this.#testRestingOrder(newId());
    await this.#testTrade(newId());
    this.#step = 'cleaning up';
    const left: string[] = [];
    for (const id of this.#sent) left.push(...(await this.#cancelIfOpen(id)));
    return [...left, ...(await this.#positionLeft())];
  }

  async #testRestingOrder(id: string): Promise<void> {
    let terms: OrderTerms;
    const isPlaced = await this.#test('a buy at half the bid is found by our id', async () => {
      const { instrument, bid } = await this.#market();
      const price = roundDownTo(bid.div('2').prec(4), instrument.tickSize);
      terms = {
        ...this.#terms('buy', trialQuantity(instrument, price)),
        type: 'limit',
        limitPrice: decimalText(price),
      };
      await this.#place(id, terms);
      await this.#awaitStatus(id, 'LIVE');
    });
    if (!isPlaced) return;
    await this.#test('it is among the open orders', async () => {
      await this.#await('it was not listed', async () => (await this.#api.list('open')).get(id));
    });
    await this.#test('its repetition gets "must be unique"', async () => {
      const entry = await this.#api.place(id, terms);
      demand(entry.outcome !== 'taken', 'Alpaca has taken it');
      demand(entry.outcome === 'repeated', `Alpaca says "${entry.refusal.message}"`);
    });
    await this.#test('it is cancelled, and still found', async () => {
      const refusal = await this.#api.cancel((await this.#awaitStatus(id, 'LIVE')).id);
      demand(refusal === undefined, `Alpaca says "${refusal?.message}"`);
      await this.#awaitStatus(id, 'CANCELLED');
    });
  }

  async #testTrade(id: string): Promise<void> {
    let order: AlpacaOrder;
    const isFilled = await this.#test('a market order is filled', async () => {
      const { instrument, bid } = await this.#market();
      await this.#place(id, this.#terms('buy', trialQuantity(instrument, bid)));
      order = await this.#awaitStatus(id, 'FILLED');
      return `${order.filled_qty} ${order.symbol}`;
    });
    if (!isFilled) return;
    await this.#test('its fills add up, and keep their ids', async () => {
      const readIds = async (): Promise<string | undefined> => {
        const fills = await this.#api.fillsOf(order);
        return sumOf(fills).eq(order.filled_qty) ? fills.map((fill) => fill.id).join() : undefined;
      };
      const first = await this.#await('they did not add up to filled_qty', readIds);
      demand(first === (await readIds()), 'the second reading has other ids');
    });
    await this.#test('what it has brought can be sold', async () => {
      const gained = await this.#await('the position did not grow', () => this.#gained());
      const [saleId, quantity] = [newId(), decimalText(smallest(gained, decimal(order.filled_qty)))];
      await this.#place(saleId, this.#terms('sell', quantity));
      await this.#awaitStatus(saleId, 'FILLED');
      return `${quantity} ${order.symbol}`;
    });
    await this.#test('fills are listed by order_id', async () => {
      const { activities } = await this.#api.activities(
        { activity_types: 'FILL', order_id: order.id },
        undefined,
      );
      demand(
        activities.every((each) => each['order_id'] === order.id),
        'the list has fills of other orders',
      );
    });
  }

  async #test(assumption: string, step: () => Promise<string | undefined>): Promise<boolean> {
    if (this.#options.signal.aborted) return false;
    this.#step = assumption;
    const startedMs = performance.now();
    const result = await step().then(
      (detail = '') => ({ holds: true, detail }),
      (error: unknown) => ({ holds: false, detail: (error as Error).message }),
    );
    this.#options.onFinding({ assumption, ...result, durationMs: Math.round(performance.now() - startedMs) });
    return result.holds;
  }

  async #compareClocks(): Promise<string> {
    const { clockMs } = await this.#api.account();
    const offsetMs = Math.abs(Date.now() - clockMs - CLOCK_STEP_MS / 2);
    demand(!Number.isNaN(offsetMs), "Alpaca's answer has no Date");
    const text = `${offsetMs} ± ${CLOCK_STEP_MS / 2} ms apart`;
    demand(offsetMs <= this.#options.maxClockOffsetMs, `${text}; set this machine's clock`);
    return text;
  }

  async #quote(symbol: string): Promise<{ readonly bid: Decimal; readonly text: string }> {
    const { clockMs, quotes } = await readQuotes(this.#data, [symbol]);
    const quote = quotes.get(symbol);
    demand(quote !== undefined, `Alpaca has no quote for ${symbol}; check ALPACA_SYMBOLS`);
    const ageSeconds = Math.max(0, Math.round((clockMs - quote.sourceTimeMs) / 1000));
    return { bid: decimalOfDouble(quote.bid), text: `${quote.bid} / ${quote.ask}, ${ageSeconds} s old` };
  }

  async #market(): Promise<{ readonly instrument: Instrument; readonly bid: Decimal }> {
    const { bid } = await this.#quote(this.#symbol);
    demand(bid.gt(ZERO), `${this.#symbol} has no bid now; begin ALPACA_SYMBOLS with a coin such as BTC/USD`);
    return { instrument: await readInstrument(this.#api, this.#symbol), bid };
  }

  #terms(side: OrderTerms['side'], quantity: string): OrderTerms {
    return { symbol: this.#symbol, side, quantity, type: 'market', timeInForce: 'gtc' };
  }

  async #place(id: string, terms: OrderTerms): Promise<void> {
    this.#heldBefore ??= await this.#api.position(this.#symbol);
    this.#options.signal.throwIfAborted();
    this.#sent.add(id);
    const entry = await this.#api.place(id, terms);
    if (entry.outcome === 'refused') this.#sent.delete(id);
    if (entry.outcome !== 'taken') throw new Error(`Alpaca says "${entry.refusal.message}"`);
  }

  #awaitStatus(id: string, wanted: ReturnType<typeof statusOf>): Promise<AlpacaOrder> {
    return this.#await(`the order was not ${wanted}`, async () => {
      const order = await this.#api.find(id);
      if (order === undefined || statusOf(order) === wanted) return order;
      demand(statusOf(order) === 'LIVE', `the order is ${order.status}`);
      return undefined;
    });
  }

  async #await<T>(failure: string, attempt: () => Promise<T | undefined>): Promise<T> {
    const result = await pollUntil(() => {
      this.#options.signal.throwIfAborted();
      return attempt();
    }, WAITING);
    demand(result !== undefined, `${failure} within ${WAITING.timeoutMs / 1000} s`);
    return result;
  }

  /** The growth of the position, if any. A coin's fee makes it less than the purchase. */
  async #gained(): Promise<Decimal | undefined> {
    if (this.#heldBefore === undefined) return undefined;
    const gained = (await this.#api.position(this.#symbol)).minus(this.#heldBefore);
    return gained.gt(ZERO) ? gained : undefined;
  }

  /** The list comes first: the lookup may be what has failed, or Alpaca may have taken the repetition. */
  async #cancelIfOpen(id: string): Promise<string[]> {
    const cancel = async (): Promise<true | undefined> => {
      const order = (await this.#api.list('open')).get(id) ?? (await this.#api.find(id));
      if (order !== undefined && statusOf(order) !== 'LIVE') return true;
      if (order !== undefined) await this.#api.cancel(order.id);
      return undefined;
    };
    const hasEnded = await pollUntil(() => cancel().catch(() => undefined), WAITING);
    return hasEnded ? [] : [`the order ${id} may be open; cancel it at Alpaca`];
  }

  #positionLeft(): Promise<string[]> {
    return this.#gained().then(
      (gained) => (gained === undefined ? [] : [`${decimalText(gained)} ${this.#symbol}; sell it at Alpaca`]),
      () => [`perhaps some ${this.#symbol}; look at the positions at Alpaca`],
    );
  }
}

function newId(): string {
  return `tekil-check-${randomUUID()}`;
}

function demand(condition: boolean, failure: string): asserts condition {
  if (!condition) throw new Error(failure);
}

function withoutAccount({ url, body }: Exchange): string {
  const names = `account_id|account_number${url.endsWith('/v2/account') ? '|id' : ''}`;
  return body.replaceAll(new RegExp(`"(${names})"\\s*:\\s*"[^"]*"`, 'g'), '"$1":"<ID>"');
}
