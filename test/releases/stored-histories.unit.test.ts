import { DefaultLogger, Runtime } from '@temporalio/worker';
import { isOfNewestRelease, STORED_RELEASES } from './stored';
import { testStoredHistories } from './stored-histories';

beforeAll(() => {
  Runtime.install({ logger: new DefaultLogger('ERROR') });
});

// `earlier-histories.unit` has the releases before.
testStoredHistories(STORED_RELEASES.filter(isOfNewestRelease));
