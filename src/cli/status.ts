import { Option, type Command } from 'commander';
import { z } from 'zod';
import { loadConfig } from '../config/config';
import { noteAllWithoutTerms } from '../db/plans/default-plan';
import { checkAgainIfBusy } from '../platform/busy-process';
import type { NamedResult } from '../platform/check-result';
import { noteMissingPin } from '../services/shared/installation-pin';
import { readStatus } from '../services/shared/status';
import { cellsIn, jsonOption, printRows, tableOption, type OutputOptions } from './output';
import { parseField, printNotes, withPool } from './shared';

/** A daily backup, and another day until the recovery has run. */
const BACKUP_AGE_HOURS = 48;
const HOUR_MS = 3_600_000;
/** A third of the time limit of a check. */
const MAX_BUSY_MS = 1_000;
const BUSY_NOTE = 'this machine is overloaded, so a check may have timed out although its server works';
const hours = z
  .string()
  .regex(/^[1-9]\d{0,4}$/, 'must be a whole number of hours from 1 to 99999')
  .transform(Number);

/** `tekil status` */
export function registerStatus(program: Command): void {
  program
    .command('status')
    .addOption(
      new Option('--backup-age-hours <hours>', 'age of the oldest backup that you would restore')
        .argParser(parseField(hours))
        .default(BACKUP_AGE_HOURS),
    )
    .addOption(tableOption())
    .addOption(jsonOption())
    .action(async ({ backupAgeHours, json, table }: OutputOptions & { readonly backupAgeHours: number }) => {
      const config = loadConfig();
      const { result: lines, isDoubtful } = await checkAgainIfBusy(
        () => readStatus(config, backupAgeHours * HOUR_MS),
        hasTimedOut,
        MAX_BUSY_MS,
      );
      const width = Math.max(...lines.map(({ name }) => name.length));
      const text = lines.map(
        ({ state, name, detail }) => `${state.padEnd(7)}  ${name.padEnd(width)}  ${detail}`,
      );
      await printRows({ json, table }, lines, () => text, cellsIn(['state', 'name', 'detail']));
      if (isDoubtful) printNotes([BUSY_NOTE]);
      if (lines.some(({ name, state }) => name === 'PostgreSQL' && state === 'ok')) {
        // A note never changes the exit code.
        await withPool('status', config.DATABASE_URL, async (pool) => {
          printNotes(await noteAllWithoutTerms(pool).catch(() => []));
          printNotes(await noteMissingPin(pool, config).catch(() => []));
        });
      }
      // Connections to a silent server would keep the process alive.
      process.stdout.write('', () => process.exit(exitCodeOf(lines)));
    });
}

/** Each client has its own words for that. */
function hasTimedOut(lines: readonly NamedResult[]): boolean {
  return lines.some(({ state, detail }) => state === 'FAILED' && /answer|time(d )?out/i.test(detail));
}

function exitCodeOf(lines: readonly NamedResult[]): number {
  if (lines.some(({ state }) => state === 'FAILED')) return 1;
  return lines.some(({ state }) => state === 'UNSAFE') ? 2 : 0;
}
