// runs: every-landing
import { testRandomSessions } from './random-sessions';

testRandomSessions(3_000);
