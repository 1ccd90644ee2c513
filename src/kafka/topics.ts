import type { Admin, ITopicConfig, Kafka } from 'kafkajs';
import type { TopicRetention } from '../domain/dedup-window';
import { MAIN_VENUE } from '../domain/venue';
import { failureText } from '../platform/failure-text';
import type { Logger } from '../platform/logger';
import { pollUntil } from '../platform/repeat';
import { createKafka, type KafkaServers } from './client';
import { withAdmin } from './connections';
import { protocolErrorType } from './errors';
import {
  describeTopics,
  MIN_IN_SYNC_REPLICAS,
  readTopicSettings,
  replicationRisk,
  SAFE_REPLICAS,
  type TopicFacts,
  type TopicSettings,
} from './topic-safety';

/** The topics of one installation. Installations with different prefixes can share a broker. */
export interface TopicNames {
  readonly executions: string;
  readonly venueCommands: string;
  readonly deadLetters: string;
  readonly orderEvents: string;
  /** The actions of operators, for a recovery. */
  readonly operatorActions: string;
  readonly movements: string;
}

export function topicNames(prefix: string): TopicNames {
  return {
    executions: `${prefix}executions`,
    venueCommands: `${prefix}venue-commands`,
    deadLetters: `${prefix}executions.dlq`,
    orderEvents: `${prefix}order-events`,
    operatorActions: `${prefix}operator-actions`,
    movements: `${prefix}movements`,
  };
}

export function venuePrefix(prefix: string, venue: string): string {
  return venue === MAIN_VENUE ? prefix : `${prefix}${venue}.`;
}

/** The topics that each venue has for itself. Its adapter only needs their prefix. */
export function venueTopics(prefix: string, venue: string): Pick<TopicNames, 'executions' | 'venueCommands'> {
  const { executions, venueCommands } = topicNames(venuePrefix(prefix, venue));
  return { executions, venueCommands };
}

/** A topic from which fill-bridge reads executions, or movements. */
export interface ExecutionFeed {
  readonly topic: string;
  readonly groupId: string;
  /** Set until `findGroup` has decided between `groupId` and this name without the prefix. */
  readonly bareGroupId?: string | undefined;
  /** The sources that its executions may name; undefined allows all. */
  readonly sources?: readonly string[];
  /** The venue that reports on it; undefined if there is only one. */
  readonly venue?: string;
}

/** The topic of movements beside a topic of executions. */
export function movementTopicOf(executionTopic: string): string {
  return executionTopic.endsWith('executions')
    ? executionTopic.replace(/executions$/, 'movements')
    : `${executionTopic}.movements`;
}

/** @param feed a result of `findGroup`, if the group matters */
export function movementFeedOf(feed: ExecutionFeed): ExecutionFeed {
  return { ...feed, topic: movementTopicOf(feed.topic), groupId: `${feed.groupId}.movements` };
}

/** Orders are traded without these topics, so no process may fail because the broker refuses them. */
export function movementTopics({ prefix, executionTopics }: EnsureTopicsOptions): string[] {
  return (executionTopics ?? [topicNames(prefix).executions]).map(movementTopicOf);
}

export interface EnsureTopicsOptions extends KafkaServers {
  readonly prefix: string;
  /** The topics with executions, if there are several. */
  readonly executionTopics?: readonly string[];
  /** The topics with commands, if there are several venues. */
  readonly commandTopics?: readonly string[];
  readonly partitions: number;
  /** Default: three. */
  readonly replicationFactor?: number | undefined;
}

const ENSURE_TIMEOUT_MS = 30_000;
const REQUEST_TIMEOUT_MS = 5_000;
const RETRY_INTERVAL_MS = 500;
const REFUSED_SETTINGS: ReadonlySet<string> = new Set([
  'POLICY_VIOLATION',
  'INVALID_CONFIG',
  'INVALID_REQUEST',
]);

/** A dead letter contains a whole message of the executions topic, so it must be allowed to be larger. */
export const DEAD_LETTER_MAX_BYTES = 16 * 1_048_576;
/** A dead letter can be replayed for this long. The dedup window must be at least as long. */
const DEAD_LETTER_RETENTION_MS = 7 * 24 * 3_600_000;

/**
 * Creates missing topics. Several processes may do this at the same time. Retries for up to 30 seconds if the broker is
 * still starting.
 * @throws {Error} with the last failure as its cause.
 */
export async function ensureTopics(options: EnsureTopicsOptions, logger: Logger): Promise<void> {
  const kafka = createKafka(
    { ...options, clientId: 'tekil-topics', requestTimeoutMs: REQUEST_TIMEOUT_MS },
    logger,
  );
  let cause: unknown;
  const tryOnce = async (): Promise<true | undefined> => {
    try {
      await withAdmin(kafka, (admin) => createMissingTopics(admin, options, logger), {
        retry: { retries: 2 },
      });
      return true;
    } catch (error) {
      if (cause === undefined) logger.warn({ err: error }, 'Kafka cannot create topics yet; retrying');
      cause = error;
      return undefined;
    }
  };
  const limits = { timeoutMs: ENSURE_TIMEOUT_MS, intervalMs: RETRY_INTERVAL_MS };
  if ((await pollUntil(tryOnce, limits)) === undefined) {
    const reason = failureText(cause);
    throw new Error(`the topics could not be created within ${ENSURE_TIMEOUT_MS} ms: ${reason}`, { cause });
  }
}

export async function createMissingTopics(
  admin: Admin,
  options: EnsureTopicsOptions,
  logger: Logger,
): Promise<void> {
  const { brokers } = await admin.describeCluster();
  const { replicationFactor = SAFE_REPLICAS } = options;
  const wanted = topicConfigs(options);
  const existing = new Set(await admin.listTopics());
  const ensure = async (configs: readonly ITopicConfig[]): Promise<TopicFacts[]> => {
    // One call per topic: if another process creates one of them first, the call returns false and nothing is lost.
    for (const config of configs.filter(({ topic }) => !existing.has(topic))) {
      if (brokers.length < replicationFactor)
        throw new Error(
          `the topic ${config.topic} needs ${replicationFactor} replicas, but the number of brokers is ${brokers.length}. ` +
            `Start the others, or set KAFKA_REPLICATION_FACTOR=${brokers.length} if there are no more`,
        );
      await createTopic(admin, config, logger);
    }
    return describeTopics(
      admin,
      configs.map(({ topic }) => topic),
    );
  };
  const optional = movementTopics(options);
  const topics = await ensure(wanted.filter(({ topic }) => !optional.includes(topic)));
  for (const config of wanted.filter(({ topic }) => optional.includes(topic))) {
    try {
      topics.push(...(await ensure([config])));
    } catch (error) {
      logger.warn(
        { err: error, topic: config.topic },
        'a topic of movements is not available; orders are traded without it',
      );
    }
  }
  warnAboutPartitionCounts(topics, options, logger);
  // A single broker leaves no choice. `tekil status` still names the risk.
  if (brokers.length > 1) warnAboutDurability(topics, logger);
}

/**
 * What a hosted cluster may not let a topic set, in the order in which it is left out. The topic then gets the broker's value: larger
 * dead letters are truncated, and `replicationRisk` judges the replicas that must acknowledge.
 */
const DISPENSABLE_SETTINGS: readonly (readonly string[])[] = [
  [],
  ['max.message.bytes'],
  ['min.insync.replicas'],
  ['max.message.bytes', 'min.insync.replicas'],
];

async function createTopic(admin: Admin, config: ITopicConfig, logger: Logger): Promise<void> {
  const { topic, configEntries: all = [] } = config;
  const ways = DISPENSABLE_SETTINGS.filter((names) =>
    names.every((name) => all.some((each) => each.name === name)),
  );
  for (const leftOut of ways) {
    const configEntries = all.filter(({ name }) => !leftOut.includes(name));
    try {
      const topics = [{ ...config, configEntries }];
      await admin.createTopics({ topics, timeout: REQUEST_TIMEOUT_MS, waitForLeaders: true });
    } catch (cause) {
      const answer = protocolErrorType(cause);
      if (answer === undefined) throw cause;
      if (REFUSED_SETTINGS.has(answer) && leftOut !== ways.at(-1)) continue;
      throw new Error(`Kafka has answered ${answer} to the creation of the topic ${topic}`, { cause });
    }
    for (const name of leftOut)
      logger.warn({ topic }, `the broker has refused ${name}; the topic has the broker's default`);
    return;
  }
}

/** How Tekil creates its topics. */
export function topicConfigs({
  prefix,
  partitions,
  replicationFactor = SAFE_REPLICAS,
  ...options
}: EnsureTopicsOptions): ITopicConfig[] {
  const names = topicNames(prefix);
  const { executionTopics = [names.executions], commandTopics = [names.venueCommands] } = options;
  const size = { numPartitions: partitions, replicationFactor };
  const durability = durabilityOf(replicationFactor);
  return [
    ...[...executionTopics, ...executionTopics.map(movementTopicOf)].map((topic) => ({
      topic,
      ...size,
      // Retention must follow the broker's clock. With the producer's timestamps, a record stamped 1970 would be
      // deleted before it is read, and one stamped 9999 would be refused or kept forever.
      configEntries: [...durability, { name: 'message.timestamp.type', value: 'LogAppendTime' }],
    })),
    ...[...commandTopics, names.orderEvents, names.operatorActions].map((topic) => ({
      topic,
      ...size,
      configEntries: durability,
    })),
    {
      topic: names.deadLetters,
      ...size,
      configEntries: [
        ...durability,
        { name: 'max.message.bytes', value: String(DEAD_LETTER_MAX_BYTES) },
        { name: 'retention.ms', value: String(DEAD_LETTER_RETENTION_MS) },
      ],
    },
  ];
}

/**
 * An acknowledged message must survive the loss of one disk, so two replicas must have it. With fewer than three
 * replicas, the topic would then refuse messages as soon as one broker is down.
 */
function durabilityOf(replicationFactor: number): { name: string; value: string }[] {
  return replicationFactor < SAFE_REPLICAS
    ? []
    : [{ name: 'min.insync.replicas', value: String(MIN_IN_SYNC_REPLICAS) }];
}

/**
 * Existing topics are never resized: keys would move to other partitions, and executions of one order could overtake
 * each other.
 */
function warnAboutPartitionCounts(
  topics: readonly TopicFacts[],
  { partitions }: EnsureTopicsOptions,
  logger: Logger,
): void {
  for (const topic of topics) {
    if (topic.partitions === partitions) continue;
    logger.warn(
      { topic: topic.topic, partitions: topic.partitions, configured: partitions },
      'the number of partitions differs from the configuration; the topic was not changed',
    );
  }
}

/** Topics that were created by an earlier version or by somebody else may have the broker's default, which is 1. */
function warnAboutDurability(topics: readonly TopicFacts[], logger: Logger): void {
  for (const facts of topics) {
    const risk = replicationRisk(facts);
    if (risk !== undefined) logger.warn({ topic: facts.topic }, risk);
  }
}

/** Few, because the caller retries as well, and a broker that is down must not delay a start. */
const RETENTION_RETRIES = 1;

/**
 * Reads the effective retention of each topic: its own settings, or else the broker's defaults.
 * @throws {Error} if the broker doesn't answer, a topic doesn't exist or a setting can't be read.
 */
export async function readTopicRetention<T extends readonly string[]>(
  kafka: Kafka,
  topics: T,
): Promise<{ readonly [I in keyof T]: TopicRetention }>;
export async function readTopicRetention(kafka: Kafka, topics: readonly string[]): Promise<TopicRetention[]> {
  const settings = await withAdmin(kafka, (admin) => readTopicSettings(admin, topics), {
    retry: { retries: RETENTION_RETRIES },
  });
  return topics.map((topic) => retentionOf(topic, settings.get(topic) ?? {}));
}

function retentionOf(topic: string, settings: TopicSettings): TopicRetention {
  const policy = settings['cleanup.policy'];
  if (policy === undefined) throw new Error(`the broker returned no cleanup.policy for ${topic}`);
  return {
    topic,
    retentionMs: wholeNumber(topic, settings, 'retention.ms'),
    segmentMs: wholeNumber(topic, settings, 'segment.ms'),
    retentionBytes: wholeNumber(topic, settings, 'retention.bytes'),
    deletesByTime: policy.split(',').some((part) => part.trim() === 'delete'),
  };
}

function wholeNumber(topic: string, settings: TopicSettings, name: string): number {
  const text = settings[name];
  if (text === undefined || !/^-?\d+$/.test(text)) {
    throw new Error(`the broker returned ${String(text)} as ${name} of ${topic}; expected a whole number`);
  }
  return Number(text);
}
