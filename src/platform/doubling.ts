const MAX_DOUBLINGS = 20;

/** Exponential backoff: a pause that doubles with each earlier try, from `firstMs` up to `maxMs`. */
export function doubling(earlierTries: number, firstMs: number, maxMs: number): number {
  return Math.min(firstMs * 2 ** Math.min(earlierTries, MAX_DOUBLINGS), maxMs);
}
