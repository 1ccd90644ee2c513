import { randomUUID } from 'node:crypto';
import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises';
import type { Logger } from '../../platform/logger';
import { changeStates, type StateChange } from './journal-commands';
import type { Queryable } from './journal-lock';

const MAX_BATCH_CHANGES = 200;
const RETRY_INTERVAL_MS = 500;

/** Changes the states of commands. Changes that are requested while others are being stored share the next transaction. */
export class StateWriter {
  readonly #journal: Queryable;
  readonly #stopping: AbortSignal;
  readonly #logger: Logger;
  readonly #waiting: { readonly change: StateChange; readonly resolve: (isChanged: boolean) => void }[] = [];
  #isRunning = false;

  constructor(journal: Queryable, stopping: AbortSignal, logger: Logger) {
    this.#journal = journal;
    this.#stopping = stopping;
    this.#logger = logger;
  }

  /** Waits for PostgreSQL and the journal's lock. Returns false if the command is in another state, or the adapter stops first. */
  change(change: StateChange): Promise<boolean> {
    return new Promise((resolve) => {
      this.#waiting.push({ change, resolve });
      if (!this.#isRunning) void this.#run();
    });
  }

  async #run(): Promise<void> {
    this.#isRunning = true;
    await nextTurn();
    while (this.#waiting.length > 0) {
      const batch = this.#waiting.splice(0, MAX_BATCH_CHANGES);
      const changed = await this.#store(batch.map(({ change }) => change));
      for (const { change, resolve } of batch) resolve(changed.has(change.id));
    }
    this.#isRunning = false;
  }

  async #store(changes: readonly StateChange[]): Promise<ReadonlySet<string>> {
    const changeId = randomUUID();
    for (;;) {
      try {
        return await changeStates(this.#journal, changes, changeId);
      } catch (error) {
        this.#logger.warn({ err: error }, 'commands wait for the journal');
      }
      if (this.#stopping.aborted) return new Set();
      await sleep(RETRY_INTERVAL_MS);
    }
  }
}
