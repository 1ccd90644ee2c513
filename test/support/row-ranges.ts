/** A statement has a time limit, which this many rows keep even on a busy machine. */
const ROWS_PER_INSERT = 10_000;

/** Splits the numbers from `first` to `last` for several inserts. Each range is a table with the column `n`. */
export function* rowRanges(first: number, last: number): Generator<string> {
  for (let start = first; start <= last; start += ROWS_PER_INSERT)
    yield `generate_series(${start}, ${Math.min(start + ROWS_PER_INSERT - 1, last)}) n`;
}
