import { keepAdmin } from '../../kafka/connections';
import { startSampler, type Sample } from '../../platform/sampler';
import {
  describeForeignClient,
  findForeignConsumers,
  findForeignWorkers,
  type ForeignClient,
} from '../shared/foreign-clients';
import { createKafkaClient } from '../shared/kafka-settings';
import type { TaskParts, TemporalParts } from './task';

/** Measures and logs the clients of other installations. */
export function startForeignSampling(own: TemporalParts): void {
  const { lifecycle, config, temporal, logger } = own;
  const parts = { ...own, pool: own.mainPool };
  const kafka = keepAdmin(createKafkaClient(config, logger, 'tekil-checks'), { retry: { retries: 0 } });
  lifecycle.started('connection for foreign clients', kafka.close);
  const samples = [
    sampleOf('foreign_consumers', () => kafka.use((admin) => findForeignConsumers(admin, parts)), parts),
    sampleOf('foreign_workers', () => findForeignWorkers(temporal.client, parts), parts),
  ];
  startSampler(own, samples, config.SAMPLE_INTERVAL_MS);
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
