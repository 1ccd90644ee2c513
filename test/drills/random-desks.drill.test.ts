import { MIXES } from '../order-groups/mixes';
import { testRandomCloses, testRandomDays } from '../order-groups/random-runs';
import { walkSales } from '../order-groups/random-sales';
import { TROUBLES } from '../order-groups/troubled-closes';
import { drillSeed } from '../support/seeded';

/** With more, the drill would not fit into `--minutes 30` on two slow cores. */
const SEEDS = Array.from({ length: 15 }, (_, index) => drillSeed() + index);

const withEachSeed = (kinds: object) =>
  Object.keys(kinds).flatMap((kind) => SEEDS.map((seed) => [kind, seed] as const));

testRandomDays(withEachSeed(MIXES));
testRandomCloses(withEachSeed(TROUBLES));

test.each(SEEDS)(
  'in a random run with the seed %d, a cash account can pay for its stops or needs attention',
  async (seed) => {
    const { told, due } = await walkSales(seed);
    expect(told).toEqual(due);
  },
);
