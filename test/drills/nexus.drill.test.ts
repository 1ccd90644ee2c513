import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startPostgres } from '../../src/dev/postgres';
import { testNexus } from '../orders/nexus-cases';
import { startSubmissionSystem } from '../orders/submission-system';
import { prepareTemporalOnPostgres } from '../temporal/temporal-on-postgres';

/** The same cases on the server that production uses, with the settings of `deploy/temporal`. */
testNexus(async () => {
  const dataDir = mkdtempSync(join(tmpdir(), 'tekil-nexus-'));
  const postgres = await startPostgres({ dataDir, durable: false });
  const temporal = await (await prepareTemporalOnPostgres(postgres.url, dataDir))();
  process.env['TEMPORAL_ADDRESS'] = temporal.address;
  const stop = async (): Promise<void> => {
    await temporal.stop();
    await postgres.stop();
    rmSync(dataDir, { recursive: true });
  };
  return startSubmissionSystem({}, { stop });
});
