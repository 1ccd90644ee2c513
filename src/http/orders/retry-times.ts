import { MIN_RETRIES_PER_SECOND, scheduleRetry } from '../../domain/retry-after';

/** The pace follows the starts within this time. An overload is over when nothing was refused for as long. */
const WINDOW_MS = 5_000;
const SECOND_MS = 1_000;
/** Retries come on top of the fresh orders. At the full pace of the starts, they would keep Tekil overloaded until the last is back. */
const STARTS_PER_RETRY = 4;

/** Spreads the retries of refused orders over time. So old retries thin out, and a fresh order has a chance. */
export class RetryTimes {
  /** Monotonic clock, the oldest first. */
  readonly #startedAtMs: number[] = [];
  /** How many retries each account has booked since `#countedSinceMs`. */
  readonly #booked = new Map<string, number>();
  #countedSinceMs = -Infinity;
  #refusedAtMs = -Infinity;
  #lastRetryAtMs = 0;

  recordStart(): void {
    this.#startedAtMs.push(performance.now());
    this.#forgetOldStarts();
  }

  /** Returns how long a refused order should wait. One account books at most half of the pace, so its flood delays no other's retry. */
  next(accountId: string): number {
    const nowMs = performance.now();
    this.#forgetOldStarts();
    if (nowMs - this.#refusedAtMs > WINDOW_MS) this.#lastRetryAtMs = 0;
    this.#refusedAtMs = nowMs;
    if (nowMs - this.#countedSinceMs >= SECOND_MS) {
      this.#booked.clear();
      this.#countedSinceMs = nowMs;
    }
    const startsPerSecond = (this.#startedAtMs.length * SECOND_MS) / WINDOW_MS;
    const perSecond = Math.max(startsPerSecond / STARTS_PER_RETRY, MIN_RETRIES_PER_SECOND);
    const { waitMs, bookedMs } = scheduleRetry(this.#lastRetryAtMs - nowMs, perSecond, Math.random());
    const count = this.#booked.get(accountId) ?? 0;
    if (2 * count < perSecond) {
      this.#booked.set(accountId, count + 1);
      this.#lastRetryAtMs = nowMs + bookedMs;
    }
    return waitMs;
  }

  #forgetOldStarts(): void {
    const sinceMs = performance.now() - WINDOW_MS;
    while ((this.#startedAtMs[0] ?? Infinity) < sinceMs) this.#startedAtMs.shift();
  }
}
