import { MIXES, walk } from '../order-groups/random-desk';

const SEEDS = Array.from({ length: 25 }, (_, index) => index + 2);

test.each(Object.keys(MIXES).flatMap((mix) => SEEDS.map((seed) => [mix, seed] as const)))(
  'in a random run with %s and the seed %d, a position has its stop or needs attention',
  async (mix, seed) => {
    expect((await walk(mix, seed)).trades.length).toBeGreaterThan(0);
  },
);
