import { setTimeout as sleep } from 'node:timers/promises';
import type { IdentifiedCommand } from '../kit';

/** A timer fires a little late. Turns that have passed by up to this time are still given, so that a high rate is reached. */
const MAX_DELAY_MS = 5;

/** In the sequence in which they go. */
const PRIORITIES = ['cancel', 'command', 'check'] as const;

export type Priority = (typeof PRIORITIES)[number];

export function priorityOf({ command, isCheck }: IdentifiedCommand): Priority {
  if (isCheck === true) return 'check';
  return command === 'CANCEL' ? 'cancel' : 'command';
}

/** Spreads messages over time, because venues end the session if there are too many in a second. */
export class Turns {
  readonly #intervalMs: number;
  readonly #waiting: Record<Priority, (() => void)[]> = { cancel: [], command: [], check: [] };
  #nextAtMs = 0;
  #isRunning = false;

  constructor(perSecond: number) {
    this.#intervalMs = 1_000 / perSecond;
  }

  /** Resolves when a message may be sent. */
  next(priority: Priority): Promise<void> {
    return new Promise((resolve) => {
      this.#waiting[priority].push(resolve);
      if (!this.#isRunning) void this.#run();
    });
  }

  #firstQueue(): (() => void)[] | undefined {
    return PRIORITIES.map((priority) => this.#waiting[priority]).find(({ length }) => length > 0);
  }

  async #run(): Promise<void> {
    this.#isRunning = true;
    this.#nextAtMs = Math.max(this.#nextAtMs, performance.now());
    while (this.#firstQueue() !== undefined) {
      const waitMs = this.#nextAtMs - performance.now();
      if (waitMs > 0) await sleep(waitMs);
      this.#nextAtMs = Math.max(this.#nextAtMs, performance.now() - MAX_DELAY_MS) + this.#intervalMs;
      this.#firstQueue()?.shift()?.();
    }
    this.#isRunning = false;
  }
}
