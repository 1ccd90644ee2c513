import type { Batch } from 'kafkajs';
import type { Bypass } from '../domain/backlog';
import { parseOrderWorkflowId } from '../domain/order';
import { doubling } from '../platform/doubling';
import type { Logger } from '../platform/logger';
import type { HeldOrder } from './execution-slice';

/** Kafka's special offset for the first message of a partition. */
const EARLIEST_OFFSET = '-2';

/** Reads the group's committed offsets from the broker, by partition. */
type FetchCommitted = () => Promise<ReadonlyMap<number, string>>;

/**
 * The partitions that are assigned to this member of the consumer group. Makes sure that each is read from the group's
 * committed offset, or from its beginning if the topic was deleted and created again.
 */
export class AssignedPartitions {
  readonly #seek: (partition: number, offset: string) => void;
  readonly #logger: Logger;
  readonly #partitions = new Map<number, PartitionState>();

  constructor(seek: (partition: number, offset: string) => void, logger: Logger) {
    this.#seek = seek;
    this.#logger = logger;
  }

  /** Starts with fresh state: other members may have read these partitions in the meantime. */
  assign(partitions: readonly number[]): void {
    this.revoke();
    for (const partition of partitions) this.stateOf(partition);
  }

  revoke(): void {
    for (const state of this.#partitions.values()) state.end();
    this.#partitions.clear();
  }

  stateOf(partition: number): PartitionState {
    const state = this.#partitions.get(partition) ?? new PartitionState();
    this.#partitions.set(partition, state);
    return state;
  }

  list(): [number, PartitionState][] {
    return [...this.#partitions];
  }

  /** Reads a partition again from an offset, whatever the group has committed. */
  goBack(partition: number, offset: number): void {
    this.stateOf(partition).end();
    const state = new PartitionState();
    state.startOffset = String(offset);
    state.recordFetch(offset);
    this.#partitions.set(partition, state);
    this.#seek(partition, state.startOffset);
  }

  isCurrent(partition: number, state: PartitionState): boolean {
    return this.#partitions.get(partition) === state;
  }

  /**
   * Seeks to the right offset if a batch isn't the next one to read. There are two reasons:
   * - After a rebalance, kafkajs may still return a batch from the previous assignment, which can lie ahead of the
   *   committed offset.
   * - The group's offsets have disappeared. The broker deletes them with the topic, so the topic was created again.
   *   kafkajs doesn't notice and would continue in the middle of the new one.
   * @returns true if it did; the batch must be skipped.
   * @throws {KafkaJSError} if the broker doesn't answer.
   */
  async seekIfNeeded(batch: Batch, state: PartitionState, fetchCommitted: FetchCommitted): Promise<boolean> {
    const { partition } = batch;
    const offset = (await fetchCommitted()).get(partition);
    // A seek for an earlier state would replace that of `goBack`.
    if (!this.isCurrent(partition, state) && this.#partitions.get(partition)?.startOffset !== undefined)
      return true;
    if (!state.hasStarted) {
      state.hasStarted = true;
      state.committed = offset;
      const start = state.startOffset ?? offset;
      if (batch.firstOffset() === start) return false;
      this.#seek(partition, start ?? EARLIEST_OFFSET);
      return true;
    }
    if (offset !== undefined || state.committed === undefined) return false;
    this.#startAgain(partition, state);
    return true;
  }

  /**
   * Detects a topic that was created again without waiting for a batch. None would come if the new topic ends exactly
   * at the offset where the old one had been read to.
   */
  async detectRecreatedTopic(fetchCommitted: FetchCommitted): Promise<void> {
    const known = [...this.#partitions].filter(([, { committed }]) => committed !== undefined);
    try {
      const offsets = await fetchCommitted();
      for (const [partition, state] of known) {
        if (!offsets.has(partition) && this.isCurrent(partition, state)) this.#startAgain(partition, state);
      }
      for (const [partition, state] of this.#partitions) {
        if (!state.hasStarted) state.committed = offsets.get(partition);
      }
    } catch (error) {
      this.#logger.warn({ err: error }, 'the committed offsets could not be read; retrying');
    }
  }

  #startAgain(partition: number, state: PartitionState): void {
    this.#logger.warn({ partition }, 'the topic was created again; reading it from the beginning');
    state.end();
    this.#partitions.set(partition, new PartitionState());
    this.#seek(partition, EARLIEST_OFFSET);
  }
}

const MIN_BACKOFF_MS = 200;

/** The state of one partition from its assignment to its revocation. */
export class PartitionState {
  readonly progress = new PartitionProgress();
  /** Orders that fail or are slow, by workflow id. The partition is read on without them until the next retry. */
  readonly held = new Map<string, HeldOrder>();
  /** Present while that is so. Unlike `held`, it outlasts a retry. */
  bypass: Bypass | undefined;
  /** True once reading has started at the committed offset. */
  hasStarted = false;
  committed: string | undefined;
  /** Where reading starts, if not at the committed offset. */
  startOffset: string | undefined;
  /** The offsets that are done, without a jump, and that PostgreSQL wasn't told of yet. `end` isn't one of them. */
  unstored: { from: number; end: number } | undefined;
  #nextFetch = 0;
  #round = 0;
  #failedAttempts = 0;
  #timer: NodeJS.Timeout | undefined;
  #resume: (() => void) | undefined;

  /** Increases with each retry and at the end. A slice of an earlier round must not start anything new. */
  get round(): number {
    return this.#round;
  }

  /** Must be called with the offset that was asked for. That of the first message would take compaction for a jump. */
  recordFetch(offset: number): void {
    if (this.unstored === undefined || offset < this.unstored.from || offset > this.#nextFetch)
      this.unstored = { from: offset, end: offset };
    this.#nextFetch = offset;
  }

  /** Records the end of a slice, and returns the first offset that isn't done. */
  recordSlice(lastOffset: string): string {
    const offset = this.progress.firstPending ?? String(BigInt(lastOffset) + 1n);
    this.#nextFetch = Number(lastOffset) + 1;
    if (this.unstored !== undefined) this.unstored.end = Number(offset);
    return offset;
  }

  /** Must be called after each slice. A retry reads earlier slices again. */
  recordBypass(lastOffset: string, isPaused: boolean): void {
    const [next, earlier] = [BigInt(lastOffset) + 1n, this.bypass?.end ?? 0n];
    const accountIds = [...this.held.keys()].map((id) => parseOrderWorkflowId(id)?.accountId ?? id);
    this.bypass =
      isPaused || this.held.size === 0 ? undefined : { end: next > earlier ? next : earlier, accountIds };
  }

  resetBackoff(): void {
    this.#failedAttempts = 0;
  }

  /** Stops fetching until the next retry. */
  pauseUntilRetry(pause: () => () => void): void {
    this.#resume ??= pause();
  }

  /**
   * Schedules a retry with exponential backoff. It releases the held orders and reads the partition again from the
   * first message that isn't done.
   * @returns false if a retry is already scheduled.
   */
  scheduleRetry(maxBackoffMs: number, seek: (offset: string) => void): boolean {
    if (this.#timer !== undefined) return false;
    const retry = (): void => {
      this.end();
      const { firstPending } = this.progress;
      if (firstPending !== undefined) seek(firstPending);
    };
    this.#timer = setTimeout(retry, doubling(this.#failedAttempts, MIN_BACKOFF_MS, maxBackoffMs));
    this.#failedAttempts += 1;
    return true;
  }

  /** Ends the current round: cancels the retry, resumes fetching and releases the held orders. */
  end(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    this.#resume?.();
    this.#resume = undefined;
    this.held.clear();
    this.#round += 1;
  }
}

/**
 * Tracks which messages of a partition are done. They don't finish in order, but a committed offset says that
 * everything before it is done, so it may only move up to the first pending message. Offsets are 64-bit numbers as
 * text, ascending, possibly with gaps.
 */
export class PartitionProgress {
  /**
   * Read but not done, in ascending order: a set keeps insertion order, and a message that is read again stays in
   * place.
   */
  readonly #pending = new Set<string>();
  /**
   * Everything in this range that isn't pending is done. Kept until nothing is pending and reading has passed its end.
   */
  #known: { readonly from: bigint; readonly to: bigint } | undefined;

  /** The first offset that was read and isn't done; undefined if there is none. */
  get firstPending(): string | undefined {
    for (const offset of this.#pending) return offset;
    return undefined;
  }

  /** The distance from the first pending offset to the last one read. */
  get readAhead(): number {
    const { firstPending } = this;
    if (firstPending === undefined || this.#known === undefined) return 0;
    return Number(this.#known.to - BigInt(firstPending));
  }

  /**
   * Must be called with the first offset of each slice. An offset before the known range means that the topic was
   * created again, so everything known is forgotten.
   */
  startAt(offset: string): void {
    if (this.#known === undefined || BigInt(offset) >= this.#known.from) return;
    this.#pending.clear();
    this.#known = undefined;
  }

  /**
   * Gives up the pending messages that compaction has removed, and returns their offsets. They would hold back the commit for good.
   * @param messages all that the partition has in the range, which includes both ends
   */
  dropRemoved(from: string, to: string, messages: readonly { readonly offset: string }[]): string[] {
    if (this.#pending.size === 0) return [];
    const [first, last] = [BigInt(from), BigInt(to)];
    const present = new Set(messages.map(({ offset }) => offset));
    const removed = [...this.#pending].filter(
      (offset) => !present.has(offset) && BigInt(offset) >= first && BigInt(offset) <= last,
    );
    for (const offset of removed) this.#pending.delete(offset);
    return removed;
  }

  /** Returns true if the message was read and done before. */
  isDone(offset: string): boolean {
    if (this.#known === undefined || this.#pending.has(offset)) return false;
    const number = BigInt(offset);
    return number >= this.#known.from && number <= this.#known.to;
  }

  /** Records which of the messages of a slice are done. */
  record(messages: readonly { readonly offset: string }[], done: ReadonlySet<string>): void {
    const [first, last] = [messages[0], messages.at(-1)];
    if (first === undefined || last === undefined) return;
    for (const { offset } of messages) {
      if (done.has(offset)) this.#pending.delete(offset);
      else this.#pending.add(offset);
    }
    const { from, to } = this.#known ?? { from: BigInt(first.offset), to: -1n };
    const end = BigInt(last.offset);
    const isComplete = this.#pending.size === 0 && end >= to;
    this.#known = isComplete ? undefined : { from, to: end > to ? end : to };
  }
}
