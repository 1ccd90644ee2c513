import type { Client } from '@temporalio/client';
import type { Config } from '../../config/config';
import type { Pool } from '../../db/pool';
import { keepAdmin } from '../../kafka/connections';
import type { Lifecycle } from '../../platform/lifecycle';
import { startSampler, type Sample } from '../../platform/sampler';
import {
  describeForeignClient,
  findForeignConsumers,
  findForeignWorkers,
  type ForeignClient,
} from '../shared/foreign-clients';
import { createKafkaClient } from '../shared/kafka-settings';
import type { TaskParts } from './task';

/** Measures and logs the clients of other installations. */
export function startForeignSampling(
  lifecycle: Lifecycle,
  parts: TaskParts & { readonly config: Config; readonly pool: Pool; readonly temporal: Client },
): void {
  const { config, temporal, metrics, logger } = parts;
  const kafka = keepAdmin(createKafkaClient(config, logger, 'tekil-checks'), { retry: { retries: 0 } });
  lifecycle.started('connection for foreign clients', kafka.close);
  const samples = [
    sampleOf('foreign_consumers', () => kafka.use((admin) => findForeignConsumers(admin, parts)), parts),
    sampleOf('foreign_workers', () => findForeignWorkers(temporal, parts), parts),
  ];
  const sampler = startSampler(samples, config.SAMPLE_INTERVAL_MS, metrics, logger);
  lifecycle.started('sampler of foreign clients', () => sampler.stop());
}

function sampleOf(
  name: string,
  find: () => Promise<ForeignClient[]>,
  { metrics, logger }: TaskParts,
): Sample {
  let shown: readonly ForeignClient[] = [];
  const forget = (): void => {
    for (const client of shown) metrics.foreignClients.remove(client);
  };
  const take = async (): Promise<void> => {
    const found = await find();
    forget();
    shown = found;
    for (const client of found) metrics.foreignClients.inc(client);
    for (const line of new Set(found.map(describeForeignClient))) logger.warn(line);
  };
  return { name, take, forget };
}
