import { Option, type Command } from 'commander';
import { migrate } from '../db/migrations';
import { DEDUP_LAYOUTS, type DedupLayout } from '../db/retention/dedup-layout';
import { createLogger } from '../platform/logger';
import { jsonOption, printOne, type ReadOptions } from './output';
import { databaseUrlOption } from './shared';

interface MigrateCommandOptions extends ReadOptions {
  readonly dedupLayout?: DedupLayout;
}

/** `tekil migrate` */
export function registerMigrate(program: Command): void {
  program
    .command('migrate')
    .addOption(dedupLayoutOption())
    .addOption(databaseUrlOption())
    .addOption(jsonOption())
    .action(async ({ databaseUrl, dedupLayout, json }: MigrateCommandOptions) => {
      const logger = createLogger('migrate', 'info');
      const applied = await migrate({ connectionString: databaseUrl, dedupLayout }, logger);
      printOne({ json }, { migrated: applied }, () =>
        applied.length === 0 ? 'nothing to migrate' : `migrated: ${applied.join(', ')}`,
      );
    });
}

export function dedupLayoutOption(): Option {
  return new Option(
    '--dedup-layout <layout>',
    'dedup rows in one table or in daily partitions; new databases only (default: plain)',
  ).choices(DEDUP_LAYOUTS);
}
