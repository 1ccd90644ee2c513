# Alert rules. Severity `page`: act now, money or orders may be affected. `ticket`: act within the working day.
# `action` is the first thing to do, and `runbook` links to the rest. For each rule, the tests in `alerts*.test.yml` have a
# case in which it fires and one in which it doesn't. The rules that name the cause of an outage are in causes.yml.
#
# Three patterns recur:
# - Every rule keeps the targets' optional label `installation`, so that a healthy staging hides nothing of production.
# - A labelled counter doesn't exist before its first event, so `increase` misses that event. `unless … offset` finds
#   series that are new.
# - Several workers measure the same database and get the same values, so rules use the maximum and not the sum.

groups:
  - name: processes
    rules:
      - alert: ProcessDown
        # Tekil's targets have the name of a process, or an installation, or have served a metric that every process has.
        expr: |
          up{job=~"order-api|order-worker|fill-bridge|fill-relay|quote-health|console|codec-server|simulated-venue|fix-adapter|alpaca-adapter|temporal-sdk"} == 0
          or up{installation!=""} == 0
          or up == 0 and on (installation, job, instance) last_over_time(tekil_overfilled_orders_total[1d])
        for: 1m
        labels: { severity: page }
        annotations:
          summary: '{{ $labels.job }} at {{ $labels.instance }} is down'
          action: Read the last lines of its log, then start it again; it needs no clean-up.
          runbook: docs/operations.md#a-process-is-down

      - alert: ProcessCannotWork
        # FixLineDown covers the check `line`.
        expr: tekil_check_failing{check!="line"} == 1
        for: 2m
        labels: { severity: page }
        annotations:
          summary: '{{ $labels.job }} at {{ $labels.instance }} fails its check {{ $labels.check }}'
          action: Find the reason in its log, and repair the server or the connection to it.
          runbook: docs/operations.md#a-process-cannot-work

      - alert: DataLost
        expr: max by (installation, store) (tekil_lost_data) > 0
        for: 1m
        labels: { severity: page }
        annotations:
          summary: '{{ $labels.store }} lacks something that it had before'
          action: Run "tekil recover", and let clients repeat their requests until it is done.
          runbook: docs/backup.md#restore

      - alert: TaskStalled
        expr: |
          time() - max by (installation, sample) (tekil_sample_timestamp_seconds{
            sample=~"cancels|mass_cancels|expiries|cancel_follow_ups|group_wakes|group_slices|group_commands|group_workflows|group_markets|protection|margin_levels|close_outs|closes|order-events|operator-actions|repairs|overdue_replacements"
          }) > 60
        for: 1m
        labels: { severity: page }
        annotations:
          summary: 'The task {{ $labels.sample }} has not succeeded for two minutes'
          action: Search the logs of order-worker and order-api for the name of the task, and fix the server that they name.
          runbook: docs/operations.md#a-background-task-stalls

      - alert: AccountFailing
        expr: max by (installation) (tekil_failing_accounts) > 0
        for: 1m
        labels: { severity: page }
        annotations:
          summary: 'A task keeps failing for {{ $value }} accounts'
          action: Run "tekil status", which names the task, the account and the error.
          runbook: docs/operations.md#a-task-fails-for-one-account

      - alert: MeasurementOld
        expr: |
          time() - max by (installation, sample) (tekil_sample_timestamp_seconds) > 120
          or absent(tekil_sample_timestamp_seconds{sample="dedup"})
          or label_replace(
            group by (installation) (up{installation!=""}) unless on (installation) tekil_sample_timestamp_seconds{sample="dedup"},
            "sample", "dedup", "", ""
          )
        for: 2m
        labels: { severity: ticket }
        annotations:
          summary: 'The sample {{ $labels.sample }} is more than two minutes old'
          action: Find the error in the log of order-worker or fill-bridge; until it is fixed, alerts based on this sample will not fire.
          runbook: docs/operations.md#a-measurement-is-old

      - alert: LogLinesDropped
        expr: increase(tekil_log_lines_dropped_total[1h]) > 0
        for: 1m
        labels: { severity: ticket }
        annotations:
          summary: '{{ $labels.instance }} has dropped lines of its log'
          action: Make room on the disk of the log, or repair the program that reads it.
          runbook: docs/operations.md#a-log-cannot-be-written

      - alert: SignOnProviderFails
        expr: sum by (installation) (increase(tekil_sign_on_checks_total{outcome="failed"}[2m])) > 0
        for: 5m
        labels: { severity: ticket }
        annotations:
          summary: The sign-on provider doesn't confirm sessions, so people can't book transfers and leavers stay signed in
          action: Find the fault in the console's log, then check the provider and the client's secret.
          runbook: docs/sign-on.md#what-happens-while-the-provider-is-down

      - alert: CertificateExpires
        expr: min by (installation) (tekil_database_certificate_expiry_timestamp_seconds) - time() < 14 * 86400
        for: 1m
        labels: { severity: ticket }
        annotations:
          summary: 'The certificate of PostgreSQL expires in {{ $value | humanizeDuration }}'
          action: Renew it, and reload PostgreSQL; after that time, no process can open a connection.
          runbook: docs/operations.md#postgresql-cannot-be-used

      - alert: LoadedCertificateExpires
        expr: min by (installation, job, setting) (tekil_certificate_expiry_timestamp_seconds) - time() < 14 * 86400
        for: 1m
        labels: { severity: ticket }
        annotations:
          summary: 'The certificate of {{ $labels.setting }} in {{ $labels.job }} expires in {{ $value | humanizeDuration }}'
          action: Renew the file, and restart the process; it keeps the certificate that it has read at its start.
          runbook: docs/security.md#how-to-renew-a-certificate

  # What clients notice, whatever the cause. `for` is longer than the window, so a restart or a failover doesn't page.
  - name: outcomes
    rules:
      - alert: OrdersFail
        expr: |
          sum by (installation) (rate(tekil_http_request_seconds_count{method="POST", route=~"/v1/(order|positions|cancel-all).*", status=~"5.."}[1m]))
            / sum by (installation) (rate(tekil_http_request_seconds_count{method="POST", route=~"/v1/(order|positions|cancel-all).*"}[1m])) > 0.05
          or sum by (installation) (rate(tekil_order_answer_seconds_count{outcome="pending"}[1m]))
            / sum by (installation) (rate(tekil_order_answer_seconds_count[1m])) > 0.05
        for: 90s
        labels: { severity: page }
        annotations:
          summary: '{{ $value | humanizePercentage }} of the requests to trade get a 5xx, or no answer in time'
          action: Run `tekil status`, and read the errors in the log of order-api; clients can repeat their requests.
          runbook: docs/operations.md#orders-fail-or-expire

      - alert: OrdersExpireUnsent
        # Stops and close-outs also expire while no client sends an order, so the second number may be missing.
        expr: |
          sum by (installation) (rate(tekil_orders_expired_unsent_total[1m])) > 0
            unless sum by (installation) (rate(tekil_orders_expired_unsent_total[1m]))
              <= 0.05 * sum by (installation) (rate(tekil_orders_answered_total{outcome="accepted"}[1m]))
          or sum by (installation) (rate(tekil_orders_answered_total{code="EXPIRED"}[1m]))
            > 0.05 * sum by (installation) (rate(tekil_orders_answered_total[1m]))
        for: 90s
        labels: { severity: page }
        annotations:
          summary: '{{ $value | humanize }} orders per second expire before they reach the venue'
          action: Run `tekil status`, and check the clocks, Kafka and the venue adapter; stops and close-outs may expire, too.
          runbook: docs/operations.md#orders-fail-or-expire

  - name: duplicates
    rules:
      - alert: DuplicateExecutionsJump
        expr: |
          sum by (installation, source) (rate(tekil_duplicate_executions_total[10m])) > 0.1
          unless
          sum by (installation, source) (rate(tekil_duplicate_executions_total[10m]))
            <= 5 * sum by (installation, source) (rate(tekil_duplicate_executions_total[1d] offset 10m))
        for: 10m
        labels: { severity: ticket }
        annotations:
          summary: '{{ $labels.source }} delivers {{ $value | humanize }} duplicate executions per second, over five times the rate of the last day'
          action: Check if the venue adapter of this source keeps restarting or loses acknowledgements; the duplicates were ignored.
          runbook: docs/operations.md#the-duplicate-counter-jumps

      - alert: DuplicateOrdersJump
        expr: |
          sum by (installation) (rate(tekil_duplicate_orders_total[10m])) > 0.1
          unless
          sum by (installation) (rate(tekil_duplicate_orders_total[10m]))
            <= 5 * sum by (installation) (rate(tekil_duplicate_orders_total[1d] offset 10m))
        for: 10m
        labels: { severity: ticket }
        annotations:
          summary: 'Clients retry {{ $value | humanize }} orders per second, over five times the rate of the last day'
          action: Check if clients receive their answers, and how long these take; no order was placed twice.
          runbook: docs/operations.md#the-duplicate-counter-jumps

      - alert: ConflictingExecutions
        expr: |
          sum by (installation, source) (increase(tekil_conflicting_executions_total[15m])) > 0
          or sum by (installation, source) (tekil_conflicting_executions_total unless tekil_conflicting_executions_total offset 15m)
        labels: { severity: page }
        annotations:
          summary: '{{ $labels.source }} sent an execution with a known id but different content'
          action: Ask the venue which version is correct; the first one stays booked until you decide.
          runbook: docs/operations.md#something-is-in-quarantine

      - alert: ExecutionsOutsideWindow
        expr: |
          sum by (installation, source) (increase(tekil_outside_window_executions_total[1h])) > 0
          or sum by (installation, source) (tekil_outside_window_executions_total unless tekil_outside_window_executions_total offset 1h)
        labels: { severity: ticket }
        annotations:
          summary: '{{ $labels.source }} sent executions again after their dedup rows were deleted'
          action: Find out who sends such old messages, and extend the dedup window if they will continue; nothing was booked twice.
          runbook: docs/operations.md#an-execution-is-outside-the-dedup-window

  - name: books
    rules:
      - alert: OrderOverfilled
        expr: sum by (installation) (increase(tekil_overfilled_orders_total[15m])) > 0
        labels: { severity: page }
        annotations:
          summary: An order was filled for more than its quantity
          action: Find the order by its `attention` and compare its fills with the venue's; the fill is booked, because it is a real trade.
          runbook: docs/operations.md#an-order-is-overfilled

      - alert: PositionsDiffer
        expr: |
          max by (installation) (
            tekil_positions_differing
            and on (installation, job, instance)
            tekil_positions_verified_timestamp_seconds
              == on (installation) group_left max by (installation) (tekil_positions_verified_timestamp_seconds)
          ) > 0
        labels: { severity: page }
        annotations:
          summary: '{{ $value }} positions differ from their fills'
          action: Stop using positions for decisions, then run `tekil positions verify` to list the differences.
          runbook: docs/operations.md#positions-differ-from-their-fills

      - alert: PositionsNotVerified
        expr: time() - max by (installation) (max_over_time(tekil_positions_verified_timestamp_seconds[3d])) > 129600
        labels: { severity: ticket }
        annotations:
          summary: The positions have not been verified for 36 hours
          action: Check in the Temporal UI if the schedule `positions-verify` is paused or its last run failed.
          runbook: docs/operations.md#positions-differ-from-their-fills

  - name: waiting
    rules:
      - alert: QuarantineNotEmpty
        expr: max by (installation, reason) (tekil_quarantined_events_open) > 0
        for: 5m
        labels: { severity: ticket }
        annotations:
          summary: '{{ $value }} executions are in quarantine ({{ $labels.reason }})'
          action: List them with `tekil executions list` and decide about each; they were not applied, and later ones are not delayed.
          runbook: docs/operations.md#something-is-in-quarantine

      - alert: ParkedExecutionsOld
        expr: max by (installation) (tekil_parked_executions_oldest_open_age_seconds) > 3600
        for: 5m
        labels: { severity: ticket }
        annotations:
          summary: 'A parked execution has waited for its order for {{ $value | humanizeDuration }}'
          action: Run `tekil executions list --kind parked`, find out whose order it is, then adopt or discard the execution.
          runbook: docs/operations.md#executions-are-parked

      - alert: ParkedFillOfPosition
        expr: max by (installation) (tekil_parked_fills_of_positions) > 0
        for: 1m
        labels: { severity: page }
        annotations:
          summary: '{{ $value }} parked fills are in a symbol that their account holds'
          action: Run `tekil executions list --kind parked`; if the broker has closed a position, its stop loss would open the opposite one.
          runbook: docs/operations.md#the-broker-has-made-a-trade-itself

      - alert: OrdersWithOldReports
        expr: max by (installation, reason) (tekil_attention_orders{reason=~"old_report|may_be_live"}) > 0
        labels: { severity: page }
        annotations:
          summary: '{{ $value }} orders have a report that is older than they are ({{ $labels.reason }})'
          action: Compare these orders with the venue; one that shows as ended may be live.
          runbook: docs/operations.md#an-order-has-an-old-report

      - alert: FillsCopied
        expr: max by (installation) (tekil_attention_orders{reason="copied_fill"}) > 0
        labels: { severity: page }
        annotations:
          summary: '{{ $value }} orders have the same fill from two sources'
          action: Stop the second source, and bust its fills; the positions count them twice.
          runbook: docs/operations.md#two-sources-report-the-same-fill-or-fee

      - alert: MovementsCopied
        expr: sum by (installation) (increase(tekil_copied_movements_total[1d])) > 0
        labels: { severity: ticket }
        annotations:
          summary: Two sources have reported the same fee or other movement
          action: Find them in the log of fill-bridge, and revise the copies to 0; the balances count them twice.
          runbook: docs/operations.md#two-sources-report-the-same-fill-or-fee

      - alert: OrdersUnacknowledged
        expr: max by (installation) (tekil_unacknowledged_orders) > 0
        labels: { severity: page }
        annotations:
          summary: '{{ $value }} orders are neither acknowledged nor rejected by the venue'
          action: Ask the venue for the order by its client order id; do not send it again, because it may be live.
          runbook: docs/operations.md#an-order-is-unacknowledged

      - alert: OrderAtTwoVenues
        expr: max by (installation) (tekil_attention_orders{reason="two_sources"}) > 0
        labels: { severity: page }
        annotations:
          summary: '{{ $value }} orders were acknowledged by two sources'
          action: Halt trading, cancel these orders, then stop one of the adapters; every order may trade twice.
          runbook: docs/operations.md#two-sources-acknowledge-an-order

      - alert: CancelUnanswered
        expr: max by (installation) (tekil_attention_orders{reason="cancel_unanswered"}) > 0
        labels: { severity: page }
        annotations:
          summary: '{{ $value }} orders are still open after repeated cancels'
          action: Check the venue adapter, and cancel the orders again or at the venue itself; they can still be filled.
          runbook: docs/operations.md#a-cancel-gets-no-answer

      - alert: OrdersUnresolved
        expr: max by (installation, reason) (tekil_attention_orders{reason=~"silent|fills_missing|set_aside|misdated|uncovered|impossible_price"}) > 0
        for: 5m
        labels: { severity: page }
        annotations:
          summary: '{{ $value }} orders may differ from the books of the venue ({{ $labels.reason }})'
          action: Compare these orders with the venue; a trade may be missing from the positions.
          runbook: docs/operations.md#an-order-needs-attention

      - alert: GroupsNeedAttention
        expr: max by (installation, reason) (tekil_attention_orders{reason=~"exit_missing|stop_missing|stop_unworkable|stop_stuck|exit_unmoved|stop_unfunded|overclosed|total_unknown|group_outdated|group_incomplete"}) > 0
        labels: { severity: page }
        annotations:
          summary: '{{ $value }} order groups need attention ({{ $labels.reason }})'
          action: Find them among the orders that need attention; a position may have no stop loss.
          runbook: docs/order-groups.md#a-group-needs-attention

      - alert: PositionsUnprotected
        expr: max by (installation) (tekil_unprotected_groups or tekil_attention_orders{reason="unprotected"}) > 0
        labels: { severity: page }
        annotations:
          summary: 'The positions of {{ $value }} order groups or closes lack a confirmed stop'
          action: Find them among the orders that need attention, and send a stop or close the position.
          runbook: docs/order-groups.md#a-position-is-unprotected

      - alert: GroupsLate
        expr: max by (installation) (tekil_late_groups) > 0
        for: 1m
        labels: { severity: page }
        annotations:
          summary: '{{ $value }} order groups are late'
          action: Check Temporal and the workers; until then, no exit is placed or cancelled.
          runbook: docs/order-groups.md#groups-are-late

      - alert: BalanceNegative
        expr: max by (installation) (tekil_negative_balances) > 0
        for: 1m
        labels: { severity: ticket }
        annotations:
          summary: '{{ $value }} balances of accounts with the cash check are negative'
          action: Find them with `tekil balances list`, and ask the clients for a deposit.
          runbook: docs/money.md#a-balance-is-negative

      - alert: MarginUnresolved
        expr: max by (installation) (tekil_margin_trouble_seconds) > 60
        labels: { severity: page }
        annotations:
          summary: 'A margin account has been below its maintenance margin, or without figures, for over a minute'
          action: See what it waits for with `tekil margin`, and restore the price or close the position.
          runbook: docs/margin.md#an-account-stays-at-close_out-or-unknown

      - alert: PriceJumped
        expr: max by (installation) (tekil_jumped_prices) > 0
        labels: { severity: page }
        annotations:
          summary: 'The prices of {{ $value }} symbols have jumped, and count after a fill near them or five minutes'
          action: Find them with `tekil price list`, and halt each symbol whose price is wrong.
          runbook: docs/prices.md#a-price-has-jumped

      - alert: PricesLate
        expr: max by (installation) (max_over_time(tekil_price_age_seconds[1m])) > 2.4
        for: 2m
        labels: { severity: page }
        annotations:
          summary: Prices are renewed so late that they are about to expire
          action: Check the load of quote-health, order-worker and PostgreSQL; without prices, margin accounts cannot trade.
          runbook: docs/operations.md#prices-are-late

      - alert: TermsMissing
        expr: max by (installation) (tekil_accounts_without_terms) > 0
        for: 1m
        labels: { severity: ticket }
        annotations:
          summary: '{{ $value }} accounts hold positions, and nobody has chosen margin or the cash check for them'
          action: Name them with `tekil plan list`, give each a plan, and choose a default.
          runbook: docs/operations.md#an-account-has-no-terms

      - alert: EquityNegative
        expr: max by (installation) (tekil_negative_equities) > 0
        for: 1m
        labels: { severity: ticket }
        annotations:
          summary: 'The equity of {{ $value }} margin accounts is negative'
          action: List them with `tekil margin --negative`, and ask for a deposit or book a correction.
          runbook: docs/margin.md#an-equity-is-negative

      - alert: NightWaiting
        expr: max by (installation) (tekil_night_waiting_seconds) > 3600
        for: 1m
        labels: { severity: ticket }
        annotations:
          summary: 'Swaps or conversions have waited for {{ $value | humanizeDuration }}'
          action: See why with `tekil night show`, and give missing prices with `tekil night prices`.
          runbook: docs/swaps.md#a-night-waits

      - alert: DayWaiting
        expr: max by (installation, day) (tekil_day_waiting_seconds) > 3600
        for: 1m
        labels: { severity: ticket }
        annotations:
          summary: 'The day {{ $labels.day }} was due to close {{ $value | humanizeDuration }} ago, and is still open'
          action: See for which accounts and why with `tekil night show`.
          runbook: docs/close-day.md#a-day-stays-open

      - alert: StatementMissing
        expr: max by (installation, source, day) (tekil_statement_missing_seconds) > 3600
        for: 1m
        labels: { severity: ticket }
        annotations:
          summary: 'The statement of {{ $labels.source }} for {{ $labels.day }} has not come, so accounts that traded there stay open'
          action: Get the file from the venue, and import it.
          runbook: docs/reconciliation.md#a-statement-has-not-come

      - alert: TransactionLong
        expr: max by (installation) (tekil_oldest_snapshot_seconds) > 1800
        for: 1m
        labels: { severity: ticket }
        annotations:
          summary: A database transaction has been open for more than 30 minutes
          action: Find it in pg_stat_activity, and end it unless it is a backup.
          runbook: docs/operations.md#a-transaction-stays-open

      - alert: StatementDiffers
        expr: max by (installation) (tekil_statement_differences_open) > 0
        for: 15m
        labels: { severity: ticket }
        annotations:
          summary: '{{ $value }} trades or positions differ from the statements of brokers'
          action: List them with `tekil reconcile list`, and ask the venue about the orders before you decide.
          runbook: docs/operations.md#the-books-differ-from-a-statement

      - alert: StatementRefused
        expr: max by (installation) (tekil_refused_statements) > 0
        labels: { severity: ticket }
        annotations:
          summary: '{{ $value }} statements could not be read and were not compared'
          action: The last run of `statements` in the Temporal UI names the files and lines; correct them.
          runbook: docs/operations.md#a-statement-cannot-be-read

  - name: dedup
    rules:
      - alert: DedupPurgeLag
        # In the partitioned layout, whole days are deleted at once, so a row can stay up to a day longer than its window.
        expr: max by (installation, table) (tekil_dedup_purge_lag_seconds) > 108000
        for: 30m
        labels: { severity: ticket }
        annotations:
          summary: 'The oldest row of {{ $labels.table }} should have been deleted {{ $value | humanizeDuration }} ago'
          action: Check in the Temporal UI why the runs of `dedup-cleanup` fail or fall behind; only disk space is affected.
          runbook: docs/cleanup.md#the-cleanup-is-behind

      - alert: DedupGuardRefuses
        expr: max by (installation) (tekil_dedup_guard_refusing) == 1
        for: 5m
        labels: { severity: ticket }
        annotations:
          summary: The cleanup deletes nothing, because Kafka keeps messages for longer than the dedup window
          action: Read the three numbers in the failed run of `dedup-cleanup`, then extend the window or shorten the retention in Kafka.
          runbook: docs/cleanup.md#the-cleanup-refuses-to-delete

  - name: fill-bridge
    rules:
      - alert: FillBridgeBehind
        expr: max by (installation, partition) (tekil_fill_bridge_lag_messages) > 10000
        for: 5m
        labels: { severity: page }
        annotations:
          summary: 'fill-bridge is {{ $value | humanize }} messages behind in partition {{ $labels.partition }}'
          action: Check if its committed offset still moves; if so, start a second fill-bridge, otherwise treat it as stuck.
          runbook: docs/operations.md#fill-bridge-is-behind

      - alert: FillsWait
        # A message that waited a minute ago is still unread. This is sooner than FillBridgeStuck, and one alert for all partitions.
        # Or new orders have been refused for a minute because fills are late, which gives the value 0.
        expr: |
          count by (installation) (
            max by (installation, partition) (tekil_fill_bridge_lag_messages offset 1m) > 0
            and max by (installation, partition) (tekil_fill_bridge_committed_offset)
              == min by (installation, partition) (tekil_fill_bridge_committed_offset offset 1m)
          )
          or 0 * count by (installation) (min_over_time(tekil_backpressure[45s]) == 1 and tekil_backpressure offset 45s == 1)
        for: 15s
        labels: { severity: page }
        annotations:
          summary: '{{ if $value }}fill-bridge has booked nothing for a minute in {{ $value }} partitions where messages wait{{ else }}New orders have been refused for a minute, because fills are booked late{{ end }}'
          action: Run "tekil status" and read the log of fill-bridge, which name the server that does not answer or the order that blocks a partition; nothing is lost.
          runbook: docs/operations.md#fill-bridge-is-behind

      - alert: FillBridgeStuck
        expr: |
          max by (installation, partition) (tekil_fill_bridge_lag_messages) > 0
          and on (installation, partition)
          max by (installation, partition) (changes(tekil_fill_bridge_committed_offset[5m])) == 0
        for: 5m
        labels: { severity: page }
        annotations:
          summary: 'fill-bridge makes no progress in partition {{ $labels.partition }}, where {{ $value | humanize }} messages wait'
          action: Read its log, which names the server that does not answer or the order that blocks the partition; nothing is lost.
          runbook: docs/operations.md#fill-bridge-is-behind

      - alert: FillBridgeLagUnknown
        # While a partition has no leader, fill-bridge stays ready, and the two rules above have no data.
        expr: time() - max by (installation) (tekil_sample_timestamp_seconds{sample="fill_bridge_lag"}) > 120
        for: 1m
        labels: { severity: page }
        annotations:
          summary: 'fill-bridge cannot read the offsets of its topics, so fills may be waiting'
          action: Run `tekil status`, which names a partition without a leader, and start the brokers that are down.
          runbook: docs/operations.md#fill-bridge-is-behind

  - name: fill-relay
    rules:
      - alert: FillRelayStuck
        expr: max by (installation, topic, partition) (tekil_fill_relay_stuck_offset)
        for: 1m
        labels: { severity: page }
        annotations:
          summary: 'The decoder fails at message {{ $labels.partition }}:{{ $value | printf "%.0f" }} of {{ $labels.topic }}'
          action: Read the error in the log of fill-relay, then fix its cause or name the message in FILL_SET_ASIDE.
          runbook: docs/fill-relay.md#the-relay-is-stuck

      - alert: FillRelayBehind
        # The lag is large, doesn't move, or is unknown.
        expr: |
          max by (installation, topic) (tekil_fill_relay_lag_messages) > 10000
          or max by (installation, topic) (tekil_fill_relay_lag_messages > 0 and changes(tekil_fill_relay_committed_offset[5m]) == 0)
          or time() - max by (installation, job) (tekil_sample_timestamp_seconds{sample="fill_relay_lag"}) > 120
        for: 5m
        labels: { severity: page }
        annotations:
          summary: fill-relay is behind, or cannot read the offsets of its topic
          action: Read its log, and start another instance if its committed offset still moves.
          runbook: docs/fill-relay.md#the-relay-is-stuck

  - name: temporal
    rules:
      - alert: OrdersOverloaded
        expr: sum by (installation) (rate(tekil_order_answer_seconds_count{outcome="overloaded"}[5m])) > 0.1
        for: 2m
        labels: { severity: page }
        annotations:
          summary: 'order-api refuses {{ $value | humanize }} new orders per second because it is overloaded'
          action: Find out if more orders arrive than usual or if a server is slow; clients can send the refused orders again.
          runbook: docs/operations.md#order-api-is-overloaded

      - alert: ActivitiesRetried
        # Retries that have stopped, as after a restart, need nobody.
        expr: |
          sum by (installation, activity) (increase(tekil_activity_retries_total[10m])) > 20
          unless sum by (installation, activity) (increase(tekil_activity_retries_total[2m])) == 0
        for: 5m
        labels: { severity: page }
        annotations:
          summary: '{{ $labels.activity }} was retried {{ $value | humanize }} times in ten minutes'
          action: Open a waiting order in the Temporal UI; the last failure of its pending activity names the server that does not answer.
          runbook: docs/operations.md#activities-keep-being-retried

      - alert: WorkflowTasksFail
        # An order's run that can't replay is replaced at once, as after an upgrade. The next three rules fire if that doesn't help.
        expr: |
          (
            sum by (installation, workflow_type, failure_reason) (increase(temporal_workflow_task_execution_failed_total[10m])) > 0
            or sum by (installation, workflow_type, failure_reason) (
              temporal_workflow_task_execution_failed_total
              unless temporal_workflow_task_execution_failed_total offset 10m
            )
          )
          unless on (installation, workflow_type, failure_reason) last_over_time(
            temporal_workflow_task_execution_failed_total{workflow_type="orderWorkflow", failure_reason="NonDeterminismError"}[10m]
          )
        for: 2m
        labels: { severity: page }
        annotations:
          summary: 'Workflow tasks of {{ $labels.workflow_type }} fail: {{ $labels.failure_reason }}'
          action: Read the error in the log of a worker, and go back if it began with a deployment; Tekil repairs stopped orders meanwhile.
          runbook: docs/operations.md#workflow-tasks-fail

      - alert: WorkflowsStopped
        expr: max by (installation, state) (tekil_stopped_workflows{state=~"exhausted|unreadable"}) > 0
        labels: { severity: page }
        annotations:
          summary: '{{ $value }} workflows of orders have stopped and cannot be repaired: {{ $labels.state }}'
          action: Find them with "tekil status" and remove the cause that the log of a worker names; their fills wait.
          runbook: docs/operations.md#a-workflow-cannot-be-repaired

      - alert: OrdersOverdue
        expr: max by (installation) (tekil_stopped_workflows{state="overdue"}) > 0
        labels: { severity: page }
        annotations:
          summary: '{{ $value }} orders are overdue, and Tekil cannot get them going'
          action: Find them with "tekil status", and read the failure of their workflows in the Temporal UI; their fills may be waiting.
          runbook: docs/operations.md#an-order-is-overdue

      - alert: RepairsWait
        # After an upgrade, thousands of runs may take their turns.
        expr: |
          sum by (installation) (max by (installation, state) (tekil_stopped_workflows{state=~"stopped|begun"})) > 0
          unless sum by (installation) (increase(tekil_workflow_repairs_total[2m])) > 0
        for: 5m
        labels: { severity: page }
        annotations:
          summary: '{{ $value }} stopped workflows wait for their repair'
          action: Look for failed repairs in the log of order-worker, and go back if it began with a deployment.
          runbook: docs/operations.md#workflow-tasks-fail

  - name: quotes
    rules:
      - alert: GateClosed
        expr: |
          sum by (installation) (rate(tekil_gate_verdicts_total{verdict="closed"}[5m])) > 0
          unless sum by (installation) (rate(tekil_gate_verdicts_total{verdict="open"}[5m])) > 0
        for: 5m
        labels: { severity: page }
        annotations:
          summary: The quote gate has refused every order for more than five minutes
          action: Open the web page of quote-health; the code of a closed symbol shows if the feed, the provider or a clock is the cause.
          runbook: docs/operations.md#orders-are-refused-with-a-quote-code

      - alert: GateUnreachable
        # Failures that have stopped, as after a restart of quote-health, need nobody.
        expr: |
          sum by (installation, job) (rate(tekil_gate_requests_total{verdict="none"}[5m])) > 0
          unless (
            sum by (installation, job) (rate(tekil_gate_requests_total{verdict="none"}[1m])) == 0
            and sum by (installation, job) (rate(tekil_gate_requests_total{verdict!="none"}[5m])) > 0
          )
        for: 2m
        labels: { severity: page }
        annotations:
          summary: '{{ $labels.job }} gets no answer from the quote gate'
          action: Check the readiness and the log of quote-health; no order is accepted until it answers.
          runbook: docs/operations.md#the-quote-gate-does-not-answer

      - alert: QuoteFeedSilent
        # The longer window is for a Prometheus that scrapes less than twice a minute.
        expr: |
          sum by (installation, feed) (rate(tekil_quote_packets_total[1m])) == 0
          or sum by (installation, feed) (rate(tekil_quote_stream_frames_total[1m])) == 0
          or sum by (installation, feed) (rate(tekil_quote_packets_total[5m])) == 0
          or sum by (installation, feed) (rate(tekil_quote_stream_frames_total[5m])) == 0
        for: 1m
        labels: { severity: page }
        annotations:
          summary: 'The feed {{ $labels.feed }} sends nothing, not even heartbeats'
          action: Check if the sender is running, and if its packets reach quote-health.
          runbook: docs/operations.md#orders-are-refused-with-a-quote-code

      - alert: QuoteLineDead
        expr: min by (installation, feed, line) (tekil_quote_line_alive) == 0
        for: 1m
        labels: { severity: ticket }
        annotations:
          summary: 'Line {{ $labels.line }} of the feed {{ $labels.feed }} is silent'
          action: Restore the line; until then the feed depends on the other line alone.
          runbook: docs/operations.md#a-quote-line-is-silent

      - alert: QuoteLinesDisagree
        expr: |
          sum by (installation, feed) (increase(tekil_quote_content_conflicts_total[15m])) > 0
          or sum by (installation, feed) (tekil_quote_content_conflicts_total unless tekil_quote_content_conflicts_total offset 15m)
        labels: { severity: page }
        annotations:
          summary: 'The lines of the feed {{ $labels.feed }} carry different content under the same sequence number'
          action: Compare the configured groups and ports with those that the provider has published; one line carries another feed.
          runbook: docs/operations.md#a-quote-line-is-silent

  - name: venues
    rules:
      - alert: VenueDown
        expr: min by (installation, venue) (tekil_venue_up) == 0
        for: 1m
        labels: { severity: page }
        annotations:
          summary: 'The venue {{ $labels.venue }} is down'
          action: Read the log of its adapter; new orders fail over or are refused, and positions there cannot be closed.
          runbook: docs/venues.md#a-venue-is-down

      - alert: OrdersUnchecked
        expr: max by (installation, venue) (tekil_unchecked_orders) > 0
        for: 5m
        labels: { severity: ticket }
        annotations:
          summary: 'Checks of open orders at {{ $labels.venue }} get no answer'
          action: Read the log of its adapter; a lost fill of these orders would not be noticed.
          runbook: docs/order-checks.md#checks-get-no-answer

      - alert: FixLineDown
        expr: tekil_fix_line_up == 0 unless tekil_fix_outside_schedule == 1
        for: 5m
        labels: { severity: page }
        annotations:
          summary: 'The FIX line of {{ $labels.source }} is down'
          action: Read the venue's reason in the log of fix-adapter; new orders expire, or with VENUE_HEALTH_URLS fail over or are refused.
          runbook: docs/fix.md#what-must-i-do-about-an-alert

      - alert: FixNumbersLost
        expr: tekil_fix_halted == 1
        labels: { severity: page }
        annotations:
          summary: 'One side of the FIX session of {{ $labels.source }} has lost its sequence numbers'
          action: Ask the venue which numbers it expects, then set them and start fix-adapter again.
          runbook: docs/fix.md#what-must-i-do-about-an-alert

      - alert: FixTotalsDiffer
        expr: increase(tekil_fix_differing_totals_total[1h]) > 0
        labels: { severity: page }
        annotations:
          summary: '{{ $labels.source }} has filled another quantity than it has reported'
          action: Find the order in the log of fix-adapter and compare its trades with the venue.
          runbook: docs/fix.md#what-must-i-do-about-an-alert

      - alert: VenueFeesWait
        expr: tekil_venue_oldest_movement_seconds > 300
        for: 1m
        labels: { severity: ticket }
        annotations:
          summary: 'Fees of {{ $labels.source }} have waited for Kafka for {{ $value | humanizeDuration }}'
          action: Run `tekil bootstrap` and `tekil kafka-acls` as an administrator; the fees are safe in the journal, but balances lack them.
          runbook: docs/fix.md#what-must-i-do-about-an-alert

      - alert: VenueReportsWait
        expr: tekil_venue_oldest_outgoing_seconds > 60
        for: 1m
        labels: { severity: page }
        annotations:
          summary: 'Executions of {{ $labels.source }} have waited for Kafka for {{ $value | humanizeDuration }}'
          action: Check Kafka and the rights of the venue adapter; the executions are safe in its journal.
          runbook: docs/fix.md#what-must-i-do-about-an-alert
