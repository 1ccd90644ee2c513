import { testRandomAccounts } from '../margin/random-accounts';
import { testStories, testTwoVenues } from '../money/balance-model';
import { MIXES } from '../order-groups/mixes';
import { testRandomCloses, testRandomDays } from '../order-groups/random-runs';
import { testOutbox } from '../orders/outbox-model';
import { testWriteOffStories } from '../plans/write-off-model';

/** The fixed seeds of the models, of which `npm test` runs only one each. */

testStories([2, 3]);
testTwoVenues([
  [2, true],
  [4, false],
]);

testRandomAccounts(1);

testOutbox([2, 3, 4, 5]);

testWriteOffStories(60);

testRandomDays(Object.keys(MIXES).map((mix) => [mix, 1]));
testRandomCloses([
  ['ends without a total', 2],
  ['other commands', 1],
]);
