/** Runs a task as soon as a slot is free. */
export type Limiter = <T>(task: () => Promise<T>) => Promise<T>;

/** Calls `work` for each item, at most `slots` times at once. */
export async function forEachLimited<T>(
  items: Iterable<T>,
  slots: number,
  work: (item: T) => Promise<unknown>,
): Promise<void> {
  const run = createLimiter(slots);
  await Promise.all(Array.from(items, (item) => run(() => work(item))));
}

/** Like `Promise.all`, but it rejects only after all of the work has ended. */
export async function finishAll(work: readonly Promise<unknown>[]): Promise<void> {
  await Promise.allSettled(work);
  await Promise.all(work);
}

/** Creates a limiter that runs at most `slots` tasks at the same time, first come, first served. */
export function createLimiter(slots: number): Limiter {
  let free = slots;
  const waiting: (() => void)[] = [];
  return async (task) => {
    if (free > 0) free -= 1;
    else await new Promise<void>((resolve) => waiting.push(resolve));
    try {
      return await task();
    } finally {
      const next = waiting.shift();
      if (next === undefined) free += 1;
      else next();
    }
  };
}

/** Returns a function that runs `work`, never twice at once. All calls during a run share the next one. */
export function coalesced<T>(work: () => Promise<T>): () => Promise<T> {
  let last: Promise<unknown> = Promise.resolve();
  let next: Promise<T> | undefined;
  return () => {
    next ??= last.then(() => {
      next = undefined;
      return work();
    });
    last = next.catch(() => undefined);
    return next;
  };
}
