import type { Command } from 'commander';
import { loadSettings } from '../config/config';
import type { FixSessionBody } from '../contracts/system-state';
import { provideFixEngine } from '../dev/programs/fix-engine';
import { findRunningSystem } from '../dev/running-system';
import { NoFixAdapterError, readFixSession } from '../services/shared/fix-sessions';
import { jsonOption, printOne, type OutputOptions } from './output';

/** The ADMIN_PORT of Compose and Kubernetes. */
const USUAL_PORT = 9464;

function defaultAdminUrl(): string {
  const local = findRunningSystem()?.services['fix-adapter']?.adminUrl;
  const { FIX_ADAPTER_URLS: urls, ADMIN_PORT: port } = loadSettings('FIX_ADAPTER_URLS', 'ADMIN_PORT');
  return local ?? urls[0] ?? `http://127.0.0.1:${port === 0 ? USUAL_PORT : port}`;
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
      'admin server of fix-adapter; default: that of the local system, or the first of FIX_ADAPTER_URLS',
    )
    .addOption(jsonOption())
    .action(async ({ admin, json }: OutputOptions & { readonly admin?: string }) => {
      const session = await readSession(admin ?? defaultAdminUrl());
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
    const remedy = `--admin names another address. Without an ADMIN_PORT, the adapter takes a random port, and "tekil status" says if it is ready`;
    throw new Error(`fix-adapter does not answer at ${url}; ${remedy}`, { cause: error });
  }
}
