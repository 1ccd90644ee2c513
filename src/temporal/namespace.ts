import type { Connection } from '@temporalio/client';
import { msToTs } from '@temporalio/common/lib/time';
import { pollUntil } from '../platform/repeat';

/** Longer than a recovery needs by default. */
const RETENTION = '7 days';
const RPC_TIMEOUT_MS = 5_000;
/** The server's services learn of a new namespace within ten seconds. */
const LIMITS = { timeoutMs: 30_000, intervalMs: 200 };

const [NOT_FOUND, ALREADY_EXISTS] = [5, 6];

function hasCode(error: unknown, code: number): boolean {
  return error instanceof Error && 'code' in error && error.code === code;
}

function call<T>(connection: Connection, request: () => Promise<T>): Promise<T> {
  return connection.withDeadline(Date.now() + RPC_TIMEOUT_MS, request);
}

/** Any other failure is left to the calls that use the namespace. */
function isFound(connection: Connection, request: () => Promise<unknown>): Promise<boolean> {
  return call(connection, request).then(
    () => true,
    (error: unknown) => !hasCode(error, NOT_FOUND),
  );
}

export function isNamespaceKnown(connection: Connection, namespace: string): Promise<boolean> {
  return isFound(connection, () => connection.workflowService.describeNamespace({ namespace }));
}

/** Creates the namespace if it is missing, and waits until it can be used. Repeated and concurrent calls are safe. */
export async function ensureNamespace(connection: Connection, namespace: string): Promise<void> {
  const { workflowService } = connection;
  if (await isNamespaceKnown(connection, namespace)) return;
  await call(connection, () =>
    workflowService.registerNamespace({ namespace, workflowExecutionRetentionPeriod: msToTs(RETENTION) }),
  ).catch((cause: unknown) => {
    if (hasCode(cause, ALREADY_EXISTS)) return;
    throw new Error(
      `Temporal has no namespace ${namespace}, and didn't create it (${(cause as Error).message}); correct TEMPORAL_NAMESPACE, or create it with a retention of ${RETENTION}`,
      { cause },
    );
  });
  const isUsable = async () =>
    (await isFound(connection, () => workflowService.countWorkflowExecutions({ namespace }))) || undefined;
  if ((await pollUntil(isUsable, LIMITS)) === undefined)
    throw new Error(`the namespace ${namespace} could not be used ${LIMITS.timeoutMs} ms after its creation`);
}
