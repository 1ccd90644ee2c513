import { KafkaJSError, type Admin, type Batch, type EachBatchPayload, type Kafka } from 'kafkajs';
import type { ReadOffsets } from '../db/recovery/read-offsets';
import type { Bypass } from '../domain/backlog';
import type { Logger } from '../platform/logger';
import { createLimiter, type Limiter } from '../platform/limiter';
import type { Metrics } from '../platform/metrics';
import { committedOffsets } from '../kafka/consumer-lag';
import { AssignedPartitions, type PartitionState } from './assigned-partitions';
import { keepAdmin, type KeptClient } from '../kafka/connections';
import type { ExecutionPorts, Server, Slice, SliceControl } from './execution-slice';
import { GroupMember, type GroupMemberOptions } from '../kafka/group-member';
import { fetchedOffsetOf } from '../kafka/internals/hidden-batches';
import { markingAssigner } from '../kafka/member-marks';
import type { ExecutionFeed } from '../kafka/topics';
import { OffsetKeeper } from './offset-keeper';

export interface SliceProcessor extends Pick<ExecutionPorts, 'unavailableServer'> {
  /** Adds the offsets that it has processed to the slice's `done`. */
  readonly process: (slice: Slice, control: SliceControl) => Promise<void>;
}

export interface FeedConsumerOptions
  extends ExecutionFeed, Pick<GroupMemberOptions, 'firstOffsets' | 'onHeartbeat'> {
  /** Maximum number of orders that are signalled at the same time, over all partitions. */
  readonly parallelOrders: number;
  /** Maximum delay between two retries. */
  readonly maxBackoffMs: number;
  /** Called once if the consumer can't continue; the process must end. */
  readonly onFatal: (error: unknown) => void;
  /** Called after each rebalance, and when a consumer has ended. Nothing is held any more. */
  readonly onAssigned?: () => void;
  readonly onCommitted?: () => Promise<void>;
  /** Gets the group's offsets before each batch and at each heartbeat. If it throws, the batch is read again. */
  readonly onOffsets?: (committed: ReadonlyMap<number, string>) => Promise<void>;
  /** Without them, only the consumer group knows how far the topic was read. */
  readonly offsets?: ReadOffsets | undefined;
  /** Shows the other members of the group which installation this one belongs to. */
  readonly mark?: string | undefined;
  /** Tests shorten these. */
  readonly timings?: Partial<ConsumerTimings>;
}

export interface ConsumerTimings {
  /**
   * After this time without a heartbeat the group reassigns a member's partitions. Every call while a slice is
   * processed ends within eight seconds, and heartbeats are sent between the calls.
   */
  readonly sessionTimeoutMs: number;
  readonly heartbeatIntervalMs: number;
  /** Maximum time that a fetch waits for messages. It also delays a stop and the first fetch after a pause. */
  readonly fetchWaitMs: number;
  /**
   * An order that takes longer than this in one slice is held, so that the others can continue. Healthy servers process
   * a hundred executions in a small fraction of it.
   */
  readonly slowOrderMs: number;
  /** Maximum delay between two retries while PostgreSQL or Kafka is away. All fills wait for the rest of it when the server is back. */
  readonly outageBackoffMs: number;
  /** Time between two checks for skipped or deleted messages. */
  readonly offsetCheckMs: number;
}

const DEFAULT_TIMINGS: ConsumerTimings = {
  sessionTimeoutMs: 10_000,
  heartbeatIntervalMs: 3_000,
  fetchWaitMs: 1_000,
  slowOrderMs: 2_000,
  outageBackoffMs: 2_000,
  offsetCheckMs: 10_000,
};

type SliceContent = Pick<Slice, 'messages' | 'lastOffset'>;

/** Messages that are processed and committed together. */
const SLICE_MESSAGES = 1_000;
const PARALLEL_PARTITIONS = 4;
/**
 * How far a partition is read ahead of a held order before it waits for that order. All these messages are read again
 * with each retry, and after a restart they are processed again as duplicates.
 */
const MAX_READ_AHEAD_OFFSETS = 50_000;

/**
 * Reads a topic on which a venue reports, slice by slice.
 *
 * An offset is committed only when everything before it was processed, dropped as a duplicate or set
 * aside. A crash therefore causes duplicates but never a loss. If a server doesn't answer, the partition pauses. If one
 * order fails or is slow, the partition is read on without it. Both are retried from the first message that isn't done.
 */
export class FeedConsumer {
  readonly #member: GroupMember;
  readonly #admin: KeptClient<Admin>;
  readonly #processor: SliceProcessor;
  readonly #options: FeedConsumerOptions;
  readonly #timings: ConsumerTimings;
  readonly #metrics: Metrics;
  readonly #logger: Logger;
  readonly #limiter: Limiter;
  readonly #partitions: AssignedPartitions;
  readonly #keeper: OffsetKeeper | undefined;

  constructor(
    kafka: Kafka,
    processor: SliceProcessor,
    options: FeedConsumerOptions,
    metrics: Metrics,
    logger: Logger,
  ) {
    this.#processor = processor;
    this.#options = options;
    this.#timings = { ...DEFAULT_TIMINGS, ...options.timings };
    this.#metrics = metrics;
    this.#logger = logger;
    this.#limiter = createLimiter(options.parallelOrders);
    this.#admin = keepAdmin(kafka);
    this.#partitions = new AssignedPartitions((partition, offset) => {
      this.#member.seek(partition, offset);
    }, logger);
    const { offsets } = options;
    const keeping = {
      ...options,
      partitions: this.#partitions,
      intervalMs: this.#timings.offsetCheckMs,
      logger,
    };
    this.#keeper = offsets === undefined ? undefined : new OffsetKeeper(kafka, { ...keeping, offsets });
    this.#member = new GroupMember(
      kafka,
      {
        topic: options.topic,
        consumer: {
          groupId: options.groupId,
          partitionAssigners: [markingAssigner(options.mark ?? '')],
          sessionTimeout: this.#timings.sessionTimeoutMs,
          heartbeatInterval: this.#timings.heartbeatIntervalMs,
          maxWaitTimeInMs: this.#timings.fetchWaitMs,
        },
        run: { autoCommit: false, partitionsConsumedConcurrently: PARALLEL_PARTITIONS },
        eachBatch: (payload) => this.#eachBatch(payload),
        onAssigned: (partitions) => {
          this.#partitions.assign(partitions);
          this.#keeper?.reset();
          options.onAssigned?.();
        },
        onHeartbeat: () => {
          void this.#partitions.detectRecreatedTopic(() => this.#fetchCommitted('admin'));
          this.#keeper?.checkIfDue();
          options.onHeartbeat?.();
        },
        firstOffsets: options.firstOffsets,
        onFatal: options.onFatal,
      },
      logger,
    );
  }

  /** Joins the group and starts reading. */
  start(): Promise<void> {
    return this.#member.start();
  }

  /** Completes and commits the work in progress, then leaves the group. */
  async stop(): Promise<void> {
    await this.#member.stop();
    await Promise.all([this.#admin.close(), this.#keeper?.close()]);
  }

  commitFor(...commit: Parameters<GroupMember['commitFor']>): Promise<void> {
    return this.#member.commitFor(...commit);
  }

  /** Lists the partitions that this consumer reads on without some orders. */
  listBypasses(): Map<number, Bypass> {
    return new Map(
      this.#partitions
        .list()
        .flatMap(([partition, { bypass }]) => (bypass === undefined ? [] : [[partition, bypass]])),
    );
  }

  /** Readiness check. @throws {Error} if this consumer isn't an active member of its group. */
  check(): Promise<void> {
    return this.#member.check();
  }

  /**
   * @param through the member needs one request. The admin client needs three, but fails while the topic doesn't exist
   * @throws {KafkaJSError} whatever has failed, so that the batch is read again
   */
  async #fetchCommitted(through: 'member' | 'admin'): Promise<ReadonlyMap<number, string>> {
    const { topic, groupId } = this.#options;
    try {
      const committed = await (through === 'member'
        ? this.#member.fetchCommitted()
        : this.#admin.use((admin) => committedOffsets(admin, topic, groupId)));
      await this.#options.onOffsets?.(committed);
      return committed;
    } catch (error) {
      throw new KafkaJSError(error instanceof Error ? error : String(error));
    }
  }

  async #eachBatch(payload: EachBatchPayload): Promise<void> {
    const endTimer = this.#metrics.fillBridgeBatchSeconds.startTimer();
    try {
      await this.#processBatch(payload);
    } catch (error) {
      // kafkajs recovers from its own errors, such as a rebalance. After any other error it would silently stop.
      if (!(error instanceof KafkaJSError)) this.#options.onFatal(error);
      throw error;
    } finally {
      endTimer();
    }
  }

  async #processBatch(payload: EachBatchPayload): Promise<void> {
    const { batch } = payload;
    const { topic, partition } = batch;
    const state = this.#partitions.stateOf(partition);
    // Skipped fills go first, because average prices depend on the sequence.
    if (!state.hasStarted && this.#keeper !== undefined) await this.#keeper.awaitCheck();
    if (await this.#partitions.seekIfNeeded(batch, state, () => this.#fetchCommitted('member'))) return;
    state.recordFetch(Number(fetchedOffsetOf(batch)));
    const offsets = state.progress.dropRemoved(fetchedOffsetOf(batch), batch.lastOffset(), batch.messages);
    if (offsets.length > 0) {
      this.#logger.error(
        { topic, partition, offsets },
        'compaction has removed messages before they were processed',
      );
    }
    for (const slice of slicesOf(batch)) {
      if (!mayProcess(payload) || !this.#partitions.isCurrent(partition, state)) return;
      const continues = await this.#processSlice(payload, slice, state);
      if (!continues) return;
    }
  }

  /** Returns false if the rest of the batch must wait. */
  async #processSlice(
    payload: EachBatchPayload,
    { messages, lastOffset }: SliceContent,
    state: PartitionState,
  ): Promise<boolean> {
    const { topic, partition } = payload.batch;
    const { progress, held, round } = state;
    progress.startAt(messages[0]?.offset ?? lastOffset);
    const done = new Set(messages.map(({ offset }) => offset).filter((offset) => progress.isDone(offset)));
    let unavailable: Server | undefined;
    try {
      const { sources, venue } = this.#options;
      await this.#processor.process(
        { topic, partition, messages, lastOffset, sources, venue, done, held },
        {
          metrics: this.#metrics,
          limiter: this.#limiter,
          maxHeldOrders: this.#options.parallelOrders,
          slowOrderMs: this.#timings.slowOrderMs,
          mayContinue: () => mayProcess(payload) && state.round === round,
          heartbeat: () => payload.heartbeat(),
        },
      );
    } catch (error) {
      unavailable = this.#processor.unavailableServer(error);
      if (unavailable === undefined) throw error;
      this.#logger.warn({ err: error, topic, partition, server: unavailable }, 'a server did not answer');
    } finally {
      progress.record(messages, done);
    }
    // The partition was revoked, or a retry reads it again: nothing may be committed for this round.
    if (payload.isStale() || state.round !== round) return false;
    const pauses = this.#retryLater(payload, state, unavailable);
    state.recordBypass(lastOffset, pauses);
    await this.#commit(payload, lastOffset, state);
    return !pauses;
  }

  /**
   * Commits up to the first pending message. Reading continues after the slice; pending messages are read again later.
   */
  async #commit(payload: EachBatchPayload, lastOffset: string, state: PartitionState): Promise<void> {
    const { topic, partition } = payload.batch;
    payload.resolveOffset(lastOffset);
    const offset = state.recordSlice(lastOffset);
    const stored = this.#keeper?.store(partition, state);
    if (offset !== state.committed) {
      await payload.commitOffsetsIfNecessary({ topics: [{ topic, partitions: [{ partition, offset }] }] });
      state.committed = offset;
      await this.#options.onCommitted?.();
    }
    await stored;
    await payload.heartbeat();
  }

  /**
   * Schedules a retry if anything is pending. The partition pauses until then if a server doesn't answer, if so many
   * orders fail that it must be the server's fault, or if reading is too far ahead. Other partitions continue, and the
   * member stays in its group: kafkajs sends heartbeats while a partition is paused.
   * @returns true if the partition pauses.
   */
  #retryLater(payload: EachBatchPayload, state: PartitionState, unavailable: Server | undefined): boolean {
    const held = [...state.held.values()];
    const failure = held.find(({ error }) => error !== undefined);
    // Slow orders make progress, so they are retried without a growing delay.
    if (unavailable === undefined && failure === undefined) state.resetBackoff();
    const cause = unavailable ?? held[0]?.server;
    if (cause === undefined || !payload.isRunning()) return false;
    this.#scheduleRetry(payload, state, { cause, err: failure?.error });
    const pauses = unavailable !== undefined || this.#mustWait(state);
    if (pauses) state.pauseUntilRetry(() => payload.pause());
    return pauses;
  }

  #mustWait({ held, progress }: PartitionState): boolean {
    return held.size >= this.#options.parallelOrders || progress.readAhead >= MAX_READ_AHEAD_OFFSETS;
  }

  #scheduleRetry(
    { batch: { topic, partition } }: EachBatchPayload,
    state: PartitionState,
    reason: { readonly cause: Server; readonly err: unknown },
  ): void {
    // Temporal may fail for a single order, and a decoder for a single message. Each such retry delays the others.
    const limitMs = ['temporal', 'decoder'].includes(reason.cause) ? Infinity : this.#timings.outageBackoffMs;
    const isNew = state.scheduleRetry(Math.min(limitMs, this.#options.maxBackoffMs), (offset) => {
      this.#member.seek(partition, offset);
    });
    if (!isNew) return;
    this.#metrics.fillBridgeRetries.inc({ cause: reason.cause });
    const heldOrders = [...state.held.keys()];
    this.#logger.warn({ topic, partition, heldOrders, ...reason }, 'undelivered executions will be retried');
  }
}

/** Returns false if this member is stopping, or if the batch is stale after a rebalance or a seek. */
function mayProcess(payload: EachBatchPayload): boolean {
  return payload.isRunning() && !payload.isStale();
}

/** Divides all offsets of a batch. A batch without messages is one slice. */
function slicesOf(batch: Batch): SliceContent[] {
  const count = Math.max(1, Math.ceil(batch.messages.length / SLICE_MESSAGES));
  return Array.from({ length: count }, (_, index) => {
    const end = (index + 1) * SLICE_MESSAGES;
    const next = batch.messages[end];
    return {
      messages: batch.messages.slice(end - SLICE_MESSAGES, end),
      lastOffset: next === undefined ? batch.lastOffset() : String(BigInt(next.offset) - 1n),
    };
  });
}
