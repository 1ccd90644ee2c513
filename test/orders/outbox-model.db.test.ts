import { testOutbox } from './outbox-model';

testOutbox([1]);
