/** Finds the Kafka protocol's name of an error, which kafkajs wraps in one or more errors of its own. */
export function protocolErrorType(error: unknown): string | undefined {
  if (!(error instanceof Error)) return undefined;
  return 'type' in error && typeof error.type === 'string' ? error.type : protocolErrorType(error.cause);
}
