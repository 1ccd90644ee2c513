import { createRequire } from 'node:module';
import { resolve } from 'node:path';
import type { Kafka, OauthbearerProviderResponse } from 'kafkajs';
import { ConfigError, type KafkaConfig } from '../../config/config';
import { MAIN_VENUE } from '../../domain/venue';
import { createKafka, type KafkaServers } from '../../kafka/client';
import { groupNames } from '../../kafka/group-names';
import {
  ensureTopics,
  movementFeedOf,
  topicNames,
  venueTopics,
  type EnsureTopicsOptions,
  type ExecutionFeed,
} from '../../kafka/topics';
import type { Logger } from '../../platform/logger';
import { readSecretFile } from '../../platform/secret-file';
import { awaitServers } from './await-servers';

/** Creates the Kafka client of a process. It connects on first use. */
export function createKafkaClient(config: KafkaConfig, logger: Logger, clientId: string): Kafka {
  const options = { ...kafkaServers(config), clientId, requestTimeoutMs: config.KAFKA_REQUEST_TIMEOUT_MS };
  return createKafka(options, logger);
}

/** Creates the topics that are missing. Waits while Kafka is away. */
export function awaitTopics(config: KafkaConfig, logger: Logger): Promise<void> {
  return awaitServers(() => ensureTopics(topicOptions(config), logger), logger);
}

export function topicOptions(config: KafkaConfig): EnsureTopicsOptions {
  return {
    ...kafkaServers(config),
    prefix: config.KAFKA_TOPIC_PREFIX,
    executionTopics: executionFeeds(config).map(({ topic }) => topic),
    commandTopics: [...commandTopics(config).values()],
    partitions: config.KAFKA_PARTITIONS,
    replicationFactor: config.KAFKA_REPLICATION_FACTOR,
  };
}

/** The topic with the commands of each venue, by its name. */
export function commandTopics({
  KAFKA_TOPIC_PREFIX: prefix,
  VENUES = [],
}: KafkaConfig): ReadonlyMap<string, string> {
  return new Map([MAIN_VENUE, ...VENUES].map((venue) => [venue, venueTopics(prefix, venue).venueCommands]));
}

/** The topics with the executions of all venues. Pass them through `findGroups` before you use their groups. */
export function executionFeeds(config: KafkaConfig): ExecutionFeed[] {
  const { KAFKA_TOPIC_PREFIX: prefix, KAFKA_EXECUTIONS_GROUP_ID: groupId, VENUES: further } = config;
  if (further === undefined) return mainFeeds(config);
  return [
    ...mainFeeds(config).map((feed) => ({ ...feed, venue: MAIN_VENUE })),
    ...further.map((venue) => ({
      topic: venueTopics(prefix, venue).executions,
      ...groupNames(prefix, `${groupId}.${venue}.executions`),
      venue,
    })),
  ];
}

/** The topics with the movements of all venues. They may be missing. */
export function movementFeeds(config: KafkaConfig): ExecutionFeed[] {
  return executionFeeds(config).map(movementFeedOf);
}

/** One topic for all adapters of `main`, or those in EXECUTION_SOURCES. */
function mainFeeds(config: KafkaConfig): ExecutionFeed[] {
  const { KAFKA_TOPIC_PREFIX: prefix, KAFKA_EXECUTIONS_GROUP_ID: groupId, EXECUTION_SOURCES: pairs } = config;
  if (pairs === undefined) return [{ topic: topicNames(prefix).executions, ...groupNames(prefix, groupId) }];
  return [...new Set(pairs.map(({ topic }) => topic))].map((topic) => ({
    topic: `${prefix}${topic}`,
    ...groupNames(prefix, `${groupId}.${topic}`),
    sources: pairs.filter((pair) => pair.topic === topic).map(({ source }) => source),
  }));
}

/** The topic on which a source reports. @throws {ConfigError} if EXECUTION_SOURCES has none for it */
export function executionTopicOf(config: KafkaConfig, source: string): string {
  const feed = mainFeeds(config).find(({ sources }) => sources?.includes(source) ?? true);
  if (feed !== undefined) return feed.topic;
  throw new ConfigError(`Invalid configuration:\n  EXECUTION_SOURCES: has no topic for the source ${source}`);
}

export function kafkaServers(config: KafkaConfig): KafkaServers {
  const { KAFKA_TLS_CA_FILE: ca, KAFKA_TLS_CERT_FILE: cert, KAFKA_TLS_KEY_FILE: key } = config;
  const login = kafkaLogin(config);
  return {
    brokers: config.KAFKA_BROKERS,
    ...(config.KAFKA_TLS ? { tls: { ca, cert, key } } : {}),
    ...(login === undefined ? {} : { login }),
  };
}

function kafkaLogin(config: KafkaConfig): KafkaServers['login'] {
  const { KAFKA_SASL_MECHANISM: mechanism, KAFKA_SASL_PASSWORD_FILE: file } = config;
  if (mechanism === undefined) return undefined;
  if (mechanism === 'oauthbearer') {
    return { mechanism, oauthBearerProvider: loadTokenProvider(config.KAFKA_SASL_TOKEN_MODULE ?? '') };
  }
  return {
    mechanism,
    username: config.KAFKA_SASL_USERNAME ?? '',
    passwordFile: file,
    // kafkajs reads this at each login.
    get password() {
      return file === undefined ? (config.KAFKA_SASL_PASSWORD ?? '') : readSecretFile(file);
    },
  };
}

/** @throws {ConfigError} if the module doesn't export a function `token` */
function loadTokenProvider(path: string): () => Promise<OauthbearerProviderResponse> {
  const { token } = createRequire(__filename)(resolve(path)) as { readonly token?: unknown };
  if (typeof token !== 'function') {
    throw new ConfigError(
      `Invalid configuration:\n  KAFKA_SASL_TOKEN_MODULE: ${path} must export a function "token"`,
    );
  }
  const provide = token as () => Promise<string>;
  return async () => ({ value: await provide() });
}
