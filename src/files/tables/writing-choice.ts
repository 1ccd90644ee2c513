import type { StatementFormat } from '../../contracts/statements';

/** A cell that can be read in more than one way, with what each way gives. */
export interface Doubt<Way extends string> {
  readonly place: string;
  readonly text: string;
  readonly readings: ReadonlyMap<Way, string>;
}

/** Finds out in which way a file writes numbers or dates, from the cells that can be read in one way only. */
export class WritingChoice<Way extends string> {
  private possible: ReadonlySet<Way>;
  private firstDoubt: Doubt<Way> | undefined;

  constructor(ways: readonly Way[]) {
    this.possible = new Set(ways);
  }

  /** Looks at one more cell. One without readings, or with the same one in all ways, says nothing. */
  see(cell: () => Doubt<Way>): void {
    if (this.found !== undefined) return;
    const doubt = cell();
    const { readings } = doubt;
    const left = [...this.possible].filter((way) => readings.has(way));
    if (left.length === 0) return;
    if (new Set(readings.values()).size > 1) this.firstDoubt ??= doubt;
    this.possible = new Set(left);
  }

  /** The only way that fits all cells. */
  get found(): Way | undefined {
    return this.possible.size === 1 ? [...this.possible][0] : undefined;
  }

  /** A cell that can still be read in several ways. */
  get doubt(): Doubt<Way> | undefined {
    return this.found === undefined ? this.firstDoubt : undefined;
  }
}

/** Names the answers that a file's own values contradict. */
export function overruledAnswers(answered: StatementFormat, used: StatementFormat): string[] {
  return (['decimalSign', 'dateOrder', 'signedQuantities'] as const).flatMap((setting) => {
    const [answer = used[setting], way = answer] = [answered[setting], used[setting]];
    return answer === way
      ? []
      : `${setting}=${answer} is not used, because the file's values only fit ${setting}=${way}`;
  });
}
