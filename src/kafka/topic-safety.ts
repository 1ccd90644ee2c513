import { ConfigResourceTypes, type Admin, type PartitionMetadata } from 'kafkajs';
import { durationText } from '../domain/dedup-window';
import { nounFor } from '../domain/noun-for';

/** With three replicas, two can acknowledge each message while one broker is down. */
export const SAFE_REPLICAS = 3;
export const MIN_IN_SYNC_REPLICAS = 2;
/** The leader's id in the metadata of a partition that has none. */
export const NO_LEADER = -1;

const SETTINGS = [
  'min.insync.replicas',
  'retention.ms',
  'segment.ms',
  'retention.bytes',
  'cleanup.policy',
  'max.message.bytes',
];
/** Just below Kafka's default, for which Tekil's batches are sized. */
const MIN_BATCH_BYTES = 1_000_000;

/** A topic's own settings, or else the broker's defaults. */
export type TopicSettings = Readonly<Record<string, string>>;

export interface TopicFacts {
  readonly topic: string;
  readonly partitions: number;
  /** The number of replicas of the partition that has the fewest. */
  readonly replicas: number;
  /** The ids of the brokers that have a replica which is not in sync. */
  readonly lagging: readonly number[];
  /** The partitions that can be neither read nor written. */
  readonly leaderless: readonly number[];
  readonly settings: TopicSettings;
}

/** Returns the ids of the partitions without a leader. */
export function leaderlessOf(partitions: readonly PartitionMetadata[]): number[] {
  return partitions
    .filter(({ leader }) => leader === NO_LEADER)
    .map(({ partitionId }) => partitionId)
    .toSorted((a, b) => a - b);
}

/** @throws if a topic doesn't exist */
export async function describeTopics(admin: Admin, names: readonly string[]): Promise<TopicFacts[]> {
  const { topics } = await admin.fetchTopicMetadata({ topics: [...names] });
  const settings = await readTopicSettings(admin, names);
  return topics.map(({ name, partitions }) => {
    const lagging = partitions.flatMap(({ replicas, isr }) => replicas.filter((id) => !isr.includes(id)));
    return {
      topic: name,
      partitions: partitions.length,
      replicas: Math.min(...partitions.map(({ replicas }) => replicas.length)),
      lagging: [...new Set(lagging)].toSorted((a, b) => a - b),
      leaderless: leaderlessOf(partitions),
      settings: settings.get(name) ?? {},
    };
  });
}

export async function readTopicSettings(
  admin: Admin,
  names: readonly string[],
): Promise<Map<string, TopicSettings>> {
  const { resources } = await admin.describeConfigs({
    includeSynonyms: false,
    resources: names.map((name) => ({ type: ConfigResourceTypes.TOPIC, name, configNames: SETTINGS })),
  });
  return new Map(
    resources.map(({ resourceName, configEntries }) => [
      resourceName,
      Object.fromEntries(configEntries.map(({ configName, configValue }) => [configName, configValue])),
    ]),
  );
}

/** Says why the loss of one broker could lose messages of a topic or stop it. */
export function replicationRisk({ replicas, settings }: TopicFacts): string | undefined {
  if (replicas < SAFE_REPLICAS) {
    return `only ${replicas} ${nounFor(replicas, 'replica')}; reassign the partitions to ${SAFE_REPLICAS} brokers`;
  }
  // Kafka always has this setting. Redpanda has none, and waits for a majority of the replicas.
  const inSync = Number(settings['min.insync.replicas'] ?? Math.floor(replicas / 2) + 1);
  if (inSync >= MIN_IN_SYNC_REPLICAS && inSync < replicas) return undefined;
  const risk =
    inSync >= replicas
      ? 'one lost broker stops all writes'
      : 'an acknowledged message can be lost with one disk';
  return `${risk}; set min.insync.replicas to ${MIN_IN_SYNC_REPLICAS}`;
}

/** True if the topic has too few replicas, but as many as the operator has asked for. */
export function hasChosenReplicas({ replicas }: TopicFacts, chosen = SAFE_REPLICAS): boolean {
  return replicas < SAFE_REPLICAS && replicas >= chosen;
}

/** Names the partitions whose replicas in sync are all down. */
export function leaderFault({ leaderless }: TopicFacts): string | undefined {
  if (leaderless.length === 0) return undefined;
  return `no leader for ${nounFor(leaderless.length, 'partition')} ${leaderless.join(', ')}; start the brokers that are down`;
}

/** Names the brokers that are down or still catching up. */
export function laggingRisk({ lagging }: TopicFacts): string | undefined {
  if (lagging.length === 0) return undefined;
  return `replicas are out of sync; check ${nounFor(lagging.length, 'broker')} ${lagging.join(', ')}`;
}

/** Says why a topic could lack messages that are younger than `neededMs`. */
export function retentionRisk({ settings }: TopicFacts, neededMs: number): string | undefined {
  if (settings['cleanup.policy']?.includes('compact') === true) {
    return 'compaction deletes messages that a recovery needs; set cleanup.policy to delete';
  }
  const keptMs = Number(settings['retention.ms']);
  if (keptMs >= 0 && keptMs < neededMs) {
    return `messages are kept for ${durationText(keptMs)}, but a recovery needs ${durationText(neededMs)}; raise retention.ms`;
  }
  return Number(settings['retention.bytes']) >= 0
    ? 'a size limit can delete messages that a recovery needs; set retention.bytes to -1'
    : undefined;
}

/** Says if a topic takes only small batches. That loses nothing, but delays messages. */
export function sizeRisk({ settings }: TopicFacts): string | undefined {
  const bytes = Number(settings['max.message.bytes']);
  return bytes < MIN_BATCH_BYTES
    ? `batches above ${bytes} bytes are sent again in halves; raise max.message.bytes to ${MIN_BATCH_BYTES}`
    : undefined;
}
