import { testReadOnlyDatabase } from './read-only-database';

testReadOnlyDatabase({ seconds: 12, ordersPerSecond: 2 });
