import type { Replacement } from './children';

const FIRST_PAUSE_MS = 5_000;
/** A position without its stop must not wait long once the venue is back. */
const MAX_PAUSE_MS = 60_000;

/** When to try again after this many failures in a row. The pause counts from the last failure, and doubles each time. */
export function retryTime(failedAtMs: number, failures: number): number {
  return failures < 1 ? 0 : failedAtMs + Math.min(FIRST_PAUSE_MS * 2 ** (failures - 1), MAX_PAUSE_MS);
}

/** When a replacement like this one may be sent again. */
export function replacementTime(replacement: Replacement | null): number {
  return replacement === null ? 0 : retryTime(replacement.changedAtMs, replacement.failures);
}
