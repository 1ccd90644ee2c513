import type { Command } from 'commander';
import { loadConfig } from '../config/config';
import { hasMigrationsTable } from '../db/migrations';
import { noteAllWithoutTerms } from '../db/plans/default-plan';
import type { DedupLayout } from '../db/retention/dedup-layout';
import { createLogger } from '../platform/logger';
import { withDatabase } from '../platform/stored-pin';
import { bootstrap } from '../services/shared/bootstrap';
import { noteForeignClients } from '../services/shared/foreign-clients';
import { dedupLayoutOption } from './migrate';
import { jsonOption, printOne, type OutputOptions } from './output';
import { printNotes, withPool } from './shared';

/** `tekil bootstrap` */
export function registerBootstrap(program: Command): void {
  program
    .command('bootstrap')
    .addOption(dedupLayoutOption())
    .addOption(jsonOption())
    .action(async ({ dedupLayout, json }: OutputOptions & { readonly dedupLayout?: DedupLayout }) => {
      const config = loadConfig();
      const logger = createLogger('bootstrap', config.LOG_LEVEL);
      const isNew = !(await withDatabase(config.DATABASE_URL, hasMigrationsTable));
      await bootstrap(config, logger, { dedupLayout });
      await withPool('bootstrap', config.DATABASE_URL, async (pool) => {
        printNotes(await noteAllWithoutTerms(pool));
        printNotes(await noteForeignClients({ config, pool, isNew }, logger));
      });
      printOne({ json }, { ready: true }, () => 'the database, Temporal and Kafka are ready');
    });
}
