import { MIN_RETRIES_PER_SECOND, retryPace, scheduleRetry } from '../../domain/retry-after';

const SECOND_MS = 1_000;
/** An overload is over when nothing was refused for this long. */
const CALM_MS = 5_000;
/** The capacity is the number of starts in so many seconds in a row in which orders had to wait. */
const MEASURED_SECONDS = 5;
/** The usual load is the median of so many seconds before an overload. */
const USUAL_SECONDS = 9;
/** Each busy second with fewer starts lowers the capacity by this factor, so that it follows a machine that has become slower. */
const FORGETTING = 0.99;
/** Before the capacity is known, a longer wait could leave the machine idle. */
const MAX_BLIND_WAIT_MS = 10_000;

interface Second {
  starts: number;
  isBusy: boolean;
}

const IDLE: Second = { starts: 0, isBusy: false };

/** Spreads the retries of refused orders over time, so that they get what the usual load leaves of the capacity. */
export class RetryTimes {
  /** By the second of the monotonic clock, the oldest first. One in which nothing has happened is missing. */
  readonly #seconds = new Map<number, Second>();
  /** How many retries each account has booked since `#countedSinceMs`. */
  readonly #booked = new Map<string, number>();
  /** Starts a second. */
  #capacity = 0;
  #usualPerSecond = 0;
  #overloadSinceMs = -Infinity;
  #refusedAtMs = -Infinity;
  #lastRetryAtMs = -Infinity;
  #countedSinceMs = -Infinity;

  recordStart(hasWaited: boolean): void {
    const second = this.#presentSecond();
    second.starts += 1;
    second.isBusy ||= hasWaited;
  }

  /** Returns how long a refused order should wait. One account books at most half of the pace, so its flood delays no other's retry. */
  next(accountId: string): number {
    const nowMs = performance.now();
    this.#presentSecond().isBusy = true;
    if (nowMs - this.#refusedAtMs > CALM_MS) this.#beginOverload(nowMs);
    this.#refusedAtMs = nowMs;
    if (nowMs - this.#countedSinceMs >= SECOND_MS) {
      this.#booked.clear();
      this.#countedSinceMs = nowMs;
    }
    const perSecond = retryPace(this.#capacity, this.#usualPerSecond);
    const isBlind =
      this.#capacity < MIN_RETRIES_PER_SECOND && nowMs - this.#overloadSinceMs < MEASURED_SECONDS * SECOND_MS;
    const { waitMs, bookedMs } = scheduleRetry(this.#lastRetryAtMs - nowMs, perSecond, Math.random());
    if (isBlind && waitMs > MAX_BLIND_WAIT_MS) return Math.random() * MAX_BLIND_WAIT_MS;
    const count = this.#booked.get(accountId) ?? 0;
    if (2 * count < perSecond) {
      this.#booked.set(accountId, count + 1);
      this.#lastRetryAtMs = nowMs + bookedMs;
    }
    return waitMs;
  }

  /** Many of the booked retries never come, so they are forgotten. But while they may come, the starts don't show the usual load. */
  #beginOverload(nowMs: number): void {
    if (nowMs > this.#lastRetryAtMs) {
      const starts = this.#secondsUntil(secondOf(nowMs) - 1, USUAL_SECONDS).map((each) => each.starts);
      this.#usualPerSecond = starts.toSorted((a, b) => a - b)[Math.floor(USUAL_SECONDS / 2)] ?? 0;
    }
    this.#overloadSinceMs = nowMs;
    this.#lastRetryAtMs = nowMs;
  }

  #presentSecond(): Second {
    const now = secondOf(performance.now());
    const known = this.#seconds.get(now);
    if (known !== undefined) return known;
    const latest = this.#secondsUntil(Math.max(...this.#seconds.keys()), MEASURED_SECONDS);
    if (latest.every(({ isBusy }) => isBusy)) {
      const starts = latest.reduce((sum, each) => sum + each.starts, 0);
      this.#capacity = Math.max(starts / MEASURED_SECONDS, this.#capacity * FORGETTING);
    }
    for (const old of this.#seconds.keys()) if (old < now - USUAL_SECONDS) this.#seconds.delete(old);
    const second = { ...IDLE };
    this.#seconds.set(now, second);
    return second;
  }

  #secondsUntil(last: number, count: number): Second[] {
    return Array.from({ length: count }, (_, age) => this.#seconds.get(last - age) ?? IDLE);
  }
}

function secondOf(ms: number): number {
  return Math.floor(ms / SECOND_MS);
}
