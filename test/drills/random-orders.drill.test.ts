import { testRandomOrders } from '../orders/random-orders';

testRandomOrders(500);
