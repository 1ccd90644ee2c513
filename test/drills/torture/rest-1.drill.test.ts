import { LONG_RUN, testTorture } from '../../torture/torture-test';

testTorture({ ...LONG_RUN, protocol: 'rest', seed: 1, delayMs: 5 });
