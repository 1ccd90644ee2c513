const SECOND_MS = 1_000;
/** Each unit with its seconds, and the next smaller one. */
const UNITS = [
  ['d', 86_400, 'h', 3_600],
  ['h', 3_600, 'min', 60],
  ['min', 60, 's', 1],
] as const;

/** A measured time, rounded to its two largest units: `9 ms`, `1.2 s`, `1 min 55 s`, `3 h`. */
export function lengthText(milliseconds: number): string {
  const ms = Math.max(0, Math.round(milliseconds));
  if (ms < SECOND_MS) return `${ms} ms`;
  const seconds = ms / SECOND_MS;
  for (const [large, largeSeconds, small, smallSeconds] of UNITS) {
    const [count, inLarge] = [Math.round(seconds / smallSeconds), largeSeconds / smallSeconds];
    if (count < inLarge) continue;
    const rest = count % inLarge;
    return `${Math.floor(count / inLarge)} ${large}${rest === 0 ? '' : ` ${rest} ${small}`}`;
  }
  return `${seconds.toFixed(1)} s`;
}
