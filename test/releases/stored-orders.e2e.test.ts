import { isOfOuterRelease, STORED_RECORDS } from './stored';
import { testStoredOrders } from './stored-orders';
import { testStoredOutbox } from './stored-outbox';

// `drills/stored-orders-between.drill` has the releases between the oldest and the newest one.
testStoredOrders(STORED_RECORDS.filter(isOfOuterRelease));
testStoredOutbox();
