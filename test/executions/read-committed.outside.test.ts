// runs: waiting
import { compareWithKcat } from './read-committed';

compareWithKcat(1, 200);
