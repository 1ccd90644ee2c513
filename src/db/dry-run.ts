import { AsyncLocalStorage } from 'node:async_hooks';
import { Once, type Steps } from './once';
import type { Pool } from './pool';
import { inTransaction, withoutDeferring } from './transaction';

const running = new AsyncLocalStorage<true>();

/** For code that an action calls without its `Once`. */
export function isInDryRun(): boolean {
  return running.getStore() === true;
}

/** Rolls the transaction back, and skips all that would follow the change. */
class DryRunEnd extends Error {
  readonly notes: readonly string[];

  constructor(notes: readonly string[]) {
    super('the dry run has ended');
    this.notes = notes;
  }
}

/** Stores no receipt. `hasKey` is true so that it never counts as a retry. */
class DryRun extends Once {
  override readonly isDryRun = true;

  override get hasKey(): boolean {
    return true;
  }

  override part(): Once {
    return this;
  }

  override async runSteps<Prepared, Result>(
    pool: Pool,
    { prepare, change }: Steps<Prepared, Result>,
  ): Promise<Result> {
    const prepared = await prepare();
    return inTransaction(pool, async (connection) => {
      throw new DryRunEnd(notesOf(await withoutDeferring(connection, () => change(connection, prepared))));
    });
  }
}

/** A change returns its notes as a list, or in a member of that name. */
function notesOf(result: unknown): readonly string[] {
  return Array.isArray(result) ? (result as string[]) : ((result as { notes?: string[] }).notes ?? []);
}

/** Runs an action up to the commit of its change, and returns its notes. A refusal throws, as it would otherwise. */
export async function dryRun(action: (once: Once) => Promise<unknown>): Promise<readonly string[]> {
  try {
    await running.run(true, () => action(new DryRun()));
  } catch (error) {
    if (error instanceof DryRunEnd) return error.notes;
    throw error;
  }
  throw new Error('the action has ignored its dry run, and may have been carried out');
}
