import { testQueriedOrders, testRandomOrders } from '../orders/random-orders';

testRandomOrders(500);
testQueriedOrders(100);
