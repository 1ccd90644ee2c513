import type { OrderCounts } from '../../domain/backpressure';
import type { CloseKey } from '../../domain/closes/close';
import { orderWorkflowId, type OrderKey } from '../../domain/order';
import { groupWorkflowId, type GroupKey } from '../../domain/order-groups/group';
import { Pace } from './pace';
import { RetryTimes } from './retry-times';

/** A new group, a close and a replacement take a turn like a new order. */
export type QueueKey =
  | OrderKey
  | GroupKey
  | CloseKey
  | (OrderKey & { readonly replaceId: string })
  | (GroupKey & { readonly changeId: string });

function idOf(key: QueueKey): string {
  if ('closeId' in key) return JSON.stringify(['close', key.accountId, key.closeId]);
  if ('replaceId' in key) return JSON.stringify([orderWorkflowId(key), key.replaceId]);
  if ('changeId' in key) return JSON.stringify([groupWorkflowId(key), key.changeId]);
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
  readonly id: string;
  readonly key: QueueKey;
  readonly goesFirst: boolean;
  readonly needsPlace: boolean;
  hasWaited: boolean;
  readonly settle: (mayStart: boolean) => void;
}

interface RunningOrder {
  readonly accountId: string;
  readonly goesFirst: boolean;
  readonly needsPlace: boolean;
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
   * @param needsPlace false if it goes first, and only waits for its own account
   */
  begin(key: QueueKey, goesFirst = false, needsPlace = true): Promise<boolean> {
    const isKept = goesFirst || this.has(key);
    return new Promise((resolve) => {
      const timer = setTimeout(() => {
        order.settle(false);
      }, this.#rules.maxWaitMs);
      const order: WaitingOrder = {
        id: idOf(key),
        key,
        goesFirst,
        needsPlace,
        hasWaited: false,
        settle: (mayStart) => {
          clearTimeout(timer);
          this.#waiting.delete(order);
          resolve(mayStart);
        },
      };
      this.#waiting.add(order);
      this.#startNext();
      order.hasWaited = true;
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
    return this.#running.has(id) || [...this.#waiting].some((order) => order.id === id);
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
      if (!this.#running.has(order.id)) this.#start(order);
      order.settle(true);
    }
    // Some accounts may only have to wait for their pause to end.
    if (this.#waiting.size > 0)
      this.#later = setTimeout(() => {
        this.#startNext();
      }, RETRY_INTERVAL_MS);
  }

  #start({ id, key, goesFirst, needsPlace, hasWaited }: WaitingOrder): void {
    const { accountId } = key;
    const timer = setTimeout(() => {
      this.end(key);
    }, this.#rules.acceptWindowMs).unref();
    const startedAtMs = performance.now();
    this.#running.set(id, { accountId, goesFirst, needsPlace, timer, startedAtMs });
    this.#pace.recordStart(accountId, startedAtMs, goesFirst);
    this.retries.recordStart(hasWaited);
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
      if (this.#running.has(order.id)) return order;
      const count = counts.get(order.key.accountId) ?? 0;
      const rank = order.goesFirst ? count : this.#rules.maxOrders + count;
      if (rank >= best || !(count < limit || this.#hasExtraTurn(order))) continue;
      if (this.#pace.mustPause(order.key.accountId, order.goesFirst)) continue;
      best = rank;
      next = order;
    }
    return next;
  }

  /** An order that goes first doesn't wait for its own account's other orders. One at a time, so that no flood can use this. */
  #hasExtraTurn({ key, goesFirst, needsPlace }: WaitingOrder): boolean {
    if (!goesFirst || (needsPlace && this.#running.size >= this.#rules.maxOrders)) return false;
    return ![...this.#running.values()].some(
      (order) => order.goesFirst && order.needsPlace === needsPlace && order.accountId === key.accountId,
    );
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
