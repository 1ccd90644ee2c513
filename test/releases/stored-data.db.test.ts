// runs: system
import { isOfOuterRelease, STORED_RECORDS, UNSENT_EXITS_RECORD } from './stored';
import { testMigration, testStoredData } from './stored-data';

// `stored-data-between.db` has the releases between the oldest and the newest one.
testStoredData(STORED_RECORDS.filter(isOfOuterRelease));

describe(`the data of release ${UNSENT_EXITS_RECORD}`, () => {
  testMigration(UNSENT_EXITS_RECORD, 'plain', 2);
});
