/** Finds the Kafka protocol's name of an error, which kafkajs wraps in one or more errors of its own. */
export function protocolErrorType(error: unknown): string | undefined {
  if (!(error instanceof Error)) return undefined;
  return 'type' in error && typeof error.type === 'string' ? error.type : protocolErrorType(error.cause);
}

/** A broker has not answered a request in time. */
export class SilentBrokerError extends Error {}

const NO_CONNECTION =
  /^KafkaJS(Connection(Closed)?Error|RequestTimeoutError|LockTimeout|BrokerNotFound|GroupCoordinatorNotFound)$/;

/** True if no broker has answered, or one isn't ready yet. False for a refusal, such as that of a login. */
export function isKafkaAway(error: unknown): boolean {
  if (!(error instanceof Error)) return false;
  if (error instanceof SilentBrokerError || NO_CONNECTION.test(error.name)) return true;
  // kafkajs says so if a broker has accepted the connection, and not answered the first request.
  if (error.message === 'Broker not connected') return true;
  return protocolErrorType(error) === 'LEADER_NOT_AVAILABLE' || isKafkaAway(error.cause);
}
