// runs: waiting
import { ALL_MOMENTS, STORES, testInterruptedAnswers, testLostAnswers } from '../venues/lost-answers';

testInterruptedAnswers([...STORES, 'SIGKILL', 'SIGTERM', 'SIGSTOP'], ALL_MOMENTS);
testLostAnswers(STORES);
