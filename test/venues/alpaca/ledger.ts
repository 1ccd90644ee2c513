import { randomUUID } from 'node:crypto';
import { decimal } from '../../../src/domain/decimal';
import { NEW_ORDER, NOT_FOUND } from './answers';
import type { Call, Fields, Reply } from './documents';

/** Keeps the orders, the activities and the account behind the front. */
export interface Ledger {
  answer(call: Call): Promise<Reply>;
  /** Moves the market, which fills the orders that it reaches. */
  setPrice(symbol: string, price: string): Promise<void>;
  stop?(): Promise<void>;
}

export const ok = (body: unknown): Reply => ({ status: 200, body });
export const REPEATED = {
  status: 422,
  body: { code: 40_010_001, message: 'client_order_id must be unique' },
};
export const TOO_LATE = { status: 422, body: { code: 42_210_000, message: 'order is not cancelable' } };

export const isOpen = (order: Fields) => ['new', 'partially_filled'].includes(order['status']!);
export const signed = ({ side, qty }: Fields) => decimal(qty!).times(side === 'buy' ? '1' : '-1');

/** Answers in the shapes of the recordings. A test may change its orders and activities. */
export class OwnLedger implements Ledger {
  accountId = randomUUID();
  readonly orders: Fields[] = [];
  readonly activities: Fields[] = [];
  readonly #prices = new Map<string, string>();

  answer(call: Call): Promise<Reply> {
    const { method, path, body } = call;
    if (method === 'GET') return Promise.resolve(structuredClone(this.#read(call)));
    return Promise.resolve(body === undefined ? this.#cancel(path.split('/')[3]!) : this.#place(body));
  }

  setPrice(symbol: string, price: string): Promise<void> {
    this.#prices.set(symbol, price);
    for (const order of this.orders) this.#match(order);
    return Promise.resolve();
  }

  /** @param fill has at least `qty` and `price` */
  fill(order: Fields, fill: Fields): void {
    const total = decimal(order['filled_qty']!).plus(fill['qty']!).toFixed();
    Object.assign(order, {
      filled_qty: total,
      status: total === order['qty'] ? 'filled' : 'partially_filled',
    });
    const own = {
      id: `20260314000000000::${randomUUID()}`,
      transaction_time: new Date().toISOString(),
      cum_qty: total,
    };
    const ofOrder = { order_id: order['id']!, symbol: order['symbol']!, side: order['side']! };
    this.activities.push({ activity_type: 'FILL', ...own, ...fill, ...ofOrder });
  }

  #read({ path, query }: Call): Reply {
    if (path === '/v2/orders')
      return ok(this.orders.filter((each) => query['status'] === 'all' || isOpen(each)).toReversed());
    if (path === '/v2/account') {
      const fills = this.activities.filter((each) => each['activity_type'] === 'FILL');
      const cash = fills.reduce(
        (sum, each) => sum.minus(signed(each).times(each['price']!)),
        decimal('1000000'),
      );
      return ok({ id: this.accountId, account_number: 'PA0123456789', cash: cash.toFixed(2) });
    }
    if (path === '/v2/account/activities') {
      const all = this.activities
        .filter((each) => query['activity_types']!.split(',').includes(each['activity_type']!))
        .filter((each) => [undefined, each['order_id']].includes(query['order_id']))
        .toReversed();
      return ok(all.slice(all.findIndex(({ id }) => id === query['page_token']) + 1).slice(0, 100));
    }
    const order = this.orders.findLast((each) => each['client_order_id'] === query['client_order_id']);
    return order === undefined ? NOT_FOUND : ok(order);
  }

  /** Takes an id again once its order has ended, as Alpaca may. */
  #place(terms: Fields): Reply {
    if (this.orders.some((each) => isOpen(each) && each['client_order_id'] === terms['client_order_id']))
      return REPEATED;
    const order = {
      ...NEW_ORDER,
      ...terms,
      id: randomUUID(),
      created_at: new Date().toISOString(),
    };
    const answer = ok({ ...order });
    this.orders.push(order);
    this.#match(order);
    return answer;
  }

  #cancel(id: string): Reply {
    const order = this.orders.find((each) => each['id'] === id)!;
    if (!isOpen(order)) return TOO_LATE;
    Object.assign(order, { status: 'canceled', canceled_at: new Date().toISOString() });
    return { status: 204 };
  }

  #match(order: Fields): void {
    const price = this.#prices.get(order['symbol']!);
    if (price === undefined || !isOpen(order)) return;
    if (
      order['type'] === 'market' ||
      decimal(order['limit_price']!).minus(price).times(signed(order)).gte('0')
    )
      this.fill(order, { qty: order['qty']!, price });
  }
}
