import Big from 'big.js';
import type { Habit, Habits, Quirk, Traits } from './habits';
import type { Act, Ledger, LedgerOrder, LedgerTrade, OrderState, Prices, Silence, Terms } from './ledger';
import { isMarketable, isNear, priceOf, withinLimit } from './market';

export interface Order extends LedgerOrder {
  readonly venueOrderId: string;
  /** The id of the last accepted request. */
  currentId: string;
  /** The most that it can trade, including `uncounted`. */
  quantity: string;
  /** What it had traded when the venue began to count from 0 again. Reports leave it out. */
  uncounted: string;
  /** The price of its trades. */
  price: string;
  readonly states: OrderState[];
}

export interface Report {
  readonly type: 'NEW' | 'FILL' | 'CANCELLED' | 'REPLACED' | 'REJECTED' | 'BUST' | 'CORRECT' | 'STATUS';
  /** The order as it was at that moment. */
  readonly order: Readonly<Order>;
  readonly executionId: string;
  readonly at: string;
  readonly filled: string | undefined;
  readonly refExecutionId?: string;
  readonly quantity?: string;
  readonly price?: string;
  readonly fee?: string;
  readonly text?: string;
  readonly isRepeat?: boolean;
  readonly isPriceGarbled?: boolean;
}

/** The outcome of a cancel or replacement. */
export type Outcome = 'done' | 'missed' | 'refused' | 'unknown';

/** Longer than Tekil waits in a torture run before it asks, and shorter than an order may be sent. */
const SLOW_ENTRY_MS = 8_000;
/** Longer than a close-out waits before it turns to the next holding. */
const SILENCE_MS = 8_000;
const MAX_REACH_MS = 3_000;
const MAX_ENTRY_MS = 200;
const MAX_FILL_PAUSE_MS = 500;
const MAX_REPEAT_PAUSE_MS = 2_000;
const AMEND_AFTER_MS = 1_000;
const MAX_PIECES = 4;
const PARTIAL_SHARE = '0.4';
const FEE_PER_UNIT = '0.013';

/** The order book behind both protocols. It takes a repeated id as a new order. */
export class Exchange {
  readonly habits: Habits;
  readonly traits: Traits;
  onReport: (report: Report) => void = () => undefined;
  /** How long the answers about a replaced order lag. */
  lagMs = 3_000;
  readonly #orders: Order[] = [];
  readonly #byId = new Map<string, Order>();
  /** The report that has cancelled an order in order to replace it, by the order's id until then. */
  readonly #replaced = new Map<string, Report>();
  /** The cancelled half of each order whose answers lag, and until when. */
  readonly #lagging = new Map<Order, { readonly half: Report; readonly untilMs: number }>();
  /** The latest time of execution of an order's trades, by its id. */
  readonly #latestMs = new Map<string, number>();
  /** Busts the last trade of a filled order, by its id. */
  readonly #busts = new Map<string, () => void>();
  /** The orders on which the run has acted. A repeated report would make up for the one that it loses. */
  readonly #reportedOnce = new Set<string>();
  #pendingSteps = 0;
  #reports = 0;
  #clockMs = 0;

  constructor(habits: Habits, traits: Traits) {
    this.habits = habits;
    this.traits = traits;
  }

  get ledger(): Ledger {
    const { traits, habits } = this;
    return { ...traits, orders: this.#orders, pendingSteps: this.#pendingSteps, habits: habits.shown };
  }

  showsQuirk(quirk: Quirk): boolean {
    return this.traits.quirk === quirk && this.habits.shows(quirk);
  }

  /** Resolves when the order is in the book. Until then, the venue says that it doesn't know it. */
  enter(id: string, terms: Terms): Promise<void> {
    const order: Order = {
      ...{ id, currentId: id, uncounted: '0', venueOrderId: `V${this.#orders.length + 1}` },
      ...{ terms, quantity: terms.quantity, price: priceOf(terms, this.habits.upTo(9)) },
      ...{ status: 'ENTERING', trades: [], traded: '0', cancelsReceived: 0, isCancelRefused: false },
      states: [],
    };
    this.#orders.push(order);
    this.#byId.set(id, order);
    const isSlow = this.habits.shows('enters an order slowly');
    return new Promise((resolve) => {
      this.later(isSlow ? SLOW_ENTRY_MS : this.habits.upTo(MAX_ENTRY_MS), () => {
        this.#open(order);
        resolve();
      });
    });
  }

  /** The present state of an order; undefined if the venue says that it doesn't know it. */
  status(id: string): Report | undefined {
    const order = this.#find(id);
    if (order === undefined) return undefined;
    const replaced = this.#replaced.get(id);
    if (replaced === undefined) return this.#reportOf(order, 'STATUS');
    return this.traits.forgetsEndedOrders ? undefined : { ...replaced, type: 'STATUS', at: this.#now() };
  }

  /** The answer to a status request, which may be older than `status`. */
  answer(id: string): Report | undefined {
    const order = this.#find(id);
    const lag = order?.status === 'LIVE' ? this.#lagging.get(order) : undefined;
    const isLagging = lag !== undefined && Date.now() < lag.untilMs;
    if (!isLagging || !this.habits.shows('answers with the cancelled half of a replaced order'))
      return this.status(id);
    return lag.half;
  }

  cancel(id: string, requestId: string): Outcome {
    const named = this.#byId.get(id);
    if (named !== undefined) named.cancelsReceived += 1;
    const order = this.#find(id);
    if (order === undefined) return 'unknown';
    if (order.status !== 'LIVE') return 'refused';
    if (order.cancelsReceived === 1 && this.habits.shows('misses a cancel')) return 'missed';
    if (this.habits.shows('refuses a cancel')) return 'refused';
    this.#rename(order, requestId);
    this.#end(order, 'CANCELLED');
    return 'done';
  }

  /** Records that the adapter was sent a refusal of its cancel. */
  noteRefusedCancel(id: string): void {
    const order = this.#byId.get(id);
    if (order !== undefined) order.isCancelRefused = true;
  }

  noteSkippedFill(id: string): void {
    this.#byId.get(id)!.isFillSkipped = true;
  }

  replace(id: string, requestId: string, { quantity, ...prices }: Prices & { quantity: string }): Outcome {
    const order = this.#find(id);
    if (order === undefined) return 'unknown';
    if (order.status !== 'LIVE' || Big(quantity).lte(order.traded)) return 'refused';
    if (this.showsQuirk('counts from 0 again')) {
      // Few orders have traded by the time of their replacement.
      if (order.traded === '0') this.#trade(order, Big(order.quantity).div('4').toFixed());
      order.uncounted = order.traded;
      if (!isMarketable(order.terms)) this.#fill(order, MAX_PIECES);
    }
    const half = this.#reportOf({ ...order, status: 'CANCELLED' }, 'STATUS');
    this.#lagging.set(order, { half, untilMs: Date.now() + this.lagMs });
    const isRenewed = this.showsQuirk('replaces by a cancel and a new order');
    if (isRenewed) {
      const cancelled = this.#reportOf({ ...order, status: 'CANCELLED' }, 'CANCELLED');
      this.#replaced.set(order.currentId, cancelled);
      this.#tell(cancelled);
    }
    order.quantity = Big(quantity).plus(order.uncounted).toFixed();
    this.#move(order, prices);
    this.#rename(order, requestId);
    this.#tell(this.#reportOf(order, isRenewed ? 'NEW' : 'REPLACED'));
    return 'done';
  }

  /** The trades of an order that is yet to come get at most this time, so that they look like late reports. */
  backdate(id: string, latestMs: number): void {
    this.#latestMs.set(id, latestMs);
  }

  /** Busts the last trade of a filled order. Returns false if a habit has touched it or the report could be lost. */
  bust(id: string): boolean {
    this.#busts.get(id)?.();
    return this.#busts.delete(id);
  }

  /** Fills or cancels a resting order, or busts its last trade. Returns false if it isn't live. */
  act(id: string, act: Act): boolean {
    const order = this.#byId.get(id);
    if (order?.status !== 'LIVE') return false;
    this.#reportedOnce.add(id);
    const rest = Big(order.quantity).minus(order.traded);
    if (act === 'end') this.#end(order, 'CANCELLED');
    else if (act === 'bust') this.#bust(order, order.trades.at(-1)!);
    else
      this.#trade(order, (act === 'fill' ? rest : rest.times(PARTIAL_SHARE).round(4, Big.roundUp)).toFixed());
    return true;
  }

  /** Fills the rest of a resting order as if the market had come to it, with all habits. */
  reach(id: string): void {
    this.#reportedOnce.delete(id);
    const order = this.#byId.get(id);
    if (order !== undefined) this.#reach(order);
  }

  silence(id: string, silence: Silence): void {
    this.#byId.get(id)!.silence = silence;
  }

  answersAbout(id: string): boolean {
    return this.#byId.get(id)?.silence !== 'answers';
  }

  /** Returns true if the stream must leave out this report, and counts it. */
  withholds({ order: { id, silence } }: Report): boolean {
    if (silence !== 'stream') return false;
    const order = this.#byId.get(id)!;
    order.withheld = (order.withheld ?? 0) + 1;
    return true;
  }

  later(afterMs: number, step: () => void): void {
    this.#pendingSteps += 1;
    setTimeout(() => {
      this.#pendingSteps -= 1;
      step();
    }, afterMs).unref();
  }

  #find(id: string): Order | undefined {
    const order = this.#byId.get(id);
    if (order === undefined || order.status === 'ENTERING') return undefined;
    return order.status !== 'LIVE' && this.traits.forgetsEndedOrders ? undefined : order;
  }

  #rename(order: Order, id: string): void {
    order.currentId = id;
    this.#byId.set(id, order);
  }

  /** The market soon reaches an order that comes near it. */
  #move(order: Order, prices: Prices): void {
    const before = { ...order.terms, ...order.states.at(-1) };
    this.#record(order, prices);
    const after = { ...order.terms, ...order.states.at(-1) };
    order.price = withinLimit(
      after,
      after.limitPrice === before.limitPrice ? order.price : priceOf(after, 1),
    );
    if (isNear(after) && !isNear(before)) this.#reach(order);
  }

  #record(order: Order, { limitPrice, stopPrice }: Prices = order.states.at(-1) ?? order.terms): void {
    const { status, quantity, traded } = order;
    const resting = status === 'LIVE' ? Big(quantity).minus(traded).toFixed() : '0';
    order.states.push({ atMs: Date.now(), resting, traded, limitPrice, stopPrice });
  }

  #reach(order: Order): void {
    this.later(this.habits.upTo(MAX_REACH_MS), () => {
      this.#fill(order, this.habits.upTo(MAX_PIECES));
    });
  }

  #open(order: Order): void {
    const { symbol, timeInForce } = order.terms;
    const showsIn = (own: string, habit: Habit): boolean =>
      symbol === own && timeInForce === 'ioc' && this.habits.shows(habit);
    if (showsIn('ZINC', 'rejects each ioc order in ZINC') || this.habits.shows('rejects an order')) {
      this.#end(order, 'REJECTED');
      return;
    }
    order.status = 'LIVE';
    this.#record(order);
    if (showsIn('LEAD', 'is silent about each ioc order in LEAD')) {
      this.later(SILENCE_MS, () => {
        this.#fill(order, 1);
      });
      return;
    }
    if (!this.habits.shows('sends no acknowledgement')) this.#tell(this.#reportOf(order, 'NEW'));
    if (isMarketable(order.terms)) this.#fill(order, this.habits.upTo(MAX_PIECES));
    else if (['ioc', 'fok'].includes(order.terms.timeInForce)) this.#end(order, 'CANCELLED');
    else if (isNear(order.terms)) this.#reach(order);
  }

  #end(order: Order, status: 'CANCELLED' | 'REJECTED'): void {
    order.status = status;
    order.endedAtMs = Date.now();
    if (status === 'CANCELLED') this.#record(order);
    this.#tell(this.#reportOf(order, status));
  }

  #fill(order: Order, pieces: number): void {
    this.later(this.habits.upTo(MAX_FILL_PAUSE_MS), () => {
      if (order.status !== 'LIVE') return;
      const rest = Big(order.quantity).minus(order.traded);
      // The first trade of a new count looks like a second report of the trade before it.
      const isFirst = order.uncounted !== '0' && order.uncounted === order.traded;
      const share = isFirst ? Big(order.trades[0]!.quantity) : rest.div(String(pieces)).round(4);
      const fill = this.#trade(order, (pieces === 1 || share.gt(rest) ? rest : share).toFixed());
      if (fill.order.status === 'LIVE') this.#fill(order, pieces - 1);
      // No adapter could notice that an amendment of an ended order was lost.
      else if (!this.traits.restartsNumbers && fill.isPriceGarbled !== true)
        this.#amend(order, order.trades.at(-1)!, fill);
    });
  }

  #trade(order: Order, quantity: string): Report {
    const { price, venueOrderId, trades } = order;
    const fee = Big(quantity).times(FEE_PER_UNIT).toFixed();
    const id = `${venueOrderId}T${trades.length + 1}`;
    trades.push({ id, atMs: Date.now(), quantity, price, fee });
    order.traded = Big(order.traded).plus(quantity).toFixed();
    if (Big(order.traded).eq(order.quantity)) order.status = 'FILLED';
    this.#record(order);
    const isPriceGarbled = this.habits.shows('garbles a price');
    const report = this.#reportOf(order, 'FILL');
    const at = new Date(
      Math.min(Date.parse(report.at), this.#latestMs.get(order.id) ?? Infinity),
    ).toISOString();
    const fill = { ...report, at, executionId: id, quantity, price, fee, isPriceGarbled };
    this.#tell(fill);
    return fill;
  }

  /** Venues use the id of a fill again for its bust. */
  #bust(order: Order, trade: LedgerTrade): void {
    trade.quantity = '0';
    this.#tell({ ...this.#reportOf(order, 'BUST'), executionId: trade.id, refExecutionId: trade.id });
  }

  /** The order stays filled: the venue doesn't work a busted quantity again. */
  #amend(order: Order, trade: LedgerTrade, fill: Report): void {
    const ids = { executionId: trade.id, refExecutionId: trade.id };
    const bust = (): void => {
      this.#bust(order, trade);
    };
    this.later(AMEND_AFTER_MS, () => {
      const change = {
        quantity: Big(trade.quantity).div('2').toFixed(),
        price: withinLimit(order.terms, '1.07'),
        fee: Big(trade.fee).plus('0.25').toFixed(),
      };
      if (this.habits.shows('busts a trade')) bust();
      else if (this.habits.shows('corrects a trade')) {
        Object.assign(trade, change);
        this.#tell({ ...this.#reportOf(order, 'CORRECT'), ...ids, ...change });
      } else if (this.habits.shows('contradicts a trade')) {
        this.onReport({ ...fill, quantity: change.quantity, filled: undefined });
      } else this.#busts.set(order.id, bust);
    });
  }

  #reportOf(order: Order, type: Report['type']): Report {
    this.#reports += 1;
    const filled = order.trades
      .reduce((sum, { quantity }) => sum.plus(quantity), Big(order.uncounted).neg())
      .toFixed();
    return { type, order: { ...order }, executionId: `E${this.#reports}`, at: this.#now(), filled };
  }

  #tell(report: Report): void {
    this.onReport(this.habits.shows('puts a zero byte in a text') ? { ...report, text: 'a\0b' } : report);
    if (this.#reportedOnce.has(report.order.id)) return;
    if (!this.habits.shows('repeats a report in other words')) return;
    this.later(this.habits.upTo(MAX_REPEAT_PAUSE_MS), () => {
      const price = report.price === undefined ? {} : { price: `${report.price}00` };
      const at = report.type === 'FILL' ? this.#now() : report.at;
      this.onReport({ ...report, ...price, at, text: 'sent again', isRepeat: true });
    });
  }

  /** No two reports have the same time. */
  #now(): string {
    this.#clockMs = Math.max(this.#clockMs + 1, Date.now());
    return new Date(this.#clockMs).toISOString();
  }
}
