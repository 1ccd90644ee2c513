/** Guards the commands whose test orders go to a venue past the checks of orders. */
import type { KafkaConfig, StandaloneConfig } from '../../config/config';
import { findInstallation } from '../../db/installation';
import { hasMigrationsTable } from '../../db/migrations';
import { findHaltOf, type TestOrders } from '../../db/trading/test-order-halts';
import { withAdmin } from '../../kafka/connections';
import { listTopicOwners } from '../../kafka/topic-owners';
import { venuePrefix } from '../../kafka/topics';
import { silentLogger } from '../../platform/logger';
import { findPin, withDatabase } from '../../platform/stored-pin';
import { createKafkaClient } from './kafka-settings';

/** @throws {Error} if DATABASE_URL leads to an installation that would refuse these orders by its state */
export async function refuseHalted(
  { DATABASE_URL: url }: StandaloneConfig,
  orders: TestOrders,
): Promise<void> {
  if (url === undefined) return;
  const halt = await withDatabase(url, async (pool) =>
    (await hasMigrationsTable(pool)) ? findHaltOf(pool, orders) : undefined,
  );
  if (halt === undefined) return;
  const reason = halt.reason === null ? '' : ` (${halt.reason})`;
  throw new Error(
    `trading is ${halt.state}${reason}, and this check trades; see "tekil trading show" and "tekil venues show"`,
  );
}

/**
 * Refuses test orders to an installation that `tekil bootstrap` has set up, unless they are meant and its database can show a halt.
 * @throws {Error}
 */
export async function refuseRealTrades(config: KafkaConfig, venue: string, isMeant: boolean): Promise<void> {
  const { DATABASE_URL: url, KAFKA_TOPIC_PREFIX: prefix } = config;
  const [pin, own] =
    url === undefined
      ? []
      : await withDatabase(
          url,
          async (pool) => [await findPin(pool), await findInstallation(pool, prefix)] as const,
        );
  if (pin !== undefined && !isMeant)
    throw new Error(
      'the installation is pinned, so its venue may be a real one, and this check trades; add --trade-for-real if you mean that',
    );
  const kafka = createKafkaClient(config, silentLogger(), 'tekil-adapter-check');
  const owners = await withAdmin(kafka, (admin) => listTopicOwners(admin, [venuePrefix(prefix, venue)]));
  if (owners.some(({ installationId }) => installationId !== own?.id))
    throw new Error(
      `the topics with the prefix "${venuePrefix(prefix, venue)}" belong to an installation that DATABASE_URL and KAFKA_TOPIC_PREFIX don't name, ` +
        'so its halt would not stop this check. Give the settings of its processes, and name a further venue with --venue',
    );
}
