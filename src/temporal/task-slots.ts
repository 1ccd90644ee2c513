import type { CustomSlotSupplier, SlotPermit, WorkflowSlotInfo } from '@temporalio/worker';

/** One slot waits for the next cold task while another one works. */
const MIN_COLD_SLOTS = 2;

interface Permit {
  /** True for a task of the shared queue. Its run isn't in the cache, so its whole history is replayed. */
  readonly isCold: boolean;
  usedAtMs?: number;
}

interface Waiter {
  readonly isCold: boolean;
  readonly grant: (permit: Permit) => void;
}

/**
 * The slots for a worker's workflow tasks. Their number is fixed, but the share of cold tasks is not. Replays run on one thread, so too
 * many at once all pass their time limit, and are all repeated. Each task that does so halves the share, and each cold one that ends in
 * good time adds a slot again.
 */
export class TaskSlots implements CustomSlotSupplier<WorkflowSlotInfo> {
  readonly type = 'custom';
  readonly numSlots: number;
  readonly #timeoutMs: number;
  readonly #waiters = new Set<Waiter>();
  #coldSlots: number;
  #taken = 0;
  #takenCold = 0;
  #timedOutAtMs = -Infinity;

  /** @param timeoutMs the time limit of a workflow task */
  constructor(slots: number, timeoutMs: number) {
    this.numSlots = slots;
    this.#coldSlots = slots;
    this.#timeoutMs = timeoutMs;
  }

  /** True if a task has passed its time limit within the last `periodMs`. */
  hasTimedOut(periodMs: number): boolean {
    return performance.now() - this.#timedOutAtMs < periodMs;
  }

  reserveSlot({ isSticky }: { readonly isSticky: boolean }, signal: AbortSignal): Promise<SlotPermit> {
    const isCold = !isSticky;
    const permit = this.#take(isCold);
    if (permit !== null) return Promise.resolve(permit);
    return new Promise((resolve, reject) => {
      signal.throwIfAborted();
      const waiter = { isCold, grant: resolve };
      this.#waiters.add(waiter);
      signal.addEventListener('abort', () => {
        this.#waiters.delete(waiter);
        reject(signal.reason as Error);
      });
    });
  }

  /** For a task that the server hands over without a poll. It has no history to replay. */
  tryReserveSlot(): SlotPermit | null {
    return this.#take(false);
  }

  markSlotUsed({ permit }: { readonly permit: SlotPermit }): void {
    (permit as Permit).usedAtMs = performance.now();
  }

  releaseSlot({ permit }: { readonly permit: SlotPermit }): void {
    const { isCold, usedAtMs } = permit as Permit;
    this.#taken -= 1;
    this.#takenCold -= Number(isCold);
    if (usedAtMs !== undefined) this.#adapt(isCold, performance.now() - usedAtMs);
    for (const waiter of this.#waiters) {
      const next = this.#take(waiter.isCold);
      if (next === null) continue;
      this.#waiters.delete(waiter);
      waiter.grant(next);
    }
  }

  #adapt(isCold: boolean, tookMs: number): void {
    if (tookMs > this.#timeoutMs) {
      this.#coldSlots = Math.max(MIN_COLD_SLOTS, Math.floor(this.#coldSlots / 2));
      this.#timedOutAtMs = performance.now();
    } else if (isCold && tookMs < this.#timeoutMs / 2)
      this.#coldSlots = Math.min(this.numSlots, this.#coldSlots + 1);
  }

  #take(isCold: boolean): Permit | null {
    if (this.#taken >= this.numSlots || (isCold && this.#takenCold >= this.#coldSlots)) return null;
    this.#taken += 1;
    this.#takenCold += Number(isCold);
    return { isCold };
  }
}
