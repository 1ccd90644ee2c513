/** Types that packages don't provide, as far as they are used here. */

declare module 'lz4js' {
  /** The greatest number of bytes that a frame can have when decompressed. */
  export function decompressBound(frame: Uint8Array): number;
  /** Writes the content of a frame into `target` and returns its length, even if the target is shorter. */
  export function decompressFrame(frame: Uint8Array, target: Uint8Array): number;
  /** Compresses data into one frame. */
  export function compress(data: Uint8Array): Uint8Array;
}

declare module 'snappyjs' {
  /** @throws if the result would have more than `maxBytes` bytes */
  export function uncompress(data: Buffer, maxBytes: number): Buffer;
  export function compress(data: Buffer): Buffer;
}

declare module 'kafkajs/src/protocol/decoder' {
  /** Reads values from a buffer, one after the other. */
  class Decoder {
    constructor(buffer: Buffer);
    readonly buffer: Buffer;
    readonly offset: number;
    forward(bytes: number): void;
  }
  export = Decoder;
}

declare module 'kafkajs/src/protocol/recordBatch/crc32C' {
  const crc32C: (bytes: Buffer) => number;
  export = crc32C;
}

declare module 'kafkajs/src/protocol/recordBatch/record/v0' {
  /** Encodes one record of a batch. */
  const encodeRecord: (record: {
    readonly offsetDelta: number;
    readonly key: Buffer | null;
    readonly value: Buffer | null;
  }) => { readonly buffer: Buffer };
  export = encodeRecord;
}

declare module 'kafkajs/src/protocol/recordBatch/v0/decoder' {
  import type { FetchedRecord } from 'kafkajs/src/broker';
  import type Decoder from 'kafkajs/src/protocol/decoder';
  /** Decodes the next batch of a fetch response. */
  const decodeBatch: (decoder: Decoder) => Promise<{
    readonly firstOffset: string;
    readonly lastOffsetDelta: number;
    readonly records: readonly FetchedRecord[];
  }>;
  export = decodeBatch;
}

declare module 'kafkajs/src/broker' {
  /** The requests to one broker. */
  class Broker {
    fetch: (
      this: Broker,
      request: object,
    ) => Promise<{
      readonly responses: readonly { readonly partitions: readonly Broker.FetchedPartition[] }[];
    }>;
  }
  namespace Broker {
    interface FetchedPartition {
      messages: readonly FetchedRecord[];
      abortedTransactions?: readonly AbortedTransaction[];
    }
    interface FetchedRecord {
      readonly offset: string;
      readonly key: Buffer | null;
      readonly isControlRecord?: boolean;
      readonly batchContext?: { readonly producerId: string; readonly inTransaction: boolean };
    }
    interface AbortedTransaction {
      readonly producerId: string;
      readonly firstOffset: string;
    }
  }
  export = Broker;
}

declare module 'kafkajs/src/network/requestQueue' {
  /** The requests of one connection. */
  class RequestQueue {
    /** Requests that wait because the broker throttles the client or has too many others. */
    readonly pending: readonly unknown[];
    scheduleCheckPendingRequests: (this: RequestQueue) => void;
  }
  export = RequestQueue;
}

declare module 'kafkajs/src/consumer/runner' {
  import type { Batch, EachBatchHandler } from 'kafkajs';
  /** The loop of one consumer. */
  class Runner {
    constructor(options: object);
    readonly running: boolean;
    /** Has a fetcher for each broker, which calls `fetch` until it is stopped. */
    readonly fetchManager: { stop(): Promise<void> };
    fetch: (this: Runner, brokerId: number) => Promise<unknown[]>;
    readonly eachBatch: EachBatchHandler | null;
    handleBatch: (this: Runner, batch: Batch) => Promise<void>;
    readonly consumerGroup: { joinAndSync: () => Promise<void> };
    start(): Promise<void>;
    stop: (this: Runner) => Promise<void>;
  }
  export = Runner;
}
