import { Partitioners, type Kafka, type Message, type RetryOptions } from 'kafkajs';
import { settleWithin } from '../platform/deadline';
import { keepProducer } from './connections';
import { protocolErrorType } from './errors';

class SendError extends Error {
  /** False if the messages certainly weren't written and won't be. */
  readonly mayBePublished: boolean;

  constructor(message: string, options: ErrorOptions & { readonly mayBePublished: boolean }) {
    super(message, options);
    this.mayBePublished = options.mayBePublished;
  }
}

/** Kafka didn't acknowledge in time. Sending the messages again is safe. */
export class KafkaUnavailableError extends SendError {
  override readonly name = 'KafkaUnavailableError';
}

/** The broker refuses a message because of its size. A retry would fail as well. */
export class MessageTooLargeError extends SendError {
  override readonly name = 'MessageTooLargeError';
}

/** True if the messages of a failed `send` weren't written and never will be. */
export function isCertainlyUnpublished(error: unknown): boolean {
  return error instanceof SendError && !error.mayBePublished;
}

/** A producer that waits until every in-sync replica has the messages. After a failure, any of them may have been written. */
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

export const ALL_IN_SYNC_REPLICAS = -1;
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
  const connection = keepProducer(kafka, {
    ...(retry === undefined ? {} : { retry }),
    createPartitioner: Partitioners.DefaultPartitioner,
  });
  const failures = rememberFailures();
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
          throw timeoutError(topic, timeoutMs, mayBePublished);
        });
      } catch (cause) {
        failures.rethrow(sendError(cause, topic, state === 'sending'));
      }
    },
    check: failures.check,
    close: connection.close,
  };
}

/** Returns a producer that halves a batch until the topic takes it. Partitions that took their share at once get it again. */
export function halvingBatches(producer: AcknowledgedProducer): AcknowledgedProducer {
  const send: AcknowledgedProducer['send'] = async (topic, messages) => {
    try {
      await producer.send(topic, messages);
    } catch (error) {
      if (!(error instanceof MessageTooLargeError) || messages.length === 1) throw error;
      for (const half of halvesOf(messages)) await send(topic, half);
    }
  };
  return { ...producer, send };
}

export function halvesOf<T>(items: readonly T[]): T[][] {
  const middle = Math.ceil(items.length / 2);
  return [items.slice(0, middle), items.slice(middle)];
}

/** Gives a producer its `check`, which reports what has passed `rethrow`. */
export function rememberFailures(): { rethrow: (error: unknown) => never; check: () => Promise<void> } {
  let failure: { readonly error: Error; readonly atMs: number } | undefined;
  return {
    rethrow: (error) => {
      if (error instanceof KafkaUnavailableError) failure = { error, atMs: performance.now() };
      throw error;
    },
    check: () =>
      failure !== undefined && performance.now() - failure.atMs < FAILURE_MEMORY_MS
        ? Promise.reject(failure.error)
        : Promise.resolve(),
  };
}

/** True if the broker has refused one partition's share of a request because of its size. */
export function isTooLarge(error: unknown): boolean {
  return protocolErrorType(error) === 'MESSAGE_TOO_LARGE';
}

export function timeoutError(topic: string, timeoutMs: number, mayBePublished: boolean): Error {
  const message = `Kafka did not acknowledge messages on topic ${topic} within ${timeoutMs} ms`;
  return new KafkaUnavailableError(message, { mayBePublished });
}

export function sendError(cause: unknown, topic: string, mayBePublished: boolean): Error {
  if (cause instanceof SendError) return cause;
  const options = { cause, mayBePublished };
  if (isTooLarge(cause))
    return new MessageTooLargeError(`a message is too large for topic ${topic}`, options);
  const reason = cause instanceof Error ? cause.message : String(cause);
  return new KafkaUnavailableError(`Kafka did not accept messages on topic ${topic}: ${reason}`, options);
}
