/** Temporal still describes its namespace while its own database takes no write. Only starts and signals show that. */
import type { Client } from '@temporalio/client';
import { callTemporal } from './connection';
import { TemporalUnavailableError } from './interfaces';

/** Shorter than the `for` of the alert TemporalUnreachable, so that a failover pages nobody even if no order follows it. */
export const FAILURE_MEMORY_MS = 30_000;

interface Failure {
  readonly workflowId: string;
  readonly error: Error;
  readonly atMs: number;
  /** True if another workflow has failed before it. A single one may be busy or broken on a healthy server. */
  readonly isWidespread: boolean;
}

/** The latest failure of each client since its last success. */
const failures = new WeakMap<Client, Failure>();

/**
 * Like `callTemporal`, for a start or a signal. An answer such as "already started" or "not found" needs no write, so it counts as
 * neither a success nor a failure.
 */
export async function writeToTemporal<T>(
  client: Client,
  { workflowId, timeoutMs }: { readonly workflowId: string; readonly timeoutMs: number },
  request: string,
  call: () => Promise<T>,
): Promise<T> {
  try {
    const result = await callTemporal(client, timeoutMs, request, call);
    failures.delete(client);
    return result;
  } catch (error) {
    if (error instanceof TemporalUnavailableError) {
      const last = recentFailure(client);
      const isWidespread = last !== undefined && (last.isWidespread || last.workflowId !== workflowId);
      failures.set(client, { workflowId, error, atMs: performance.now(), isWidespread });
    }
    throw error;
  }
}

/** @throws {Error} if the client's latest starts and signals have all failed, for more than one workflow */
export function requireWrites(client: Client): void {
  const failure = recentFailure(client);
  if (failure?.isWidespread !== true) return;
  const { error } = failure;
  throw new Error(`starts and signals of workflows fail: ${error.message}: ${innermost(error).message}`, {
    cause: error,
  });
}

/** The server's own words are in the last cause. */
function innermost(error: Error): Error {
  return error.cause instanceof Error ? innermost(error.cause) : error;
}

function recentFailure(client: Client): Failure | undefined {
  const failure = failures.get(client);
  return failure !== undefined && performance.now() - failure.atMs < FAILURE_MEMORY_MS ? failure : undefined;
}
