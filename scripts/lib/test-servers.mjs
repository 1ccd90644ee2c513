import { createRequire } from 'node:module';
import { ROOT } from './checkout.mjs';
import { outlivingSignals, wasInterrupted } from './run.mjs';

const VARIABLES = ['DATABASE_URL', 'TEMPORAL_ADDRESS', 'KAFKA_BROKERS'];

/** Returns the addresses of the servers that are set in the environment. */
export function externalServers() {
  return Object.fromEntries(
    VARIABLES.map((name) => [name, process.env[name] ?? '']).filter(([, address]) => address !== ''),
  );
}

/** Returns true if no server has to be started. */
export function allServersAreExternal() {
  return Object.keys(externalServers()).length === VARIABLES.length;
}

/**
 * Runs `work` with the three servers, and stops those that it started. Requires a build.
 * @template T
 * @param {(addresses: Record<string, string>) => Promise<T>} work
 * @param {number} [maxConnections] of PostgreSQL
 * @returns {Promise<T>}
 */
export async function withTestServers(work, maxConnections) {
  const external = externalServers();
  if (allServersAreExternal()) return work(external);
  const require = createRequire(import.meta.url);
  const { startTestServers } = require(`${ROOT}/dist/src/dev/test-servers.js`);
  return outlivingSignals(async () => {
    const servers = await startTestServers(external, maxConnections);
    try {
      if (wasInterrupted()) throw new Error('interrupted');
      return await work(servers.addresses);
    } finally {
      await servers.stop();
    }
  });
}
