# Tests for `promtool test rules`. Each rule has a case in which it fires and one in which it does not. A series is
# written in Prometheus' notation: `0+6x10` is ten minutes with an increase of six per minute, `_x5` five minutes
# without a value. Cases that last a day are in alerts.days.test.yml.

rule_files:
  - alerts.yml

evaluation_interval: 1m

tests:
  - name: ProcessDown fires for the process that is down
    interval: 1m
    input_series:
      - series: 'up{job="order-api", instance="a:1"}'
        values: '1 1 0x10'
      - series: 'up{job="order-worker", instance="b:1"}'
        values: '1x12'
    promql_expr_test:
      - expr: ALERTS{alertname="ProcessDown", alertstate="firing"}
        eval_time: 5m
        exp_samples:
          - labels: 'ALERTS{alertname="ProcessDown", alertstate="firing", job="order-api", instance="a:1", severity="page"}'
            value: 1

  - name: ProcessDown is quiet after one missed scrape
    interval: 1m
    input_series:
      - series: 'up{job="order-api", instance="a:1"}'
        values: '1 1 0 1x10'
    promql_expr_test:
      - expr: ALERTS{alertname="ProcessDown", alertstate="firing"}
        eval_time: 2m
        exp_samples: []

  - name: DataLost fires for a store that was restored from an old backup
    interval: 1m
    input_series:
      - series: 'tekil_lost_data{store="postgresql", job="order-worker"}'
        values: '0 0 1x10'
      - series: 'tekil_lost_data{store="kafka", job="order-worker"}'
        values: '0x12'
    promql_expr_test:
      - expr: ALERTS{alertname="DataLost", alertstate="firing"}
        eval_time: 5m
        exp_samples:
          - labels: 'ALERTS{alertname="DataLost", alertstate="firing", store="postgresql", severity="page"}'
            value: 1

  - name: DataLost is quiet while the stores agree
    interval: 1m
    input_series:
      - series: 'tekil_lost_data{store="postgresql", job="order-worker"}'
        values: '0x12'
    promql_expr_test:
      - expr: ALERTS{alertname="DataLost", alertstate="firing"}
        eval_time: 10m
        exp_samples: []

  - name: ProcessCannotWork fires for one of two processes
    interval: 1m
    input_series:
      - series: 'tekil_check_failing{check="kafka", instance="a"}'
        values: '1x10'
      - series: 'tekil_check_failing{check="kafka", instance="b"}'
        values: '0x10'
    promql_expr_test:
      - expr: ALERTS{alertname="ProcessCannotWork", alertstate="firing"}
        eval_time: 3m
        exp_samples:
          - labels: 'ALERTS{alertname="ProcessCannotWork", alertstate="firing", check="kafka", instance="a", severity="page"}'
            value: 1

  - name: ProcessCannotWork is quiet during a failover
    interval: 1m
    input_series:
      - series: 'tekil_check_failing{check="kafka"}'
        values: '0 1 1 0'
    promql_expr_test:
      - expr: ALERTS{alertname="ProcessCannotWork", alertstate="firing"}
        eval_time: 2m
        exp_samples: []

  - name: TaskStalled fires when no process publishes cancels
    interval: 1m
    input_series:
      - series: 'tekil_sample_timestamp_seconds{sample="cancels", job="order-worker"}'
        values: '0x20'
    promql_expr_test:
      - expr: ALERTS{alertname="TaskStalled", alertstate="firing"}
        eval_time: 3m
        exp_samples:
          - labels: 'ALERTS{alertname="TaskStalled", alertstate="firing", sample="cancels", severity="page"}'
            value: 1

  - name: TaskStalled is quiet for a measurement, and while one process does the work
    interval: 1m
    input_series:
      - series: 'tekil_sample_timestamp_seconds{sample="dedup", job="order-worker"}'
        values: '0x20'
      - series: 'tekil_sample_timestamp_seconds{sample="cancels", job="order-worker"}'
        values: '0x20'
      - series: 'tekil_sample_timestamp_seconds{sample="cancels", job="order-api"}'
        values: '0+60x20'
    promql_expr_test:
      - expr: ALERTS{alertname="TaskStalled", alertstate="firing"}
        eval_time: 10m
        exp_samples: []

  - name: MeasurementOld fires for a sample that fails while the worker runs
    interval: 1m
    input_series:
      - series: 'tekil_sample_timestamp_seconds{sample="dedup", job="order-worker"}'
        values: '0x20'
    promql_expr_test:
      - expr: ALERTS{alertname="MeasurementOld", alertstate="firing"}
        eval_time: 6m
        exp_samples:
          - labels: 'ALERTS{alertname="MeasurementOld", alertstate="firing", sample="dedup", severity="ticket"}'
            value: 1

  - name: MeasurementOld fires if no process takes the sample
    interval: 1m
    input_series:
      - series: 'up{job="order-worker", instance="b:1"}'
        values: '1x20'
    promql_expr_test:
      - expr: ALERTS{alertname="MeasurementOld", alertstate="firing"}
        eval_time: 6m
        exp_samples:
          - labels: 'ALERTS{alertname="MeasurementOld", alertstate="firing", sample="dedup", severity="ticket"}'
            value: 1

  - name: MeasurementOld is quiet while one of two workers takes the sample
    interval: 1m
    input_series:
      - series: 'tekil_sample_timestamp_seconds{sample="dedup", instance="a"}'
        values: '0x20'
      - series: 'tekil_sample_timestamp_seconds{sample="dedup", instance="b"}'
        values: '0+60x20'
    promql_expr_test:
      - expr: ALERTS{alertname="MeasurementOld", alertstate="firing"}
        eval_time: 10m
        exp_samples: []

  # The series doesn't exist before the first event.
  - name: ConflictingExecutions fires at the first conflict of a source
    interval: 1m
    input_series:
      - series: 'tekil_conflicting_executions_total{source="LMAX", type="FILL"}'
        values: '_x20 1x10'
    promql_expr_test:
      - expr: ALERTS{alertname="ConflictingExecutions", alertstate="firing"}
        eval_time: 22m
        exp_samples:
          - labels: 'ALERTS{alertname="ConflictingExecutions", alertstate="firing", source="LMAX", severity="page"}'
            value: 1

  - name: ConflictingExecutions fires at the next conflict
    interval: 1m
    input_series:
      - series: 'tekil_conflicting_executions_total{source="LMAX", type="FILL"}'
        values: '1x60 2x10'
    promql_expr_test:
      - expr: ALERTS{alertname="ConflictingExecutions", alertstate="firing"}
        eval_time: 65m
        exp_samples:
          - labels: 'ALERTS{alertname="ConflictingExecutions", alertstate="firing", source="LMAX", severity="page"}'
            value: 1

  - name: ConflictingExecutions is quiet some time after the last conflict
    interval: 1m
    input_series:
      - series: 'tekil_conflicting_executions_total{source="LMAX", type="FILL"}'
        values: '_x20 1x60'
    promql_expr_test:
      - expr: ALERTS{alertname="ConflictingExecutions", alertstate="firing"}
        eval_time: 60m
        exp_samples: []

  - name: ExecutionsOutsideWindow fires at the first execution
    interval: 1m
    input_series:
      - series: 'tekil_outside_window_executions_total{source="LMAX", type="FILL"}'
        values: '_x20 1x10'
    promql_expr_test:
      - expr: ALERTS{alertname="ExecutionsOutsideWindow", alertstate="firing"}
        eval_time: 22m
        exp_samples:
          - labels: 'ALERTS{alertname="ExecutionsOutsideWindow", alertstate="firing", source="LMAX", severity="ticket"}'
            value: 1

  - name: ExecutionsOutsideWindow is quiet some time after the last execution
    interval: 1m
    input_series:
      - series: 'tekil_outside_window_executions_total{source="LMAX", type="FILL"}'
        values: '1x120'
    promql_expr_test:
      - expr: ALERTS{alertname="ExecutionsOutsideWindow", alertstate="firing"}
        eval_time: 100m
        exp_samples: []

  - name: OrderOverfilled fires at one order
    interval: 1m
    input_series:
      - series: 'tekil_overfilled_orders_total{job="order-api"}'
        values: '0x20 1x10'
      - series: 'tekil_overfilled_orders_total{job="order-worker"}'
        values: '0x30'
    promql_expr_test:
      - expr: ALERTS{alertname="OrderOverfilled", alertstate="firing"}
        eval_time: 22m
        exp_samples:
          - labels: 'ALERTS{alertname="OrderOverfilled", alertstate="firing", severity="page"}'
            value: 1

  - name: OrderOverfilled is quiet some time later
    interval: 1m
    input_series:
      - series: 'tekil_overfilled_orders_total{job="order-api"}'
        values: '0 0 1x60'
    promql_expr_test:
      - expr: ALERTS{alertname="OrderOverfilled", alertstate="firing"}
        eval_time: 60m
        exp_samples: []

  - name: PositionsDiffer fires if the latest verification found differences
    interval: 1m
    input_series:
      - series: 'tekil_positions_differing{job="order-worker", instance="a"}'
        values: '0x30'
      - series: 'tekil_positions_verified_timestamp_seconds{job="order-worker", instance="a"}'
        values: '100x30'
      - series: 'tekil_positions_differing{job="order-worker", instance="b"}'
        values: '2x30'
      - series: 'tekil_positions_verified_timestamp_seconds{job="order-worker", instance="b"}'
        values: '200x30'
    promql_expr_test:
      - expr: ALERTS{alertname="PositionsDiffer", alertstate="firing"}
        eval_time: 10m
        exp_samples:
          - labels: 'ALERTS{alertname="PositionsDiffer", alertstate="firing", severity="page"}'
            value: 1

  - name: PositionsDiffer is quiet if another worker found none later
    interval: 1m
    input_series:
      - series: 'tekil_positions_differing{job="order-worker", instance="a"}'
        values: '2x30'
      - series: 'tekil_positions_verified_timestamp_seconds{job="order-worker", instance="a"}'
        values: '100x30'
      - series: 'tekil_positions_differing{job="order-worker", instance="b"}'
        values: '0x30'
      - series: 'tekil_positions_verified_timestamp_seconds{job="order-worker", instance="b"}'
        values: '200x30'
    promql_expr_test:
      - expr: ALERTS{alertname="PositionsDiffer", alertstate="firing"}
        eval_time: 10m
        exp_samples: []

  - name: QuarantineNotEmpty fires with the reason
    interval: 1m
    input_series:
      - series: 'tekil_quarantined_events_open{reason="malformed"}'
        values: '3x20'
      - series: 'tekil_quarantined_events_open{reason="conflict"}'
        values: '0x20'
    promql_expr_test:
      - expr: ALERTS{alertname="QuarantineNotEmpty", alertstate="firing"}
        eval_time: 10m
        exp_samples:
          - labels: 'ALERTS{alertname="QuarantineNotEmpty", alertstate="firing", reason="malformed", severity="ticket"}'
            value: 1

  - name: QuarantineNotEmpty is quiet while it is empty
    interval: 1m
    input_series:
      - series: 'tekil_quarantined_events_open{reason="malformed"}'
        values: '0x20'
    promql_expr_test:
      - expr: ALERTS{alertname="QuarantineNotEmpty", alertstate="firing"}
        eval_time: 10m
        exp_samples: []

  - name: ParkedExecutionsOld fires after an hour
    interval: 1m
    input_series:
      - series: 'tekil_parked_executions_oldest_open_age_seconds'
        values: '0+60x90'
    promql_expr_test:
      - expr: ALERTS{alertname="ParkedExecutionsOld", alertstate="firing"}
        eval_time: 80m
        exp_samples:
          - labels: 'ALERTS{alertname="ParkedExecutionsOld", alertstate="firing", severity="ticket"}'
            value: 1

  - name: ParkedExecutionsOld is quiet after an execution that arrived just before its order
    interval: 1m
    input_series:
      - series: 'tekil_parked_executions_oldest_open_age_seconds'
        values: '0 2 0x90'
    promql_expr_test:
      - expr: ALERTS{alertname="ParkedExecutionsOld", alertstate="firing"}
        eval_time: 80m
        exp_samples: []

  - name: ParkedFillOfPosition fires for the first one
    interval: 1m
    input_series:
      - series: 'tekil_parked_fills_of_positions'
        values: '0x20 1x10'
    promql_expr_test:
      - expr: ALERTS{alertname="ParkedFillOfPosition", alertstate="firing"}
        eval_time: 25m
        exp_samples:
          - labels: 'ALERTS{alertname="ParkedFillOfPosition", alertstate="firing", severity="page"}'
            value: 1

  - name: ParkedFillOfPosition is quiet after a fill that arrived just before its order
    interval: 1m
    input_series:
      - series: 'tekil_parked_fills_of_positions'
        values: '0 1 0x30'
    promql_expr_test:
      - expr: ALERTS{alertname="ParkedFillOfPosition", alertstate="firing"}
        eval_time: 25m
        exp_samples: []

  - name: OrdersWithOldReports fires for the first one
    interval: 1m
    input_series:
      - series: 'tekil_attention_orders{reason="old_report"}'
        values: '0x20 1x10'
    promql_expr_test:
      - expr: ALERTS{alertname="OrdersWithOldReports", alertstate="firing"}
        eval_time: 25m
        exp_samples:
          - labels: 'ALERTS{alertname="OrdersWithOldReports", alertstate="firing", reason="old_report", severity="page"}'
            value: 1

  - name: OrdersWithOldReports is quiet after an operator has seen the order
    interval: 1m
    input_series:
      - series: 'tekil_attention_orders{reason="old_report"}'
        values: '1 1 0x30'
    promql_expr_test:
      - expr: ALERTS{alertname="OrdersWithOldReports", alertstate="firing"}
        eval_time: 25m
        exp_samples: []

  - name: FillsCopied fires for the first one
    interval: 1m
    input_series:
      - series: 'tekil_attention_orders{reason="copied_fill"}'
        values: '0x20 1x10'
    promql_expr_test:
      - expr: ALERTS{alertname="FillsCopied", alertstate="firing"}
        eval_time: 25m
        exp_samples:
          - labels: 'ALERTS{alertname="FillsCopied", alertstate="firing", severity="page"}'
            value: 1

  - name: FillsCopied is quiet after an operator has seen the order
    interval: 1m
    input_series:
      - series: 'tekil_attention_orders{reason="copied_fill"}'
        values: '1 1 0x30'
    promql_expr_test:
      - expr: ALERTS{alertname="FillsCopied", alertstate="firing"}
        eval_time: 25m
        exp_samples: []

  - name: MovementsCopied fires for the first one
    interval: 1m
    input_series:
      - series: 'tekil_copied_movements_total'
        values: '0x20 1x10'
    promql_expr_test:
      - expr: ALERTS{alertname="MovementsCopied", alertstate="firing"}
        eval_time: 25m
        exp_samples:
          - labels: 'ALERTS{alertname="MovementsCopied", alertstate="firing", severity="ticket"}'
            value: 1

  - name: MovementsCopied is quiet after a day without copies
    interval: 1m
    input_series:
      - series: 'tekil_copied_movements_total'
        values: '1x30'
    promql_expr_test:
      - expr: ALERTS{alertname="MovementsCopied", alertstate="firing"}
        eval_time: 25m
        exp_samples: []

  - name: OrdersUnacknowledged fires for as long as there is such an order
    interval: 1m
    input_series:
      - series: 'tekil_unacknowledged_orders'
        values: '0x20 1x600'
    promql_expr_test:
      - expr: ALERTS{alertname="OrdersUnacknowledged", alertstate="firing"}
        eval_time: 10h
        exp_samples:
          - labels: 'ALERTS{alertname="OrdersUnacknowledged", alertstate="firing", severity="page"}'
            value: 1

  - name: OrdersUnacknowledged is quiet when the venue has answered
    interval: 1m
    input_series:
      - series: 'tekil_unacknowledged_orders'
        values: '1x50 0x10'
    promql_expr_test:
      - expr: ALERTS{alertname="OrdersUnacknowledged", alertstate="firing"}
        eval_time: 60m
        exp_samples: []

  - name: OrderAtTwoVenues fires while there is such an order
    interval: 1m
    input_series:
      - series: 'tekil_attention_orders{reason="two_sources"}'
        values: '0x20 1x40'
    promql_expr_test:
      - expr: ALERTS{alertname="OrderAtTwoVenues", alertstate="firing"}
        eval_time: 60m
        exp_samples:
          - labels: 'ALERTS{alertname="OrderAtTwoVenues", alertstate="firing", severity="page"}'
            value: 1

  - name: OrderAtTwoVenues is quiet for another reason
    interval: 1m
    input_series:
      - series: 'tekil_attention_orders{reason="reopened"}'
        values: '0x20 1x40'
    promql_expr_test:
      - expr: ALERTS{alertname="OrderAtTwoVenues", alertstate="firing"}
        eval_time: 60m
        exp_samples: []

  - name: PositionsUnprotected fires while a position lacks its stop
    interval: 1m
    input_series:
      - series: 'tekil_unprotected_groups'
        values: '0x20 1x40'
    promql_expr_test:
      - expr: ALERTS{alertname="PositionsUnprotected", alertstate="firing"}
        eval_time: 60m
        exp_samples:
          - labels: 'ALERTS{alertname="PositionsUnprotected", alertstate="firing", severity="page"}'
            value: 1

  - name: PositionsUnprotected fires while the order of a close is overdue
    interval: 1m
    input_series:
      - series: 'tekil_unprotected_groups'
        values: '0x60'
      - series: 'tekil_attention_orders{reason="unprotected"}'
        values: '0x20 1x40'
    promql_expr_test:
      - expr: ALERTS{alertname="PositionsUnprotected", alertstate="firing"}
        eval_time: 60m
        exp_samples:
          - labels: 'ALERTS{alertname="PositionsUnprotected", alertstate="firing", severity="page"}'
            value: 1

  - name: PositionsUnprotected is quiet once the stop works
    interval: 1m
    input_series:
      - series: 'tekil_unprotected_groups'
        values: '1x20 0x40'
    promql_expr_test:
      - expr: ALERTS{alertname="PositionsUnprotected", alertstate="firing"}
        eval_time: 60m
        exp_samples: []

  - name: GroupsNeedAttention fires while an exit is missing
    interval: 1m
    input_series:
      - series: 'tekil_attention_orders{reason="exit_missing"}'
        values: '0x20 1x40'
    promql_expr_test:
      - expr: ALERTS{alertname="GroupsNeedAttention", alertstate="firing"}
        eval_time: 60m
        exp_samples:
          - labels: 'ALERTS{alertname="GroupsNeedAttention", alertstate="firing", reason="exit_missing", severity="page"}'
            value: 1

  - name: GroupsNeedAttention is quiet for another reason
    interval: 1m
    input_series:
      - series: 'tekil_attention_orders{reason="reopened"}'
        values: '0x20 1x40'
    promql_expr_test:
      - expr: ALERTS{alertname="GroupsNeedAttention", alertstate="firing"}
        eval_time: 60m
        exp_samples: []

  - name: GroupsLate fires while groups do not act
    interval: 1m
    input_series:
      - series: 'tekil_late_groups'
        values: '0x20 3x40'
    promql_expr_test:
      - expr: ALERTS{alertname="GroupsLate", alertstate="firing"}
        eval_time: 60m
        exp_samples:
          - labels: 'ALERTS{alertname="GroupsLate", alertstate="firing", severity="page"}'
            value: 1

  - name: GroupsLate is quiet after a short delay
    interval: 1m
    input_series:
      - series: 'tekil_late_groups'
        values: '0x59 3'
    promql_expr_test:
      - expr: ALERTS{alertname="GroupsLate", alertstate="firing"}
        eval_time: 60m
        exp_samples: []

  - name: CancelUnanswered fires while there is such an order
    interval: 1m
    input_series:
      - series: 'tekil_attention_orders{reason="cancel_unanswered"}'
        values: '0x20 1x40'
    promql_expr_test:
      - expr: ALERTS{alertname="CancelUnanswered", alertstate="firing"}
        eval_time: 60m
        exp_samples:
          - labels: 'ALERTS{alertname="CancelUnanswered", alertstate="firing", severity="page"}'
            value: 1

  - name: CancelUnanswered is quiet for another reason
    interval: 1m
    input_series:
      - series: 'tekil_attention_orders{reason="reopened"}'
        values: '0x20 1x40'
    promql_expr_test:
      - expr: ALERTS{alertname="CancelUnanswered", alertstate="firing"}
        eval_time: 60m
        exp_samples: []

  - name: OrdersUnresolved fires while there is such an order
    interval: 1m
    input_series:
      - series: 'tekil_attention_orders{reason="set_aside"}'
        values: '0x20 1x40'
    promql_expr_test:
      - expr: ALERTS{alertname="OrdersUnresolved", alertstate="firing"}
        eval_time: 60m
        exp_samples:
          - labels: 'ALERTS{alertname="OrdersUnresolved", alertstate="firing", reason="set_aside", severity="page"}'
            value: 1

  - name: OrdersUnresolved is quiet for another reason
    interval: 1m
    input_series:
      - series: 'tekil_attention_orders{reason="reopened"}'
        values: '0x20 1x40'
    promql_expr_test:
      - expr: ALERTS{alertname="OrdersUnresolved", alertstate="firing"}
        eval_time: 60m
        exp_samples: []

  - name: BalanceNegative fires while an account owes money
    interval: 1m
    input_series:
      - series: 'tekil_negative_balances'
        values: '1x10 0x10'
    promql_expr_test:
      - expr: ALERTS{alertname="BalanceNegative", alertstate="firing"}
        eval_time: 5m
        exp_samples:
          - labels: 'ALERTS{alertname="BalanceNegative", alertstate="firing", severity="ticket"}'
            value: 1

  - name: BalanceNegative is quiet after a deposit
    interval: 1m
    input_series:
      - series: 'tekil_negative_balances'
        values: '1x10 0x10'
    promql_expr_test:
      - expr: ALERTS{alertname="BalanceNegative", alertstate="firing"}
        eval_time: 15m
        exp_samples: []

  - name: AccountFailing fires while a task keeps failing for an account
    interval: 1m
    input_series:
      - series: 'tekil_failing_accounts'
        values: '1x10'
    promql_expr_test:
      - expr: ALERTS{alertname="AccountFailing", alertstate="firing"}
        eval_time: 5m
        exp_samples:
          - labels: 'ALERTS{alertname="AccountFailing", alertstate="firing", severity="page"}'
            value: 1

  - name: AccountFailing is quiet once the task has succeeded
    interval: 1m
    input_series:
      - series: 'tekil_failing_accounts'
        values: '1 1 0x8'
    promql_expr_test:
      - expr: ALERTS{alertname="AccountFailing", alertstate="firing"}
        eval_time: 5m
        exp_samples: []

  - name: MarginUnresolved fires if a close-out lasts
    interval: 1m
    input_series:
      - series: 'tekil_margin_trouble_seconds'
        values: '0+60x10'
    promql_expr_test:
      - expr: ALERTS{alertname="MarginUnresolved", alertstate="firing"}
        eval_time: 5m
        exp_samples:
          - labels: 'ALERTS{alertname="MarginUnresolved", alertstate="firing", severity="page"}'
            value: 1

  - name: MarginUnresolved is quiet while close-outs take seconds
    interval: 1m
    input_series:
      - series: 'tekil_margin_trouble_seconds'
        values: '5x10'
    promql_expr_test:
      - expr: ALERTS{alertname="MarginUnresolved", alertstate="firing"}
        eval_time: 5m
        exp_samples: []

  - name: PriceJumped fires at once
    interval: 1m
    input_series:
      - series: 'tekil_jumped_prices'
        values: '0 1x4 0x5'
    promql_expr_test:
      - expr: ALERTS{alertname="PriceJumped", alertstate="firing"}
        eval_time: 1m
        exp_samples:
          - labels: 'ALERTS{alertname="PriceJumped", alertstate="firing", severity="page"}'
            value: 1

  - name: PriceJumped is quiet once the jump is over
    interval: 1m
    input_series:
      - series: 'tekil_jumped_prices'
        values: '0 1x4 0x5'
    promql_expr_test:
      - expr: ALERTS{alertname="PriceJumped", alertstate="firing"}
        eval_time: 10m
        exp_samples: []

  - name: TermsMissing fires while an account holds positions without terms
    interval: 1m
    input_series:
      - series: 'tekil_accounts_without_terms'
        values: '1x10 0x10'
    promql_expr_test:
      - expr: ALERTS{alertname="TermsMissing", alertstate="firing"}
        eval_time: 5m
        exp_samples:
          - labels: 'ALERTS{alertname="TermsMissing", alertstate="firing", severity="ticket"}'
            value: 1

  - name: TermsMissing is quiet once it has a plan
    interval: 1m
    input_series:
      - series: 'tekil_accounts_without_terms'
        values: '1x10 0x10'
    promql_expr_test:
      - expr: ALERTS{alertname="TermsMissing", alertstate="firing"}
        eval_time: 15m
        exp_samples: []

  - name: EquityNegative fires while an account owes money
    interval: 1m
    input_series:
      - series: 'tekil_negative_equities'
        values: '1x10 0x10'
    promql_expr_test:
      - expr: ALERTS{alertname="EquityNegative", alertstate="firing"}
        eval_time: 5m
        exp_samples:
          - labels: 'ALERTS{alertname="EquityNegative", alertstate="firing", severity="ticket"}'
            value: 1

  - name: EquityNegative is quiet after a correction
    interval: 1m
    input_series:
      - series: 'tekil_negative_equities'
        values: '1x10 0x10'
    promql_expr_test:
      - expr: ALERTS{alertname="EquityNegative", alertstate="firing"}
        eval_time: 15m
        exp_samples: []

  - name: NightWaiting fires after an hour
    interval: 1m
    input_series:
      - series: 'tekil_night_waiting_seconds'
        values: '0+60x70'
    promql_expr_test:
      - expr: ALERTS{alertname="NightWaiting", alertstate="firing"}
        eval_time: 65m
        exp_samples:
          - labels: 'ALERTS{alertname="NightWaiting", alertstate="firing", severity="ticket"}'
            value: 1

  - name: NightWaiting is quiet while a night is being booked
    interval: 1m
    input_series:
      - series: 'tekil_night_waiting_seconds'
        values: '0+60x15'
    promql_expr_test:
      - expr: ALERTS{alertname="NightWaiting", alertstate="firing"}
        eval_time: 15m
        exp_samples: []

  - name: DayWaiting fires after an hour, and names the day
    interval: 1m
    input_series:
      - series: 'tekil_day_waiting_seconds{day="2026-03-13"}'
        values: '0+60x70'
    promql_expr_test:
      - expr: ALERTS{alertname="DayWaiting", alertstate="firing"}
        eval_time: 65m
        exp_samples:
          - labels: 'ALERTS{alertname="DayWaiting", alertstate="firing", day="2026-03-13", severity="ticket"}'
            value: 1

  - name: DayWaiting is quiet while a day is being closed
    interval: 1m
    input_series:
      - series: 'tekil_day_waiting_seconds{day="2026-03-13"}'
        values: '0+60x30'
    promql_expr_test:
      - expr: ALERTS{alertname="DayWaiting", alertstate="firing"}
        eval_time: 30m
        exp_samples: []

  - name: StatementMissing fires after an hour, and names the source and the day
    interval: 1m
    input_series:
      - series: 'tekil_statement_missing_seconds{day="2026-03-13", source="LMAX-1"}'
        values: '0+60x70'
    promql_expr_test:
      - expr: ALERTS{alertname="StatementMissing", alertstate="firing"}
        eval_time: 65m
        exp_samples:
          - labels: 'ALERTS{alertname="StatementMissing", alertstate="firing", day="2026-03-13", source="LMAX-1", severity="ticket"}'
            value: 1

  - name: StatementMissing is quiet once the statement has come
    interval: 1m
    input_series:
      - series: 'tekil_statement_missing_seconds{day="2026-03-13", source="LMAX-1"}'
        values: '0+60x70 stale'
    promql_expr_test:
      - expr: ALERTS{alertname="StatementMissing", alertstate="firing"}
        eval_time: 73m
        exp_samples: []

  - name: TransactionLong fires after half an hour
    interval: 1m
    input_series:
      - series: 'tekil_oldest_snapshot_seconds'
        values: '0+60x40'
    promql_expr_test:
      - expr: ALERTS{alertname="TransactionLong", alertstate="firing"}
        eval_time: 35m
        exp_samples:
          - labels: 'ALERTS{alertname="TransactionLong", alertstate="firing", severity="ticket"}'
            value: 1

  - name: TransactionLong is quiet during a shorter backup
    interval: 1m
    input_series:
      - series: 'tekil_oldest_snapshot_seconds'
        values: '0+60x25'
    promql_expr_test:
      - expr: ALERTS{alertname="TransactionLong", alertstate="firing"}
        eval_time: 25m
        exp_samples: []

  - name: StatementDiffers fires if a difference stays
    interval: 1m
    input_series:
      - series: 'tekil_statement_differences_open'
        values: '0x10 2x60'
    promql_expr_test:
      - expr: ALERTS{alertname="StatementDiffers", alertstate="firing"}
        eval_time: 40m
        exp_samples:
          - labels: 'ALERTS{alertname="StatementDiffers", alertstate="firing", severity="ticket"}'
            value: 1

  - name: StatementDiffers is quiet while the venue has time to report a missing fill
    interval: 1m
    input_series:
      - series: 'tekil_statement_differences_open'
        values: '0x10 2x60'
    promql_expr_test:
      - expr: ALERTS{alertname="StatementDiffers", alertstate="firing"}
        eval_time: 20m
        exp_samples: []

  - name: StatementRefused fires as long as a file is wrong
    interval: 1m
    input_series:
      - series: 'tekil_refused_statements'
        values: '1x60'
    promql_expr_test:
      - expr: ALERTS{alertname="StatementRefused", alertstate="firing"}
        eval_time: 10m
        exp_samples:
          - labels: 'ALERTS{alertname="StatementRefused", alertstate="firing", severity="ticket"}'
            value: 1

  - name: StatementRefused is quiet after the file was corrected
    interval: 1m
    input_series:
      - series: 'tekil_refused_statements'
        values: '1x20 0x20'
    promql_expr_test:
      - expr: ALERTS{alertname="StatementRefused", alertstate="firing"}
        eval_time: 30m
        exp_samples: []

  - name: DedupPurgeLag fires after a day and six hours
    interval: 1m
    input_series:
      - series: 'tekil_dedup_purge_lag_seconds{table="processed_events"}'
        values: '110000x60'
    promql_expr_test:
      - expr: ALERTS{alertname="DedupPurgeLag", alertstate="firing"}
        eval_time: 40m
        exp_samples:
          - labels: 'ALERTS{alertname="DedupPurgeLag", alertstate="firing", table="processed_events", severity="ticket"}'
            value: 1

  - name: DedupPurgeLag is quiet while a partition waits for the end of its day
    interval: 1m
    input_series:
      - series: 'tekil_dedup_purge_lag_seconds{table="processed_events"}'
        values: '86400x60'
    promql_expr_test:
      - expr: ALERTS{alertname="DedupPurgeLag", alertstate="firing"}
        eval_time: 40m
        exp_samples: []

  - name: DedupGuardRefuses fires while the cleanup deletes nothing
    interval: 1m
    input_series:
      - series: 'tekil_dedup_guard_refusing{instance="a"}'
        values: '0x20'
      - series: 'tekil_dedup_guard_refusing{instance="b"}'
        values: '1x20'
    promql_expr_test:
      - expr: ALERTS{alertname="DedupGuardRefuses", alertstate="firing"}
        eval_time: 10m
        exp_samples:
          - labels: 'ALERTS{alertname="DedupGuardRefuses", alertstate="firing", severity="ticket"}'
            value: 1

  - name: DedupGuardRefuses is quiet while the window is long enough
    interval: 1m
    input_series:
      - series: 'tekil_dedup_guard_refusing{instance="a"}'
        values: '0x20'
    promql_expr_test:
      - expr: ALERTS{alertname="DedupGuardRefuses", alertstate="firing"}
        eval_time: 10m
        exp_samples: []

  - name: FillRelayStuck fires also for the first message of a partition
    interval: 1m
    input_series:
      - series: 'tekil_fill_relay_stuck_offset{topic="trades", partition="2"}'
        values: '0x30'
    promql_expr_test:
      - expr: ALERTS{alertname="FillRelayStuck", alertstate="firing"}
        eval_time: 15m
        exp_samples:
          - labels: 'ALERTS{alertname="FillRelayStuck", alertstate="firing", topic="trades", partition="2", severity="page"}'
            value: 1

  - name: FillRelayStuck is quiet once the decoder has recovered
    interval: 1m
    input_series:
      - series: 'tekil_fill_relay_stuck_offset{topic="trades", partition="2"}'
        values: '7x12 stale'
    promql_expr_test:
      - expr: ALERTS{alertname="FillRelayStuck", alertstate="firing"}
        eval_time: 15m
        exp_samples: []

  - name: FillRelayBehind fires if the offset does not move although one message waits
    interval: 1m
    input_series:
      - series: 'tekil_fill_relay_lag_messages{topic="trades", partition="2"}'
        values: '1x30'
      - series: 'tekil_fill_relay_committed_offset{topic="trades", partition="2"}'
        values: '41x30'
    promql_expr_test:
      - expr: ALERTS{alertname="FillRelayBehind", alertstate="firing"}
        eval_time: 15m
        exp_samples:
          - labels: 'ALERTS{alertname="FillRelayBehind", alertstate="firing", topic="trades", severity="page"}'
            value: 1

  - name: FillRelayBehind fires if the lag stays large
    interval: 1m
    input_series:
      - series: 'tekil_fill_relay_lag_messages{topic="trades", partition="2"}'
        values: '20000x30'
    promql_expr_test:
      - expr: ALERTS{alertname="FillRelayBehind", alertstate="firing"}
        eval_time: 15m
        exp_samples:
          - labels: 'ALERTS{alertname="FillRelayBehind", alertstate="firing", topic="trades", severity="page"}'
            value: 1

  - name: FillRelayBehind fires if the lag is unknown
    interval: 1m
    input_series:
      - series: 'tekil_sample_timestamp_seconds{job="fill-relay", sample="fill_relay_lag"}'
        values: '0x30'
    promql_expr_test:
      - expr: ALERTS{alertname="FillRelayBehind", alertstate="firing"}
        eval_time: 15m
        exp_samples:
          - labels: 'ALERTS{alertname="FillRelayBehind", alertstate="firing", job="fill-relay", severity="page"}'
            value: 1

  - name: FillRelayBehind is quiet while the offset moves
    interval: 1m
    input_series:
      - series: 'tekil_fill_relay_lag_messages{topic="trades", partition="2"}'
        values: '5x30'
      - series: 'tekil_fill_relay_committed_offset{topic="trades", partition="2"}'
        values: '41+9x30'
      - series: 'tekil_sample_timestamp_seconds{job="fill-relay", sample="fill_relay_lag"}'
        values: '0+60x30'
    promql_expr_test:
      - expr: ALERTS{alertname="FillRelayBehind", alertstate="firing"}
        eval_time: 15m
        exp_samples: []

  - name: FillBridgeBehind fires for the partition that is behind
    interval: 1m
    input_series:
      - series: 'tekil_fill_bridge_lag_messages{partition="0"}'
        values: '20000x20'
      - series: 'tekil_fill_bridge_lag_messages{partition="1"}'
        values: '5x20'
    promql_expr_test:
      - expr: ALERTS{alertname="FillBridgeBehind", alertstate="firing"}
        eval_time: 10m
        exp_samples:
          - labels: 'ALERTS{alertname="FillBridgeBehind", alertstate="firing", partition="0", severity="page"}'
            value: 1

  - name: FillBridgeBehind is quiet during a short burst
    interval: 1m
    input_series:
      - series: 'tekil_fill_bridge_lag_messages{partition="0"}'
        values: '0 20000 20000 20000 5000 0x20'
    promql_expr_test:
      - expr: ALERTS{alertname="FillBridgeBehind", alertstate="firing"}
        eval_time: 3m
        exp_samples: []

  - name: FillBridgeStuck fires if the offset does not move although one message waits
    interval: 1m
    input_series:
      - series: 'tekil_fill_bridge_lag_messages{partition="0"}'
        values: '1x30'
      - series: 'tekil_fill_bridge_committed_offset{partition="0"}'
        values: '41x30'
    promql_expr_test:
      - expr: ALERTS{alertname="FillBridgeStuck", alertstate="firing"}
        eval_time: 15m
        exp_samples:
          - labels: 'ALERTS{alertname="FillBridgeStuck", alertstate="firing", partition="0", severity="page"}'
            value: 1

  - name: FillBridgeStuck is quiet while the offset moves, and in an empty partition
    interval: 1m
    input_series:
      - series: 'tekil_fill_bridge_lag_messages{partition="0"}'
        values: '900x30'
      - series: 'tekil_fill_bridge_committed_offset{partition="0"}'
        values: '41+100x30'
      - series: 'tekil_fill_bridge_lag_messages{partition="1"}'
        values: '0x30'
      - series: 'tekil_fill_bridge_committed_offset{partition="1"}'
        values: '7x30'
    promql_expr_test:
      - expr: ALERTS{alertname="FillBridgeStuck", alertstate="firing"}
        eval_time: 15m
        exp_samples: []

  - name: FillBridgeLagUnknown fires while no process can read the offsets
    interval: 1m
    input_series:
      - series: 'tekil_sample_timestamp_seconds{sample="fill_bridge_lag"}'
        values: '0x10'
    promql_expr_test:
      - expr: ALERTS{alertname="FillBridgeLagUnknown", alertstate="firing"}
        eval_time: 5m
        exp_samples:
          - labels: 'ALERTS{alertname="FillBridgeLagUnknown", alertstate="firing", severity="page"}'
            value: 1

  - name: FillBridgeLagUnknown is quiet while one process reads them
    interval: 1m
    input_series:
      - series: 'tekil_sample_timestamp_seconds{sample="fill_bridge_lag", instance="a"}'
        values: '0x10'
      - series: 'tekil_sample_timestamp_seconds{sample="fill_bridge_lag", instance="b"}'
        values: '0+60x10'
    promql_expr_test:
      - expr: ALERTS{alertname="FillBridgeLagUnknown", alertstate="firing"}
        eval_time: 5m
        exp_samples: []

  - name: OrdersOverloaded fires while new orders are refused
    interval: 1m
    input_series:
      - series: 'tekil_order_answer_seconds_count{outcome="overloaded"}'
        values: '0 0 0+60x30'
    promql_expr_test:
      - expr: ALERTS{alertname="OrdersOverloaded", alertstate="firing"}
        eval_time: 15m
        exp_samples:
          - labels: 'ALERTS{alertname="OrdersOverloaded", alertstate="firing", severity="page"}'
            value: 1

  - name: OrdersOverloaded is quiet after a short burst
    interval: 1m
    input_series:
      - series: 'tekil_order_answer_seconds_count{outcome="overloaded"}'
        values: '0 0 20x30'
    promql_expr_test:
      - expr: ALERTS{alertname="OrdersOverloaded", alertstate="firing"}
        eval_time: 5m
        exp_samples: []

  - name: ActivitiesRetried fires when a server does not answer
    interval: 1m
    input_series:
      - series: 'tekil_activity_retries_total{activity="sendToVenue"}'
        values: '_x5 0+6x30'
    promql_expr_test:
      - expr: ALERTS{alertname="ActivitiesRetried", alertstate="firing"}
        eval_time: 20m
        exp_samples:
          - labels: 'ALERTS{alertname="ActivitiesRetried", alertstate="firing", activity="sendToVenue", severity="page"}'
            value: 1

  - name: ActivitiesRetried is quiet after a few retries
    interval: 1m
    input_series:
      - series: 'tekil_activity_retries_total{activity="sendToVenue"}'
        values: '0 0 3x30'
    promql_expr_test:
      - expr: ALERTS{alertname="ActivitiesRetried", alertstate="firing"}
        eval_time: 9m
        exp_samples: []

  - name: OrdersOverdue fires when an overdue order needs a person
    interval: 1m
    input_series:
      - series: 'tekil_stopped_workflows{state="overdue"}'
        values: '0 0 1x5'
    promql_expr_test:
      - expr: ALERTS{alertname="OrdersOverdue", alertstate="firing"}
        eval_time: 3m
        exp_samples:
          - labels: 'ALERTS{alertname="OrdersOverdue", alertstate="firing", severity="page"}'
            value: 1

  - name: OrdersOverdue is quiet while workflows only wait for their repair
    interval: 1m
    input_series:
      - series: 'tekil_stopped_workflows{state="overdue"}'
        values: '0x7'
      - series: 'tekil_stopped_workflows{state="stopped"}'
        values: '1x7'
    promql_expr_test:
      - expr: ALERTS{alertname="OrdersOverdue", alertstate="firing"}
        eval_time: 3m
        exp_samples: []

  - name: WorkflowsStopped fires while a workflow needs a person
    interval: 1m
    input_series:
      - series: 'tekil_stopped_workflows{state="exhausted"}'
        values: '0x20 1x40'
    promql_expr_test:
      - expr: ALERTS{alertname="WorkflowsStopped", alertstate="firing"}
        eval_time: 60m
        exp_samples:
          - labels: 'ALERTS{alertname="WorkflowsStopped", alertstate="firing", state="exhausted", severity="page"}'
            value: 1

  - name: WorkflowsStopped is quiet while a repair is under way
    interval: 1m
    input_series:
      - series: 'tekil_stopped_workflows{state="begun"}'
        values: '0x20 1x40'
    promql_expr_test:
      - expr: ALERTS{alertname="WorkflowsStopped", alertstate="firing"}
        eval_time: 60m
        exp_samples: []

  - name: RepairsWait fires if a repair does not end
    interval: 1m
    input_series:
      - series: 'tekil_stopped_workflows{state="begun"}'
        values: '0x20 1x40'
    promql_expr_test:
      - expr: ALERTS{alertname="RepairsWait", alertstate="firing"}
        eval_time: 60m
        exp_samples:
          - labels: 'ALERTS{alertname="RepairsWait", alertstate="firing", severity="page"}'
            value: 1

  - name: RepairsWait is quiet while repairs end
    interval: 15s
    input_series:
      - series: 'tekil_stopped_workflows{state="stopped"}'
        values: '100x60'
      - series: 'tekil_workflow_repairs_total'
        values: '0+75x60'
    promql_expr_test:
      - expr: ALERTS{alertname="RepairsWait", alertstate="firing"}
        eval_time: 15m
        exp_samples: []

  - name: RepairsWait is quiet during the first minutes
    interval: 1m
    input_series:
      - series: 'tekil_stopped_workflows{state="stopped"}'
        values: '0x57 100x3'
    promql_expr_test:
      - expr: ALERTS{alertname="RepairsWait", alertstate="firing"}
        eval_time: 60m
        exp_samples: []

  - name: WorkflowTasksFail fires at the first failure
    interval: 1m
    input_series:
      - series: 'temporal_workflow_task_execution_failed_total{workflow_type="orderWorkflow", failure_reason="WorkflowError"}'
        values: '_x10 1x20'
    promql_expr_test:
      - expr: ALERTS{alertname="WorkflowTasksFail", alertstate="firing"}
        eval_time: 14m
        exp_samples:
          - labels: 'ALERTS{alertname="WorkflowTasksFail", alertstate="firing", workflow_type="orderWorkflow", failure_reason="WorkflowError", severity="page"}'
            value: 1

  - name: WorkflowTasksFail fires for a failed replay unless it is that of an order
    interval: 1m
    input_series:
      - series: 'temporal_workflow_task_execution_failed_total{workflow_type="orderWorkflow", failure_reason="NonDeterminismError"}'
        values: '_x10 1+100x20'
      - series: 'temporal_workflow_task_execution_failed_total{workflow_type="orderGroupWorkflow", failure_reason="NonDeterminismError"}'
        values: '_x10 1x20'
    promql_expr_test:
      - expr: ALERTS{alertname="WorkflowTasksFail", alertstate="firing"}
        eval_time: 14m
        exp_samples:
          - labels: 'ALERTS{alertname="WorkflowTasksFail", alertstate="firing", workflow_type="orderGroupWorkflow", failure_reason="NonDeterminismError", severity="page"}'
            value: 1

  - name: WorkflowTasksFail is quiet some time after the last failure
    interval: 1m
    input_series:
      - series: 'temporal_workflow_task_execution_failed_total{workflow_type="orderWorkflow", failure_reason="WorkflowError"}'
        values: '_x10 1x60'
    promql_expr_test:
      - expr: ALERTS{alertname="WorkflowTasksFail", alertstate="firing"}
        eval_time: 50m
        exp_samples: []

  - name: GateClosed fires if every order is refused
    interval: 1m
    input_series:
      - series: 'tekil_gate_verdicts_total{verdict="closed", code="STALE_QUOTE"}'
        values: '_x5 0+10x30'
      - series: 'tekil_gate_verdicts_total{verdict="open", code="OPEN"}'
        values: '500x40'
    promql_expr_test:
      - expr: ALERTS{alertname="GateClosed", alertstate="firing"}
        eval_time: 20m
        exp_samples:
          - labels: 'ALERTS{alertname="GateClosed", alertstate="firing", severity="page"}'
            value: 1

  - name: GateClosed is quiet while some orders are accepted
    interval: 1m
    input_series:
      - series: 'tekil_gate_verdicts_total{verdict="closed", code="NO_QUOTE"}'
        values: '0+10x30'
      - series: 'tekil_gate_verdicts_total{verdict="open", code="OPEN"}'
        values: '0+1x30'
    promql_expr_test:
      - expr: ALERTS{alertname="GateClosed", alertstate="firing"}
        eval_time: 20m
        exp_samples: []

  - name: GateUnreachable fires for the process that gets no answer
    interval: 1m
    input_series:
      - series: 'tekil_gate_requests_total{job="order-api", verdict="none", code="UNAVAILABLE"}'
        values: '_x5 0+2x30'
      - series: 'tekil_gate_requests_total{job="order-worker", verdict="open", code="OPEN"}'
        values: '0+2x30'
    promql_expr_test:
      - expr: ALERTS{alertname="GateUnreachable", alertstate="firing"}
        eval_time: 20m
        exp_samples:
          - labels: 'ALERTS{alertname="GateUnreachable", alertstate="firing", job="order-api", severity="page"}'
            value: 1

  - name: GateUnreachable is quiet after the gate is back
    interval: 1m
    input_series:
      - series: 'tekil_gate_requests_total{job="order-api", verdict="none", code="UNAVAILABLE"}'
        values: '0 5 9x30'
    promql_expr_test:
      - expr: ALERTS{alertname="GateUnreachable", alertstate="firing"}
        eval_time: 20m
        exp_samples: []

  - name: QuoteFeedSilent fires if there are no heartbeats either
    interval: 1m
    input_series:
      - series: 'tekil_quote_packets_total{feed="simulated", outcome="messages"}'
        values: '0+60x5 300x20'
      - series: 'tekil_quote_packets_total{feed="simulated", outcome="heartbeat"}'
        values: '0+6x5 30x20'
    promql_expr_test:
      - expr: ALERTS{alertname="QuoteFeedSilent", alertstate="firing"}
        eval_time: 15m
        exp_samples:
          - labels: 'ALERTS{alertname="QuoteFeedSilent", alertstate="firing", feed="simulated", severity="page"}'
            value: 1

  - name: QuoteFeedSilent is quiet while there are heartbeats
    interval: 1m
    input_series:
      - series: 'tekil_quote_packets_total{feed="simulated", outcome="messages"}'
        values: '0+60x5 300x20'
      - series: 'tekil_quote_packets_total{feed="simulated", outcome="heartbeat"}'
        values: '0+6x30'
    promql_expr_test:
      - expr: ALERTS{alertname="QuoteFeedSilent", alertstate="firing"}
        eval_time: 15m
        exp_samples: []

  - name: QuoteLineDead fires if one of two processes receives nothing on a line
    interval: 1m
    input_series:
      - series: 'tekil_quote_line_alive{feed="simulated", line="A", instance="a"}'
        values: '1x20'
      - series: 'tekil_quote_line_alive{feed="simulated", line="B", instance="a"}'
        values: '1 0x20'
      - series: 'tekil_quote_line_alive{feed="simulated", line="B", instance="b"}'
        values: '1x20'
    promql_expr_test:
      - expr: ALERTS{alertname="QuoteLineDead", alertstate="firing"}
        eval_time: 5m
        exp_samples:
          - labels: 'ALERTS{alertname="QuoteLineDead", alertstate="firing", feed="simulated", line="B", severity="ticket"}'
            value: 1

  - name: QuoteLineDead is quiet while both lines are alive
    interval: 1m
    input_series:
      - series: 'tekil_quote_line_alive{feed="simulated", line="A"}'
        values: '1x20'
      - series: 'tekil_quote_line_alive{feed="simulated", line="B"}'
        values: '1x20'
    promql_expr_test:
      - expr: ALERTS{alertname="QuoteLineDead", alertstate="firing"}
        eval_time: 5m
        exp_samples: []

  - name: QuoteFeedSilent fires when a WebSocket feed stops
    interval: 1m
    input_series:
      - series: 'tekil_quote_stream_frames_total{feed="binance", outcome="depth"}'
        values: '0+60x5 300x20'
    promql_expr_test:
      - expr: ALERTS{alertname="QuoteFeedSilent", alertstate="firing"}
        eval_time: 15m
        exp_samples:
          - labels: 'ALERTS{alertname="QuoteFeedSilent", alertstate="firing", feed="binance", severity="page"}'
            value: 1

  - name: QuoteLinesDisagree fires at the first packet
    interval: 1m
    input_series:
      - series: 'tekil_quote_content_conflicts_total{feed="simulated"}'
        values: '_x20 1x10'
    promql_expr_test:
      - expr: ALERTS{alertname="QuoteLinesDisagree", alertstate="firing"}
        eval_time: 22m
        exp_samples:
          - labels: 'ALERTS{alertname="QuoteLinesDisagree", alertstate="firing", feed="simulated", severity="page"}'
            value: 1

  - name: QuoteLinesDisagree is quiet some time after the last packet
    interval: 1m
    input_series:
      - series: 'tekil_quote_content_conflicts_total{feed="simulated"}'
        values: '_x20 1x60'
    promql_expr_test:
      - expr: ALERTS{alertname="QuoteLinesDisagree", alertstate="firing"}
        eval_time: 60m
        exp_samples: []

  - name: FixLineDown fires while nobody is logged on
    interval: 1m
    input_series:
      - series: 'tekil_fix_line_up{source="FIX"}'
        values: '0x20'
    promql_expr_test:
      - expr: ALERTS{alertname="FixLineDown", alertstate="firing"}
        eval_time: 10m
        exp_samples:
          - labels: 'ALERTS{alertname="FixLineDown", alertstate="firing", source="FIX", severity="page"}'
            value: 1

  - name: FixLineDown is quiet while the session is logged on
    interval: 1m
    input_series:
      - series: 'tekil_fix_line_up{source="FIX"}'
        values: '1x20'
    promql_expr_test:
      - expr: ALERTS{alertname="FixLineDown", alertstate="firing"}
        eval_time: 10m
        exp_samples: []

  - name: FixLineDown is quiet outside the hours of the session
    interval: 1m
    input_series:
      - series: 'tekil_fix_line_up{source="FIX"}'
        values: '0x20'
      - series: 'tekil_fix_outside_schedule{source="FIX"}'
        values: '1x20'
    promql_expr_test:
      - expr: ALERTS{alertname="FixLineDown", alertstate="firing"}
        eval_time: 10m
        exp_samples: []

  - name: FixNumbersLost fires when the adapter has stopped
    interval: 1m
    input_series:
      - series: 'tekil_fix_halted{source="FIX"}'
        values: '1x20'
    promql_expr_test:
      - expr: ALERTS{alertname="FixNumbersLost", alertstate="firing"}
        eval_time: 10m
        exp_samples:
          - labels: 'ALERTS{alertname="FixNumbersLost", alertstate="firing", source="FIX", severity="page"}'
            value: 1

  - name: FixNumbersLost is quiet while the numbers agree
    interval: 1m
    input_series:
      - series: 'tekil_fix_halted{source="FIX"}'
        values: '0x20'
    promql_expr_test:
      - expr: ALERTS{alertname="FixNumbersLost", alertstate="firing"}
        eval_time: 10m
        exp_samples: []

  - name: FixTotalsDiffer fires after an answer with another total
    interval: 1m
    input_series:
      - series: 'tekil_fix_differing_totals_total{source="FIX"}'
        values: '0x5 1x10'
    promql_expr_test:
      - expr: ALERTS{alertname="FixTotalsDiffer", alertstate="firing"}
        eval_time: 10m
        exp_samples:
          - labels: 'ALERTS{alertname="FixTotalsDiffer", alertstate="firing", source="FIX", severity="page"}'
            value: 1

  - name: FixTotalsDiffer is quiet about differences of before
    interval: 1m
    input_series:
      - series: 'tekil_fix_differing_totals_total{source="FIX"}'
        values: '3x20'
    promql_expr_test:
      - expr: ALERTS{alertname="FixTotalsDiffer", alertstate="firing"}
        eval_time: 10m
        exp_samples: []

  - name: VenueReportsWait fires if Kafka takes nothing
    interval: 1m
    input_series:
      - series: 'tekil_venue_oldest_outgoing_seconds{source="FIX"}'
        values: '120x20'
    promql_expr_test:
      - expr: ALERTS{alertname="VenueReportsWait", alertstate="firing"}
        eval_time: 10m
        exp_samples:
          - labels: 'ALERTS{alertname="VenueReportsWait", alertstate="firing", source="FIX", severity="page"}'
            value: 1

  - name: VenueReportsWait is quiet if nothing waits
    interval: 1m
    input_series:
      - series: 'tekil_venue_oldest_outgoing_seconds{source="FIX"}'
        values: '0x20'
    promql_expr_test:
      - expr: ALERTS{alertname="VenueReportsWait", alertstate="firing"}
        eval_time: 10m
        exp_samples: []

  - name: VenueFeesWait fires if Kafka takes nothing
    interval: 1m
    input_series:
      - series: 'tekil_venue_oldest_movement_seconds{source="FIX"}'
        values: '900x20'
    promql_expr_test:
      - expr: ALERTS{alertname="VenueFeesWait", alertstate="firing"}
        eval_time: 10m
        exp_samples:
          - labels: 'ALERTS{alertname="VenueFeesWait", alertstate="firing", source="FIX", severity="ticket"}'
            value: 1

  - name: VenueFeesWait is quiet if nothing waits
    interval: 1m
    input_series:
      - series: 'tekil_venue_oldest_movement_seconds{source="FIX"}'
        values: '0x20'
    promql_expr_test:
      - expr: ALERTS{alertname="VenueFeesWait", alertstate="firing"}
        eval_time: 10m
        exp_samples: []

  - name: SignOnProviderFails fires if checks keep failing
    interval: 1m
    input_series:
      - series: 'tekil_sign_on_checks_total{outcome="failed"}'
        values: '0+2x20'
    promql_expr_test:
      - expr: ALERTS{alertname="SignOnProviderFails", alertstate="firing"}
        eval_time: 10m
        exp_samples:
          - labels: 'ALERTS{alertname="SignOnProviderFails", alertstate="firing", severity="ticket"}'
            value: 1

  - name: SignOnProviderFails is quiet after one failure
    interval: 1m
    input_series:
      - series: 'tekil_sign_on_checks_total{outcome="failed"}'
        values: '0x9 1x10'
    promql_expr_test:
      - expr: ALERTS{alertname="SignOnProviderFails", alertstate="firing"}
        eval_time: 10m
        exp_samples: []

  - name: OrdersUnchecked fires if checks stay unanswered
    interval: 1m
    input_series:
      - series: 'tekil_unchecked_orders{venue="b"}'
        values: '3x20'
    promql_expr_test:
      - expr: ALERTS{alertname="OrdersUnchecked", alertstate="firing"}
        eval_time: 10m
        exp_samples:
          - labels: 'ALERTS{alertname="OrdersUnchecked", alertstate="firing", venue="b", severity="ticket"}'
            value: 1

  - name: OrdersUnchecked is quiet if the next round is answered
    interval: 1m
    input_series:
      - series: 'tekil_unchecked_orders{venue="b"}'
        values: '0x7 3 3 3 0x9'
    promql_expr_test:
      - expr: ALERTS{alertname="OrdersUnchecked", alertstate="firing"}
        eval_time: 10m
        exp_samples: []

  - name: LogLinesDropped fires after one dropped line
    interval: 1m
    input_series:
      - series: 'tekil_log_lines_dropped_total{instance="a"}'
        values: '0x4 1x15'
    promql_expr_test:
      - expr: ALERTS{alertname="LogLinesDropped", alertstate="firing"}
        eval_time: 10m
        exp_samples:
          - labels: 'ALERTS{alertname="LogLinesDropped", alertstate="firing", instance="a", severity="ticket"}'
            value: 1

  - name: LogLinesDropped is quiet while no further line is dropped
    interval: 1m
    input_series:
      - series: 'tekil_log_lines_dropped_total{instance="a"}'
        values: '7x20'
    promql_expr_test:
      - expr: ALERTS{alertname="LogLinesDropped", alertstate="firing"}
        eval_time: 10m
        exp_samples: []

  - name: VenueDown fires if the health checks keep failing
    interval: 1m
    input_series:
      - series: 'tekil_venue_up{venue="b"}'
        values: '0x20'
    promql_expr_test:
      - expr: ALERTS{alertname="VenueDown", alertstate="firing"}
        eval_time: 10m
        exp_samples:
          - labels: 'ALERTS{alertname="VenueDown", alertstate="firing", venue="b", severity="page"}'
            value: 1

  - name: VenueDown is quiet during a restart of the adapter
    interval: 1m
    input_series:
      - series: 'tekil_venue_up{venue="b"}'
        values: '1x9 0 1x9'
    promql_expr_test:
      - expr: ALERTS{alertname="VenueDown", alertstate="firing"}
        eval_time: 10m
        exp_samples: []
