#!/usr/bin/env node
import type { Command } from 'commander';
import { findRunningSystem, useLocalSystem } from '../dev/running-system';
import { emptyProgram } from './empty-program';
import { registerTrading } from './trading';

async function main(): Promise<void> {
  // A start has servers of its own, and a production process must never join a local system by accident.
  const local = ['start', 'run'].includes(process.argv[2] ?? '') ? undefined : findRunningSystem();
  if (local !== undefined) useLocalSystem(local, process.env, process.argv.slice(2));
  await (await loadProgram(process.argv[2])).parseAsync();
}

/** The kill switch doesn't wait for the libraries of the other commands, which take twice as long to load as its own. */
async function loadProgram(group: string | undefined): Promise<Command> {
  if (group !== 'trading') return (await import('./program.js')).tekilProgram();
  const program = emptyProgram();
  registerTrading(program);
  return program;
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
