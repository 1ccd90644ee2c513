import { testTorture } from '../torture/torture-test';

const leastTraffic = {
  orders: 100,
  replacements: 2,
  groups: 12,
  filledExits: 2,
  thirdSlices: 2,
  closeOuts: 2,
};
const LONG = { faults: { lengthMs: 180_000 }, ordersPerSecond: 9, leastTraffic, sharesServers: false };

for (const seed of [1, 2, 3, 4, 5]) testTorture({ ...LONG, protocol: 'rest', seed });
for (const seed of [3, 5, 6, 8, 13]) testTorture({ ...LONG, protocol: 'fix', seed });
testTorture({ ...LONG, protocol: 'both', seed: 8 });
testTorture({ ...LONG, protocol: 'rest', seed: 6, isImpatient: true });
