import { testRandomSessions } from '../orders/random-sessions';

testRandomSessions(300_000);
