import { walkPrices } from '../margin/model/walk';

const SEEDS = 10;

test.each([1, 11, 21, 31])(
  'in random markets from the seed %d on, a doubtful price moves no money, and an account that fails is closed out or shown',
  async (first) => {
    const seeds = Array.from({ length: SEEDS }, (_, index) => first + index);
    expect(await walkPrices(seeds, 24)).toEqual({ faults: [], unmet: [] });
  },
);
