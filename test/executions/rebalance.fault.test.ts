import { testRebalances } from './rebalance';

testRebalances(1_000);
