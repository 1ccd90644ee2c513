import type { Config } from '../../config/config';
import { countLevels } from '../../db/margin/levels';
import { countJumpedPrices } from '../../db/valuation/prices';
import { countNegativeBalances } from '../../db/money/balances';
import { findWaitingSince } from '../../db/nights/night-state';
import {
  countAttention,
  countOpenParked,
  countOpenQuarantine,
  countOpenDifferences,
  countParkedHeldFills,
  countUnacknowledged,
  estimateDedupRows,
  findOldestSnapshot,
  oldestProcessedEventAge,
  QUARANTINE_REASONS,
} from '../../db/operators/backlog';
import { countLiveGroups } from '../../db/order-groups/groups';
import { countUnprotectedGroups } from '../../db/order-groups/protection';
import { countLateGroups } from '../../db/order-groups/wakes';
import { countUnfinished } from '../../db/orders/failing-runs';
import { checkBackpressure } from '../../db/orders/late-orders';
import { countHoldersWithoutTerms } from '../../db/plans/without-terms';
import { countStuckOrders } from '../../db/recovery/overdue-orders';
import type { Pool } from '../../db/pool';
import { countFailingAccounts } from '../../db/task-failures';
import { REASONS } from '../../domain/attention';
import { HELD_STATES } from '../../domain/repair';
import type { Lifecycle } from '../../platform/lifecycle';
import type { Metrics } from '../../platform/metrics';
import { startSampler, type Sample } from '../../platform/sampler';
import { openPool } from '../shared/process-resources';
import { shareSamples, type SharedSample } from './shared-samples';
import type { TaskParts } from './start-task';

/** These queries normally take milliseconds. A metric is not worth a longer one. */
const STATEMENT_TIMEOUT_MS = 1_000;
/** The connection stays open for this much longer than the pause between two rounds. */
const IDLE_MARGIN_MS = 2_000;
const SECONDS_PER_DAY = 86_400;

/**
 * Starts measuring the dedup rows and everything that waits for an operator or a venue. The process that measures opens a connection
 * for that, so it takes none from an activity. Only order-worker runs it, because one measurement is enough.
 * @param mainPool runs the short statements that every process needs
 */
export function startBacklogSampling(
  lifecycle: Lifecycle,
  mainPool: Pool,
  { config, metrics, logger }: TaskParts & { readonly config: Config },
): void {
  const pool = openPool(
    lifecycle,
    { ...config, DATABASE_POOL_SIZE: 1, DATABASE_STATEMENT_TIMEOUT_MS: STATEMENT_TIMEOUT_MS },
    logger,
    'tekil backlog sampler',
    { kept: 0, idleMs: config.SAMPLE_INTERVAL_MS + IDLE_MARGIN_MS },
  );
  const samples = [
    dedupSample(pool, metrics, config.DEDUP_WINDOW_DAYS * SECONDS_PER_DAY),
    quarantineSample(pool, metrics),
    parkedSample(pool, metrics),
    unacknowledgedSample(pool, metrics),
    differencesSample(pool, metrics),
    attentionSample(pool, metrics),
    stoppedSample(pool, metrics),
    groupsSample(pool, metrics),
    balancesSample(pool, metrics),
    marginSample(pool, metrics),
    termsSample(pool, metrics),
    nightSample(pool, metrics, config),
    backpressureSample(pool, metrics, config),
  ];
  const shared = shareSamples(mainPool, samples, config.SAMPLE_INTERVAL_MS, logger);
  // The age of a snapshot is kept in memory.
  const all = [...shared.samples, snapshotsSample(mainPool, metrics)];
  const sampler = startSampler(all, config.SAMPLE_INTERVAL_MS, metrics, logger, shared.round);
  lifecycle.started('backlog sampler', () => sampler.stop());
}

function dedupSample(pool: Pool, metrics: Metrics, windowSeconds: number): SharedSample {
  const { dedupRows, dedupOldestRowAgeSeconds, dedupPurgeLagSeconds } = metrics;
  const labels = { table: 'processed_events' };
  return {
    name: 'dedup',
    take: async () => {
      const rows = await estimateDedupRows(pool);
      // An empty table is reported as age 0; a missing value would mean that nothing was measured.
      const ageSeconds = (await oldestProcessedEventAge(pool)) ?? 0;
      for (const [table, count] of rows) dedupRows.set({ table }, count);
      dedupOldestRowAgeSeconds.set(labels, ageSeconds);
      dedupPurgeLagSeconds.set(labels, Math.max(0, ageSeconds - windowSeconds));
    },
    gauges: [dedupRows, dedupOldestRowAgeSeconds, dedupPurgeLagSeconds],
  };
}

function quarantineSample(pool: Pool, metrics: Metrics): SharedSample {
  const { quarantinedEventsOpen, quarantineOldestAgeSeconds } = metrics;
  return {
    name: 'quarantine',
    take: async () => {
      const { countByReason, oldestAgeSeconds } = await countOpenQuarantine(pool);
      for (const reason of QUARANTINE_REASONS) {
        quarantinedEventsOpen.set({ reason }, countByReason.get(reason) ?? 0);
      }
      quarantineOldestAgeSeconds.set(oldestAgeSeconds ?? 0);
    },
    gauges: [quarantinedEventsOpen, quarantineOldestAgeSeconds],
  };
}

function parkedSample(pool: Pool, metrics: Metrics): SharedSample {
  const { parkedExecutionsOpen, parkedOldestAgeSeconds, parkedHeldFills } = metrics;
  return {
    name: 'parked',
    take: async () => {
      const { count, oldestAgeSeconds } = await countOpenParked(pool);
      parkedExecutionsOpen.set(count);
      parkedOldestAgeSeconds.set(oldestAgeSeconds ?? 0);
      parkedHeldFills.set(count === 0 ? 0 : await countParkedHeldFills(pool));
    },
    gauges: [parkedExecutionsOpen, parkedOldestAgeSeconds, parkedHeldFills],
  };
}

function unacknowledgedSample(pool: Pool, { unacknowledgedOrders }: Metrics): SharedSample {
  return {
    name: 'unacknowledged',
    take: async () => {
      unacknowledgedOrders.set(await countUnacknowledged(pool));
    },
    gauges: [unacknowledgedOrders],
  };
}

function differencesSample(pool: Pool, { statementDifferences }: Metrics): SharedSample {
  return {
    name: 'differences',
    take: async () => {
      statementDifferences.set(await countOpenDifferences(pool));
    },
    gauges: [statementDifferences],
  };
}

function attentionSample(pool: Pool, { attentionOrders }: Metrics): SharedSample {
  return {
    name: 'attention',
    take: async () => {
      const counts = await countAttention(pool);
      for (const reason of Object.keys(REASONS)) attentionOrders.set({ reason }, counts.get(reason) ?? 0);
    },
    gauges: [attentionOrders],
  };
}

function stoppedSample(pool: Pool, { stoppedWorkflows, failingAccounts }: Metrics): SharedSample {
  return {
    name: 'stopped',
    take: async () => {
      const counts = await countUnfinished(pool);
      for (const state of ['stopped', 'begun', ...HELD_STATES] as const)
        stoppedWorkflows.set({ state }, counts.get(state) ?? 0);
      stoppedWorkflows.set({ state: 'overdue' }, await countStuckOrders(pool));
      failingAccounts.set(await countFailingAccounts(pool));
    },
    gauges: [stoppedWorkflows, failingAccounts],
  };
}

function groupsSample(pool: Pool, { openGroups, lateGroups, unprotectedGroups }: Metrics): SharedSample {
  return {
    name: 'groups',
    take: async () => {
      openGroups.set(await countLiveGroups(pool));
      lateGroups.set(await countLateGroups(pool));
      unprotectedGroups.set(await countUnprotectedGroups(pool));
    },
    gauges: [openGroups, lateGroups, unprotectedGroups],
  };
}

function balancesSample(pool: Pool, { negativeBalances }: Metrics): SharedSample {
  return {
    name: 'balances',
    take: async () => {
      negativeBalances.set(await countNegativeBalances(pool));
    },
    gauges: [negativeBalances],
  };
}

function termsSample(pool: Pool, { accountsWithoutTerms }: Metrics): SharedSample {
  return {
    name: 'terms',
    take: async () => {
      accountsWithoutTerms.set((await countHoldersWithoutTerms(pool)).count);
    },
    gauges: [accountsWithoutTerms],
  };
}

function marginSample(
  pool: Pool,
  { marginAccounts, marginTroubleSeconds, negativeEquities, jumpedPrices }: Metrics,
): SharedSample {
  return {
    name: 'margin',
    take: async () => {
      const { byLevel, troubledSeconds, negative } = await countLevels(pool);
      for (const [level, count] of Object.entries(byLevel)) marginAccounts.set({ level }, count);
      marginTroubleSeconds.set(troubledSeconds);
      negativeEquities.set(negative);
      jumpedPrices.set(await countJumpedPrices(pool));
    },
    gauges: [marginAccounts, marginTroubleSeconds, negativeEquities, jumpedPrices],
  };
}

/** PostgreSQL hides when the transactions of other users began, so this measures how long the oldest one stays the same. */
export function snapshotsSample(
  pool: Pool,
  { oldestSnapshotSeconds }: Metrics,
  nowMs = () => performance.now(),
): Sample {
  let oldest: { id: string | undefined; sinceMs: number } = { id: undefined, sinceMs: 0 };
  return {
    name: 'snapshots',
    take: async () => {
      const id = await findOldestSnapshot(pool);
      const atMs = nowMs();
      if (id === undefined || id !== oldest.id) oldest = { id, sinceMs: atMs };
      oldestSnapshotSeconds.set((atMs - oldest.sinceMs) / 1_000);
    },
    forget: () => {
      oldestSnapshotSeconds.remove();
    },
  };
}

function nightSample(pool: Pool, { nightWaitingSeconds }: Metrics, config: Config): SharedSample {
  return {
    name: 'night',
    take: async () => {
      const since = await findWaitingSince(pool, { tradingDayEnd: config.TRADING_DAY_END });
      nightWaitingSeconds.set(since === null ? 0 : Math.max(0, Date.now() - Date.parse(since)) / 1_000);
    },
    gauges: [nightWaitingSeconds],
  };
}

function backpressureSample(pool: Pool, { backpressure }: Metrics, config: Config): SharedSample {
  return {
    name: 'backpressure',
    take: async () => {
      const { isGood } = await checkBackpressure(pool, config.API_MAX_ORDERS_WHILE_BEHIND);
      backpressure.set(isGood ? 0 : 1);
    },
    gauges: [backpressure],
  };
}
