import type { PurgedTable, PurgeProgress, TableProgress } from '../../contracts/maintenance';
import { databaseFault } from '../errors';
import type { PurgeSession } from './purge-session';
import { batchDeletes, type DeleteBatch, type DeletedBatch } from './purge-tables';

/** Bounds of the batch size, in rows, and the duration from which a batch counts as slow. */
interface BatchSizing {
  readonly maxRows: number;
  readonly minRows: number;
  readonly slowMs: number;
}

export interface PurgePlan {
  readonly windowMs: Readonly<Record<PurgedTable, number>>;
  readonly batchSizing: BatchSizing;
  /** Maximum batches per table in one run. */
  readonly maxBatches: number;
  /** No batch starts later than this after the start of the run. */
  readonly maxRunMs: number;
  /** Minimum pause after a batch. It is also never shorter than the batch, to leave half of the time to orders. */
  readonly pauseMs: number;
}

export interface PurgeHooks {
  /** Called after each commit. */
  readonly onBatch: (progress: PurgeProgress, batch: CommittedBatch) => void;
  /** Rejects to end the run. */
  readonly pause: (ms: number) => Promise<void>;
}

export interface CommittedBatch {
  readonly table: PurgedTable;
  readonly rows: number;
  readonly tookMs: number;
}

/** A batch that fails is retried with half the rows. After this many failures in a row the run fails. */
const MAX_FAILURES = 5;

export function noProgress({ batchSizing }: PurgePlan): PurgeProgress {
  const start = { rows: 0, batches: 0, batchRows: batchSizing.maxRows, done: false };
  return {
    tables: [
      { table: 'processed_events', ...start },
      { table: 'idempotency_keys', ...start },
      { table: 'quote_minutes', ...start },
      { table: 'publications', ...start },
    ],
  };
}

/**
 * Deletes expired rows until none are left or the run reaches a bound. The tables take turns, batch by batch. Each
 * batch is a transaction of its own, so the run can be interrupted at any time.
 */
export async function runPurge(
  session: PurgeSession,
  plan: PurgePlan,
  start: PurgeProgress,
  hooks: PurgeHooks,
): Promise<PurgeProgress> {
  const deletes = await batchDeletes(session);
  const endAt = performance.now() + plan.maxRunMs;
  let progress = start;
  for (;;) {
    const unfinished = progress.tables.filter(({ done, batches }) => !done && batches < plan.maxBatches);
    if (unfinished.length === 0) return progress;
    for (const table of unfinished) {
      if (performance.now() > endAt) return progress;
      const { after, batch } = await purgeBatch(session, plan, table, {
        deleteBatch: deletes[table.table],
        hooks,
      });
      progress = { tables: progress.tables.map((each) => (each === table ? after : each)) };
      hooks.onBatch(progress, batch);
      await hooks.pause(Math.max(plan.pauseMs, batch.tookMs));
    }
  }
}

async function purgeBatch(
  session: PurgeSession,
  plan: PurgePlan,
  before: TableProgress,
  { deleteBatch, hooks }: { readonly deleteBatch: DeleteBatch; readonly hooks: PurgeHooks },
): Promise<{ readonly after: TableProgress; readonly batch: CommittedBatch }> {
  const { table, cursor } = before;
  let limit = before.batchRows;
  for (let failures = 0; ; failures += 1) {
    const startedAt = performance.now();
    try {
      const deleted = await deleteBatch(session, { windowMs: plan.windowMs[table], limit, cursor });
      const tookMs = performance.now() - startedAt;
      return {
        after: progressAfter(before, deleted, nextBatchRows(limit, tookMs, plan.batchSizing)),
        batch: { table, rows: deleted.rows, tookMs },
      };
    } catch (error) {
      if (databaseFault(error) !== 'retryable' || failures + 1 === MAX_FAILURES) throw error;
      limit = nextBatchRows(limit, 'failed', plan.batchSizing);
      await hooks.pause(Math.max(plan.pauseMs, performance.now() - startedAt));
    }
  }
}

/** Halves the batch size after a slow or failed batch, and doubles it after a fast one. */
export function nextBatchRows(rows: number, tookMs: number | 'failed', sizing: BatchSizing): number {
  if (tookMs === 'failed' || tookMs > sizing.slowMs) return Math.max(sizing.minRows, Math.floor(rows / 2));
  return tookMs < sizing.slowMs / 2 ? Math.min(sizing.maxRows, rows * 2) : rows;
}

function progressAfter(
  before: TableProgress,
  { rows, more, deletedThrough, windowStart, cursor, remark }: DeletedBatch,
  batchRows: number,
): TableProgress {
  return {
    ...before,
    rows: before.rows + rows,
    batches: before.batches + 1,
    batchRows,
    ...(deletedThrough === undefined ? {} : { deletedThrough }),
    windowStart,
    ...(cursor === undefined ? {} : { cursor }),
    done: !more,
    ...(remark === undefined ? {} : { remark }),
  };
}
