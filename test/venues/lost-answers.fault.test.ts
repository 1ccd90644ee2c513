// runs: waiting
import { testInterruptedAnswers } from './lost-answers';

testInterruptedAnswers(['kafka'], ['the adapter has read the request']);
