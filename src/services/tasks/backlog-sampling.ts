import type { Config } from '../../config/config';
import type { DayWait } from '../../contracts/closing-days';
import { findAutoClose } from '../../db/closing-days/waits';
import { countLevels } from '../../db/margin/levels';
import type { GaugeValues } from '../../db/operators/measurements';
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
import { REASON_LABELS } from '../../domain/attention';
import { groupBy } from '../../domain/groups';
import { HELD_STATES } from '../../domain/repair';
import type { Metrics } from '../../platform/metrics';
import { startSampler, type Sample } from '../../platform/sampler';
import { poolOf } from '../shared/process-resources';
import { shareSamples, type SharedSample } from './shared-samples';
import type { ProcessParts } from './task';

/** The connection stays open for this much longer than the pause between two rounds. */
const IDLE_MARGIN_MS = 2_000;
const SECONDS_PER_DAY = 86_400;

/**
 * Starts measuring the dedup rows and everything that waits for an operator or a venue. The process that measures opens a connection
 * for that, so it takes none from an activity. Only order-worker runs it, because one measurement is enough.
 */
export function startBacklogSampling(parts: ProcessParts): void {
  const { config, mainPool, metrics, logger } = parts;
  const pool = poolOf(parts, 'backlog sampler', { idleMs: config.SAMPLE_INTERVAL_MS + IDLE_MARGIN_MS });
  const shared = shareSamples(mainPool, samplesOf(pool, metrics, config), config.SAMPLE_INTERVAL_MS, logger);
  // The age of a snapshot is kept in memory.
  const all = [...shared.samples, snapshotsSample(mainPool, metrics)];
  startSampler(parts, all, config.SAMPLE_INTERVAL_MS, shared.round);
}

function samplesOf(pool: Pool, m: Metrics, config: Config): SharedSample[] {
  const counts =
    (...readers: ((pool: Pool) => Promise<number>)[]) =>
    async (): Promise<number[]> => {
      const values: number[] = [];
      for (const read of readers) values.push(await read(pool));
      return values;
    };
  return [
    ['dedup', [m.dedupRows, m.dedupOldestRowAgeSeconds, m.dedupPurgeLagSeconds], () => dedup(pool, config)],
    ['quarantine', [m.quarantinedEventsOpen, m.quarantineOldestAgeSeconds], () => quarantine(pool)],
    ['parked', [m.parkedExecutionsOpen, m.parkedOldestAgeSeconds, m.parkedHeldFills], () => parked(pool)],
    ['unacknowledged', [m.unacknowledgedOrders], counts(countUnacknowledged)],
    ['differences', [m.statementDifferences], counts(countOpenDifferences)],
    [
      'attention',
      [m.attentionOrders],
      async () => [byLabel('reason', await countAttention(pool), [...new Set(REASON_LABELS)])],
    ],
    ['stopped', [m.stoppedWorkflows, m.failingAccounts], () => stopped(pool)],
    [
      'groups',
      [m.openGroups, m.lateGroups, m.unprotectedGroups],
      counts(countLiveGroups, countLateGroups, countUnprotectedGroups),
    ],
    ['balances', [m.negativeBalances], counts(countNegativeBalances)],
    [
      'margin',
      [m.marginAccounts, m.marginTroubleSeconds, m.negativeEquities, m.jumpedPrices],
      () => margin(pool),
    ],
    ['terms', [m.accountsWithoutTerms], async () => [(await countHoldersWithoutTerms(pool)).count]],
    ['night', [m.nightWaitingSeconds], () => night(pool, config)],
    ['days', [m.dayWaitingSeconds, m.statementMissingSeconds], () => days(pool, config)],
    [
      'backpressure',
      [m.backpressure],
      async () => [
        Number((await checkBackpressure(pool, config.API_MAX_ORDERS_WHILE_BEHIND)).state !== 'ok'),
      ],
    ],
  ];
}

type Values = ReturnType<SharedSample[2]>;

/** @param names get a series even without a count */
function byLabel(
  label: string,
  counts: ReadonlyMap<string, number>,
  names: readonly string[] = [...counts.keys()],
): GaugeValues {
  return names.map((name) => [{ [label]: name }, counts.get(name) ?? 0]);
}

async function dedup(pool: Pool, config: Config): Values {
  const rows = await estimateDedupRows(pool);
  // An empty table is reported as age 0; a missing value would mean that nothing was measured.
  const ageSeconds = (await oldestProcessedEventAge(pool)) ?? 0;
  const lagSeconds = Math.max(0, ageSeconds - config.DEDUP_WINDOW_DAYS * SECONDS_PER_DAY);
  const labels = { table: 'processed_events' };
  return [byLabel('table', new Map(rows)), [[labels, ageSeconds]], [[labels, lagSeconds]]];
}

async function quarantine(pool: Pool): Values {
  const { countByReason, oldestAgeSeconds } = await countOpenQuarantine(pool);
  return [byLabel('reason', countByReason, QUARANTINE_REASONS), oldestAgeSeconds ?? 0];
}

async function parked(pool: Pool): Values {
  const { count, oldestAgeSeconds } = await countOpenParked(pool);
  return [count, oldestAgeSeconds ?? 0, count === 0 ? 0 : await countParkedHeldFills(pool)];
}

async function stopped(pool: Pool): Values {
  const counts = new Map<string, number>(await countUnfinished(pool)).set(
    'overdue',
    await countStuckOrders(pool),
  );
  return [
    byLabel('state', counts, ['stopped', 'begun', ...HELD_STATES, 'overdue']),
    await countFailingAccounts(pool),
  ];
}

async function margin(pool: Pool): Values {
  const { byLevel, troubledSeconds, negative } = await countLevels(pool);
  return [
    byLabel('level', new Map(Object.entries(byLevel))),
    troubledSeconds,
    negative,
    await countJumpedPrices(pool),
  ];
}

async function night(pool: Pool, config: Config): Values {
  const since = await findWaitingSince(pool, { tradingDayEnd: config.TRADING_DAY_END });
  return [since === null ? 0 : Math.max(0, Date.now() - Date.parse(since)) / 1_000];
}

/** Each cause has one gauge, and names only its oldest day, so that it raises one alert. */
async function days(pool: Pool, config: Config): Values {
  const { waits = [] } = (await findAutoClose(pool, { tradingDayEnd: config.TRADING_DAY_END })) ?? {};
  const oldest = (all: readonly DayWait[], labels = {}): GaugeValues =>
    all.slice(0, 1).map(({ day, since }) => [{ ...labels, day }, (Date.now() - Date.parse(since)) / 1_000]);
  return [
    oldest(waits.filter(({ source }) => source === undefined)),
    [...groupBy(waits, ({ source }) => source)].flatMap(([source, own]) => oldest(own, { source })),
  ];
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
