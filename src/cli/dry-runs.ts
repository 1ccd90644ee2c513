import { Option, type Command } from 'commander';
import { dryRun } from '../db/dry-run';
import { Once } from '../db/once';
import { printOne } from './output';
import { printNotes } from './shared';

/** `--dry-run`, for a command whose action is `keyed` or `withDryRun`. */
export function dryRunOption(): Option {
  return new Option(
    '--dry-run',
    'change nothing, and show the refusal or the notes, such as the accounts that it endangers',
  );
}

/** Calls an action with its arguments, its other options, and a `Once` without a key, which undoes the change in a dry run. */
export function withDryRun(action: (...given: never[]) => Promise<void>): (this: Command) => Promise<void> {
  return async function () {
    const {
      dryRun: isDry,
      idempotencyKey,
      ...options
    } = this.opts<{ dryRun?: true; idempotencyKey?: string; json?: true }>();
    const run = (once: Once) => action(...([...(this.processedArgs as unknown[]), options, once] as never[]));
    if (isDry === undefined) return run(new Once());
    const notes = await dryRun(run);
    printOne(options, { notes }, () => 'dry run: nothing was changed');
    printNotes(notes);
  };
}
