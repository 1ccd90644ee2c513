import { LONG_RUN, testTorture } from '../../torture/torture-test';

testTorture({ ...LONG_RUN, protocol: 'rest', seed: 6, isImpatient: true });
