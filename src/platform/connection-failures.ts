/**
 * Remembers the errors that occurred while a connection to PostgreSQL was opened. Whatever their code, they are outages, as after a
 * password was changed. Only an address that has never worked in this process may be a wrong setting instead.
 */

const workingAddresses = new Set<string | undefined>();
const failures = new WeakSet<Error>();

export function noteConnectionAttempt(address: string | undefined, error: Error | undefined): void {
  if (error === undefined) workingAddresses.add(address);
  else if (workingAddresses.has(address)) failures.add(error);
}

export function isConnectionFailure(error: Error): boolean {
  return failures.has(error);
}

/** A full disk fails only the statements that need a new page, so one failure counts for this long. */
const DISK_FULL_MS = 60_000;
const DISK_FULL = '53100';
const REFUSED_LOGINS: ReadonlySet<unknown> = new Set(['28000', '28P01']);
const diskFullAtMs = new Map<string | undefined, number>();

export function noteStatementFailure(address: string | undefined, error: unknown): void {
  const { code } = error as { readonly code?: unknown };
  if (code === DISK_FULL) diskFullAtMs.set(address, performance.now());
  // A pooler logs in to the server at a client's first statement, and may pass on its refusal.
  if (REFUSED_LOGINS.has(code)) noteConnectionAttempt(address, error as Error);
}

/** True if a statement of this process has recently failed for lack of disk space. */
export function wasDiskFull(address: string | undefined): boolean {
  return performance.now() - (diskFullAtMs.get(address) ?? -Infinity) < DISK_FULL_MS;
}
