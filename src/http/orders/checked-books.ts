import { findPublicationState } from '../../db/books';
import type { Pool } from '../../db/pool';
import { pollUntil } from '../../platform/repeat';
import { ProblemError } from '../responses';

const POLL_INTERVAL_MS = 250;

/**
 * Waits until a database that has just started was compared with the topics. It could be a backup that lacks a halt.
 * @returns false if it needs a recovery
 * @throws {ProblemError} if that isn't known in time
 */
export async function areBooksComplete(pool: Pool, timeoutMs: number): Promise<boolean> {
  const find = async (): Promise<boolean | undefined> => {
    const { books } = await findPublicationState(pool);
    return books === 'unknown' ? undefined : books === 'complete';
  };
  const isComplete = await pollUntil(find, { timeoutMs, intervalMs: POLL_INTERVAL_MS });
  if (isComplete !== undefined) return isComplete;
  throw booksUnchecked();
}

export function booksUnchecked(): ProblemError {
  const detail = 'it has restarted and could not be compared with Kafka yet; send the same request again';
  return new ProblemError('DATABASE_UNAVAILABLE', detail);
}
