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

/**
 * Returns a function that reads one item. `readAll` never runs twice at once, and the items that have waited share its next run.
 * @param readAll returns the results in the order of the items
 */
export function batched<Item, Result>(
  readAll: (items: readonly Item[]) => Promise<readonly Result[]>,
  maxItems: number,
): (item: Item) => Promise<Result | undefined> {
  const inTurn = createLimiter(1);
  let open: { readonly items: Item[]; readonly results: Promise<readonly Result[]> } | undefined;
  return async (item) => {
    if (open === undefined || open.items.length === maxItems) {
      const items: Item[] = [];
      const results = inTurn(async () => {
        // The other items of this moment come along.
        await Promise.resolve();
        if (open?.items === items) open = undefined;
        return readAll(items);
      });
      open = { items, results };
    }
    const { items, results } = open;
    const index = items.push(item) - 1;
    return (await results)[index];
  };
}
