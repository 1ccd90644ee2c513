import { doubling } from '../../platform/doubling';
import { finishAll } from '../../platform/limiter';
import type { AdapterKit } from '../kit';
import type { Comparison } from './comparison';
import { UnsentRequestError } from './http';
import { POLL_INTERVAL_MS } from './polling';
import type { AlpacaOrder, TradingApi } from './trading-api';

/** The newest orders of any status show what has appeared late, or has changed after its end. */
const SWEEP_INTERVAL_MS = 60_000;
/** An idle adapter must still notice that Alpaca is down. */
const IDLE_INTERVAL_MS = 5_000;
const MAX_PAUSE_MS = 30_000;
/** For more orders than this, as after a mass cancel, one list costs less of the budget than their lookups. */
const MAX_LOOKUPS = 3;

type Journal = Pick<AdapterKit, 'unfinishedOrders' | 'historyOf' | 'report'>;

/** Finds out what has happened to the unfinished orders. */
export class OrderWatch {
  readonly #api: TradingApi;
  readonly #kit: Journal;
  readonly #comparison: Comparison;
  /** An order that needs requests of its own and stays unfinished waits twice as long each time. */
  readonly #pauses = new Map<string, { readonly untilMs: number; readonly tries: number }>();
  #sweptAtMs = -Infinity;
  #idleAtMs = -Infinity;

  constructor(api: TradingApi, kit: Journal, comparison: Comparison) {
    this.#api = api;
    this.#kit = kit;
    this.#comparison = comparison;
  }

  /** The kit also lists an order while it is being sent. A lookup would be wasted on one that still waits for the budget. */
  sending(orderId: string): void {
    const pauseMs = POLL_INTERVAL_MS / 2;
    this.#pauses.set(orderId, { untilMs: performance.now() + pauseMs, tries: 0 });
  }

  /** One round. An order that fails doesn't hold up the others. */
  async poll(nowMs = performance.now()): Promise<void> {
    if (nowMs - this.#sweptAtMs >= SWEEP_INTERVAL_MS) {
      this.#sweptAtMs = nowMs;
      const newest = await this.#api.list('all');
      return finishAll(Array.from(newest.values(), (order) => this.#comparison.report(order)));
    }
    const ids = new Set((await this.#kit.unfinishedOrders()).map(({ id }) => id));
    const isDue = (id: string): boolean => (this.#pauses.get(id)?.untilMs ?? nowMs) <= nowMs;
    for (const id of this.#pauses.keys()) if (!ids.has(id) && isDue(id)) this.#pauses.delete(id);
    if (![...ids].some((id) => isDue(id))) return this.#idle(nowMs);

    let listed = await this.#api.list('open');
    const due = [...ids].filter((id) => isDue(id));
    if (due.filter((id) => !listed.has(id)).length > MAX_LOOKUPS)
      listed = new Map([...listed, ...(await this.#api.list('all'))]);
    await finishAll(due.map((id) => this.#follow(id, listed.get(id), nowMs)));
  }

  async #follow(id: string, listed: AlpacaOrder | undefined, nowMs: number): Promise<void> {
    const tries = this.#pauses.get(id)?.tries ?? 0;
    const pauseMs = doubling(tries, POLL_INTERVAL_MS, MAX_PAUSE_MS);
    this.#pauses.set(id, { untilMs: nowMs + pauseMs, tries: tries + 1 });
    try {
      const order = listed ?? (await this.#api.find(id));
      if (order === undefined) await this.#reportIfVanished(id);
      else if ((await this.#comparison.report(order)) && listed !== undefined) this.#pauses.delete(id);
    } catch (error) {
      if (error instanceof UnsentRequestError) this.#pauses.delete(id);
      throw error;
    }
  }

  /** Tekil itself asks about an order that was never acknowledged, but not about one that rests. */
  async #reportIfVanished(id: string): Promise<void> {
    const { executions } = await this.#kit.historyOf(id);
    if (executions.some(({ type }) => type === 'NEW'))
      await this.#kit.report([{ id, doubt: 'Alpaca no longer finds the order' }]);
  }

  async #idle(nowMs: number): Promise<void> {
    if (nowMs - this.#idleAtMs < IDLE_INTERVAL_MS) return;
    await this.#api.account();
    this.#idleAtMs = nowMs;
  }
}
