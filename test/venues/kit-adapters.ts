import { randomUUID } from 'node:crypto';
import pino from 'pino';
import type { VenueCommand } from '../../src/contracts/venue-command';
import { orderWorkflowId } from '../../src/domain/order';
import { committedOffsets } from '../../src/kafka/consumer-lag';
import { findGroup, groupNames } from '../../src/kafka/group-names';
import { createAcknowledgedProducer } from '../../src/kafka/producers';
import {
  startVenueAdapter,
  type IdentifiedCommand,
  type VenueAdapter,
  type VenueAdapterOptions,
} from '../../src/venues/kit';
import { createTestTopics, type TestTopics } from '../support/kafka-topics';
import { createEmptyDatabase, type TestDatabase } from '../support/test-database';
import { aCommand } from './venue-commands';
import { waitFor } from '../support/wait-for';

type Fields = Readonly<Record<string, string | undefined>>;

interface WatchedAdapter extends VenueAdapter {
  readonly groupId: string;
  /** Every call of `send`. */
  readonly sent: readonly IdentifiedCommand[];
  readonly logged: readonly string[];
  readonly fatal: readonly string[];
  readonly sentFor: (order: VenueCommand) => string[];
  /** Resolves when the adapter has read all commands so far, and what it has stored by then has been published. */
  readonly catchUp: () => Promise<void>;
}

/** Topics with one partition and a database, on which a test starts adapters. */
export interface AdapterStage {
  readonly topics: TestTopics;
  readonly database: TestDatabase;
  readonly start: (options?: Partial<VenueAdapterOptions>) => Promise<WatchedAdapter>;
  readonly publish: (...commands: readonly VenueCommand[]) => Promise<void>;
  /** The messages of the topic `executions` that have these fields. */
  readonly published: (fields?: Fields) => Fields[];
  readonly awaitPublished: (fields: Fields) => Promise<Fields>;
  readonly awaitCommit: (groupId: string) => Promise<unknown>;
  readonly atEnd: (cleanUp: () => Promise<unknown>) => void;
  readonly close: () => Promise<void>;
}

const MARKER = 'marker-';

/** A venue that acknowledges orders, confirms cancels, and knows nothing when it is asked. */
export const forgetfulVenue: VenueAdapterOptions['send'] = ({ id, command }, report) => {
  if (command === 'STATUS_REQUEST') return report([{ id, type: 'STATUS', orderStatus: 'UNKNOWN' }]);
  return report([
    { id, type: ({ NEW_ORDER: 'NEW', CANCEL: 'CANCELLED', REPLACE: 'REPLACED' } as const)[command] },
  ]);
};

export function aGroupId(): string {
  return `g${randomUUID().slice(0, 8)}`;
}

export async function createAdapterStage(): Promise<AdapterStage> {
  const [topics, database] = await Promise.all([createTestTopics(1), createEmptyDatabase()]);
  const topic = topics.names.venueCommands;
  const producer = createAcknowledgedProducer(topics.kafka, 30_000);
  const listener = await topics.listen(topics.names.executions);
  const cleanUps: (() => Promise<unknown>)[] = [
    () => database.drop(),
    () => topics.drop(),
    () => producer.close(),
    listener.stop,
  ];
  const stage: AdapterStage = {
    topics,
    database,
    start: (options = {}) => startWatched(stage, options),
    publish: (...commands) =>
      producer.send(
        topic,
        commands.map((each) => ({ key: orderWorkflowId(each), value: JSON.stringify(each) })),
      ),
    published: (fields = {}) =>
      listener.messages
        .map(({ value }) => JSON.parse(String(value)) as Fields)
        .filter((message) => Object.entries(fields).every(([name, value]) => message[name] === value)),
    awaitPublished: (fields) => waitFor(JSON.stringify(fields), () => stage.published(fields)[0]),
    awaitCommit: (groupId) =>
      waitFor(`the commit of ${groupId}`, async () => {
        const [end] = await topics.admin.fetchTopicOffsets(topic);
        const feed = await findGroup(topics.admin, { topic, ...groupNames(topics.prefix, groupId) });
        return (await committedOffsets(topics.admin, topic, feed.groupId)).get(0) === end?.high;
      }),
    atEnd: (cleanUp) => {
      cleanUps.push(cleanUp);
    },
    close: async () => {
      for (const cleanUp of cleanUps.toReversed()) await cleanUp();
    },
  };
  return stage;
}

async function startWatched(
  stage: AdapterStage,
  options: Partial<VenueAdapterOptions>,
): Promise<WatchedAdapter> {
  const { groupId = aGroupId(), source = groupId, send = forgetfulVenue } = options;
  const sent: IdentifiedCommand[] = [];
  const logged: string[] = [];
  const fatal: string[] = [];
  const adapter = await startVenueAdapter({
    databaseUrl: stage.database.url,
    kafka: { brokers: stage.topics.brokers, topicPrefix: stage.topics.prefix },
    logger: pino({ level: 'warn' }, { write: (line) => logged.push(line) }),
    onFatal: (error) => fatal.push(String(error)),
    // The adapters of a stage share its topics.
    exclusive: false,
    ...options,
    source,
    groupId,
    send: (command, report) => {
      if (command.clientOrderId.startsWith(MARKER)) return report([{ id: command.id, type: 'REJECTED' }]);
      sent.push(command);
      return send(command, report);
    },
  });
  stage.atEnd(adapter.stop);
  return {
    ...adapter,
    groupId,
    sent,
    logged,
    fatal,
    sentFor: (order) =>
      sent.filter((each) => each.clientOrderId === order.clientOrderId).map(({ command }) => command),
    catchUp: async () => {
      const clientOrderId = MARKER + randomUUID();
      await stage.publish(aCommand({ clientOrderId }));
      await stage.awaitPublished({ clientOrderId, source });
    },
  };
}
