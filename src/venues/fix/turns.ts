import { setTimeout as sleep } from 'node:timers/promises';
import type { IdentifiedCommand } from '../kit';

/** A timer fires a little late. Turns that have passed by up to this time are still given, so that a high rate is reached. */
const MAX_DELAY_MS = 5;

/** In the sequence in which they go. */
const PRIORITIES = ['cancel', 'urgent', 'command', 'check'] as const;

export type Priority = (typeof PRIORITIES)[number];

export function priorityOf({ command, isCheck, isUrgent }: IdentifiedCommand): Priority {
  if (isCheck === true) return 'check';
  if (command === 'CANCEL') return 'cancel';
  // The adapter's own status requests are copies of an order. After a gap, there is one for every resting stop.
  return isUrgent === true && command !== 'STATUS_REQUEST' ? 'urgent' : 'command';
}

interface Waiter {
  readonly orderId: string | undefined;
  readonly resolve: () => void;
}

/** Spreads messages over time, because venues end the session if there are too many in a second. */
export class Turns {
  readonly #intervalMs: number;
  readonly #waiting: Record<Priority, Waiter[]> = { cancel: [], urgent: [], command: [], check: [] };
  #nextAtMs = 0;
  #isRunning = false;

  constructor(perSecond: number) {
    this.#intervalMs = 1_000 / perSecond;
  }

  /** Resolves when a message may be sent. */
  next(priority: Priority, orderId?: string): Promise<void> {
    if (priority === 'urgent' && orderId !== undefined) this.#promote(orderId);
    return new Promise((resolve) => {
      this.#waiting[priority].push({ orderId, resolve });
      if (!this.#isRunning) void this.#run();
    });
  }

  /** Ends every wait at once. Only for a line that sends nothing any more. */
  releaseAll(): void {
    for (const priority of PRIORITIES) for (const { resolve } of this.#waiting[priority].splice(0)) resolve();
  }

  /** Keeps an order's status request before its replacement, after which the venue may no longer know the id in the request. */
  #promote(orderId: string): void {
    const { urgent, command } = this.#waiting;
    urgent.push(...command.filter((waiter) => waiter.orderId === orderId));
    this.#waiting.command = command.filter((waiter) => waiter.orderId !== orderId);
  }

  #firstQueue(): Waiter[] | undefined {
    return PRIORITIES.map((priority) => this.#waiting[priority]).find(({ length }) => length > 0);
  }

  async #run(): Promise<void> {
    this.#isRunning = true;
    this.#nextAtMs = Math.max(this.#nextAtMs, performance.now());
    while (this.#firstQueue() !== undefined) {
      const waitMs = this.#nextAtMs - performance.now();
      if (waitMs > 0) await sleep(waitMs);
      this.#nextAtMs = Math.max(this.#nextAtMs, performance.now() - MAX_DELAY_MS) + this.#intervalMs;
      this.#firstQueue()?.shift()?.resolve();
    }
    this.#isRunning = false;
  }
}
