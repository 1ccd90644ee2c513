import { walkPrices } from '../margin/model/walk';

const SEEDS = 10;

test.each([101, 111])(
  'in random markets from the seed %d on, a doubtful price moves no money, and an account that fails is closed out or shown',
  async (first) => {
    const seeds = Array.from({ length: SEEDS }, (_, index) => first + index);
    expect(await walkPrices(seeds, 16)).toEqual({ faults: [], unmet: [] });
  },
  900_000,
);
