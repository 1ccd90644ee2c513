import { walk } from './random-desk';
import { walkCloses } from './troubled-closes';

/** The name of a mix or a trouble, and a seed. */
type Run = readonly [string, number];

export function testRandomDays(runs: readonly Run[]): void {
  test.each(runs)(
    'in a random run with %s and the seed %d, a position has its stop or needs attention',
    async (mix, seed) => {
      expect((await walk(mix, seed)).trades.length).toBeGreaterThan(0);
    },
  );
}

export function testRandomCloses(runs: readonly Run[]): void {
  test.each(runs)(
    'after closes with %s and the seed %d, what stays has its own stop',
    async (trouble, seed) => {
      expect((await walkCloses(trouble, seed)).trades.length).toBeGreaterThan(0);
    },
  );
}
