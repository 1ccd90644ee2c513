import { InvalidArgumentError, Option, type Command } from 'commander';
import { loadConfig, loadSettings, type Config } from '../config/config';
import { noteAllWithoutTerms } from '../db/plans/default-plan';
import type { DedupLayout } from '../db/retention/dedup-layout';
import { createLogger } from '../platform/logger';
import { bootstrap } from '../services/shared/bootstrap';
import { schemaOf } from '../venues/kit/open-journal';
import { dedupLayoutOption } from './migrate';
import { jsonOption, printOne, type OutputOptions } from './output';
import { printNotes, withPool } from './shared';

interface Options extends OutputOptions {
  readonly dedupLayout?: DedupLayout;
  readonly journal?: readonly string[];
  readonly takeOver?: boolean;
}

/** `tekil bootstrap` */
export function registerBootstrap(program: Command): void {
  program
    .command('bootstrap')
    .addOption(dedupLayoutOption())
    .addOption(journalOption())
    .option('--take-over', 'take the topics and the namespace of another installation that is gone for good')
    .addOption(jsonOption())
    .action(async ({ dedupLayout, journal, takeOver, json }: Options) => {
      const config = { ...loadConfig(), ...loadSettings('DATABASE_OWNER_URL') };
      const ownerUrl = config.DATABASE_OWNER_URL ?? config.DATABASE_URL;
      if (journal !== undefined && config.VENUE_DATABASE_URL === undefined)
        throw new Error("--journal needs the adapter's user in VENUE_DATABASE_URL");
      const journals = (journal ?? builtInGroups(config)).map(schemaOf);
      const logger = createLogger('bootstrap', config.LOG_LEVEL);
      await bootstrap(config, logger, { dedupLayout, journals, takeOver, onNotes: printNotes });
      await withPool('bootstrap', ownerUrl, async (pool) => {
        printNotes(await noteAllWithoutTerms(pool));
      });
      printOne({ json }, { ready: true }, () => 'the database, Temporal and Kafka are ready');
    });
}

function journalOption(): Option {
  return new Option(
    '--journal <group-id>',
    "adapter whose journal the user of VENUE_DATABASE_URL keeps; repeatable (default: Tekil's own adapters)",
  ).argParser((groupId: string, earlier: readonly string[] | undefined) => {
    if (/^(?!(public|information_schema)$|pg_)\w{1,63}$/.test(schemaOf(groupId)))
      return [...(earlier ?? []), groupId];
    throw new InvalidArgumentError(
      "It must be the adapter's groupId, such as acme-adapter, with 1 to 63 characters.",
    );
  });
}

/** The settings don't say which adapter will run, and an empty schema costs nothing. */
function builtInGroups({ FIX_GROUP_ID, VENUE_GROUP_ID, KAFKA_TOPIC_PREFIX }: Config): string[] {
  return [FIX_GROUP_ID, VENUE_GROUP_ID, `${KAFKA_TOPIC_PREFIX}alpaca-adapter`];
}
