/** The requests that must be left for each kind. So cancels go first, then reads, and new orders last. */
const NEEDED = { DELETE: 1, GET: 10, POST: 30 } as const;

export type Method = keyof typeof NEEDED;

/** Alpaca allows 200. */
const MAX_REQUESTS = 180;
const WINDOW_MS = 60_000;
/** The pause after a 429 that doesn't say when the limit ends. */
const DEFAULT_PAUSE_MS = 3_000;

/** Counts the requests of the last minute. Alpaca's own count applies if it leaves fewer, as after a restart. */
export class Budget {
  #sentAtMs: number[] = [];
  #underWay = 0;
  #stated = { left: 0, reset: NaN, untilMs: -Infinity };

  /** Returns true if the request may leave. Call `settle` when it has ended. */
  take(method: Method, nowMs: number): boolean {
    this.#sentAtMs = this.#sentAtMs.filter((atMs) => atMs > nowMs - WINDOW_MS);
    const stated = nowMs < this.#stated.untilMs ? this.#stated.left - this.#underWay : Infinity;
    if (Math.min(MAX_REQUESTS - this.#sentAtMs.length, stated) < NEEDED[method]) return false;
    this.#sentAtMs.push(nowMs);
    this.#underWay += 1;
    return true;
  }

  settle(answer: Pick<Response, 'status' | 'headers'> | undefined, nowMs: number): void {
    this.#underWay -= 1;
    const header = (name: string): string => answer?.headers.get(name) ?? 'none';
    const left = answer?.status === 429 ? 0 : Number(header('x-ratelimit-remaining'));
    const reset = Number(header('x-ratelimit-reset'));
    // Answers overtake each other, so the lowest count of a period is its latest.
    if (Number.isNaN(left) || (reset === this.#stated.reset && left > this.#stated.left)) return;
    const forMs = reset * 1000 - Date.parse(header('date'));
    this.#stated = {
      left,
      reset,
      untilMs: nowMs + (forMs > 0 ? Math.min(forMs, WINDOW_MS) : DEFAULT_PAUSE_MS),
    };
  }
}
