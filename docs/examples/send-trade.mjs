// Stands in for your venue adapter: each run sends a new trade twice, in the format of json-fills.mjs. See docs/fill-relay.md.
import { randomUUID } from 'node:crypto';
import kafkajs from 'kafkajs';

const [account, order] = process.argv.slice(2);
const brokers = process.env.KAFKA_BROKERS?.split(',');
if (!brokers || !order) throw new Error('usage: KAFKA_BROKERS=HOST:PORT node send-trade.mjs ACCOUNT ORDER');

const topic = 'trades';
const kafka = new kafkajs.Kafka({ brokers, logLevel: kafkajs.logLevel.NOTHING });

// The Kafka of `npm start` doesn't create a topic on first use.
const admin = kafka.admin();
await admin.connect();
await admin.createTopics({ topics: [{ topic }], waitForLeaders: false });
await admin.disconnect();

const terms = { ticker: 'EURUSD', side: 'B', qty: '10', px: '0.9' };
const trade = { event: 'trade', id: randomUUID(), account, order, ...terms, ms: Date.now() };
const message = { key: account, value: JSON.stringify(trade) };

const producer = kafka.producer({ createPartitioner: kafkajs.Partitioners.DefaultPartitioner });
await producer.connect();
await producer.send({ topic, messages: [message, message] });
await producer.disconnect();
