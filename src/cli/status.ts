import { Option, type Command } from 'commander';
import { z } from 'zod';
import { loadConfig } from '../config/config';
import { assert } from '../domain/assert';
import { checkAgainIfBusy } from '../platform/busy-process';
import { pollUntil } from '../platform/repeat';
import type { StatusLine } from '../services/shared/safeguards';
import { readStatus } from '../services/shared/status';
import { cellsIn, jsonOption, printRows, tableOption, type OutputOptions } from './output';
import { parseField, printNotes } from './shared';

/** A daily backup, and another day until the recovery has run. */
const BACKUP_AGE_HOURS = 48;
const HOUR_MS = 3_600_000;
/** A third of the usual time limit of a check. */
const MAX_BUSY_MS = 1_000;
const BUSY_NOTE = 'this machine is overloaded, so a check may have timed out although its server works';
const hours = z
  .string()
  .regex(/^[1-9]\d{0,4}$/, 'must be a whole number of hours from 1 to 99999')
  .transform(Number);

const seconds = z
  .string()
  .regex(/^\d{1,5}$/, 'must be a whole number of seconds from 0 to 99999')
  .transform(Number);
const WAIT_PAUSE_MS = 2_000;

interface StatusOptions extends OutputOptions {
  readonly backupAgeHours: number;
  readonly wait: number;
}

/** `tekil status` */
export function registerStatus(program: Command): void {
  program
    .command('status')
    .addOption(
      new Option('--backup-age-hours <hours>', 'age of the oldest backup that you would restore')
        .argParser(parseField(hours))
        .default(BACKUP_AGE_HOURS),
    )
    .addOption(
      new Option('--wait <seconds>', 'check again until it is safe to trade, for up to this time')
        .argParser(parseField(seconds))
        .default(0),
    )
    .addOption(tableOption())
    .addOption(jsonOption())
    .action(async ({ backupAgeHours, wait, json, table }: StatusOptions) => {
      const config = loadConfig();
      const read = (patience: number) => readStatus(config, backupAgeHours * HOUR_MS, patience);
      const check = () => checkAgainIfBusy(read, hasTimedOut, MAX_BUSY_MS);
      const { result: lines, isDoubtful } = await checkUntilSafe(check, wait * 1_000);
      const width = Math.max(...lines.map(({ name }) => name.length));
      const text = lines.map(
        ({ state, name, detail }) => `${state.padEnd(7)}  ${name.padEnd(width)}  ${detail}`,
      );
      await printRows({ json, table }, lines, () => text, cellsIn(['state', 'name', 'detail']));
      if (isDoubtful) printNotes([BUSY_NOTE]);
      // Connections to a silent server would keep the process alive.
      process.stdout.write('', () => process.exit(exitCodeOf(lines)));
    });
}

/** Returns the last result, which isn't safe if the time is over. */
async function checkUntilSafe<T extends { readonly result: readonly StatusLine[] }>(
  check: () => Promise<T>,
  timeoutMs: number,
): Promise<T> {
  let last: T | undefined;
  const isSafe = async (): Promise<true | undefined> => {
    last = await check();
    return exitCodeOf(last.result) === 0 || undefined;
  };
  await pollUntil(isSafe, { timeoutMs, intervalMs: WAIT_PAUSE_MS });
  assert(last !== undefined, 'there is at least one attempt');
  return last;
}

/** Each client has its own words for that. */
function hasTimedOut(lines: readonly StatusLine[]): boolean {
  return lines.some(({ state, detail }) => state === 'FAILED' && /answer|time(d )?out/i.test(detail));
}

function exitCodeOf(lines: readonly StatusLine[]): number {
  if (lines.some(({ state }) => state === 'FAILED')) return 1;
  return lines.some(({ state }) => state === 'UNSAFE') ? 2 : 0;
}
