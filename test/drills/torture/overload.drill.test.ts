import { drillSeed } from '../../support/seeded';
import { LONG_RUN, testTorture } from '../../torture/torture-test';

// Under overload, every close may reach its deadline before its sale.
const leastTraffic = { ...LONG_RUN.leastTraffic, closes: 0, movedStops: 0 };

testTorture({ ...LONG_RUN, leastTraffic, protocol: 'rest', seed: drillSeed(), isImpatient: true });
