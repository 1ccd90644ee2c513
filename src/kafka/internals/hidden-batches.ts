/**
 * kafkajs neither hands over nor commits a batch that has only markers, aborted messages or what compaction has left. At the end
 * of a partition, the group's lag then never reaches 0. Now a handler can ask for such batches. Other consumers in the process,
 * such as those of an adapter's author, don't get them.
 */
import type { Batch, EachBatchHandler } from 'kafkajs';
import Runner from 'kafkajs/src/consumer/runner';

const handlers = new WeakSet<EachBatchHandler>();

/** Returns the handler, which now also gets batches without messages. It must resolve their `lastOffset()`. */
export function withHiddenBatches(handler: EachBatchHandler): EachBatchHandler {
  handlers.add(handler);
  return handler;
}

/** The offset that was asked for. Between it and `lastOffset()`, the partition has no other messages than those of the batch. */
export function fetchedOffsetOf(batch: Batch): string {
  return (batch as Batch & { readonly fetchedOffset: string }).fetchedOffset;
}

const { handleBatch } = Runner.prototype;
Runner.prototype.handleBatch = function (batch) {
  if (this.eachBatch !== null && handlers.has(this.eachBatch)) {
    batch.isEmpty = () => batch.firstOffset() === null;
  }
  return handleBatch.call(this, batch);
};
