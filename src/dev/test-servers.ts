import { createHash } from 'node:crypto';
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { packageRoot } from '../platform/package-root';
import { claimDataDirectory, isClaimed, stopLeftovers } from './data-directory';
import { startServers, type ServerAddresses, type Servers } from './servers';

/** Lower than in production, so that a test can fill a run in seconds. */
const MAX_SIGNALS_PER_RUN = 1_000;

/**
 * Starts the three servers with empty data for one test run. First stops the servers and removes the data of earlier
 * test runs in this checkout that were killed.
 */
export async function startTestServers(
  external: Partial<ServerAddresses>,
  maxConnections?: number,
): Promise<Servers> {
  const checkout = createHash('sha256').update(packageRoot()).digest('hex').slice(0, 8);
  const prefix = `tekil-test-${checkout}-`;
  await removeLeftovers(prefix);
  const dataDir = mkdtempSync(join(tmpdir(), prefix));
  await claimDataDirectory(dataDir);
  try {
    const servers = await startServers({
      dataDir,
      durable: false,
      ui: false,
      external,
      maxConnections,
      maxSignalsPerRun: MAX_SIGNALS_PER_RUN,
    });
    const stop = async (): Promise<void> => {
      await servers.stop();
      remove(dataDir);
    };
    return { ...servers, stop };
  } catch (error) {
    remove(dataDir);
    throw error;
  }
}

async function removeLeftovers(prefix: string): Promise<void> {
  for (const name of readdirSync(tmpdir()).filter((entry) => entry.startsWith(prefix))) {
    const dataDir = join(tmpdir(), name);
    // Another test run may be using it right now.
    if (isClaimed(dataDir)) continue;
    await stopLeftovers(dataDir);
    remove(dataDir);
  }
}

function remove(dataDir: string): void {
  rmSync(dataDir, { recursive: true, force: true });
}
