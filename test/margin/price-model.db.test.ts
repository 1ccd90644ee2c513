// runs: system
import { walkPrices } from './model/walk';

test('in random markets, a doubtful price moves no money, and an account that fails is closed out or shown', async () => {
  expect(await walkPrices([103, 119, 122, 123], 16)).toEqual({ faults: [], unmet: [] });
}, 900_000);
