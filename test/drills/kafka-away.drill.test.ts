// runs: waiting
import { testKafkaAway } from '../orders/kafka-away';

testKafkaAway(200, [1, 10, 20, 300]);
