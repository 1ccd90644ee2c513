import type { ReportedStatus } from '../../domain/execution';
import { orderStateOf, type AdapterKit, type OrderHistory, type VenueReport } from '../kit';
import { sumOf, type AlpacaFill, type AlpacaOrder, type TradingApi } from './trading-api';

const LIVE_WORDS = `new partially_filled done_for_day pending_cancel pending_replace accepted pending_new
  accepted_for_bidding stopped suspended calculated held`.split(/\s+/);

/** `replaced` is left out: Tekil doesn't know the order that continues such a one. */
const STATUSES = new Map<string, ReportedStatus>([
  ...LIVE_WORDS.map((word) => [word, 'LIVE'] as const),
  ['filled', 'FILLED'],
  ['canceled', 'CANCELLED'],
  ['expired', 'EXPIRED'],
  ['rejected', 'REJECTED'],
]);

const END_TIMES = { CANCELLED: 'canceled_at', EXPIRED: 'expired_at', REJECTED: 'failed_at' } as const;
/** The time for which an order's end and total wait for its fills. */
const MAX_FILL_DELAY_MS = 30_000;

type Journal = Pick<AdapterKit, 'historyOf' | 'report'>;

export function statusOf({ status }: AlpacaOrder): ReportedStatus | undefined {
  return STATUSES.get(status);
}

/** Every order that Alpaca shows goes through this, so the adapter needs no cursor, and a restart is no special case. */
export class Comparison {
  readonly #api: TradingApi;
  readonly #kit: Journal;
  readonly #nowMs: () => number;
  /** The orders whose fills don't add up to Alpaca's total. */
  readonly #gaps = new Map<
    string,
    { readonly total: string; readonly sinceMs: number; isReported: boolean }
  >();

  constructor(api: TradingApi, kit: Journal, nowMs = () => performance.now()) {
    this.#api = api;
    this.#kit = kit;
    this.#nowMs = nowMs;
  }

  /**
   * Reports what the journal lacks of an order. Returns false while its fills don't add up, or its status can't be followed.
   * @param askedAtMs the time of the status request that the order answers, if any
   */
  async report(order: AlpacaOrder, askedAtMs?: number): Promise<boolean> {
    const history = await this.#kit.historyOf(order.client_order_id);
    // Somebody else has placed it.
    if (history.commands.length === 0) return true;
    // This is stored before the next request, which may fail.
    await this.#store(reportsOfEntry(order, history));

    const { filled } = orderStateOf(history);
    const listed = filled.lt(order.filled_qty) ? await this.#api.fillsOf(order) : [];
    const fills = listed.filter(
      ({ id }) => !history.executions.some(({ executionId }) => executionId === id),
    );
    await this.#store(fills.map((fill) => reportOfFill(order, fill)));

    const addsUp = filled.plus(sumOf(fills)).eq(order.filled_qty);
    if (addsUp) this.#gaps.delete(order.client_order_id);
    if (addsUp || (await this.#reportGapIfOld(order)))
      await this.#store([...reportsOfEnd(order, history), ...reportsOfStatus(order, askedAtMs)]);
    return addsUp && statusOf(order) !== undefined;
  }

  /** Returns true once the fills are overdue. Their total then makes the kit ask again, and call an operator. */
  async #reportGapIfOld(order: AlpacaOrder): Promise<boolean> {
    const { client_order_id: id, filled_qty: total } = order;
    const known = this.#gaps.get(id);
    const gap = known?.total === total ? known : { total, sinceMs: this.#nowMs(), isReported: false };
    this.#gaps.set(id, gap);
    if (this.#nowMs() - gap.sinceMs < MAX_FILL_DELAY_MS) return false;
    if (!gap.isReported) await this.#store([{ ...about(order), cumulativeQuantity: total }]);
    gap.isReported = true;
    return true;
  }

  async #store(reports: readonly VenueReport[]): Promise<void> {
    if (reports.length > 0) await this.#kit.report(reports);
  }
}

function about(order: AlpacaOrder): VenueReport {
  const { client_order_id: id, id: venueOrderId, symbol, side } = order;
  return { id, venueOrderId, stated: { symbol, side }, raw: JSON.stringify(order) };
}

function isBooked(type: VenueReport['type'], { executions }: OrderHistory): boolean {
  return executions.some((each) => each.type === type);
}

function reportsOfEntry(order: AlpacaOrder, history: OrderHistory): VenueReport[] {
  if (statusOf(order) === 'REJECTED' || isBooked('NEW', history)) return [];
  return [{ ...about(order), type: 'NEW', executedAt: order.created_at }];
}

function reportOfFill(order: AlpacaOrder, fill: AlpacaFill): VenueReport {
  return {
    ...about(order),
    type: 'FILL',
    executionId: fill.id,
    quantity: fill.qty,
    price: fill.price,
    cumulativeQuantity: fill.cum_qty,
    executedAt: fill.transaction_time,
    raw: JSON.stringify(fill),
  };
}

function reportsOfEnd(order: AlpacaOrder, history: OrderHistory): VenueReport[] {
  const type = statusOf(order);
  if (type === undefined)
    return [{ ...about(order), fault: `the adapter cannot follow an order with the status ${order.status}` }];
  if (type === 'LIVE' || type === 'FILLED' || isBooked(type, history)) return [];
  const executedAt = order[END_TIMES[type]] ?? undefined;
  return [{ ...about(order), type, cumulativeQuantity: order.filled_qty, executedAt }];
}

function reportsOfStatus(order: AlpacaOrder, askedAtMs: number | undefined): VenueReport[] {
  const orderStatus = statusOf(order);
  if (askedAtMs === undefined || orderStatus === undefined) return [];
  return [{ ...about(order), type: 'STATUS', orderStatus, cumulativeQuantity: order.filled_qty, askedAtMs }];
}
