import type { Config } from '../config/config';
import { silentLogger } from '../platform/logger';
import { listPinSchemas, storePin, waivePin, withDatabase } from '../platform/stored-pin';
import { bootstrap } from '../services/shared/bootstrap';

/**
 * Bootstraps the system of `npm start`. The ports of its servers can change, so it sets no pin.
 * @param ownsServers false if the user runs one of the servers. A pin that the database has then stays, and counts
 */
export async function bootstrapUnpinned(config: Config, ownsServers: boolean): Promise<void> {
  if (ownsServers) {
    await withDatabase(config.DATABASE_URL, async (pool) => {
      for (const schema of await listPinSchemas(pool, 'update')) await storePin(pool, schema, undefined);
    });
  }
  await bootstrap(config, silentLogger(), { isTrial: true, takeOver: ownsServers });
  await withDatabase(config.DATABASE_URL, waivePin);
}
