/** Keeps `tekil bootstrap` away from the topics, groups and namespace of another installation, whether that runs or not. */
import type { Admin } from 'kafkajs';
import type { Config } from '../../config/config';
import { findInstallation } from '../../db/installation';
import { withAdmin } from '../../kafka/connections';
import { isKafkaAway } from '../../kafka/errors';
import { listTopicOwners, markTopics } from '../../kafka/topic-owners';
import type { Logger } from '../../platform/logger';
import { withDatabase } from '../../platform/stored-pin';
import { findNamespaceOwner, markNamespace } from '../../temporal/namespace-owner';
import { hasNamespace } from '../../temporal/search-attributes';
import { awaitServers } from './await-servers';
import { describeForeignClient, findForeignConsumers, findForeignWorkers } from './foreign-clients';
import { serversOf } from './installation-pin';
import { createKafkaClient } from './kafka-settings';
import { withTemporal } from './temporal-client';
import { temporalServer } from './temporal-server';

/** The brokers may still be starting. */
const KAFKA_WAIT = { server: 'Kafka', isAway: isKafkaAway, timeoutMs: 30_000 };

/** @throws {Error} that names all that another installation has, with the settings that separate them */
export async function refuseOtherOwners(config: Config, ownerUrl: string, logger: Logger): Promise<void> {
  const isNewNamespace = !(await hasNamespace(temporalServer(config)));
  const shared = await withDatabase(ownerUrl, async (pool) => {
    const own = await findInstallation(pool, config.KAFKA_TOPIC_PREFIX);
    const search = { config, pool, isNew: own === undefined };
    const inKafka = await withKafka(config, logger, async (admin) => [
      ...(await listTopicOwners(admin, serversOf(config).topicPrefixes))
        .filter(({ installationId }) => installationId !== own?.id)
        .map(({ prefix }) => `another installation has the topics with the prefix "${prefix}"`),
      ...(await findForeignConsumers(admin, search)).map(describeForeignClient),
    ]);
    if (isNewNamespace) return [...new Set(inKafka)];
    const inTemporal = await withTemporal({ ...config, databaseUrl: ownerUrl }, logger, async (client) => {
      const owner = await findNamespaceOwner(client, config.TEMPORAL_SCHEDULE_PREFIX);
      const others = owner === undefined || owner.id === own?.id ? [] : [owner.database];
      return [
        ...others.map(
          (name) => `another installation (${name}) has the namespace ${config.TEMPORAL_NAMESPACE}`,
        ),
        ...(await findForeignWorkers(client, search)).map(describeForeignClient),
      ];
    });
    return [...new Set([...inKafka, ...inTemporal])];
  });
  if (shared.length === 0) return;
  throw new Error(
    `${shared.join('; ')}. Each installation needs its own KAFKA_TOPIC_PREFIX and TEMPORAL_NAMESPACE: see docs/staging.md#a-second-installation. ` +
      'If the other one is gone for good, run "tekil bootstrap --take-over"',
  );
}

/** Stores in Kafka and Temporal that these topics and this namespace are this installation's. */
export async function markServers(config: Config, ownerUrl: string, logger: Logger): Promise<void> {
  const own = await withDatabase(ownerUrl, (pool) => findInstallation(pool, config.KAFKA_TOPIC_PREFIX));
  if (own === undefined) throw new Error('the database has no schema');
  const { topicPrefixes } = serversOf(config);
  await withKafka(config, logger, (admin) =>
    markTopics(admin, topicPrefixes, own.id, config.KAFKA_REPLICATION_FACTOR),
  ).catch((err: unknown) => {
    // Somebody else may create the topics of a cluster, and orders don't need the marker.
    logger.warn({ err }, "the topics could not be marked as this installation's");
  });
  await withTemporal({ ...config, databaseUrl: ownerUrl }, logger, (client) =>
    markNamespace(client, config.TEMPORAL_SCHEDULE_PREFIX, own),
  );
}

function withKafka<T>(config: Config, logger: Logger, work: (admin: Admin) => Promise<T>): Promise<T> {
  const kafka = createKafkaClient(config, logger, 'tekil-bootstrap');
  return awaitServers(() => withAdmin(kafka, work, { retry: { retries: 2 } }), logger, KAFKA_WAIT);
}
