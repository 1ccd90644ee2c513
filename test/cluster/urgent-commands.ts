import { ConfigResourceTypes } from 'kafkajs';
import { venueCommand } from '../../src/contracts/venue-command';
import { createKafka } from '../../src/kafka/client';
import { withAdmin } from '../../src/kafka/connections';
import { parseValue, readSince } from '../../src/kafka/topic-reader';
import { topicNames } from '../../src/kafka/topics';
import { silentLogger } from '../../src/platform/logger';
import type { Installation } from './installation';
import type { Traffic, UrgentCommand } from './traffic';

/**
 * Measures how soon cancels and stops leave while a broker is lost: from the client's request until a leader has written them, by
 * the leader's clock. Kafka shows them to the adapter only when the lost replica no longer counts as in sync.
 */

const MAX_DELAY_MS = 2_000;
/** Of each kind. They last for most of Kafka's failover, so later ones follow failures and retries. */
const COMMANDS = 12;
const INTERVAL_MS = 600;
const REQUEST_TIMEOUT_MS = 30_000;
const TOPIC_CONFIG_SOURCE = 1;

export interface Delay extends UrgentCommand {
  readonly delayMs: number;
}

/** Call `send` when the broker is lost, and `measure` when it is back. That leaves out the partitions that it has led. */
export async function prepareUrgentCommands({ kafka: cluster, env }: Installation, traffic: Traffic) {
  const options = { brokers: cluster.brokers, clientId: 'cluster', requestTimeoutMs: REQUEST_TIMEOUT_MS };
  const kafka = createKafka(options, silentLogger());
  const topic = topicNames(env.KAFKA_TOPIC_PREFIX).venueCommands;
  const leaders = await withAdmin(kafka, async (admin) => {
    const resource = { type: ConfigResourceTypes.TOPIC, name: topic };
    const { resources } = await admin.describeConfigs({ includeSynonyms: false, resources: [resource] });
    const own = resources[0]!.configEntries.filter(
      (entry) => entry.configSource.valueOf() === TOPIC_CONFIG_SOURCE,
    );
    const settings = new Map(own.map(({ configName, configValue }) => [configName, configValue]));
    settings.set('message.timestamp.type', 'LogAppendTime');
    const configEntries = [...settings].map(([name, value]) => ({ name, value }));
    await admin.alterConfigs({ validateOnly: false, resources: [{ ...resource, configEntries }] });
    const { topics } = await admin.fetchTopicMetadata({ topics: [topic] });
    return new Map(topics[0]!.partitions.map(({ partitionId, leader }) => [partitionId, leader]));
  });
  const since = new Date().toISOString();
  const { send, end } = await traffic.prepareUrgentCommands(COMMANDS, INTERVAL_MS);
  const measure = async (sent: readonly UrgentCommand[], lostId: number): Promise<Delay[]> => {
    const first = new Map<string, { readonly atMs: number; readonly partition: number }>();
    await readSince(kafka, topic, since, (messages, partition) => {
      for (const { value, timestamp } of messages) {
        const parsed = parseValue(venueCommand, value);
        // The topic also has the checks of open orders.
        if (parsed === undefined) continue;
        const { command, accountId, clientOrderId } = parsed;
        const key = `${command} ${accountId}/${clientOrderId}`;
        if (!first.has(key)) first.set(key, { atMs: Number(timestamp), partition });
      }
    });
    await end();
    return sent.flatMap((each) => {
      const { atMs = Infinity, partition = -1 } = first.get(`${each.command} ${each.order}`) ?? {};
      return leaders.get(partition) === lostId ? [] : { ...each, delayMs: atMs - each.sentAtMs };
    });
  };
  return { send, measure };
}

export function judgeDelays(delays: readonly Delay[]): string[] {
  const rule = `cancels and stops for the other partitions leave within ${MAX_DELAY_MS} ms`;
  const unmeasured = ['CANCEL', 'NEW_ORDER'].filter(
    (name) => !delays.some(({ command }) => command === name),
  );
  return [
    ...unmeasured.map((name) => `${rule}: no ${name} was measured`),
    ...delays
      .filter(({ delayMs }) => delayMs > MAX_DELAY_MS)
      .map(({ command, order, delayMs }) => `${rule}: ${command} of ${order} took ${delayMs} ms`),
  ];
}
