import { testStories, testTwoVenues } from './balance-model';

// drills/model-seeds.drill has further seeds.
testStories([1]);
testTwoVenues([
  [1, true],
  [3, false],
]);
