import { setTimeout as sleep } from 'node:timers/promises';

/** A timer fires a little late. Turns that have passed by up to this time are still given, so that a high rate is reached. */
const MAX_DELAY_MS = 5;

/** Spreads messages over time, because venues end the session if there are too many in a second. Urgent ones go first. */
export class Turns {
  readonly #intervalMs: number;
  readonly #urgent: (() => void)[] = [];
  readonly #others: (() => void)[] = [];
  #nextAtMs = 0;
  #isRunning = false;

  constructor(perSecond: number) {
    this.#intervalMs = 1_000 / perSecond;
  }

  /** Resolves when a message may be sent. */
  next(isUrgent: boolean): Promise<void> {
    return new Promise((resolve) => {
      (isUrgent ? this.#urgent : this.#others).push(resolve);
      if (!this.#isRunning) void this.#run();
    });
  }

  async #run(): Promise<void> {
    this.#isRunning = true;
    this.#nextAtMs = Math.max(this.#nextAtMs, performance.now());
    while (this.#urgent.length + this.#others.length > 0) {
      const waitMs = this.#nextAtMs - performance.now();
      if (waitMs > 0) await sleep(waitMs);
      this.#nextAtMs = Math.max(this.#nextAtMs, performance.now() - MAX_DELAY_MS) + this.#intervalMs;
      (this.#urgent.shift() ?? this.#others.shift())?.();
    }
    this.#isRunning = false;
  }
}
