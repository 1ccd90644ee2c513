import type { Broker, Kafka, Message } from 'kafkajs';
import { BrokerConnection } from './broker-connection';
import type { BrokerAddress } from './internals/brokers';
import { protocolErrorType } from './errors';
import { ALL_IN_SYNC_REPLICAS, halvesOf, isTooLarge } from './producers';

/** A message whose sender waits for the outcome. */
export interface Delivery {
  readonly message: Message;
  /** True from the start of a request with this message, unless the broker refuses that request. */
  mayBePublished: boolean;
  /** True once the sender has its outcome. No request takes the message afterwards. */
  isSettled: boolean;
  readonly resolve: () => void;
  readonly reject: (cause: unknown) => void;
}

interface PartitionOptions {
  readonly topic: string;
  readonly partition: number;
  /** Time that the leader waits for the other replicas. */
  readonly replicationTimeoutMs: number;
  /** @param doubted the broker at which the partition has failed */
  readonly findLeader: (doubted: BrokerAddress | undefined) => Promise<BrokerAddress>;
}

const MAX_MESSAGES_PER_REQUEST = 500;
/** A partition that is refused logs in again after this time, because a new token may have other rights. */
const REFUSED_CONNECTION_MAX_AGE_MS = 30_000;

/**
 * The broker's answers to messages that it hasn't written. NOT_LEADER_FOR_PARTITION and UNKNOWN_TOPIC_OR_PARTITION aren't among
 * them: a leader writes a message before it waits for the other replicas, and answers with these if it loses its role meanwhile.
 */
const REFUSALS: ReadonlySet<string | undefined> = new Set([
  'CLUSTER_AUTHORIZATION_FAILED',
  'MESSAGE_TOO_LARGE',
  'NOT_ENOUGH_REPLICAS',
  'POLICY_VIOLATION',
  'TOPIC_AUTHORIZATION_FAILED',
]);

/**
 * Writes the messages of one partition in their order. Those that arrive during a request share the next one. It has its own
 * connection, because a broker reads nothing more from a connection while one of its requests waits for a lost replica.
 */
export class PartitionWriter {
  readonly #connection: BrokerConnection;
  readonly #options: PartitionOptions;
  readonly #waiting: Delivery[] = [];
  #busySinceMs: number | undefined;
  #lastLeader: BrokerAddress | undefined;
  #hasFailed = false;

  constructor(kafka: Kafka, options: PartitionOptions) {
    this.#connection = new BrokerConnection(kafka);
    this.#options = options;
  }

  /** True if the leader hasn't taken the last request, or is silent. */
  get isDown(): boolean {
    const busyMs = performance.now() - (this.#busySinceMs ?? Infinity);
    return this.#hasFailed || busyMs > this.#options.replicationTimeoutMs;
  }

  add(delivery: Delivery): void {
    this.#waiting.push(delivery);
    if (this.#busySinceMs === undefined) void this.#writeWaiting();
  }

  close(): void {
    this.#connection.close();
  }

  async #writeWaiting(): Promise<void> {
    while (this.#waiting.length > 0) {
      this.#busySinceMs = performance.now();
      let share: Delivery[] | undefined;
      try {
        const address = await this.#options.findLeader(this.#hasFailed ? this.#lastLeader : undefined);
        this.#lastLeader = address;
        const maxAgeMs = this.#hasFailed ? REFUSED_CONNECTION_MAX_AGE_MS : Infinity;
        // It connects even if all senders give up: a login that takes longer than they wait would never be completed.
        await this.#connection.use({ address, maxAgeMs }, (broker) => {
          share = this.#waiting.splice(0, MAX_MESSAGES_PER_REQUEST);
          return this.#write(broker, share);
        });
        this.#hasFailed = false;
      } catch (error) {
        // This answer comes from a leader that works, and lacks a replica.
        this.#hasFailed = protocolErrorType(error) !== 'REQUEST_TIMED_OUT';
        for (const { reject } of share ?? this.#waiting.splice(0)) reject(error);
      }
    }
    this.#busySinceMs = undefined;
  }

  /** Halves a share that is too large. A single message that is too large fails alone. */
  async #write(broker: Broker, deliveries: readonly Delivery[]): Promise<void> {
    const { topic, partition, replicationTimeoutMs: timeout } = this.#options;
    const share = deliveries.filter(({ isSettled }) => !isSettled);
    if (share.length === 0) return;
    const partitions = [{ partition, messages: share.map(({ message }) => message) }];
    for (const delivery of share) delivery.mayBePublished = true;
    try {
      await broker.produce({ topicData: [{ topic, partitions }], acks: ALL_IN_SYNC_REPLICAS, timeout });
      for (const { resolve } of share) resolve();
    } catch (error) {
      const isRefused = REFUSALS.has(protocolErrorType(error));
      for (const delivery of share) delivery.mayBePublished = !isRefused;
      if (!isTooLarge(error)) throw error;
      if (share.length === 1) share[0]?.reject(error);
      else for (const half of halvesOf(share)) await this.#write(broker, half);
    }
  }
}
