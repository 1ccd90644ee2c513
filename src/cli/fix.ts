import type { Command } from 'commander';
import { loadStandaloneConfig } from '../config/config';
import type { FixSessionBody } from '../contracts/system-state';
import { provideFixEngine } from '../dev/programs/fix-engine';
import { findRunningSystem } from '../dev/running-system';
import { topicNames } from '../kafka/topics';
import { withDatabase } from '../platform/stored-pin';
import { NoFixAdapterError, readFixSession } from '../services/shared/fix-sessions';
import { findAdminUrl } from '../venues/kit/readiness';
import { jsonOption, printOne, type OutputOptions } from './output';

async function findAdapter(): Promise<string> {
  const config = loadStandaloneConfig();
  const given = findRunningSystem()?.services['fix-adapter']?.adminUrl ?? config.FIX_ADAPTER_URLS[0];
  if (given !== undefined) return given;
  const databaseUrl = config.VENUE_DATABASE_URL ?? config.DATABASE_URL;
  if (databaseUrl === undefined)
    throw new Error(
      'name the fix-adapter with --admin or FIX_ADAPTER_URLS, or set VENUE_DATABASE_URL to find it by its journal',
    );
  const { venueCommands } = topicNames(config.KAFKA_TOPIC_PREFIX);
  const reported = await withDatabase(databaseUrl, (journals) => findAdminUrl(journals, venueCommands));
  if (reported === undefined) throw new Error(`no fix-adapter is running for the topic ${venueCommands}`);
  return reported;
}

/** What `tekil fix status` prints. Values that the adapter doesn't know yet are left out. */
function rowsOf(session: FixSessionBody): readonly (readonly [text: string, value: string | number])[] {
  const { state } = session;
  const rows = {
    line: state === 'up' ? 'up' : 'down',
    'sequence numbers': state === 'numbers_lost' ? 'lost, see docs/fix.md' : 'agree',
    'next number to receive': session.nextNumberToReceive,
    'next number to send': session.nextNumberToSend,
    'logons since the start': session.logons,
    'last message': session.lastMessageAt,
    'executions waiting for Kafka': session.executionsWaiting,
    'reports set aside': session.reportsSetAside,
  };
  return Object.entries(rows).flatMap(([text, value]) => (value === null ? [] : [[text, value] as const]));
}

/** `tekil fix` */
export function registerFix(program: Command): void {
  const fix = program.command('fix');
  fix
    .command('install')
    .description(
      'download and build the FIX engine, which a process otherwise does at its start, and print its folder',
    )
    .addOption(jsonOption())
    .action(async (options: OutputOptions) => {
      const { folder } = await provideFixEngine({
        say: (text) => {
          console.error(text);
        },
      });
      printOne(options, { folder }, () => folder);
    });
  fix
    .command('status')
    .description(
      'print the FIX session state, its sequence numbers and the backlog for Kafka; exits with 1 if the line is down',
    )
    .option(
      '--admin <url>',
      'admin server of fix-adapter; default: the first of FIX_ADAPTER_URLS, or the one that the adapter has stored in its journal',
    )
    .addOption(jsonOption())
    .action(async ({ admin, json }: OutputOptions & { readonly admin?: string }) => {
      const session = await readSession(admin ?? (await findAdapter()));
      const lines = rowsOf(session).map(([text, value]) => `${text.padEnd(30)}${value}`);
      printOne({ json }, session, () => lines.join('\n'));
      if (session.state !== 'up') process.exitCode = 1;
    });
}

async function readSession(url: string): Promise<FixSessionBody> {
  try {
    return await readFixSession(url);
  } catch (error) {
    if (error instanceof NoFixAdapterError) throw error;
    const remedy = 'run this on its machine, or name another address with --admin';
    throw new Error(`fix-adapter does not answer at ${url}; ${remedy}`, { cause: error });
  }
}
