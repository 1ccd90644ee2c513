// Publishes a broker's trades to Tekil. It reads them from standard input, one JSON object per line:
// {"id":"T-1","account":"demo","order":"my-1","symbol":"EURUSD","side":"buy","quantity":"10","price":"1.08","time":"2026-03-14T09:26:53Z"}
import { createInterface } from 'node:readline';
import { Kafka, Partitioners } from 'kafkajs';

const topic = `${process.env.KAFKA_TOPIC_PREFIX ?? ''}executions`;
const kafka = new Kafka({ brokers: process.env.KAFKA_BROKERS.split(',') });
const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner });
await producer.connect();

async function publish(trade) {
  const fill = {
    source: 'MY-BROKER',
    type: 'FILL',
    executionId: trade.id,
    accountId: trade.account,
    clientOrderId: trade.order,
    symbol: trade.symbol,
    side: trade.side,
    quantity: trade.quantity,
    price: trade.price,
    executedAt: trade.time,
  };
  const key = `order:${fill.accountId}:${fill.clientOrderId}`;
  await producer.send({ topic, acks: -1, messages: [{ key, value: JSON.stringify(fill) }] });
}

for await (const line of createInterface({ input: process.stdin })) await publish(JSON.parse(line));
await producer.disconnect();
