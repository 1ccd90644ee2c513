import { randomUUID } from 'node:crypto';
import type { KafkaMessage } from 'kafkajs';
import { startTestServers } from '../src/dev/test-servers';
import { orderWorkflowId } from '../src/domain/order';
import { createAcknowledgedProducer } from '../src/kafka/producers';
import { startFixHarness } from '../test/venues/fix-harness';
import { startExecutor } from '../test/venues/fix-venues';
import { createTestTopics } from '../test/support/kafka-topics';
import { startServedVenue } from '../test/venues/served-venue';
import { aCommand } from '../test/venues/venue-commands';
import { waitFor } from '../test/support/wait-for';
import { runRounds, type Round } from './support/cases';
import { heading, percentile, runBenchmark } from './support/measurements';

/** Measures the time from a command to the fill of its order, both in Kafka, with the simulated venue and over FIX. */
const ROUNDS = 5;
const ORDERS = 100;
const CONNECTIONS = 100;
const WRITE_TIMEOUT_MS = 10_000;

type Messages = readonly Pick<KafkaMessage, 'value' | 'timestamp'>[];

/** Sends orders one by one, and then all at once. */
async function measure(send: (clientOrderId: string) => Promise<void>, messages: Messages): Promise<Round> {
  const untilFilledMs = async (orders: number): Promise<number> => {
    const [sentAt, known] = [Date.now(), messages.length];
    await Promise.all(Array.from({ length: orders }, () => send(randomUUID())));
    const fills = await waitFor('the fills', () => {
      const found = messages.slice(known).filter(({ value }) => String(value).includes('"FILL"'));
      return found.length >= orders && found;
    });
    return Math.max(...fills.map(({ timestamp }) => Number(timestamp))) - sentAt;
  };
  const timesMs: number[] = [];
  while (timesMs.length < ORDERS) timesMs.push(await untilFilledMs(1));
  return {
    'one by one, p50 ms': percentile(timesMs, 0.5),
    'all at once, orders a second': (ORDERS * 1_000) / (await untilFilledMs(ORDERS)),
  };
}

runBenchmark(async (defer) => {
  const servers = await startTestServers({}, CONNECTIONS);
  defer(servers.stop);
  Object.assign(process.env, servers.addresses);
  const executor = await startExecutor();
  const fix = await startFixHarness(executor.port, { ...executor.session, maxMessagesPerSecond: 1_000 });
  const topics = await createTestTopics();
  const simulated = await startServedVenue(topics);
  const listener = await topics.listen(topics.names.executions);
  const producer = createAcknowledgedProducer(topics.kafka, WRITE_TIMEOUT_MS);
  const order = (clientOrderId: string) => aCommand({ clientOrderId, type: 'market' });
  const publish = (clientOrderId: string): Promise<void> => {
    const command = order(clientOrderId);
    const message = { key: orderWorkflowId(command), value: JSON.stringify(command) };
    return producer.send(topics.names.venueCommands, [message]);
  };
  const cases = [
    { name: 'the simulated venue', run: () => measure(publish, listener.messages) },
    { name: 'QuickFIX/J over FIX', run: () => measure((id) => fix.send(order(id)), fix.messages) },
  ];
  // Warms up.
  for (const { run } of cases) await run();
  console.log(`${heading('npm run bench -- fix')} ${ROUNDS} rounds of ${ORDERS} orders, alternating.\n`);
  await runRounds('from the command to the fill in Kafka', cases, ROUNDS);
  await listener.stop();
  await simulated.stop();
  await producer.close();
  await topics.drop();
  await fix.stop();
  await executor.stop();
});
