import { isMissing } from './misuse';
import type { CallOptions, Filter, Method, Output, PathOf, Rest, Schemas } from './operations';
import { dataOf, type Answered } from './outcome';
import { pages } from './pages';

/** The methods of `Tekil` that read the market and the account. */
export abstract class Reads {
  abstract request<M extends Method, P extends PathOf<M>>(
    method: M,
    path: P,
    ...rest: Rest<M, P>
  ): Promise<Answered<'data', Output<M, P>>>;

  /** Reads a quote. It has no prices while the quote gate is closed. @throws {RefusalError | OutcomeUnknownError} */
  async quote(symbol: string, options?: CallOptions): Promise<Schemas['Quote']> {
    return dataOf(
      await this.request('GET', '/v1/quotes/{symbol}', { params: { path: { symbol } } }, options),
    );
  }

  /** Reads the trading state, the limits and the terms of the account in a symbol. @throws {RefusalError | OutcomeUnknownError} */
  async limits(symbol: string, options?: CallOptions): Promise<Schemas['AccountLimits']> {
    return dataOf(
      await this.request('GET', '/v1/limits/{symbol}', { params: { path: { symbol } } }, options),
    );
  }

  /** Reads an instrument; undefined if the symbol has none. @throws {RefusalError | OutcomeUnknownError} */
  async instrument(
    symbol: string,
    options?: CallOptions,
  ): Promise<Schemas['TradableInstrument'] | undefined> {
    const params = { query: { symbol } };
    return dataOf(await this.request('GET', '/v1/instruments', { params }, options)).instruments[0];
  }

  /** Yields the instruments by symbol. @throws {RefusalError | OutcomeUnknownError} */
  instruments(options?: CallOptions): AsyncIterable<Schemas['TradableInstrument']> {
    return pages(async (query) => {
      const body = dataOf(await this.request('GET', '/v1/instruments', { params: { query } }, options));
      return [body.instruments, body.nextCursor];
    });
  }

  /** Yields the open positions of the account, marked to market. @throws {RefusalError | OutcomeUnknownError} */
  unrealisedProfits(options?: CallOptions): AsyncIterable<Schemas['UnrealisedProfit']> {
    return pages(async (query) => {
      const body = dataOf(
        await this.request('GET', '/v1/unrealised-profits', { params: { query } }, options),
      );
      return [body.profits, body.nextCursor];
    });
  }

  /** Yields the orders of the account, newest first. @throws {RefusalError | OutcomeUnknownError} */
  orders(query: Filter<'/v1/orders'> = {}, options?: CallOptions): AsyncIterable<Schemas['Order']> {
    return pages(async (page) => {
      const params = { query: { ...query, ...page } };
      const { orders, nextCursor } = dataOf(await this.request('GET', '/v1/orders', { params }, options));
      return [orders, nextCursor];
    });
  }

  /** Reads a group with its orders; undefined if it doesn't exist. @throws {RefusalError | OutcomeUnknownError} */
  async group(groupId: string, options?: CallOptions): Promise<Schemas['OrderGroup'] | undefined> {
    if (isMissing(groupId)) return undefined;
    const params = { path: { groupId } };
    const answer = await this.request('GET', '/v1/order-groups/{groupId}', { params }, options);
    return answer.refusal?.code === 'ORDER_NOT_FOUND' ? undefined : dataOf(answer);
  }

  /** Yields the groups of the account without their orders, newest first. @throws {RefusalError | OutcomeUnknownError} */
  groups(
    query: Filter<'/v1/order-groups'> = {},
    options?: CallOptions,
  ): AsyncIterable<Schemas['OrderGroupOutline']> {
    return pages(async (page) => {
      const params = { query: { ...query, ...page } };
      const { groups, nextCursor } = dataOf(
        await this.request('GET', '/v1/order-groups', { params }, options),
      );
      return [groups, nextCursor];
    });
  }

  /** Yields the positions of the account by symbol. @throws {RefusalError | OutcomeUnknownError} */
  positions(query: Filter<'/v1/positions'> = {}, options?: CallOptions): AsyncIterable<Schemas['Position']> {
    return pages(async (page) => {
      const params = { query: { ...query, ...page } };
      const body = dataOf(await this.request('GET', '/v1/positions', { params }, options));
      return [body.positions, body.nextCursor];
    });
  }

  /** Yields the balances of the account by currency. @throws {RefusalError | OutcomeUnknownError} */
  balances(options?: CallOptions): AsyncIterable<Schemas['Balance']> {
    return pages(async (query) => {
      const body = dataOf(await this.request('GET', '/v1/balances', { params: { query } }, options));
      return [body.balances, body.nextCursor];
    });
  }

  /** Reads the margin, balances and positions of the account at one moment. @throws {RefusalError | OutcomeUnknownError} */
  async account(options?: CallOptions): Promise<Schemas['AccountSnapshot']> {
    return dataOf(await this.request('GET', '/v1/account', {}, options));
  }

  /** Reads the margin that an order would require, and its commission. @throws {RefusalError | OutcomeUnknownError} */
  async orderCost(
    { symbol, side, quantity, price }: Filter<'/v1/order-cost'>,
    options?: CallOptions,
  ): Promise<Schemas['OrderCost']> {
    const query = { symbol, side, quantity, ...(price === undefined ? {} : { price }) };
    return dataOf(await this.request('GET', '/v1/order-cost', { params: { query } }, options));
  }

  /** Reads the equity, margin and level of the account. @throws {RefusalError | OutcomeUnknownError} */
  async margin(options?: CallOptions): Promise<Schemas['Margin']> {
    return dataOf(await this.request('GET', '/v1/margin', {}, options));
  }

  /** Yields the changes of level and the closing orders, newest first. @throws {RefusalError | OutcomeUnknownError} */
  marginHistory(options?: CallOptions): AsyncIterable<Schemas['MarginHistoryEntry']> {
    return pages(async (query) => {
      const body = dataOf(await this.request('GET', '/v1/margin/history', { params: { query } }, options));
      return [body.entries, body.nextCursor];
    });
  }

  /** Yields the entries of a balance, newest first. @throws {RefusalError | OutcomeUnknownError} */
  entries(currency: string, options?: CallOptions): AsyncIterable<Schemas['MoneyEntry']> {
    return pages(async (query) => {
      const params = { path: { currency }, query };
      const body = dataOf(await this.request('GET', '/v1/balances/{currency}/entries', { params }, options));
      return [body.entries, body.nextCursor];
    });
  }

  /** Yields the fills of the account, the latest first. @throws {RefusalError | OutcomeUnknownError} */
  fills(query: Filter<'/v1/fills'> = {}, options?: CallOptions): AsyncIterable<Schemas['Fill']> {
    return pages(async (page) => {
      const params = { query: { ...query, ...page } };
      const { fills, nextCursor } = dataOf(await this.request('GET', '/v1/fills', { params }, options));
      return [fills, nextCursor];
    });
  }

  /**
   * Reads the statement of a trading day (`2026-03-13`) or a month (`2026-03`), as an HTML page to print or as CSV.
   * @throws {RefusalError | OutcomeUnknownError}
   */
  async statement(
    period: string,
    { format = 'page', ...options }: CallOptions & { readonly format?: 'page' | 'csv' } = {},
  ): Promise<string> {
    const query = { format };
    const answer: Answered<'data', unknown> = /^\d{4}-\d{2}$/.test(period)
      ? await this.request(
          'GET',
          '/v1/months/{month}',
          { params: { path: { month: period }, query } },
          options,
        )
      : await this.request('GET', '/v1/days/{day}', { params: { path: { day: period }, query } }, options);
    const text = dataOf(answer);
    if (typeof text !== 'string') throw new TypeError('format must be "page" or "csv"');
    return text;
  }
}
