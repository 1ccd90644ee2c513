import { testKilledFixAdapter } from './fix-killed';

testKilledFixAdapter('keeps its numbers', {
  ordersPerFault: 12,
  faults: ['engine', 'adapter', 'cut'],
  kafkaAwayMs: 0,
});
