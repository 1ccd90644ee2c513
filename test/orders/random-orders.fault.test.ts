// runs: every-landing
import { testRandomOrders } from './random-orders';

testRandomOrders(30);
