import { Partitioners, type Kafka, type Message, type RetryOptions } from 'kafkajs';
import { settleWithin } from '../platform/deadline';
import { keepProducer } from './connections';
import { protocolErrorType } from './errors';

/** Kafka didn't acknowledge in time. Sending the messages again is safe. */
export class KafkaUnavailableError extends Error {
  override readonly name = 'KafkaUnavailableError';
  /** False if the messages certainly weren't written and won't be. */
  readonly mayBePublished: boolean;

  constructor(message: string, options: ErrorOptions & { readonly mayBePublished: boolean }) {
    super(message, options);
    this.mayBePublished = options.mayBePublished;
  }
}

/** The broker refuses a message because of its size. A retry would fail as well. */
export class MessageTooLargeError extends Error {
  override readonly name = 'MessageTooLargeError';
}

/** True if the messages of a failed `send` weren't written and never will be. */
export function isCertainlyUnpublished(error: unknown): boolean {
  if (error instanceof KafkaUnavailableError) return !error.mayBePublished;
  return error instanceof MessageTooLargeError;
}

/** A producer that waits until every in-sync replica has the messages. */
export interface AcknowledgedProducer {
  /**
   * Sends messages in the given order. A lost acknowledgement can cause a message to be written twice, so every
   * consumer of these topics must ignore duplicates.
   * @throws {KafkaUnavailableError} when the time limit is reached, or earlier.
   * @throws {MessageTooLargeError}
   */
  send(topic: string, messages: readonly Message[]): Promise<void>;
  /** @throws {KafkaUnavailableError} if a send has failed within the last minute. */
  check(): Promise<void>;
  close(): Promise<void>;
}

const ALL_IN_SYNC_REPLICAS = -1;
/** A success doesn't clear a failure, because it may concern another broker. */
const FAILURE_MEMORY_MS = 60_000;

/**
 * Creates a producer that connects with its first message, so a process can start while Kafka is down.
 *
 * It doesn't use kafkajs' idempotent mode: after an ambiguous timeout kafkajs can give two different sends the same
 * sequence number, and the broker would drop the second one as a duplicate.
 */
export function createAcknowledgedProducer(
  kafka: Kafka,
  timeoutMs: number,
  retry?: RetryOptions,
): AcknowledgedProducer {
  /** How often each message was assigned to a partition, which begins every attempt to write it. */
  const attempts = new WeakMap<Message, number>();
  const connection = keepProducer(kafka, {
    ...(retry === undefined ? {} : { retry }),
    createPartitioner: () => {
      const choosePartition = Partitioners.DefaultPartitioner();
      return (options) => {
        attempts.set(options.message, (attempts.get(options.message) ?? 0) + 1);
        return choosePartition(options);
      };
    },
  });
  let failure: { readonly error: Error; readonly atMs: number } | undefined;
  return {
    send: async (topic, messages) => {
      let state = 'connecting' as 'connecting' | 'sending' | 'given up';
      const sent = connection.use(async (producer) => {
        // The caller was told that nothing was written.
        if (state === 'given up') return;
        state = 'sending';
        const batch = { topic, messages: [...messages], acks: ALL_IN_SYNC_REPLICAS, timeout: timeoutMs };
        await producer.send(batch);
      });
      try {
        // This limit doesn't replace the producer: a login that takes longer would never be completed.
        await settleWithin(sent, timeoutMs, () => {
          const mayBePublished = state === 'sending';
          state = 'given up';
          const message = `Kafka did not acknowledge messages on topic ${topic} within ${timeoutMs} ms`;
          throw new KafkaUnavailableError(message, { mayBePublished });
        });
      } catch (cause) {
        const count = messages.reduce((sum, message) => sum + (attempts.get(message) ?? 0), 0);
        const error = sendError(cause, topic, count);
        if (error instanceof KafkaUnavailableError) failure = { error, atMs: performance.now() };
        throw error;
      }
    },
    check: () =>
      failure !== undefined && performance.now() - failure.atMs < FAILURE_MEMORY_MS
        ? Promise.reject(failure.error)
        : Promise.resolve(),
    close: connection.close,
  };
}

/**
 * The broker's answers to a message that it hasn't written. NOT_LEADER_FOR_PARTITION and UNKNOWN_TOPIC_OR_PARTITION aren't among
 * them: a leader writes a message before it waits for the other replicas, and answers with these if it loses its role meanwhile.
 */
const REFUSALS: ReadonlySet<string | undefined> = new Set([
  'CLUSTER_AUTHORIZATION_FAILED',
  'NOT_ENOUGH_REPLICAS',
  'POLICY_VIOLATION',
  'TOPIC_AUTHORIZATION_FAILED',
]);

/**
 * A refusal proves something only about a single attempt. A refused connection proves nothing: kafkajs also reports it if it can't
 * reconnect to a broker that has died after writing the message.
 */
function sendError(error: unknown, topic: string, attempts: number): Error {
  if (error instanceof KafkaUnavailableError) return error;
  if (protocolErrorType(error) === 'MESSAGE_TOO_LARGE') {
    return new MessageTooLargeError(`a message is too large for topic ${topic}`, { cause: error });
  }
  const reason = error instanceof Error ? error.message : String(error);
  return new KafkaUnavailableError(`Kafka did not accept messages on topic ${topic}: ${reason}`, {
    cause: error,
    mayBePublished: attempts > (REFUSALS.has(protocolErrorType(error)) ? 1 : 0),
  });
}
