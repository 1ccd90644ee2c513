import { Connection, type ConnectionLike } from '@temporalio/client';
import { accountIdAttribute, attentionAttribute, symbolAttribute } from '../../workflows/messages';
import { pollUntil } from '../platform/repeat';
import { serverOptions, type TemporalServer } from './connection';
import { ensureNamespace, isNamespaceKnown } from './namespace';

/** The search attributes by which operators find workflows. All have the type Keyword. */
export const SEARCH_ATTRIBUTES = [accountIdAttribute, symbolAttribute, attentionAttribute] as const;

/** The type's name in Temporal's command line and its number in Temporal's API. */
export const KEYWORD_TYPE_NAME = 'Keyword';
const KEYWORD_TYPE_NUMBER = 2;

const RPC_TIMEOUT_MS = 5_000;
const REGISTER_TIMEOUT_MS = 30_000;
const POLL_INTERVAL_MS = 200;

/**
 * Creates the namespace if it is missing, registers the search attributes that it lacks, and waits until the server has
 * registered them. Safe to repeat.
 * @throws {Error} if one exists with another type, or if the server takes too long.
 */
export async function ensureSearchAttributes(server: TemporalServer): Promise<void> {
  const { namespace } = server;
  const connection = await connectOnce(server);
  try {
    await ensureNamespace(connection, namespace);
    await registerMissing(connection, namespace);
  } catch (error) {
    if (!isManagedElsewhere(error)) throw error;
    await requireSearchable(connection, namespace);
  } finally {
    await connection.close();
  }
}

/** Changes nothing. @throws {Error} if the server doesn't answer */
export async function hasNamespace(server: TemporalServer): Promise<boolean> {
  const connection = await connectOnce(server);
  try {
    return await isNamespaceKnown(connection, server.namespace);
  } finally {
    await connection.close();
  }
}

function connectOnce(server: TemporalServer): Promise<Connection> {
  return Connection.connect({ ...serverOptions(server), connectTimeout: RPC_TIMEOUT_MS }).catch(
    (cause: unknown) => {
      const reason = cause instanceof Error ? cause.message : String(cause);
      throw new Error(`Temporal at ${server.address} did not answer: ${reason}`, { cause });
    },
  );
}

async function registerMissing(connection: Connection, namespace: string): Promise<void> {
  const missing = await missingAttributes(connection, namespace);
  if (missing.length === 0) return;
  const searchAttributes = Object.fromEntries(missing.map((name) => [name, KEYWORD_TYPE_NUMBER] as const));
  await callWithDeadline(connection, () =>
    connection.operatorService.addSearchAttributes({ namespace, searchAttributes }),
  );
  await waitUntilRegistered(connection, namespace);
}

/** gRPC codes with which a hosted service, such as Temporal Cloud, refuses the calls of operators. */
const MANAGED_ELSEWHERE: readonly unknown[] = [7, 12];
/** The gRPC code for a query with an unknown search attribute. */
const INVALID_ARGUMENT = 3;

function isManagedElsewhere(error: unknown): boolean {
  return error instanceof Error && 'code' in error && MANAGED_ELSEWHERE.includes(error.code);
}

/** Returns the search attributes that the namespace lacks. It asks with queries, which a hosted service answers, too. */
export async function findUnsearchable(connection: ConnectionLike, namespace: string): Promise<string[]> {
  const missing: string[] = [];
  for (const { name } of SEARCH_ATTRIBUTES) {
    const query = `${name} = 'none'`;
    try {
      await callWithDeadline(connection, () =>
        connection.workflowService.countWorkflowExecutions({ namespace, query }),
      );
    } catch (error) {
      if (!(error instanceof Error && 'code' in error && error.code === INVALID_ARGUMENT)) throw error;
      missing.push(name);
    }
  }
  return missing;
}

/** @throws {Error} with the command that creates the missing search attributes */
async function requireSearchable(connection: Connection, namespace: string): Promise<void> {
  const missing = await findUnsearchable(connection, namespace);
  if (missing.length === 0) return;
  const options = missing.map((name) => `--search-attribute "${name}=${KEYWORD_TYPE_NAME}"`).join(' ');
  throw new Error(
    `the Temporal service doesn't let clients create search attributes. Create them with its own tool, for Temporal Cloud: ` +
      `tcld namespace search-attributes add --namespace ${namespace} ${options}`,
  );
}

async function waitUntilRegistered(connection: Connection, namespace: string): Promise<void> {
  const areRegistered = async (): Promise<true | undefined> =>
    (await missingAttributes(connection, namespace)).length === 0 ? true : undefined;
  const limits = { timeoutMs: REGISTER_TIMEOUT_MS, intervalMs: POLL_INTERVAL_MS };
  if ((await pollUntil(areRegistered, limits)) === undefined) {
    throw new Error(`the search attributes were not registered within ${REGISTER_TIMEOUT_MS} ms`);
  }
}

async function missingAttributes(connection: Connection, namespace: string): Promise<string[]> {
  const { customAttributes } = await callWithDeadline(connection, () =>
    connection.operatorService.listSearchAttributes({ namespace }),
  );
  const typeOf = new Map<string, number>(Object.entries(customAttributes));
  const names = SEARCH_ATTRIBUTES.map(({ name }) => name);
  for (const name of names) {
    if ((typeOf.get(name) ?? KEYWORD_TYPE_NUMBER) === KEYWORD_TYPE_NUMBER) continue;
    throw new Error(`the search attribute ${name} exists with another type; it must be ${KEYWORD_TYPE_NAME}`);
  }
  return names.filter((name) => !typeOf.has(name));
}

function callWithDeadline<T>(connection: ConnectionLike, call: () => Promise<T>): Promise<T> {
  return connection.withDeadline(Date.now() + RPC_TIMEOUT_MS, call);
}
