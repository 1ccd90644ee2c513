// runs: system
import { DefaultLogger, Runtime } from '@temporalio/worker';
import { isOfNewestRelease, STORED_RELEASES } from './stored';
import { testStoredHistories } from './stored-histories';

beforeAll(() => {
  Runtime.install({ logger: new DefaultLogger('ERROR') });
});

// This file grows with each release, so `test:system` runs it.
testStoredHistories(STORED_RELEASES.filter((release) => !isOfNewestRelease(release)));
