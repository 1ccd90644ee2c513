import { setTimeout as sleep } from 'node:timers/promises';
import type {
  Consumer,
  ConsumerConfig,
  ConsumerRunConfig,
  EachBatchHandler,
  Kafka,
  PartitionOffset,
} from 'kafkajs';
import type { Logger } from '../platform/logger';
import { keepConsumer, type KeptClient } from './connections';
import { byPartition } from './consumer-lag';
import { reachCoordinator, type CoordinatorAccess } from './internals/group-coordinator';
import { withHiddenBatches } from './internals/hidden-batches';
import { watchFetches } from './topic-waits';

export interface GroupMemberOptions {
  readonly topic: string;
  readonly consumer: ConsumerConfig & { readonly sessionTimeout: number };
  readonly run?: Pick<ConsumerRunConfig, 'autoCommit' | 'partitionsConsumedConcurrently'>;
  /** Must resolve the offsets that it has processed. A batch of markers or aborted messages has offsets, but no messages. */
  readonly eachBatch: EachBatchHandler;
  /** Returns offsets that are committed before a consumer joins, unless the group has members. */
  readonly firstOffsets?: (() => Promise<PartitionOffset[]>) | undefined;
  /** Called with the member's partitions after each rebalance, and with none when a consumer has ended. */
  readonly onAssigned?: (partitions: readonly number[]) => void;
  /** Called whenever the group confirms the membership. */
  readonly onHeartbeat?: () => void;
  /** Called once if the member gives up. */
  readonly onFatal: (error: unknown) => void;
}

const RESTART_PAUSE_MS = 500;
/** With the time that each of them takes, the brokers can be away for more than an hour. */
const MAX_RESTARTS = 1_000;
/** A restart inside kafkajs would ask the same broker again. */
const WITHOUT_RESTART = { restartOnFailure: () => Promise.resolve(false) };

/** Reads a topic in a consumer group, with a new consumer after each failure. Batches of two consumers never overlap. */
export class GroupMember {
  readonly #kafka: Kafka;
  readonly #options: GroupMemberOptions;
  readonly #logger: Logger;
  readonly #batches = new Set<Promise<void>>();
  readonly #stopping = new AbortController();
  #connection: KeptClient<Consumer> | undefined;
  /** The consumer while it is in the group. */
  #joined: Consumer | undefined;
  /** The id of the last consumer that has joined, until the next one has removed it from the group. */
  #memberId: string | undefined;
  #coordinator: CoordinatorAccess | undefined;
  #heartbeatAtMs = -Infinity;
  #restarts = 0;
  #running: Promise<void> | undefined;

  constructor(kafka: Kafka, options: GroupMemberOptions, logger: Logger) {
    this.#kafka = kafka;
    this.#options = options;
    this.#logger = logger;
  }

  /** Resolves after the first attempt to join the group. @throws if no broker answers, or the topic can't be read */
  start(): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#running = this.#keepReading(resolve).then(resolve, reject);
    });
  }

  /** Completes and commits the batches in progress, then leaves the group. */
  async stop(): Promise<void> {
    this.#stopping.abort();
    this.#joined?.stop().catch(() => undefined);
    await Promise.allSettled(this.#batches);
    await this.#connection?.close();
    await this.#running;
  }

  /** Has no effect outside the group: the next consumer begins at the committed offsets. */
  seek(partition: number, offset: string): void {
    this.#joined?.seek({ topic: this.#options.topic, partition, offset });
  }

  /** Commits for another group, which has no members. Has no effect outside this member's own group. */
  async commitFor(groupId: string, partitions: PartitionOffset[]): Promise<void> {
    if (this.#joined !== undefined)
      await this.#coordinator?.commitIfEmpty(groupId, { topic: this.#options.topic, partitions });
  }

  /** Like `committedOffsets`, with one request on the consumer's own connection. Call it during a batch. */
  async fetchCommitted(): Promise<ReadonlyMap<number, string>> {
    const { topic, consumer } = this.#options;
    if (this.#coordinator === undefined) throw new Error('the consumer has not started');
    return byPartition(await this.#coordinator.fetchOffsets(consumer.groupId, topic));
  }

  /** @throws {Error} if this isn't an active member of its group. */
  check(): Promise<void> {
    const { groupId, sessionTimeout } = this.#options.consumer;
    const isActive = this.#joined !== undefined && performance.now() - this.#heartbeatAtMs <= sessionTimeout;
    if (isActive) return Promise.resolve();
    return Promise.reject(new Error(`the consumer is not an active member of group ${groupId}`));
  }

  async #keepReading(onStarted: () => void): Promise<void> {
    const { signal } = this.#stopping;
    const isStopping = (): boolean => signal.aborted;
    for (let isFirst = true; !isStopping(); isFirst = false) {
      const { error, hasSubscribed } = await this.#readUntilFailure(onStarted);
      if (isStopping()) return;
      if (isFirst && !hasSubscribed) throw error;
      onStarted();
      this.#restarts += 1;
      if (this.#restarts > MAX_RESTARTS) {
        this.#options.onFatal(error);
        return;
      }
      this.#logger.warn({ err: error, attempt: this.#restarts }, 'the consumer failed and restarts');
      await sleep(RESTART_PAUSE_MS, undefined, { signal }).catch(() => undefined);
    }
  }

  async #readUntilFailure(onStarted: () => void): Promise<{ error: unknown; hasSubscribed: boolean }> {
    const { topic, consumer: config, run, eachBatch } = this.#options;
    const coordinator = reachCoordinator(config.partitionAssigners);
    const { partitionAssigners, removeMember, commitIfEmpty } = coordinator;
    const connection = keepConsumer(this.#kafka, { ...config, partitionAssigners, retry: WITHOUT_RESTART });
    this.#connection = connection;
    const isCurrent = (): boolean => this.#connection === connection;
    let hasSubscribed = false;
    const read = async (consumer: Consumer): Promise<unknown> => {
      const crash = this.#listen(consumer, isCurrent);
      watchFetches(consumer, config.maxWaitTimeInMs);
      // `fromBeginning` also applies if an offset is out of range: reading twice is harmless, skipping messages isn't.
      await consumer.subscribe({ topics: [topic], fromBeginning: true });
      hasSubscribed = true;
      this.#coordinator = coordinator;
      if (this.#memberId !== undefined)
        await removeMember({ groupId: config.groupId, memberId: this.#memberId });
      this.#memberId = undefined;
      const partitions = (await this.#options.firstOffsets?.()) ?? [];
      if (partitions.length > 0) await commitIfEmpty(config.groupId, { topic, partitions });
      await consumer.run({
        ...run,
        // By default, kafkajs would also commit the rest of a batch that was left early.
        eachBatchAutoResolve: false,
        eachBatch: withHiddenBatches(async (payload) => {
          if (this.#joined !== consumer) return;
          const batch = eachBatch(payload);
          this.#batches.add(batch);
          await batch.finally(() => this.#batches.delete(batch));
        }),
      });
      onStarted();
      return crash;
    };
    const error = await connection.use(read).catch((failure: unknown) => failure);
    this.#connection = undefined;
    this.#joined = undefined;
    await connection.close();
    await Promise.allSettled(this.#batches);
    this.#options.onAssigned?.([]);
    return { error, hasSubscribed };
  }

  /** Follows the events of a consumer until it is replaced. Resolves with the error if it crashes. */
  #listen(consumer: Consumer, isCurrent: () => boolean): Promise<unknown> {
    const { topic, onAssigned, onHeartbeat } = this.#options;
    const { GROUP_JOIN, HEARTBEAT, STOP, CRASH } = consumer.events;
    const recordHeartbeat = (): void => {
      if (this.#joined !== consumer) return;
      this.#heartbeatAtMs = performance.now();
      onHeartbeat?.();
    };
    consumer.on(HEARTBEAT, recordHeartbeat);
    consumer.on(GROUP_JOIN, ({ payload }) => {
      if (!isCurrent()) return;
      this.#joined = consumer;
      this.#memberId = payload.memberId;
      this.#restarts = 0;
      onAssigned?.(payload.memberAssignment[topic] ?? []);
      recordHeartbeat();
      this.#logger.info({ assignment: payload.memberAssignment }, 'joined the consumer group');
    });
    consumer.on(STOP, () => {
      if (isCurrent()) this.#joined = undefined;
    });
    return new Promise((resolve) => {
      consumer.on(CRASH, ({ payload }) => {
        resolve(payload.error);
      });
    });
  }
}
