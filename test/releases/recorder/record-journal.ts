import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { VenueCommand } from '../../../src/contracts/venue-command';
import { orderWorkflowId } from '../../../src/domain/order';
import { createAcknowledgedProducer } from '../../../src/kafka/producers';
import { silentLogger } from '../../../src/platform/logger';
import { NotSentError, startVenueAdapter, type VenueAdapterOptions } from '../../../src/venues/kit';
import { createTestTopics, type TestTopics } from '../../support/kafka-topics';
import { createEmptyDatabase } from '../../support/test-database';
import { aCommand } from '../../venues/venue-commands';
import { waitFor } from '../../support/wait-for';
import { dumpRows } from './dump-rows';

/** Records the journal of a user's adapter that was stopped in the middle of its work. The argument is the version. */

/** The commands stay valid, so that a later version could send them again by mistake. */
const TERMS = { type: 'limit', limitPrice: '1.08', sendBy: '2100-01-01T00:00:00Z' } as const;
const ORDERS = ['resting', 'partly-filled', 'filled', 'unanswered', 'being-cancelled', 'unpublished'];
const FILLED: Readonly<Record<string, string>> = { 'partly-filled': '4', filled: '10' };
const PUBLISH_TIMEOUT_MS = 10_000;

/** The id at the venue of each command that the adapter was asked to send. */
const ids = new Map<string, string>();

const fillOf = (order: string, quantity: string) =>
  ({
    id: ids.get(`NEW_ORDER ${order}`) ?? order,
    type: 'FILL',
    executionId: `F-${order}`,
    quantity,
    price: '1.08',
  }) as const;

const send: VenueAdapterOptions['send'] = async ({ command, id, clientOrderId }, report) => {
  ids.set(`${command} ${clientOrderId}`, id);
  if (command !== 'NEW_ORDER') throw new NotSentError('no connection');
  if (clientOrderId === 'unanswered') return;
  await report([{ id, type: 'NEW', venueOrderId: `V-${clientOrderId}`, raw: 'accepted' }]);
  const quantity = FILLED[clientOrderId];
  if (quantity !== undefined) await report([fillOf(clientOrderId, quantity)]);
};

async function publishCommands(topics: TestTopics): Promise<void> {
  const commands: VenueCommand[] = [
    ...ORDERS.map((clientOrderId) => aCommand({ ...TERMS, clientOrderId })),
    aCommand({ ...TERMS, clientOrderId: 'being-cancelled', command: 'CANCEL' }),
  ];
  const producer = createAcknowledgedProducer(topics.kafka, PUBLISH_TIMEOUT_MS);
  await producer.send(
    topics.names.venueCommands,
    commands.map((command) => ({ key: orderWorkflowId(command), value: JSON.stringify(command) })),
  );
  await producer.close();
}

async function main(version: string): Promise<void> {
  const [topics, database] = await Promise.all([createTestTopics(), createEmptyDatabase()]);
  const start = (executionTopic: string) =>
    startVenueAdapter({
      source: 'ACME',
      groupId: 'acme-adapter',
      databaseUrl: database.url,
      kafka: { brokers: topics.brokers, topicPrefix: topics.prefix, executionTopic },
      send,
      logger: silentLogger(),
    });
  const first = await start(topics.names.executions);
  await publishCommands(topics);
  await topics.read(topics.names.executions, ORDERS.length - 1 + Object.keys(FILLED).length);
  await waitFor('all commands', () => ids.size > ORDERS.length);
  await first.stop();

  const cutOff = await start(`${topics.prefix}missing`);
  await cutOff.report([fillOf('unpublished', '10'), fillOf('foreign', '1'), fillOf('resting', 'many')], '10');
  await cutOff.stop();

  const connection = await database.pool.connect();
  await connection.query(`set search_path to ${cutOff.schema}`);
  const { rows, apart } = await dumpRows(connection, 'foreign');
  connection.release();
  writeFileSync(join(__dirname, '..', version, 'stored', 'adapter-journal.sql'), rows + apart, {
    flag: 'wx',
  });
  await Promise.all([topics.drop(), database.drop()]);
}

// kafkajs can connect again for the missing topic after its producer was closed.
void main(process.argv[2] ?? '').then(() => process.exit());
