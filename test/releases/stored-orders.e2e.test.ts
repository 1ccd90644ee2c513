import { isOfOuterRelease, STORED_RECORDS, STORED_RELEASES } from './stored';
import { testStoredOrders } from './stored-orders';
import { testStoredOutbox } from './stored-outbox';

// The drills `stored-orders-between` and `stored-orders-unrepaired` have the other cases.
const records = STORED_RECORDS.filter(isOfOuterRelease);
testStoredOrders(
  records.filter((record) => STORED_RELEASES.includes(record)),
  'with',
);
testStoredOrders(
  records.filter((record) => !STORED_RELEASES.includes(record)),
  'without',
);
testStoredOutbox();
