import type { Pool } from './pool';

const REUSE_MS = 60_000;

/** Wraps a read of many rows. If it says that they were too many for each call, its result is reused for a minute. */
export function reusedIfLarge<T>(
  read: (pool: Pool) => Promise<{ readonly result: T; readonly isLarge: boolean }>,
): (pool: Pool, nowMs?: number) => Promise<T> {
  const kept = new WeakMap<Pool, { readonly result: T; readonly atMs: number }>();
  return async (pool, nowMs = performance.now()) => {
    const last = kept.get(pool);
    if (last !== undefined && nowMs - last.atMs < REUSE_MS) return last.result;
    const { result, isLarge } = await read(pool);
    if (isLarge) kept.set(pool, { result, atMs: nowMs });
    return result;
  };
}
