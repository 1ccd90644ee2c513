// runs: waiting
import { LONG_RUN, testKilledFixAdapter } from '../venues/fix-killed';

testKilledFixAdapter('keeps its numbers', LONG_RUN);
