const PAUSE_MS = 2_000;

/** Lets failed cancels be repeated one after the other, so that an outage doesn't use up the budget of requests. */
export class CancelTurns {
  readonly #dueAtMs = new Map<string, number>();
  #lastMs = -Infinity;

  isDue(orderId: string, nowMs = performance.now()): boolean {
    return (this.#dueAtMs.get(orderId) ?? nowMs) <= nowMs;
  }

  failed(orderId: string, nowMs = performance.now()): void {
    this.#lastMs = Math.max(this.#lastMs, nowMs) + PAUSE_MS;
    this.#dueAtMs.set(orderId, this.#lastMs);
  }

  /** Alpaca is back, so no cancel has to wait. */
  answered(): void {
    this.#dueAtMs.clear();
    this.#lastMs = -Infinity;
  }
}
