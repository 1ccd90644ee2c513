import { STORED_RELEASES } from '../releases/stored';
import { testStoredOrders } from '../releases/stored-orders';

testStoredOrders(STORED_RELEASES, 'without');
