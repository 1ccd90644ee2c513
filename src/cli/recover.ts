import type { Command } from 'commander';
import { loadConfig } from '../config/config';
import { createLogger } from '../platform/logger';
import { connectRecovery } from '../services/shared/connect-recovery';
import { recover } from '../recovery/recovery';
import { printable } from './shared';

/** `tekil recover` */
export function registerRecover(program: Command): void {
  program
    .command('recover')
    .description(
      'make the stores agree again after one of them was restored or has lost its data; docs/backup.md',
    )
    .option('--dry-run', 'only say what would be done')
    .action(async ({ dryRun = false }: { readonly dryRun?: boolean }) => {
      const config = loadConfig();
      const say = (line: string): void => {
        console.log(printable(line));
      };
      const left = await connectRecovery(config, createLogger('recover', 'warn'), say, dryRun, (parts) =>
        recover(parts, dryRun),
      );
      for (const line of left) say(`- ${line}`);
      if (dryRun) say('nothing was changed');
      else
        say(
          left.length === 0
            ? 'done; new orders are taken again'
            : 'done, except for the lines above; new orders are taken again',
        );
    });
}
