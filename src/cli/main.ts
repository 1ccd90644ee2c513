#!/usr/bin/env node
import { preferPasswordInUrl, resolveDatabaseUrls } from '../config/secrets';
import { findRunningSystem, useLocalSystem } from '../dev/running-system';
import { requireNodeVersion } from '../platform/version';
import { programFor } from './program';

/** The commands that may be run as the database's owner. */
const OWNER_COMMANDS = ['bootstrap', 'migrate', 'recover', 'installation', 'dedup'];

async function main(): Promise<void> {
  requireNodeVersion();
  if (OWNER_COMMANDS.includes(process.argv[2] ?? '')) preferPasswordInUrl(process.env);
  // Options such as --database-url read the variables themselves. A process doesn't, and its children shouldn't inherit a secret.
  if (process.argv[2] !== 'run') resolveDatabaseUrls(process.env);
  // A start has servers of its own, and a production process must never join a local system by accident.
  const local = ['start', 'run'].includes(process.argv[2] ?? '') ? undefined : findRunningSystem();
  if (local !== undefined) useLocalSystem(local, process.env, process.argv.slice(2));
  await programFor(process.argv.slice(2)).parseAsync();
}

/** An AggregateError, such as a refused connection to several addresses, has no message of its own. */
function messageOf(error: unknown): string {
  if (error instanceof AggregateError) return error.errors.map(messageOf).join('; ');
  return error instanceof Error ? error.message : String(error);
}

main().catch((error: unknown) => {
  console.error(`tekil: ${messageOf(error)}`);
  process.exitCode = 1;
});
