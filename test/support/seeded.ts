/** Jest looks up globals slowly, and some tests draw millions of numbers. */
const { imul } = Math;

/** Returns a generator of random numbers in [0, 1) that yields the same numbers for the same seed (mulberry32). */
export function seeded(seed: number): () => number {
  let state = seed | 0;
  return () => {
    state = (state + 0x6d2b79f5) | 0;
    let mixed = imul(state ^ (state >>> 15), 1 | state);
    mixed = (mixed + imul(mixed ^ (mixed >>> 7), 61 | mixed)) ^ mixed;
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 2 ** 32;
  };
}

/** The seed that `npm run drills` has drawn for this run, or got with `--seed`. */
export function drillSeed(): number {
  return Number(process.env['TEKIL_TEST_SEED'] ?? 1);
}
