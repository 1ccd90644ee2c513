import { KafkaJSProtocolError } from 'kafkajs';

/** Returns an error and all that it wraps, the outermost first. */
function unwrap(error: unknown): Error[] {
  if (!(error instanceof Error)) return [];
  const parts: unknown[] = 'errors' in error && Array.isArray(error.errors) ? error.errors : [];
  return [error, ...[error.cause, ...parts].flatMap(unwrap)];
}

/** Finds the Kafka protocol's name of an error, which kafkajs wraps in one or more errors of its own. */
export function protocolErrorType(error: unknown): string | undefined {
  for (const each of unwrap(error)) {
    if ('type' in each && typeof each.type === 'string') return each.type;
  }
  return undefined;
}

/** A broker has not answered a request in time. */
export class SilentBrokerError extends Error {}

/** The token for a login has not arrived in time. */
export class LoginTimeoutError extends Error {
  /** Keeps kafkajs from multiplying the time limit by its retries. */
  readonly retriable = false;
}

/** Creates Kafka's own error for a partition without a leader, which kafkajs retries. */
export function noLeaderError(topic: string, partition?: number): Error {
  const subject = partition === undefined ? 'a partition' : `partition ${partition}`;
  const answer = { type: 'LEADER_NOT_AVAILABLE', retriable: true };
  return new KafkaJSProtocolError(Object.assign(new Error(`${subject} of ${topic} has no leader`), answer));
}

const NO_CONNECTION: ReadonlySet<string> = new Set([
  'KafkaJSBrokerNotFound',
  'KafkaJSConnectionClosedError',
  'KafkaJSConnectionError',
  'KafkaJSGroupCoordinatorNotFound',
  'KafkaJSLockTimeout',
  'KafkaJSNoBrokerAvailableError',
  'KafkaJSRequestTimeoutError',
  'KafkaJSTimeout',
]);

/**
 * The answers of a cluster whose brokers start, stop or change roles. UNKNOWN_TOPIC_OR_PARTITION isn't among them, because it mostly
 * means a wrong name.
 */
const NOT_READY: ReadonlySet<string | undefined> = new Set([
  'BROKER_NOT_AVAILABLE',
  'FENCED_LEADER_EPOCH',
  'GROUP_COORDINATOR_NOT_AVAILABLE',
  'GROUP_LOAD_IN_PROGRESS',
  'KAFKA_STORAGE_ERROR',
  'LEADER_NOT_AVAILABLE',
  'LISTENER_NOT_FOUND',
  'NETWORK_EXCEPTION',
  'NOT_CONTROLLER',
  'NOT_COORDINATOR_FOR_GROUP',
  'NOT_ENOUGH_REPLICAS',
  'NOT_ENOUGH_REPLICAS_AFTER_APPEND',
  'NOT_LEADER_FOR_PARTITION',
  'OFFSET_NOT_AVAILABLE',
  'REBALANCE_IN_PROGRESS',
  'REPLICA_NOT_AVAILABLE',
  'REQUEST_TIMED_OUT',
  'UNKNOWN_LEADER_EPOCH',
  'UNSTABLE_OFFSET_COMMIT',
]);

/** Failures of which kafkajs keeps only the text. */
const AWAY_TEXTS = [
  // A broker has accepted the connection, and not answered the first request.
  /^Broker not connected$/,
  // A broker was lost during a login.
  /^SASL .* authentication failed: (Closed connection|Not connected|Connection error|Request .* timed out)/,
  // A group has moved while a consumer joined it.
  /^(This is not the correct coordinator|The coordinator is not aware of this member|The group is rebalancing)/,
];

/** True if no broker has answered, or one isn't ready yet. False for a refusal, such as that of a login. */
export function isKafkaAway(error: unknown): boolean {
  return NOT_READY.has(protocolErrorType(error)) || unwrap(error).some(isOutage);
}

function isOutage(error: Error): boolean {
  if (error instanceof SilentBrokerError || error instanceof LoginTimeoutError) return true;
  return NO_CONNECTION.has(error.name) || AWAY_TEXTS.some((text) => text.test(error.message));
}
