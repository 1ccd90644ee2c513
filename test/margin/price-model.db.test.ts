import { walkPrices } from './model/walk';

test('in random markets, a doubtful price moves no money, and an account that fails is closed out or shown', async () => {
  expect(await walkPrices([3, 7, 9, 10, 19], 24)).toEqual({ faults: [], unmet: [] });
}, 900_000);
