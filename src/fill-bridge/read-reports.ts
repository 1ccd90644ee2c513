import { executionIdentityText } from '../domain/execution';
import type { ConsumedExecution } from '../kafka/consumed-executions';

/** At least this many reports are remembered, and at most twice as many. A workflow books one within seconds. */
const GENERATION = 10_000;

interface Place {
  readonly partition: number;
  readonly offset: number;
}

/** Equal for a report and its duplicates. */
export function contentOf({ contentHash, execution }: ConsumedExecution): string {
  return contentHash + executionIdentityText(execution);
}

/**
 * Remembers in which message the latest reports came. A duplicate is a further message with the same report, and only the reader of
 * the topic can tell one: to the database, Tekil's own retry of a signal or a booking looks the same.
 */
export class ReadReports {
  #latest = new Map<string, Place>();
  #earlier = new Map<string, Place>();

  /**
   * Must be called for the copies of a report in their sequence.
   * @param isHandled true if the report is known to have come before, in this message or another
   * @returns true if the message is a duplicate, and is read for the first time
   */
  note(partition: number, consumed: ConsumedExecution, isHandled: boolean): boolean {
    const content = contentOf(consumed);
    const last = this.#latest.get(content) ?? this.#earlier.get(content);
    // A topic that is replayed has little else, and would push out the reports that are under way.
    if (last === undefined && isHandled) return true;
    const offset = Number(consumed.offset);
    if (last?.partition === partition && offset <= last.offset) return false;
    if (this.#latest.size >= GENERATION)
      [this.#earlier, this.#latest] = [this.#latest, new Map<string, Place>()];
    this.#latest.set(content, { partition, offset });
    return last !== undefined;
  }
}
