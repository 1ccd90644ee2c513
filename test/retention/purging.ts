import type { PurgeProgress, TableProgress } from '../../src/contracts/maintenance';
import type { Pool } from '../../src/db/pool';
import { noProgress, runPurge, type PurgeHooks, type PurgePlan } from '../../src/db/retention/purge-run';
import {
  openPurgeSession,
  type PurgeSession,
  type PurgeSessionOptions,
} from '../../src/db/retention/purge-session';
import { WINDOW_MS } from './dedup-rows';
import { waitFor } from '../support/wait-for';

const HOUR_MS = 3_600_000;

export const SESSION: PurgeSessionOptions = { lockTimeoutMs: 200, statementTimeoutMs: 5_000 };

/** A purge plan with small batches and without pauses. Its windows differ, so that a test notices if they are confused. */
export function aPlan(change: Partial<PurgePlan> = {}): PurgePlan {
  return {
    windowMs: {
      processed_events: WINDOW_MS,
      idempotency_keys: WINDOW_MS - HOUR_MS,
      quote_minutes: WINDOW_MS + HOUR_MS,
      publications: WINDOW_MS + 2 * HOUR_MS,
    },
    batchSizing: { maxRows: 100, minRows: 10, slowMs: 5_000 },
    maxBatches: 1_000,
    maxRunMs: 60_000,
    pauseMs: 0,
    ...change,
  };
}

/** Opens a purge session. Waits for the lock, because the previous session may still be closing. */
export async function aPurgeSession(pool: Pool, name = 'test', options = SESSION): Promise<PurgeSession> {
  return waitFor('the purge lock', async () => {
    const opened = await openPurgeSession(pool, name, options);
    return 'session' in opened && opened.session;
  });
}

export interface PurgeOptions extends Partial<PurgeHooks> {
  readonly plan?: PurgePlan;
  readonly start?: PurgeProgress;
  readonly session?: PurgeSession;
}

/** Runs a purge without pauses and returns the progress of each table. */
export async function purge(
  pool: Pool,
  options: PurgeOptions = {},
): Promise<Readonly<Record<TableProgress['table'], TableProgress>>> {
  const plan = options.plan ?? aPlan();
  const session = options.session ?? (await aPurgeSession(pool));
  try {
    const { tables } = await runPurge(session, plan, options.start ?? noProgress(plan), {
      onBatch: options.onBatch ?? (() => undefined),
      pause: options.pause ?? (() => Promise.resolve()),
    });
    return Object.fromEntries(tables.map((table) => [table.table, table])) as never;
  } finally {
    session.close();
  }
}
