import { isDeepStrictEqual } from 'node:util';
import { Partitioners, type BrokerMetadata, type Kafka, type Message, type PartitionMetadata } from 'kafkajs';
import { settleWithin } from '../platform/deadline';
import { BrokerConnection } from './broker-connection';
import type { BrokerAddress } from './internals/brokers';
import { PartitionWriter, type Delivery } from './partition-writer';
import { sendError, timeoutError } from './producers';

/** Time to notice new partitions, and leaders that have changed without a failure. */
const METADATA_MAX_AGE_MS = 30_000;
/** Partitions that fail ask for their leaders at most this often. */
const METADATA_MIN_AGE_MS = 200;
/** Time for which one broker is asked for metadata. It may fall silent, or be cut off from its cluster. */
const METADATA_CONNECTION_MAX_AGE_MS = 5_000;
/** The part of its time limit that a message waits for newer metadata. Then it goes by the old. */
const METADATA_SHARE = 0.2;
/** The part of the time limit that a leader waits for its replicas. A message behind that request still leaves within its own limit. */
const REPLICATION_SHARE = 0.75;
/** Time that messages get to be acknowledged when the writer is closed. */
const DRAIN_MS = 1_000;

interface Metadata extends Pick<BrokerMetadata, 'brokers'> {
  readonly partitions: PartitionMetadata[];
  readonly atMs: number;
}

function leaderOf({ brokers, partitions }: Metadata, partition: number): BrokerAddress | undefined {
  const leaderId = partitions.find(({ partitionId }) => partitionId === partition)?.leader;
  const leader = brokers.find(({ nodeId }) => nodeId === leaderId);
  return leader && { host: leader.host, port: leader.port };
}

/**
 * Writes messages to a topic, each at most once and with its own outcome. No partition waits for another one, or fails with it.
 * It connects with its first message, so a process can start while Kafka is down.
 *
 * Each partition has its own connection and requests. A broker's answer then concerns exactly the messages of that request, and any
 * other has certainly not left. This needs internals of kafkajs: `internals/brokers.ts`.
 */
export class TopicWriter {
  readonly #kafka: Kafka;
  readonly #metadataConnection: BrokerConnection;
  readonly #topic: string;
  readonly #timeoutMs: number;
  readonly #choosePartition = Partitioners.DefaultPartitioner();
  readonly #writers = new Map<number, PartitionWriter>();
  readonly #sending = new Set<Promise<void>>();
  readonly #closed = new AbortController();
  #known: Metadata | undefined;
  #reading: Promise<Metadata> | undefined;

  constructor(kafka: Kafka, topic: string, timeoutMs: number) {
    this.#kafka = kafka;
    this.#metadataConnection = new BrokerConnection(kafka);
    this.#topic = topic;
    this.#timeoutMs = timeoutMs;
  }

  /** True if no partition is left that may take a message. */
  get isDown(): boolean {
    const partitions = this.#known?.partitions ?? [];
    return partitions.every(({ partitionId }) => this.#writers.get(partitionId)?.isDown === true);
  }

  /**
   * Resolves when every in-sync replica has the message.
   * @param onAcknowledged is called then, even if the time limit has passed
   * @throws {KafkaUnavailableError} when the time limit is reached, or earlier.
   * @throws {MessageTooLargeError}
   */
  send(message: Message, onAcknowledged?: () => void): Promise<void> {
    const sending = new Promise<void>((resolve, reject) => {
      const settle = (error?: Error): void => {
        delivery.isSettled = true;
        clearTimeout(timer);
        this.#sending.delete(sending);
        if (error === undefined) resolve();
        else reject(error);
      };
      const timer = setTimeout(() => {
        settle(timeoutError(this.#topic, this.#timeoutMs, delivery.mayBePublished));
      }, this.#timeoutMs);
      const delivery: Delivery = {
        message,
        mayBePublished: false,
        isSettled: false,
        resolve: () => {
          onAcknowledged?.();
          settle();
        },
        reject: (cause) => {
          settle(sendError(cause, this.#topic, delivery.mayBePublished));
        },
      };
      this.#assign(delivery).catch(delivery.reject);
    });
    this.#sending.add(sending);
    return sending;
  }

  async close(): Promise<void> {
    await settleWithin(Promise.allSettled(this.#sending), DRAIN_MS, () => undefined);
    this.#closed.abort(new Error('the connection to Kafka was closed'));
    this.#metadataConnection.close();
    for (const writer of this.#writers.values()) writer.close();
  }

  async #assign(delivery: Delivery): Promise<void> {
    const topic = this.#topic;
    const { partitions: partitionMetadata } = await this.#usableMetadata();
    this.#closed.signal.throwIfAborted();
    const partition = this.#choosePartition({ topic, partitionMetadata, message: delivery.message });
    const writer =
      this.#writers.get(partition) ??
      new PartitionWriter(this.#kafka, {
        topic,
        partition,
        replicationTimeoutMs: Math.ceil(this.#timeoutMs * REPLICATION_SHARE),
        findLeader: (doubted) => this.#findLeader(partition, doubted),
      });
    this.#writers.set(partition, writer);
    writer.add(delivery);
  }

  /** Only asks if it knows no other leader than the doubted one, because the broker that it asks may be silent. */
  async #findLeader(partition: number, doubted: BrokerAddress | undefined): Promise<BrokerAddress> {
    const known = this.#known && leaderOf(this.#known, partition);
    if (known !== undefined && !isDeepStrictEqual(known, doubted)) return known;
    const leader = leaderOf(this.#knownWithin(METADATA_MIN_AGE_MS) ?? (await this.#read()), partition);
    if (leader === undefined) throw new Error(`partition ${partition} has no leader`);
    return leader;
  }

  #usableMetadata(): Metadata | Promise<Metadata> {
    const known = this.#known;
    if (known === undefined) return this.#read();
    return (
      this.#knownWithin(METADATA_MAX_AGE_MS) ??
      settleWithin(this.#read(), this.#timeoutMs * METADATA_SHARE, () => known).catch(() => known)
    );
  }

  #knownWithin(maxAgeMs: number): Metadata | undefined {
    return this.#known !== undefined && performance.now() - this.#known.atMs < maxAgeMs
      ? this.#known
      : undefined;
  }

  #read(): Promise<Metadata> {
    return (this.#reading ??= this.#metadataConnection
      .use({ maxAgeMs: METADATA_CONNECTION_MAX_AGE_MS }, (broker) => broker.metadata([this.#topic]))
      .then(({ brokers, topicMetadata }) => {
        const partitions = topicMetadata.flatMap(({ partitionMetadata }) => partitionMetadata);
        return (this.#known = { brokers, partitions, atMs: performance.now() });
      })
      .finally(() => (this.#reading = undefined)));
  }
}
