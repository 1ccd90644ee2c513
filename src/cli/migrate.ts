import { Option, type Command } from 'commander';
import { loadSettings } from '../config/config';
import { DEDUP_LAYOUTS, type DedupLayout } from '../db/retention/dedup-layout';
import { prepareDatabase } from '../db/roles/prepare-database';
import { createLogger } from '../platform/logger';
import { jsonOption, printOne, type OutputOptions } from './output';
import { databaseUrlOption, printNotes } from './shared';

interface MigrateCommandOptions extends OutputOptions {
  readonly databaseUrl?: string;
  readonly dedupLayout?: DedupLayout;
}

/** `tekil migrate` */
export function registerMigrate(program: Command): void {
  program
    .command('migrate')
    .addOption(dedupLayoutOption())
    .addOption(databaseUrlOption().makeOptionMandatory(false))
    .addOption(jsonOption())
    .action(async ({ databaseUrl, dedupLayout, json }: MigrateCommandOptions, command: Command) => {
      const logger = createLogger('migrate', 'info');
      const isNamed = command.getOptionValueSource('databaseUrl') === 'cli';
      const ownerUrl = isNamed ? undefined : loadSettings('DATABASE_OWNER_URL').DATABASE_OWNER_URL;
      const url = databaseUrl ?? ownerUrl;
      if (url === undefined)
        throw new Error('set DATABASE_OWNER_URL or DATABASE_URL, or give --database-url');
      const urls = { DATABASE_URL: url, DATABASE_OWNER_URL: ownerUrl };
      const applied = await prepareDatabase(urls, { dedupLayout, onNotes: printNotes }, logger);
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
