import type { Client } from '@temporalio/client';
import type { Config, TemporalConfig } from '../../config/config';
import type { Logger } from '../../platform/logger';
import { callTemporal, connectClient } from '../../temporal/connection';
import { requireWrites } from '../../temporal/write-failures';
import { guardCommand } from './installation-pin';
import { temporalServer } from './temporal-server';

/** A command gives up sooner than a process, because somebody waits for it. */
const CONNECT_TIMEOUT_MS = 60_000;

/**
 * Runs `work` with a Temporal client and closes it afterwards.
 * @param settings with `databaseUrl` if `work` uses a database, see `guardCommand`
 */
export async function withTemporal<T>(
  settings: TemporalConfig & { readonly databaseUrl?: string },
  logger: Logger,
  work: (client: Client) => Promise<T>,
): Promise<T> {
  await guardCommand(settings, settings.databaseUrl);
  const temporal = await connectClient(temporalServer(settings), logger, { timeoutMs: CONNECT_TIMEOUT_MS });
  try {
    return await work(temporal.client);
  } finally {
    await temporal.close();
  }
}

/** A check that fails while Temporal doesn't answer or lacks the namespace. */
export function temporalCheck(client: Client, config: Config): () => Promise<void> {
  const describe = () => client.workflowService.describeNamespace({ namespace: config.TEMPORAL_NAMESPACE });
  return async () => {
    await callTemporal(client, config.TEMPORAL_RPC_TIMEOUT_MS, 'a health check', describe);
  };
}

/**
 * Like `temporalCheck`, and it also fails while this process's starts and signals do. It is only for the metrics: a process that
 * got no more work because of it would have no start with which to pass again.
 */
export function temporalWorkCheck(client: Client, config: Config): () => Promise<void> {
  const check = temporalCheck(client, config);
  return async () => {
    requireWrites(client);
    await check();
  };
}
