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
export class Pace {
  /** An estimate: about a fifth of the orders take less time. */
  #usualMs: number | undefined;
  #pauseMs = 0;
  /** When each active account has started its latest order, and the latest that went first. The most recent account is last. */
  readonly #starts = new Map<string, { readonly anyMs: number; readonly firstMs: number }>();

  recordAnswer(durationMs: number): void {
    const usualMs = this.#usualMs ?? durationMs;
    this.#usualMs = usualMs * (durationMs < usualMs ? 0.98 : 1.005);
    const isBusy = durationMs > Math.max(usualMs * BUSY_FACTOR, FAST_ANSWER_MS);
    this.#pauseMs = isBusy ? Math.min(this.#pauseMs * 1.5 + 5, MAX_PAUSE_MS) : this.#pauseMs * 0.98;
  }

  recordStart(accountId: string, nowMs: number, goesFirst: boolean): void {
    const firstMs = goesFirst ? nowMs : (this.#starts.get(accountId)?.firstMs ?? -Infinity);
    this.#starts.delete(accountId);
    this.#starts.set(accountId, { anyMs: nowMs, firstMs });
    for (const [oldest, { anyMs }] of this.#starts) {
      if (anyMs > nowMs - ACTIVE_MS) break;
      this.#starts.delete(oldest);
    }
  }

  /** An order that goes first only pauses after another such order. */
  mustPause(accountId: string, goesFirst: boolean): boolean {
    const starts = this.#starts.get(accountId);
    if (starts === undefined || this.#starts.size === 1) return false;
    return performance.now() < (goesFirst ? starts.firstMs : starts.anyMs) + this.#pauseMs;
  }
}
