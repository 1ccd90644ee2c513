known:
  tekil_orders_answered_total: counter code outcome
  tekil_skipped_moves_total: counter
  tekil_groups_answered_total: counter kind outcome
  tekil_duplicate_orders_total: counter outcome
  tekil_order_answer_seconds: histogram outcome
  tekil_orders_expired_unsent_total: counter at
  tekil_order_step_seconds: histogram step
  tekil_trace_spans_total: counter stage
  tekil_http_request_seconds: histogram method route status
  tekil_open_streams: gauge kind
  tekil_sign_on_checks_total: counter outcome
  tekil_gate_requests_total: counter code verdict
  tekil_gate_request_seconds: histogram
  tekil_venue_commands_total: counter command
  tekil_venue_up: gauge venue
  tekil_order_checks_total: counter result venue
  tekil_unchecked_orders: gauge venue
  tekil_executions_applied_total: counter source type
  tekil_duplicate_executions_total: counter source type
  tekil_conflicting_executions_total: counter source type
  tekil_outside_window_executions_total: counter source type
  tekil_parked_executions_total: counter source type
  tekil_quarantined_events_total: counter reason
  tekil_overfilled_orders_total: counter
  tekil_workflow_repairs_total: counter
  tekil_surprising_executions_total: counter status type
  tekil_fill_bridge_messages_total: counter verdict
  tekil_fill_bridge_movements_total: counter verdict
  tekil_copied_movements_total: counter
  tekil_fill_bridge_signals_total: counter target
  tekil_fill_bridge_batch_seconds: histogram
  tekil_fill_bridge_retries_total: counter cause
  tekil_fill_relay_messages_total: counter verdict
  tekil_fill_relay_skips_total: counter reason
  tekil_fill_relay_retries_total: counter cause
  tekil_fill_relay_batch_seconds: histogram
  tekil_fill_relay_stuck_offset: gauge partition topic
  tekil_fill_relay_lag_messages: gauge partition topic
  tekil_fill_relay_committed_offset: gauge partition topic
  tekil_foreign_clients: gauge kind name other
  tekil_certificate_expiry_timestamp_seconds: gauge setting
  tekil_venue_outgoing_executions: gauge source
  tekil_venue_oldest_outgoing_seconds: gauge source
  tekil_venue_oldest_movement_seconds: gauge source
  tekil_venue_reports_set_aside: gauge source
  tekil_fix_line_up: gauge source
  tekil_fix_outside_schedule: gauge source
  tekil_fix_logons: gauge source
  tekil_fix_halted: gauge source
  tekil_fix_differing_totals_total: counter source
  tekil_fix_last_message_timestamp_seconds: gauge source
  tekil_fix_next_number: gauge direction source
  tekil_quote_packets_total: counter feed outcome
  tekil_quote_ticks_total: counter feed outcome
  tekil_quote_ticks_lost_total: counter feed
  tekil_quote_heartbeats_total: counter feed outcome
  tekil_quote_sessions_total: counter feed
  tekil_gate_verdicts_total: counter code verdict
  tekil_quote_clock_offset_milliseconds: gauge feed
  tekil_quote_clock_drifts_total: counter feed
  tekil_quote_line_packets_total: counter feed line outcome
  tekil_quote_line_alive: gauge feed line
  tekil_quote_content_conflicts_total: counter feed
  tekil_quote_buffer_overflows_total: counter feed
  tekil_quote_recovery_requests_total: counter feed
  tekil_quote_recovered_total: counter feed
  tekil_quote_repairs_given_up_total: counter cause feed
  tekil_quote_stream_frames_total: counter feed outcome
  tekil_quote_stream_connections_total: counter feed outcome
  tekil_quote_snapshots_total: counter feed outcome
  tekil_quote_resyncs_total: counter cause feed
  tekil_fill_bridge_lag_messages: gauge partition
  tekil_fill_bridge_committed_offset: gauge partition
  tekil_dedup_rows: gauge table
  tekil_dedup_oldest_row_age_seconds: gauge table
  tekil_dedup_purge_lag_seconds: gauge table
  tekil_quarantined_events_open: gauge reason
  tekil_quarantined_events_oldest_open_age_seconds: gauge
  tekil_unacknowledged_orders: gauge
  tekil_attention_orders: gauge reason
  tekil_open_groups: gauge
  tekil_late_groups: gauge
  tekil_unprotected_groups: gauge
  tekil_stopped_workflows: gauge state
  tekil_statement_differences_open: gauge
  tekil_negative_balances: gauge
  tekil_margin_accounts: gauge level
  tekil_margin_trouble_seconds: gauge
  tekil_accounts_without_terms: gauge
  tekil_failing_accounts: gauge
  tekil_jumped_prices: gauge
  tekil_price_age_seconds: gauge
  tekil_negative_equities: gauge
  tekil_backpressure: gauge
  tekil_night_waiting_seconds: gauge
  tekil_day_waiting_seconds: gauge day
  tekil_statement_missing_seconds: gauge day source
  tekil_oldest_snapshot_seconds: gauge
  tekil_refused_statements: gauge
  tekil_parked_executions_open: gauge
  tekil_parked_fills_of_positions: gauge
  tekil_parked_executions_oldest_open_age_seconds: gauge
  tekil_lost_data: gauge store
  tekil_check_failing: gauge check
  tekil_probe_failing: gauge cause
  tekil_blocking_session: gauge session
  tekil_clock_offset_seconds: gauge process
  tekil_database_certificate_expiry_timestamp_seconds: gauge
  tekil_samples_total: counter outcome sample
  tekil_sample_timestamp_seconds: gauge sample
  tekil_log_lines_dropped_total: counter
  tekil_temporal_calls_total: counter outcome
  tekil_activity_retries_total: counter activity
  tekil_activity_failures_total: counter activity type
  tekil_dedup_rows_purged_total: counter table
  tekil_dedup_purge_runs_total: counter outcome
  tekil_dedup_purge_batch_seconds: histogram
  tekil_dedup_guard_refusing: gauge
  tekil_positions_differing: gauge
  tekil_positions_verified_timestamp_seconds: gauge
  tekil_positions_verifications_total: counter outcome
  tekil_operator_decisions_total: counter decision outcome
  ProcessDown: alert page
  ProcessCannotWork: alert page
  DataLost: alert page
  TaskStalled: alert page
  AccountFailing: alert page
  MeasurementOld: alert ticket
  LogLinesDropped: alert ticket
  SignOnProviderFails: alert ticket
  CertificateExpires: alert ticket
  LoadedCertificateExpires: alert ticket
  OrdersFail: alert page
  OrdersExpireUnsent: alert page
  DuplicateExecutionsJump: alert ticket
  DuplicateOrdersJump: alert ticket
  ConflictingExecutions: alert page
  ExecutionsOutsideWindow: alert ticket
  OrderOverfilled: alert page
  PositionsDiffer: alert page
  PositionsNotVerified: alert ticket
  QuarantineNotEmpty: alert ticket
  ParkedExecutionsOld: alert ticket
  ParkedFillOfPosition: alert page
  OrdersWithOldReports: alert page
  FillsCopied: alert page
  MovementsCopied: alert ticket
  OrdersUnacknowledged: alert page
  OrderAtTwoVenues: alert page
  CancelUnanswered: alert page
  OrdersUnresolved: alert page
  GroupsNeedAttention: alert page
  PositionsUnprotected: alert page
  GroupsLate: alert page
  BalanceNegative: alert ticket
  MarginUnresolved: alert page
  PriceJumped: alert page
  PricesLate: alert page
  TermsMissing: alert ticket
  EquityNegative: alert ticket
  NightWaiting: alert ticket
  DayWaiting: alert ticket
  StatementMissing: alert ticket
  TransactionLong: alert ticket
  StatementDiffers: alert ticket
  StatementRefused: alert ticket
  DedupPurgeLag: alert ticket
  DedupGuardRefuses: alert ticket
  FillBridgeBehind: alert page
  FillsWait: alert page
  FillBridgeStuck: alert page
  FillBridgeLagUnknown: alert page
  FillRelayStuck: alert page
  FillRelayBehind: alert page
  OrdersOverloaded: alert page
  ActivitiesRetried: alert page
  WorkflowTasksFail: alert page
  WorkflowsStopped: alert page
  OrdersOverdue: alert page
  RepairsWait: alert page
  GateClosed: alert page
  GateUnreachable: alert page
  QuoteFeedSilent: alert page
  QuoteLineDead: alert ticket
  QuoteLinesDisagree: alert page
  VenueDown: alert page
  OrdersUnchecked: alert ticket
  FixLineDown: alert page
  FixNumbersLost: alert page
  FixTotalsDiffer: alert page
  VenueFeesWait: alert ticket
  VenueReportsWait: alert page
  ProcessMissing: alert page
  DatabaseUnusable: alert page
  DatabaseLocked: alert page
  ClockWrong: alert page
  KafkaUnreachable: alert page
  TemporalUnreachable: alert page
  TemporalLimitsRequests: alert page
  AnotherInstallation: alert page
