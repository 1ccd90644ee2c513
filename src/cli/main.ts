#!/usr/bin/env node
import { findRunningSystem } from '../dev/running-system';
import { tekilProgram } from './program';

/** Without settings of its own, a command uses the local system. */
function useLocalSystem(): void {
  const local = findRunningSystem();
  const isConfigured = ['DATABASE_URL', 'TEMPORAL_ADDRESS', 'KAFKA_BROKERS'].some(
    (name) => name in process.env,
  );
  if (local === undefined || isConfigured) return;
  process.env['DATABASE_URL'] = local.databaseUrl;
  process.env['TEMPORAL_ADDRESS'] = local.temporalAddress;
  process.env['KAFKA_BROKERS'] = local.kafkaBrokers;
  process.env['QUOTE_GATE_URL'] ??= local.gateUrl;
  for (const [name, value] of Object.entries(local.venueSettings ?? {})) process.env[name] ??= value;
}

async function main(): Promise<void> {
  // A start has servers of its own, and a production process must never join a local system by accident.
  if (!['start', 'run'].includes(process.argv[2] ?? '')) useLocalSystem();
  await tekilProgram().parseAsync();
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
