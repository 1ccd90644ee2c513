import { testKilledFixAdapter, type Fault } from '../venues/fix-killed';

const ALL: readonly Fault[] = ['engine', 'adapter', 'cut', 'freeze', 'postgres', 'kafka'];
const run = { ordersPerFault: 42, faults: [...ALL, ...ALL], kafkaAwayMs: 600_000 };

testKilledFixAdapter('keeps its numbers', run);
testKilledFixAdapter('restarts its numbers and refuses repeated ids', run);
