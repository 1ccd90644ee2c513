import type { IHeaders, Kafka, Message } from 'kafkajs';
import type { UnreadableMessage } from '../kafka/consumed-executions';
import { createAcknowledgedProducer, MessageTooLargeError } from '../kafka/producers';
import { DEAD_LETTER_MAX_BYTES } from '../kafka/topics';

/** A message for the dead-letter topic: the original message, its origin and the reason. */
export interface DeadLetter {
  readonly key: Buffer | null;
  readonly value: Buffer | null;
  readonly headers: IHeaders;
  readonly reason: string;
  readonly topic: string;
  readonly partition: number;
  /** A 64-bit number as text. */
  readonly offset: string;
}

export function deadLetterOf({ topic, partition, message, parsed }: UnreadableMessage): DeadLetter {
  const { key, value, offset } = message;
  const headers = publishableHeaders(message.headers);
  return { key, value, headers, reason: parsed.fault, topic, partition, offset };
}

/**
 * Returns the headers as kafkajs can publish them. It reads a header without a value as null, which it can't write, and
 * adds a property of `Object.prototype` to a header with the same name, like `constructor`.
 */
function publishableHeaders(headers: IHeaders = {}): IHeaders {
  return Object.fromEntries(
    Object.entries(headers).map(([name, content]) => [
      name,
      [content].flat().flatMap((value: unknown) => {
        if (value === null) return [Buffer.alloc(0)];
        return Buffer.isBuffer(value) || typeof value === 'string' ? [value] : [];
      }),
    ]),
  );
}

/** The bytes of a message in a request. Keys and headers count as well, because their sender chooses their length. */
export function messageBytes({ key, value, headers }: DeadLetter): number {
  let bytes = (key?.length ?? 0) + (value?.length ?? 0);
  for (const [name, content = []] of Object.entries(headers)) {
    for (const each of [name, content].flat()) bytes += Buffer.byteLength(each);
  }
  return bytes;
}

export interface DeadLetterProducer {
  /**
   * Publishes dead letters and waits until every in-sync replica has them. After a crash a letter can be published
   * again; the three source headers identify its message.
   * @throws {KafkaUnavailableError}
   */
  publish(letters: readonly DeadLetter[]): Promise<void>;
  close(): Promise<void>;
}

/** How much of key and value is kept if the dead-letter topic refuses the whole message. */
const TRUNCATED_BYTES = 65_536;

export function createDeadLetterProducer(
  kafka: Kafka,
  options: { readonly topic: string; readonly timeoutMs: number },
): DeadLetterProducer {
  const producer = createAcknowledgedProducer(kafka, options.timeoutMs);
  /** Returns false if the broker refuses the messages as too large. */
  const trySend = async (messages: readonly Message[]): Promise<boolean> => {
    try {
      await producer.send(options.topic, messages);
      return true;
    } catch (error) {
      if (error instanceof MessageTooLargeError) return false;
      throw error;
    }
  };
  return {
    publish: async (letters) => {
      if (letters.length === 0 || (await trySend(letters.map(messageOf)))) return;
      for (const letter of letters) {
        if (!(await trySend([messageOf(letter)])))
          await producer.send(options.topic, [truncatedMessageOf(letter)]);
      }
    },
    close: () => producer.close(),
  };
}

function messageOf(letter: DeadLetter): Message {
  // The broker would close the connection instead of returning an error.
  if (messageBytes(letter) > DEAD_LETTER_MAX_BYTES) return truncatedMessageOf(letter);
  return { key: letter.key, value: letter.value, headers: { ...letter.headers, ...sourceHeaders(letter) } };
}

/** A truncated letter is better than a message that blocks its partition. The original stays in its own topic. */
function truncatedMessageOf(letter: DeadLetter): Message {
  return {
    key: letter.key?.subarray(0, TRUNCATED_BYTES) ?? null,
    value: letter.value?.subarray(0, TRUNCATED_BYTES) ?? null,
    headers: { ...sourceHeaders(letter), 'tekil-original-bytes': String(letter.value?.length ?? 0) },
  };
}

function sourceHeaders(letter: DeadLetter): Record<string, string> {
  return {
    'tekil-reason': letter.reason,
    'tekil-source-topic': letter.topic,
    'tekil-source-partition': String(letter.partition),
    'tekil-source-offset': letter.offset,
  };
}
