import { positiveInt } from './fields';

/** Cleanup of dedup rows and idempotency keys, in order-worker. */
export const retentionSettings = {
  /** How long dedup rows are kept; at least retention.ms plus segment.ms of the executions and dead-letter topics together. */
  DEDUP_WINDOW_DAYS: positiveInt.max(3_650).default(30),
  /** How long an idempotency key is kept after the last change of an order that has ended. */
  DEDUP_KEY_WINDOW_DAYS: positiveInt.max(3_650).default(30),
  /** Maximum number of rows that one transaction deletes. */
  DEDUP_PURGE_BATCH_ROWS: positiveInt.max(100_000).default(10_000),
  /** Maximum number of batches per table in one cleanup run. */
  DEDUP_PURGE_MAX_BATCHES: positiveInt.default(500),
  /** Pause between two batches. */
  DEDUP_PURGE_PAUSE_MS: positiveInt.max(10_000).default(50),
};
