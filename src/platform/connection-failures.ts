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
