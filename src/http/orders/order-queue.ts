import type { OrderCounts } from '../../domain/backpressure';
import { orderWorkflowId, type OrderKey } from '../../domain/order';
import { groupWorkflowId, type GroupKey } from '../../domain/order-groups/group';
import { RetryTimes } from './retry-times';

/** A new group takes a turn like a new order. */
export type QueueKey = OrderKey | GroupKey;

function idOf(key: QueueKey): string {
  return 'clientOrderId' in key ? orderWorkflowId(key) : groupWorkflowId(key);
}

export interface OrderQueueRules {
  /** Maximum number of new orders in progress. One account can have at most half of them. */
  readonly maxOrders: number;
  /** Maximum number of those that were started within `EAGER_MS`. An account without any may exceed it. Default: no limit. */
  readonly maxEagerStarts?: number;
  /** An order whose answer doesn't come counts as in progress for this long. */
  readonly acceptWindowMs: number;
  /** Maximum time that an order waits for its turn. */
  readonly maxWaitMs: number;
}

interface WaitingOrder {
  readonly key: QueueKey;
  readonly goesFirst: boolean;
  readonly settle: (mayStart: boolean) => void;
}

interface RunningOrder {
  readonly accountId: string;
  readonly goesFirst: boolean;
  readonly timer: NodeJS.Timeout;
  /** Monotonic clock. */
  readonly startedAtMs: number;
}

/**
 * Limits how many new orders are in progress, and shares them between the accounts. Without a limit, an overloaded system
 * would start more orders than it can accept in time, and most of its work would be in vain.
 */
export class OrderQueue {
  readonly retries = new RetryTimes();
  readonly #rules: OrderQueueRules;
  /** By workflow id. */
  readonly #running = new Map<string, RunningOrder>();
  /** The oldest first. */
  readonly #waiting = new Set<WaitingOrder>();
  readonly #pace = new Pace();
  /** The average time of the latest turns. */
  #turnMs = 0;
  #lastStartMs = 0;
  #later: NodeJS.Timeout | undefined;

  constructor(rules: OrderQueueRules) {
    this.#rules = rules;
  }

  /**
   * Waits for the order's turn. Returns false if that takes too long, and at once if that can be foreseen. The order must not be
   * started then.
   * @param goesFirst lets it pass the other waiting orders, as one that reduces risk does
   */
  begin(key: QueueKey, goesFirst = false): Promise<boolean> {
    const isKept = goesFirst || this.has(key);
    return new Promise((resolve) => {
      const timer = setTimeout(() => {
        order.settle(false);
      }, this.#rules.maxWaitMs);
      const order: WaitingOrder = {
        key,
        goesFirst,
        settle: (mayStart) => {
          clearTimeout(timer);
          this.#waiting.delete(order);
          resolve(mayStart);
        },
      };
      this.#waiting.add(order);
      this.#startNext();
      if (!isKept && this.#waiting.has(order) && this.#expectedWaitMs(key) > this.#rules.maxWaitMs)
        order.settle(false);
    });
  }

  /** Counts the orders that wait for their turn or have no answer yet. */
  countByAccount(): OrderCounts {
    return countByAccount([...this.#running.values(), ...[...this.#waiting].map(({ key }) => key)]);
  }

  /** True if the order waits for its turn, or has had it and no answer yet. */
  has(key: QueueKey): boolean {
    const id = idOf(key);
    return this.#running.has(id) || [...this.#waiting].some((order) => idOf(order.key) === id);
  }

  /** Call this when the answer to an order is known. */
  end(key: QueueKey): void {
    const id = idOf(key);
    const order = this.#running.get(id);
    if (order !== undefined) {
      clearTimeout(order.timer);
      this.#running.delete(id);
      const tookMs = performance.now() - order.startedAtMs;
      this.#turnMs += (Math.min(tookMs, this.#rules.maxWaitMs) - this.#turnMs) / AVERAGED_TURNS;
      // A group's answer takes another way, so its time says nothing about that of orders.
      if ('clientOrderId' in key) this.#pace.recordAnswer(tookMs);
    }
    this.#startNext();
  }

  #startNext(): void {
    clearTimeout(this.#later);
    for (let order = this.#next(); order !== undefined; order = this.#next()) {
      if (!this.#running.has(idOf(order.key))) this.#start(order);
      order.settle(true);
    }
    // Some accounts may only have to wait for their pause to end.
    if (this.#waiting.size > 0)
      this.#later = setTimeout(() => {
        this.#startNext();
      }, RETRY_INTERVAL_MS);
  }

  #start({ key, goesFirst }: WaitingOrder): void {
    const { accountId } = key;
    const timer = setTimeout(() => {
      this.end(key);
    }, this.#rules.acceptWindowMs).unref();
    const startedAtMs = performance.now();
    this.#running.set(idOf(key), { accountId, goesFirst, timer, startedAtMs });
    this.#pace.recordStart(accountId, startedAtMs);
    this.retries.recordStart();
    this.#lastStartMs = startedAtMs;
  }

  /**
   * The oldest waiting order of the account that has the fewest in progress, but one that goes first before any other. A retry of a
   * running order needs no turn.
   */
  #next(): WaitingOrder | undefined {
    const counts = countByAccount([...this.#running.values()]);
    const limit = this.#limitOfAccounts();
    let best = Infinity;
    let next: WaitingOrder | undefined;
    for (const order of this.#waiting) {
      if (this.#running.has(idOf(order.key))) return order;
      const count = counts.get(order.key.accountId) ?? 0;
      const rank = order.goesFirst ? count : this.#rules.maxOrders + count;
      const isInShare = count < limit && !this.#pace.mustPause(order.key.accountId);
      if (rank >= best || !(isInShare || this.#hasExtraTurn(order))) continue;
      best = rank;
      next = order;
    }
    return next;
  }

  /** An order that goes first doesn't wait for its own account's other orders. One at a time, so that no flood can use this. */
  #hasExtraTurn({ key, goesFirst }: WaitingOrder): boolean {
    if (!goesFirst || this.#running.size >= this.#rules.maxOrders) return false;
    return ![...this.#running.values()].some((order) => order.goesFirst && order.accountId === key.accountId);
  }

  /**
   * Estimates how long the newest waiting order of an account will wait. The accounts take turns, so it only waits for as many orders of
   * each other one. While a server stands still, no turn ends, and only the time since the last start shows how long they take.
   */
  #expectedWaitMs({ accountId }: QueueKey): number {
    const { maxOrders, maxEagerStarts = Infinity } = this.#rules;
    const waiting = countByAccount([...this.#waiting].map(({ key }) => key));
    const own = waiting.get(accountId) ?? 0;
    const ahead = [...waiting.values()].reduce((sum, count) => sum + Math.min(count, own), 0);
    const places = Math.max(this.#running.size, Math.min(maxOrders / 2, maxEagerStarts));
    return (ahead * Math.max(this.#turnMs, performance.now() - this.#lastStartMs)) / places;
  }

  /** The number of orders that each account may have in progress at present. */
  #limitOfAccounts(): number {
    const { maxOrders, maxEagerStarts = Infinity } = this.#rules;
    if (this.#running.size >= maxOrders) return 0;
    const sinceMs = performance.now() - EAGER_MS;
    const recent = [...this.#running.values()].filter(({ startedAtMs }) => startedAtMs > sinceMs);
    return recent.length < maxEagerStarts ? maxOrders / 2 : 1;
  }
}

function countByAccount(orders: readonly { readonly accountId: string }[]): OrderCounts {
  const counts = new Map<string, number>();
  for (const { accountId } of orders) counts.set(accountId, (counts.get(accountId) ?? 0) + 1);
  return counts;
}

/** About this many turns make up their average time. */
const AVERAGED_TURNS = 16;
/** If orders take longer than this, further ones don't wait for the worker in this process. Another one may have time. */
const EAGER_MS = 2_000;
/** How often the queue looks for accounts whose pause is over. */
const RETRY_INTERVAL_MS = 10;
/** An account counts as active for this long after it has started an order. */
const ACTIVE_MS = 5_000;
/** An order that takes this many times as long as the faster ones shows that the system is busy. */
const BUSY_FACTOR = 3;
/** An order that is answered within this time is never slow. */
const FAST_ANSWER_MS = 15;
const MAX_PAUSE_MS = 250;

/**
 * While orders take longer than usual and several accounts are active, each account pauses between its orders. The pause grows
 * until orders are fast again. It slows down an account that floods the API, and doesn't affect one that sends a few orders.
 */
class Pace {
  /** An estimate: about a fifth of the orders take less time. */
  #usualMs: number | undefined;
  #pauseMs = 0;
  /** When each active account has started its latest order; the most recent one is last. */
  readonly #startedAtMs = new Map<string, number>();

  recordAnswer(durationMs: number): void {
    const usualMs = this.#usualMs ?? durationMs;
    this.#usualMs = usualMs * (durationMs < usualMs ? 0.98 : 1.005);
    const isBusy = durationMs > Math.max(usualMs * BUSY_FACTOR, FAST_ANSWER_MS);
    this.#pauseMs = isBusy ? Math.min(this.#pauseMs * 1.5 + 5, MAX_PAUSE_MS) : this.#pauseMs * 0.98;
  }

  recordStart(accountId: string, nowMs: number): void {
    this.#startedAtMs.delete(accountId);
    this.#startedAtMs.set(accountId, nowMs);
    for (const [oldest, startedAtMs] of this.#startedAtMs) {
      if (startedAtMs > nowMs - ACTIVE_MS) break;
      this.#startedAtMs.delete(oldest);
    }
  }

  mustPause(accountId: string): boolean {
    const startedAtMs = this.#startedAtMs.get(accountId);
    if (startedAtMs === undefined || this.#startedAtMs.size === 1) return false;
    return performance.now() < startedAtMs + this.#pauseMs;
  }
}
