/** A message that can't be read as an execution. */
export interface MalformedMessage {
  readonly reason: 'malformed';
  readonly detail: string;
  /** The value as text. Binary data is stored as base64 with the prefix `base64:`. */
  readonly payload: string;
  /** SHA-256 of the message, in hexadecimal. Messages with the same hash share one row. */
  readonly contentHash: string;
  /** The fields that could be read, for searching. */
  readonly fields: Readonly<
    Partial<Record<'source' | 'type' | 'executionId' | 'accountId' | 'clientOrderId', string>>
  >;
  readonly origin: MessageOrigin;
}

/** The position of a message in Kafka. */
interface MessageOrigin {
  readonly topic: string;
  readonly partition: number;
  /** A 64-bit number as text. */
  readonly offset: string;
}
