// runs: waiting
import { compareWithKcat } from '../executions/read-committed';

for (const seed of [2, 3, 4]) compareWithKcat(seed, 600);
