/**
 * A slow but simple model of two redundant lines, as line-arbitration.ts describes them. It keeps the arrival time of every
 * number and decides anew at each moment which of them can be delivered.
 */
export class LinesOracle {
  readonly #windowMs: number;
  readonly #maxSilenceMs: number;
  readonly #arrivals = new Map<number, number>();
  readonly #heartbeats: { readonly next: number; readonly atMs: number }[] = [];
  /** For each line, the number after the highest one it has sent. */
  readonly #reached = [0, 0];
  readonly #heardMs: (number | null)[] = [null, null];
  readonly delivered: number[] = [];
  lost = 0;
  #next: number | null = null;

  constructor(windowMs: number, maxSilenceMs: number) {
    this.#windowMs = windowMs;
    this.#maxSilenceMs = maxSilenceMs;
  }

  message(line: 0 | 1, number: number, atMs: number): void {
    this.#hear(line, number + 1, atMs);
    this.#next ??= number;
    if (!this.#arrivals.has(number)) this.#arrivals.set(number, atMs);
    this.advance(atMs);
  }

  heartbeat(line: 0 | 1, next: number, atMs: number): void {
    this.#hear(line, next, atMs);
    this.#next ??= next;
    this.#heartbeats.push({ next, atMs });
    this.advance(atMs);
  }

  advance(nowMs: number): void {
    while (this.#next !== null) {
      const next = this.#next;
      if (this.#arrivals.has(next)) this.delivered.push(next);
      else if (this.#isLost(next, nowMs)) this.lost += 1;
      else return;
      this.#next = next + 1;
    }
  }

  /** A number is lost if a later one is known and no line is expected to deliver it any more. */
  #isLost(number: number, nowMs: number): boolean {
    const later = [
      ...[...this.#arrivals].filter(([other]) => other > number).map(([, atMs]) => atMs),
      ...this.#heartbeats.filter(({ next }) => next > number).map(({ atMs }) => atMs),
    ];
    if (later.length === 0) return false;
    if (nowMs - Math.min(...later) >= this.#windowMs) return true;
    return [0, 1].every((line) => {
      const heardMs = this.#heardMs[line] ?? null;
      // A line that hasn't sent anything yet may be about to begin.
      if (heardMs === null) return false;
      return nowMs - heardMs > this.#maxSilenceMs || (this.#reached[line] ?? 0) > number;
    });
  }

  #hear(line: 0 | 1, next: number, atMs: number): void {
    this.#heardMs[line] = atMs;
    this.#reached[line] = Math.max(this.#reached[line] ?? 0, next);
  }
}
