import { drillSeed } from '../../support/seeded';
import { LONG_RUN, testTorture } from '../../torture/torture-test';

testTorture({ ...LONG_RUN, protocol: 'fix', seed: drillSeed() });
