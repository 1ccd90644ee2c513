import { Registry, type Counter, type Gauge, type Histogram } from 'prom-client';
import { CHECK_METRICS } from './check-metrics';
import { HTTP_METRICS } from './http-metrics';
import { INSTALLATION_METRICS } from './installation-metrics';
import { countDroppedLines } from './logger';
import { PROBE_METRICS } from './probe-metrics';
import { ProcessRegistry } from './process-registry';
import { counter, create, histogram, sampled, tallied, type Declared } from './metric-kinds';
import { RELAY_METRICS } from './relay-metrics';
import { TRACE_METRICS } from './trace-metrics';

/** Every metric of Tekil. docs/metrics.md explains them; a test checks that it lists exactly these. */
const METRICS = {
  // Orders
  ordersAnswered: counter('tekil_orders_answered_total', 'First answers to new orders', 'outcome', 'code'),
  skippedMoves: counter('tekil_skipped_moves_total', 'Trailing stops that could move and got no turn'),
  groupsAnswered: counter(
    'tekil_groups_answered_total',
    'First answers to new order groups',
    'kind',
    'outcome',
  ),
  duplicateOrders: counter('tekil_duplicate_orders_total', 'Orders with a known idempotency key', 'outcome'),
  orderAnswerSeconds: histogram('tekil_order_answer_seconds', 'Time to answer a new order', 'outcome'),
  ordersExpiredUnsent: counter('tekil_orders_expired_unsent_total', 'Orders that expired unsent', 'at'),
  ...TRACE_METRICS,
  ...HTTP_METRICS,
  signOnChecks: counter('tekil_sign_on_checks_total', 'Checks of sessions at the provider', 'outcome'),
  gateRequests: counter('tekil_gate_requests_total', 'Requests to the quote gate', 'verdict', 'code'),
  gateRequestSeconds: histogram('tekil_gate_request_seconds', 'Duration of requests to the quote gate'),
  venueCommands: counter('tekil_venue_commands_total', 'Commands published to the venue', 'command'),
  venueUp: sampled('tekil_venue_up', '1 while the health checks of a venue succeed, otherwise 0', 'venue'),
  ...CHECK_METRICS,

  // Executions
  executionsApplied: counter('tekil_executions_applied_total', 'Executions applied', 'source', 'type'),
  duplicateExecutions: counter(
    'tekil_duplicate_executions_total',
    'Executions that were delivered again and ignored',
    'source',
    'type',
  ),
  conflictingExecutions: counter(
    'tekil_conflicting_executions_total',
    'Executions with a known id but different content',
    'source',
    'type',
  ),
  outsideWindowExecutions: counter(
    'tekil_outside_window_executions_total',
    'Duplicates that arrived after their dedup row was deleted',
    'source',
    'type',
  ),
  parkedExecutions: counter(
    'tekil_parked_executions_total',
    'Executions whose order did not exist yet',
    'source',
    'type',
  ),
  quarantinedEvents: counter('tekil_quarantined_events_total', 'Executions quarantined', 'reason'),
  overfilledOrders: counter('tekil_overfilled_orders_total', 'Orders filled for more than their quantity'),
  workflowRepairs: counter(
    'tekil_workflow_repairs_total',
    'Stopped workflows that were continued in a new run',
  ),
  surprisingExecutions: counter(
    'tekil_surprising_executions_total',
    'Executions for orders in a terminal status',
    'type',
    'status',
  ),

  // fill-bridge
  fillBridgeMessages: counter(
    'tekil_fill_bridge_messages_total',
    'Messages read from the executions topic',
    'verdict',
  ),
  fillBridgeMovements: counter(
    'tekil_fill_bridge_movements_total',
    'Messages read from the topics of movements',
    'verdict',
  ),
  copiedMovements: counter(
    'tekil_copied_movements_total',
    'Booked movements that another source has reported, too',
  ),
  fillBridgeSignals: counter('tekil_fill_bridge_signals_total', 'Signals accepted by Temporal', 'target'),
  fillBridgeBatchSeconds: histogram('tekil_fill_bridge_batch_seconds', 'Time to process a batch of messages'),
  fillBridgeRetries: counter('tekil_fill_bridge_retries_total', 'Retries of a batch', 'cause'),
  ...RELAY_METRICS,
  ...INSTALLATION_METRICS,

  // Venue adapters
  venueOutgoingExecutions: sampled(
    'tekil_venue_outgoing_executions',
    'Executions that Kafka has not acknowledged',
    'source',
  ),
  venueOldestOutgoingSeconds: sampled(
    'tekil_venue_oldest_outgoing_seconds',
    'How long the oldest of these executions has waited, or 0',
    'source',
  ),
  venueOldestMovementSeconds: sampled(
    'tekil_venue_oldest_movement_seconds',
    'How long the oldest fee or other movement has waited for Kafka, or 0',
    'source',
  ),
  venueReportsSetAside: sampled(
    'tekil_venue_reports_set_aside',
    'Reports of the venue that could not be published',
    'source',
  ),
  fixLineUp: sampled('tekil_fix_line_up', '1 while the FIX session is logged on, otherwise 0', 'source'),
  fixOutsideSchedule: sampled(
    'tekil_fix_outside_schedule',
    '1 outside the hours of the FIX session, otherwise 0',
    'source',
  ),
  fixLogons: sampled('tekil_fix_logons', 'Logons since the start of the process', 'source'),
  fixHalted: sampled(
    'tekil_fix_halted',
    '1 if the sequence numbers of one side are lost and a person has to decide, otherwise 0',
    'source',
  ),
  fixDifferingTotals: counter(
    'tekil_fix_differing_totals_total',
    'Answers of the venue with another filled quantity than it has reported',
    'source',
  ),
  fixLastMessageTimestamp: sampled(
    'tekil_fix_last_message_timestamp_seconds',
    'Unix time of the last message about an order',
    'source',
  ),
  fixNextNumber: sampled('tekil_fix_next_number', 'The next sequence number', 'source', 'direction'),

  // Quotes and the quote gate
  quotePackets: tallied('tekil_quote_packets_total', 'Datagrams received', 'feed', 'outcome'),
  quoteTicks: tallied('tekil_quote_ticks_total', 'Quote messages received', 'feed', 'outcome'),
  quoteTicksLost: tallied('tekil_quote_ticks_lost_total', 'Messages lost in gaps', 'feed'),
  quoteHeartbeats: tallied('tekil_quote_heartbeats_total', 'Heartbeats received', 'feed', 'outcome'),
  quoteSessions: tallied('tekil_quote_sessions_total', 'Sessions that the feed has started', 'feed'),
  gateVerdicts: tallied('tekil_gate_verdicts_total', 'Verdicts of the quote gate', 'verdict', 'code'),
  quoteClockOffsetMs: sampled(
    'tekil_quote_clock_offset_milliseconds',
    'Clock offset of the feed: minimum of arrival time minus source time in the last minute',
    'feed',
  ),
  quoteClockDrifts: tallied('tekil_quote_clock_drifts_total', 'Sudden changes of the clock offset', 'feed'),

  // Redundant lines and recovery of lost messages
  quoteLinePackets: tallied(
    'tekil_quote_line_packets_total',
    'Datagrams received on each line',
    'feed',
    'line',
    'outcome',
  ),
  quoteLineAlive: sampled('tekil_quote_line_alive', '1 if the line is alive, 0 if silent', 'feed', 'line'),
  quoteContentConflicts: tallied(
    'tekil_quote_content_conflicts_total',
    'Packets whose content differs between the lines',
    'feed',
  ),
  quoteBufferOverflows: tallied(
    'tekil_quote_buffer_overflows_total',
    'Gaps given up early because too many packets were waiting',
    'feed',
  ),
  quoteRecoveryRequests: tallied(
    'tekil_quote_recovery_requests_total',
    'Requests to the re-request server',
    'feed',
  ),
  quoteRecovered: tallied('tekil_quote_recovered_total', 'Missing messages recovered', 'feed'),
  quoteRepairsGivenUp: tallied(
    'tekil_quote_repairs_given_up_total',
    'Recoveries that failed',
    'feed',
    'cause',
  ),

  // WebSocket feeds
  quoteStreamFrames: counter(
    'tekil_quote_stream_frames_total',
    'Frames received from a WebSocket feed',
    'feed',
    'outcome',
  ),
  quoteStreamConnections: counter(
    'tekil_quote_stream_connections_total',
    'Connections to a WebSocket feed, opened and ended',
    'feed',
    'outcome',
  ),
  quoteSnapshots: counter('tekil_quote_snapshots_total', 'Snapshot requests', 'feed', 'outcome'),
  quoteResyncs: counter('tekil_quote_resyncs_total', 'Order books rebuilt', 'feed', 'cause'),

  // Samples
  fillBridgeLagMessages: sampled(
    'tekil_fill_bridge_lag_messages',
    'Messages after the committed offset of fill-bridge',
    'partition',
  ),
  fillBridgeCommittedOffset: sampled(
    'tekil_fill_bridge_committed_offset',
    'Committed offset of fill-bridge',
    'partition',
  ),
  dedupRows: sampled('tekil_dedup_rows', 'Estimated number of dedup rows', 'table'),
  dedupOldestRowAgeSeconds: sampled(
    'tekil_dedup_oldest_row_age_seconds',
    'Age of the oldest dedup row',
    'table',
  ),
  dedupPurgeLagSeconds: sampled(
    'tekil_dedup_purge_lag_seconds',
    'Time since the oldest dedup row left the dedup window, or 0',
    'table',
  ),
  quarantinedEventsOpen: sampled(
    'tekil_quarantined_events_open',
    'Executions in quarantine that need a decision',
    'reason',
  ),
  quarantineOldestAgeSeconds: sampled(
    'tekil_quarantined_events_oldest_open_age_seconds',
    'How long the oldest execution in quarantine has needed a decision, or 0',
  ),
  unacknowledgedOrders: sampled(
    'tekil_unacknowledged_orders',
    'Live orders that the venue did not acknowledge in time',
  ),
  attentionOrders: sampled('tekil_attention_orders', 'Orders that need attention for this reason', 'reason'),
  openGroups: sampled('tekil_open_groups', 'Order groups that have not ended'),
  lateGroups: sampled('tekil_late_groups', 'Order groups that should have planned ten seconds ago'),
  unprotectedGroups: sampled(
    'tekil_unprotected_groups',
    'Order groups whose position has lacked a confirmed stop for longer than a venue may take to answer',
  ),
  stoppedWorkflows: sampled(
    'tekil_stopped_workflows',
    'Stopped workflows that are not repaired yet',
    'state',
  ),
  statementDifferences: sampled(
    'tekil_statement_differences_open',
    'Differences between the statements of brokers and the fills that need a decision',
  ),
  negativeBalances: sampled('tekil_negative_balances', 'Negative balances of accounts with the cash check'),
  marginAccounts: sampled('tekil_margin_accounts', 'Margin accounts whose level is not OK', 'level'),
  marginTroubleSeconds: sampled(
    'tekil_margin_trouble_seconds',
    'The longest time for which a margin account has been at CLOSE_OUT, or without figures',
  ),
  accountsWithoutTerms: sampled('tekil_accounts_without_terms', 'Accounts that hold positions without terms'),
  failingAccounts: sampled('tekil_failing_accounts', 'Accounts for which a task keeps failing'),
  jumpedPrices: sampled('tekil_jumped_prices', 'Symbols whose price has recently exceeded the largest jump'),
  priceAgeSeconds: sampled('tekil_price_age_seconds', 'The age of the oldest price when it was last renewed'),
  negativeEquities: sampled('tekil_negative_equities', 'Margin accounts whose equity is negative'),
  backpressure: sampled('tekil_backpressure', '1 while new orders are refused because fills are booked late'),
  nightWaitingSeconds: sampled(
    'tekil_night_waiting_seconds',
    'How long a swap or conversion has been due without being booked',
  ),
  dayWaitingSeconds: sampled('tekil_day_waiting_seconds', 'How long an open day has been due', 'day'),
  statementMissingSeconds: sampled(
    'tekil_statement_missing_seconds',
    "How long the closing of a day has waited for a source's statement",
    'source',
    'day',
  ),
  oldestSnapshotSeconds: sampled(
    'tekil_oldest_snapshot_seconds',
    'How long one transaction has kept PostgreSQL from removing old row versions',
  ),
  refusedStatements: sampled(
    'tekil_refused_statements',
    'Files in the folder of statements that could not be read',
  ),
  parkedExecutionsOpen: sampled(
    'tekil_parked_executions_open',
    'Parked executions that wait for their order',
  ),
  parkedHeldFills: sampled(
    'tekil_parked_fills_of_positions',
    'Parked fills in a symbol that their account holds',
  ),
  parkedOldestAgeSeconds: sampled(
    'tekil_parked_executions_oldest_open_age_seconds',
    'How long the oldest parked execution has waited for its order, or 0',
  ),
  lostData: sampled(
    'tekil_lost_data',
    '1 if this store lacks something that another one has, otherwise 0',
    'store',
  ),
  checkFailing: sampled(
    'tekil_check_failing',
    '1 while the process cannot do this part of its work, otherwise 0',
    'check',
  ),
  ...PROBE_METRICS,
  samplesTaken: counter('tekil_samples_total', 'Attempts to take a sample', 'sample', 'outcome'),
  sampleTimestampSeconds: sampled(
    'tekil_sample_timestamp_seconds',
    'Unix time of the last successful sample, or of the start of the process',
    'sample',
  ),

  // The log
  logLinesDropped: tallied('tekil_log_lines_dropped_total', 'Lines that could not be written to the log'),
  temporalCalls: counter('tekil_temporal_calls_total', 'Attempts to call Temporal', 'outcome'),

  // Activities
  activityRetries: counter(
    'tekil_activity_retries_total',
    'Attempts of an activity after the first',
    'activity',
  ),
  activityFailures: counter(
    'tekil_activity_failures_total',
    'Failed attempts of an activity',
    'activity',
    'type',
  ),

  // Scheduled workflows, and decisions of operators
  dedupRowsPurged: counter('tekil_dedup_rows_purged_total', 'Dedup rows deleted by the cleanup', 'table'),
  dedupPurgeRuns: counter('tekil_dedup_purge_runs_total', 'Runs of the cleanup', 'outcome'),
  dedupPurgeBatchSeconds: histogram('tekil_dedup_purge_batch_seconds', 'Duration of a batch of the cleanup'),
  dedupGuardRefusing: sampled(
    'tekil_dedup_guard_refusing',
    '1 while nothing is deleted because Kafka keeps messages for longer than the dedup window, otherwise 0',
  ),
  positionsDiffering: sampled(
    'tekil_positions_differing',
    'Positions that differ from their fills in the last complete verification',
  ),
  positionsVerifiedTimestamp: sampled(
    'tekil_positions_verified_timestamp_seconds',
    'Unix time of the last complete verification of the positions',
  ),
  positionsVerifications: counter(
    'tekil_positions_verifications_total',
    'Complete verifications of the positions',
    'outcome',
  ),
  operatorDecisions: counter(
    'tekil_operator_decisions_total',
    'Decisions about executions that were set aside',
    'decision',
    'outcome',
  ),
} as const;

type MetricOf<D> =
  D extends Declared<'counter' | 'tallied', infer L>
    ? Counter<L>
    : D extends Declared<'histogram', infer L>
      ? Histogram<L>
      : D extends Declared<'sampled', infer L>
        ? Gauge<L>
        : never;

/** The metrics of a process. */
export type Metrics = { readonly [N in keyof typeof METRICS]: MetricOf<(typeof METRICS)[N]> } & {
  readonly registry: Registry;
  /** Registers a function that adds outstanding counts before a `tallied` metric is read. */
  readonly beforeQuotesAreRead: (addCounts: () => void) => void;
};

/** Creates all metrics in a new registry. `processMetrics` adds the memory, CPU and event loop metrics of Node.js. */
export function createMetrics(options: { readonly processMetrics?: boolean } = {}): Metrics {
  const registry = options.processMetrics === true ? new ProcessRegistry() : new Registry();
  const tallies: (() => void)[] = [];
  const collect = (): void => {
    for (const addCounts of tallies) addCounts();
  };
  const created = Object.entries(METRICS).map(([key, declared]) => [
    key,
    create(declared, registry, collect),
  ]);
  const metrics: Metrics = {
    ...(Object.fromEntries(created) as { [N in keyof typeof METRICS]: MetricOf<(typeof METRICS)[N]> }),
    registry,
    beforeQuotesAreRead: (addCounts) => void tallies.push(addCounts),
  };
  tallies.push(() => {
    metrics.logLinesDropped.reset();
    metrics.logLinesDropped.inc(countDroppedLines());
  });
  return metrics;
}
