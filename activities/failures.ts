import { ApplicationFailure } from '@temporalio/common';
import { databaseFault } from '../src/db/errors';

/** The type of a failure because the database couldn't be reached, or not written to. */
export const DATABASE_UNAVAILABLE = 'DatabaseUnavailable';

/**
 * Runs one step of an activity. If it fails, the failure's message begins with `operation`.
 * @throws {ApplicationFailure}
 */
export async function runNamed<T>(operation: string, work: () => Promise<T>): Promise<T> {
  try {
    return await work();
  } catch (error) {
    throw activityFailure(error, operation);
  }
}

/**
 * Converts an error into a retryable failure whose type and message operators see in the Temporal UI. Outcomes that
 * must not be retried are returned, not thrown.
 */
export function activityFailure(
  error: unknown,
  operation: string,
  nextRetryDelay?: number,
): ApplicationFailure {
  if (error instanceof ApplicationFailure) return error;
  const message = error instanceof Error ? error.message : String(error);
  const server = serverOf(error);
  return ApplicationFailure.create({
    type: failureType(error),
    ...(nextRetryDelay === undefined ? {} : { nextRetryDelay }),
    message: server === undefined ? `${operation}: ${message}` : `${operation}: ${server}: ${message}`,
    ...(error instanceof Error ? { cause: error } : {}),
  });
}

/** The errors of pg and kafkajs don't name their server. Tekil's own errors about Temporal, Kafka and the quote gate do. */
function serverOf(error: unknown): 'PostgreSQL' | 'Kafka' | undefined {
  if (!Error.isError(error)) return undefined;
  if (error.name.startsWith('KafkaJS')) return 'Kafka';
  return databaseFault(error) !== 'permanent' || 'severity' in error ? 'PostgreSQL' : undefined;
}

function failureType(error: unknown): string {
  // Both libraries pass on the error codes of sockets.
  switch (serverOf(error) === 'Kafka' ? 'permanent' : databaseFault(error)) {
    case 'unreachable':
      return DATABASE_UNAVAILABLE;
    case 'retryable':
      return 'DatabaseBusy';
    case 'permanent':
      return error instanceof Error ? error.name : 'UnknownError';
  }
}
