import { isConnectionFailure } from '../platform/connection-failures';

/** SQLSTATE codes after which the same transaction may succeed on a retry. */
const RETRYABLE: Readonly<Record<string, string>> = {
  '40001': 'serialization_failure',
  '40P01': 'deadlock_detected',
  '55P03': 'lock_not_available',
  '57014': 'query_canceled',
  '53000': 'insufficient_resources',
  '53100': 'disk_full',
  '53200': 'out_of_memory',
  '53300': 'too_many_connections',
  '25P03': 'idle_in_transaction_session_timeout',
  '25P04': 'transaction_timeout',
};

/** Those that mean the server lacks disk space, connections or another resource. */
const EXHAUSTED: ReadonlySet<unknown> = new Set(['53000', '53100', '53300']);

/** SQLSTATE codes and socket error codes that mean the database cannot be reached. */
const UNREACHABLE: Readonly<Record<string, string>> = {
  '08000': 'connection_exception',
  '08001': 'sqlclient_unable_to_establish_sqlconnection',
  '08003': 'connection_does_not_exist',
  '08004': 'sqlserver_rejected_establishment_of_sqlconnection',
  '08006': 'connection_failure',
  // The server is a standby, e.g. after a failover that the connection has survived.
  '25006': 'read_only_sql_transaction',
  // A restore may drop the database and create it again.
  '3D000': 'invalid_catalog_name',
  '57P01': 'admin_shutdown',
  '57P02': 'crash_shutdown',
  '57P03': 'cannot_connect_now',
  '57P05': 'idle_session_timeout',
  ECONNREFUSED: 'connection refused',
  ECONNRESET: 'connection reset',
  EPIPE: 'broken pipe',
  ETIMEDOUT: 'timed out',
  ENOTFOUND: 'host not found',
  EAI_AGAIN: 'host name not resolved',
  EHOSTUNREACH: 'host unreachable',
  ENETUNREACH: 'network unreachable',
};

/** Messages of the errors that pg throws without a code when a connection is lost or not available in time. */
const UNREACHABLE_MESSAGES = [
  'Connection terminated',
  'timeout exceeded when trying to connect',
  'timeout expired',
  'Query read timeout',
  'Client has encountered a connection error',
  'Client was closed and is not queryable',
];

/** An operator's urgent change has run out of time. The message says what it has waited for. */
export class HeldUpError extends Error {
  override readonly name = 'HeldUpError';
}

type DatabaseFault = 'retryable' | 'unreachable' | 'permanent';

/** Classifies an error thrown by a database call. Errors that don't come from the database are permanent. */
export function databaseFault(error: unknown): DatabaseFault {
  // In Jest, errors of Node itself belong to another realm, where instanceof fails.
  if (!Error.isError(error)) return 'permanent';
  const code = codeOf(error);
  if (code in RETRYABLE || error instanceof HeldUpError) return 'retryable';
  if (isUnreachable(error, code)) return 'unreachable';
  if ('errors' in error && Array.isArray(error.errors)) return databaseFault(error.errors[0]);
  if (UNREACHABLE_MESSAGES.some((message) => error.message.includes(message))) return 'unreachable';
  return 'permanent';
}

/** True if the server can do nobody's work now. A statement that runs out of memory may only be too large. */
export function isDatabaseOutage(error: unknown): boolean {
  const fault = databaseFault(error);
  if (fault !== 'retryable') return fault === 'unreachable';
  return EXHAUSTED.has((error as { readonly code?: unknown }).code);
}

function codeOf(error: Error): string {
  return 'code' in error && typeof error.code === 'string' ? error.code : '';
}

function isUnreachable(error: Error, code: string): boolean {
  // PgBouncer gives all its errors this code. Those of PostgreSQL itself name a routine.
  const isOfPooler = code === '08P01' && (error as { readonly routine?: unknown }).routine === undefined;
  return code in UNREACHABLE || isOfPooler || isConnectionFailure(error) || allowsNoConnections(error, code);
}

/** A database is closed while it is copied. Statements fail with this code for other reasons, and the message may be translated. */
function allowsNoConnections(error: Error, code: string): boolean {
  return code === '55000' && 'routine' in error && error.routine === 'CheckMyDatabase';
}

/** True if a statement has failed because of the values in its rows, as by an overflow or a division by zero. */
export function isDataException(error: unknown): error is Error {
  return Error.isError(error) && 'code' in error && String(error.code).startsWith('22');
}

export function isLockTimeout(error: unknown): error is Error {
  return Error.isError(error) && 'code' in error && error.code === '55P03';
}

/** True if a statement was refused only because an earlier one of its transaction had failed. */
export function followsFailure(error: unknown): boolean {
  return Error.isError(error) && 'code' in error && error.code === '25P02';
}
