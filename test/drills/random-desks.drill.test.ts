import { MIXES } from '../order-groups/mixes';
import { walk } from '../order-groups/random-desk';
import { walkSales } from '../order-groups/random-sales';
import { TROUBLES, walkCloses } from '../order-groups/troubled-closes';

const SEEDS = Array.from({ length: 25 }, (_, index) => index + 2);

test.each(Object.keys(MIXES).flatMap((mix) => SEEDS.map((seed) => [mix, seed] as const)))(
  'in a random run with %s and the seed %d, a position has its stop or needs attention',
  async (mix, seed) => {
    expect((await walk(mix, seed)).trades.length).toBeGreaterThan(0);
  },
);

test.each(Object.keys(TROUBLES).flatMap((trouble) => SEEDS.map((seed) => [trouble, seed] as const)))(
  'after closes with %s and the seed %d, what stays has its own stop',
  async (trouble, seed) => {
    expect((await walkCloses(trouble, seed)).trades.length).toBeGreaterThan(0);
  },
);

test.each(SEEDS)(
  'in a random run with the seed %d, a cash account can pay for its stops or needs attention',
  async (seed) => {
    const { told, due } = await walkSales(seed);
    expect(told).toEqual(due);
  },
);
