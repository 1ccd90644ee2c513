import type { Tekil } from '../../client/tekil';
import type { OrderStatus } from '../../domain/order';
import { pollUntil } from '../../platform/repeat';

const POLL_INTERVAL_MS = 50;
const STATUS_TIMEOUT_MS = 60_000;

/** Ends the demo at its next step, check or wait, so that nothing starts while it cleans up. */
export const interruption = new AbortController();

export function step(number: number, text: string): void {
  interruption.signal.throwIfAborted();
  console.log(`\n${number}. ${text}`);
}

/** Prints a claim if it holds. Otherwise ends the demo, with the value that disproves the claim. */
export function check(claim: string, holds: boolean, seen: unknown): void {
  interruption.signal.throwIfAborted();
  if (!holds) throw new Error(`This is not true: ${claim} Found: ${JSON.stringify(seen)}`);
  console.log(`   ✓ ${claim}`);
}

/** Returns true as soon as `holds` does, or false after `timeoutMs`. Errors are treated like false. */
export async function happens(holds: () => Promise<boolean>, timeoutMs: number): Promise<boolean> {
  const attempt = async (): Promise<true | undefined> => {
    interruption.signal.throwIfAborted();
    return (await holds().catch(() => false)) ? true : undefined;
  };
  return (await pollUntil(attempt, { timeoutMs, intervalMs: POLL_INTERVAL_MS })) === true;
}

/** Waits until `holds` returns true. @throws {Error} after `timeoutMs` */
export async function eventually(
  what: string,
  holds: () => Promise<boolean>,
  timeoutMs = 30_000,
): Promise<void> {
  if (!(await happens(holds, timeoutMs))) throw new Error(`Waited ${timeoutMs / 1_000} s for ${what}.`);
}

/** Waits until an order has the status. @throws {Error} after `timeoutMs` */
export function awaitStatus(
  tekil: Tekil,
  clientOrderId: string,
  status: OrderStatus,
  timeoutMs = STATUS_TIMEOUT_MS,
): Promise<void> {
  const hasStatus = async () => (await tekil.order(clientOrderId))?.status === status;
  return eventually(`${clientOrderId} to be ${status}`, hasStatus, timeoutMs);
}
