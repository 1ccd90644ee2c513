import { testRandomCloses, testRandomDays } from './random-runs';

// drills/model-seeds.drill has the other mixes and troubles.
testRandomDays([
  ['everything', 1],
  ['everything in cash', 1],
  ['changes of exits in trouble', 1],
]);
testRandomCloses([
  ['several troubles', 7],
  ['a venue that recovers', 1],
]);
