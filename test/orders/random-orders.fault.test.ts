import { testRandomOrders } from './random-orders';

testRandomOrders(30);
