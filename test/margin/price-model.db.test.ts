import { walkPrices } from './model/walk';

test('in random markets, a doubtful price moves no money, and an account that fails is closed out or shown', async () => {
  expect(await walkPrices([101, 103, 111, 119], 16)).toEqual({ faults: [], unmet: [] });
}, 900_000);
