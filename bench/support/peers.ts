import { join } from 'node:path';
import { freePort } from '../../src/dev/ports';
import { run } from '../../src/dev/programs/commands';
import { DOWNLOAD_TIMEOUT_MS } from '../../src/dev/programs/downloads';
import { packageRoot } from '../../src/platform/package-root';
import { CREATE_PEER_TABLES } from '../peers/store-order';
import { postOrder, type OrderBody } from './order-requests';
import { startHelper, type Defer } from './processes';
import type { Processes } from './processor-time';
import type { Servers } from './rig';

/** Other engines that do the same job on the same servers: they store an order and its answer once. */
export const PEERS = {
  temporal: { name: "Temporal's usual pattern", file: 'temporal.ts', path: '/orders' },
  dbos: { name: 'DBOS', file: 'dbos.mjs', path: '/orders' },
  restate: { name: 'Restate', file: 'restate.mjs', path: '/orders/submit' },
  express: { name: 'Express and PostgreSQL, no engine', file: 'express.ts', path: '/orders' },
} as const;

export async function installPeers(): Promise<void> {
  console.error('installing DBOS and Restate');
  await run('npm', ['ci'], { cwd: join(packageRoot(), 'bench', 'peers'), timeoutMs: DOWNLOAD_TIMEOUT_MS });
}

export async function startPeer(
  defer: Defer,
  servers: Servers,
  { file, path }: (typeof PEERS)[keyof typeof PEERS],
): Promise<{ readonly processes: Processes; readonly submit: (order: OrderBody) => Promise<void> }> {
  await servers.pool.query(CREATE_PEER_TABLES);
  const port = await freePort();
  const { pid, stop } = await startHelper(`peers/${file}`, [
    servers.databaseUrl,
    String(port),
    servers.temporalAddress,
  ]);
  defer(stop);
  return {
    processes: { ...servers.processes, 'the other program': pid },
    submit: (order) => postOrder(`http://127.0.0.1:${port}${path}`, '', order),
  };
}
