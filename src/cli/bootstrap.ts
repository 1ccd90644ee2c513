import type { Command } from 'commander';
import { loadConfig } from '../config/config';
import { noteMissingDefault } from '../db/plans/default-plan';
import type { DedupLayout } from '../db/retention/dedup-layout';
import { createLogger } from '../platform/logger';
import { bootstrap } from '../services/shared/bootstrap';
import { dedupLayoutOption } from './migrate';
import { jsonOption, printOne, type OutputOptions } from './output';
import { printNotes, withPool } from './shared';

/** `tekil bootstrap` */
export function registerBootstrap(program: Command): void {
  program
    .command('bootstrap')
    .description('migrate the database and create the search attributes, topics and schedules')
    .addOption(dedupLayoutOption())
    .addOption(jsonOption())
    .action(async ({ dedupLayout, json }: OutputOptions & { readonly dedupLayout?: DedupLayout }) => {
      const config = loadConfig();
      await bootstrap(config, createLogger('bootstrap', config.LOG_LEVEL), dedupLayout);
      await withPool('bootstrap', config.DATABASE_URL, async (pool) => {
        printNotes(await noteMissingDefault(pool));
      });
      printOne({ json }, { ready: true }, () => 'the database, Temporal and Kafka are ready');
    });
}
