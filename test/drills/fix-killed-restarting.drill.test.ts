// runs: waiting
import { LONG_RUN, testKilledFixAdapter } from '../venues/fix-killed';

testKilledFixAdapter('restarts its numbers and refuses repeated ids', LONG_RUN);
