// runs: alone
import { testWeekendUpgrade } from './weekend/upgrade';

testWeekendUpgrade(2_000, 'forgets the repair');
