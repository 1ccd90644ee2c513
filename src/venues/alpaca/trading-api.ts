import { z } from 'zod';
import { decimalField, quantityField, timestampField } from '../../contracts/fields';
import type { VenueCommand } from '../../contracts/venue-command';
import { decimal, ZERO, type Decimal } from '../../domain/decimal';
import { AlpacaError, AlpacaHttp, contentOf, type Answer, type Recorder, type Refusal } from './http';
import type { AlpacaSettings } from './settings';

const orderBody = z.looseObject({
  id: z.string(),
  client_order_id: z.string(),
  symbol: z.string(),
  side: z.string(),
  status: z.string(),
  filled_qty: decimalField,
  created_at: timestampField,
  canceled_at: timestampField.nullish(),
  expired_at: timestampField.nullish(),
  failed_at: timestampField.nullish(),
});

const fillBody = z.looseObject({
  id: z.string(),
  order_id: z.string(),
  qty: quantityField,
  cum_qty: quantityField,
  price: decimalField,
  transaction_time: timestampField,
});

const activityBody = z.looseObject({ id: z.string() });
const accountBody = z.object({ id: z.string().regex(/^\S+$/), cash: decimalField });

export type AlpacaOrder = z.output<typeof orderBody>;
export type AlpacaFill = z.output<typeof fillBody>;
export type Activity = z.output<typeof activityBody>;
export type OrderTerms = Pick<
  VenueCommand,
  'symbol' | 'side' | 'quantity' | 'type' | 'limitPrice' | 'timeInForce'
>;

/** `repeated`: Alpaca already has an order with this id. */
type Entry =
  | { readonly outcome: 'taken'; readonly order: AlpacaOrder }
  | { readonly outcome: 'refused' | 'repeated'; readonly refusal: Refusal };

const NOT_FOUND = 40_410_000;
const MAX_LISTED_ORDERS = '500';
const PAGE_SIZE = 100;
const MAX_FILL_PAGES = 20;

/** The requests of Alpaca's trading API. Each throws an AlpacaError if its outcome is unknown. */
export class TradingApi {
  readonly http: AlpacaHttp;

  constructor(settings: AlpacaSettings, record?: Recorder) {
    this.http = new AlpacaHttp(settings.ALPACA_URL, settings, record);
  }

  async account(): Promise<z.output<typeof accountBody> & Pick<Answer, 'clockMs'>> {
    const answer = await this.http.request('GET', '/v2/account');
    return { ...contentOf(answer, accountBody), clockMs: answer.clockMs };
  }

  async place(orderId: string, terms: OrderTerms): Promise<Entry> {
    const answer = await this.http.request('POST', '/v2/orders', {
      client_order_id: orderId,
      symbol: terms.symbol,
      side: terms.side,
      qty: terms.quantity,
      type: terms.type,
      limit_price: terms.limitPrice,
      // Tekil cancels a gtd order when it expires.
      time_in_force: terms.timeInForce === 'gtd' ? 'gtc' : terms.timeInForce,
    });
    const { refusal } = answer;
    if (refusal === undefined) return { outcome: 'taken', order: orderOf(answer, orderId) };
    // A repeated id has the same code as other mistakes.
    return { outcome: /must be unique/i.test(refusal.message) ? 'repeated' : 'refused', refusal };
  }

  /** Returns the refusal if it is too late. Otherwise Alpaca has only taken the request. */
  async cancel(venueOrderId: string): Promise<Refusal | undefined> {
    const answer = await this.http.request('DELETE', `/v2/orders/${encodeURIComponent(venueOrderId)}`);
    if (answer.refusal?.status !== 422) contentOf(answer, z.unknown());
    return answer.refusal;
  }

  /** Finds an order by our id. Undefined only if Alpaca itself says that it has none. */
  async find(orderId: string): Promise<AlpacaOrder | undefined> {
    const answer = await this.#get('/v2/orders:by_client_order_id', { client_order_id: orderId });
    const { status, code, message = '' } = answer.refusal ?? {};
    const isUnknown = status === 404 && code === NOT_FOUND && message.startsWith('order not found');
    return isUnknown ? undefined : orderOf(answer, orderId);
  }

  /** The newest orders by our ids. One that can't be read is left out: if it is ours, its lookup says why. */
  async list(status: 'open' | 'all'): Promise<Map<string, AlpacaOrder>> {
    const answer = await this.#get('/v2/orders', { status, limit: MAX_LISTED_ORDERS });
    const orders = contentOf(answer, z.array(z.unknown())).flatMap(
      (each) => orderBody.safeParse(each).data ?? [],
    );
    return new Map(orders.toReversed().map((order) => [order.client_order_id, order]));
  }

  /** The fills up to the order's `filled_qty`, in their sequence. One that can't be read counts as missing. */
  async fillsOf({ id, filled_qty: total }: AlpacaOrder): Promise<AlpacaFill[]> {
    const fills = new Map<string, AlpacaFill>();
    let token: string | undefined;
    for (let pages = 0; pages < MAX_FILL_PAGES; pages += 1) {
      const { activities, next } = await this.activities({ activity_types: 'FILL', order_id: id }, token);
      for (const fill of activities.flatMap((each) => fillBody.safeParse(each).data ?? []))
        if (fill.order_id === id && decimal(fill.cum_qty).lte(total)) fills.set(fill.id, fill);
      if (next === undefined) break;
      token = next;
    }
    // Neither ids nor times give the sequence.
    return [...fills.values()].toSorted((a, b) => decimal(a.cum_qty).cmp(b.cum_qty));
  }

  /** One page, and the token of the next one if there can be one. */
  async activities(
    filter: Readonly<Record<string, string>>,
    token: string | undefined,
  ): Promise<{ activities: Activity[]; next: string | undefined }> {
    const page = { page_size: String(PAGE_SIZE), ...(token === undefined ? {} : { page_token: token }) };
    const answer = await this.#get('/v2/account/activities', { ...filter, ...page });
    const activities = contentOf(answer, z.array(activityBody));
    return { activities, next: activities.length < PAGE_SIZE ? undefined : activities.at(-1)?.id };
  }

  /** Positions spell a coin without its slash. */
  async position(symbol: string): Promise<Decimal> {
    const answer = await this.http.request('GET', '/v2/positions');
    const positions = contentOf(answer, z.array(z.object({ symbol: z.string(), qty: decimalField })));
    return sumOf(positions.filter((each) => each.symbol.replace('/', '') === symbol.replace('/', '')));
  }

  #get(path: string, query: Readonly<Record<string, string>>): Promise<Answer> {
    return this.http.request('GET', `${path}?${new URLSearchParams(query).toString()}`);
  }
}

function orderOf(answer: Answer, orderId: string): AlpacaOrder {
  const order = contentOf(answer, orderBody);
  if (order.client_order_id === orderId) return order;
  throw new AlpacaError(`Alpaca has answered with another order than ${orderId}`);
}

export function sumOf(parts: readonly Pick<AlpacaFill, 'qty'>[]): Decimal {
  return parts.reduce((sum, { qty }) => sum.plus(qty), ZERO);
}
