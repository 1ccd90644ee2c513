import { testRandomRestore } from '../recovery/random-restore';

for (let seed = 2; seed <= 11; seed += 1) testRandomRestore(seed, 60);
