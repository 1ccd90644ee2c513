import { testRandomRestore } from './random-restore';

testRandomRestore(1, 24);
