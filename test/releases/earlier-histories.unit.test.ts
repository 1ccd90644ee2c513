// runs: system
import { DefaultLogger, Runtime } from '@temporalio/worker';
import { testHistories, VERSIONS } from '../system/replayed-versions';
import { isOfNewestRelease, STORED_RECORDS, UNSENT_EXITS_RECORD } from './stored';
import { testStoredHistories } from './stored-histories';

beforeAll(() => {
  Runtime.install({ logger: new DefaultLogger('ERROR') });
});

// This file grows with each release, so `test:system` runs it.
testHistories(VERSIONS.slice(0, -1));
testStoredHistories([
  ...STORED_RECORDS.filter((release) => !isOfNewestRelease(release)),
  UNSENT_EXITS_RECORD,
]);
