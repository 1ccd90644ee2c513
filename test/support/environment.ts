/**
 * Returns the address of a server that tests use.
 * @throws {Error} if the variable isn't set, so that a test never passes without its server.
 */
export function serverAddress(variable: 'DATABASE_URL' | 'TEMPORAL_ADDRESS' | 'KAFKA_BROKERS'): string {
  const value = process.env[variable];
  if (value === undefined || value === '') {
    throw new Error(`${variable} is not set. Run this test with "node scripts/with-servers.mjs jest".`);
  }
  return value;
}
