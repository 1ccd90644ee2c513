import { Client } from '@temporalio/client';
import type { DataConverter } from '@temporalio/common';
import { NativeConnection } from '@temporalio/worker';
import type { Logger } from '../platform/logger';
import {
  dataConverterOf,
  KEEP_ALIVE,
  retryConnecting,
  serverOptions,
  type TemporalClient,
  type TemporalServer,
} from './connection';

export interface TemporalWorkerConnection extends TemporalClient {
  readonly connection: NativeConnection;
  /** Workers need it, too. */
  readonly dataConverter: DataConverter;
}

/**
 * Connects a process with a worker. Worker and client share one connection, which eager workflow start requires. Messages
 * aren't compressed: they are small, and compressing them would take more time than sending them.
 */
export async function connectWorker(
  target: TemporalServer,
  logger: Logger,
): Promise<TemporalWorkerConnection> {
  const connection = await retryConnecting(target, logger, () =>
    NativeConnection.connect({
      ...serverOptions(target),
      grpcCompression: { codec: 'none' },
      keepAlive: { interval: KEEP_ALIVE.intervalMs, timeout: KEEP_ALIVE.timeoutMs },
    }),
  );
  const dataConverter = dataConverterOf(target);
  return {
    connection,
    dataConverter,
    client: new Client({ connection, namespace: target.namespace, dataConverter }),
    close: () => connection.close(),
  };
}
