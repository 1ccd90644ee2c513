# The cases of causes.yml, at the intervals of prometheus.yml: `0x3 1x8` is a minute of 0, and then 1.

rule_files:
  - causes.yml

evaluation_interval: 15s

tests:
  - name: ProcessMissing fires for a kind that has left the targets
    interval: 15s
    input_series:
      - series: 'tekil_overfilled_orders_total{job="fill-bridge", instance="a"}'
        values: '0 stale'
      - series: 'up{job="fill-bridge", instance="a"}'
        values: '1 stale'
    promql_expr_test:
      - expr: ALERTS{alertname="ProcessMissing", alertstate="firing"}
        eval_time: 1m
        exp_samples:
          - labels: 'ALERTS{alertname="ProcessMissing", alertstate="firing", job="fill-bridge", severity="page"}'
            value: 1

  - name: ProcessMissing fires if no instance answers
    interval: 15s
    input_series:
      - series: 'tekil_overfilled_orders_total{job="fill-bridge", instance="a"}'
        values: '0 stale'
      - series: 'up{job="fill-bridge", instance="a"}'
        values: '1 0x8'
    promql_expr_test:
      - expr: ALERTS{alertname="ProcessMissing", alertstate="firing"}
        eval_time: 1m
        exp_samples:
          - labels: 'ALERTS{alertname="ProcessMissing", alertstate="firing", job="fill-bridge", severity="page"}'
            value: 1

  - name: ProcessMissing is quiet when another instance has taken over
    interval: 15s
    input_series:
      - series: 'tekil_overfilled_orders_total{job="fill-bridge", instance="a"}'
        values: '0 stale'
      - series: 'up{job="fill-bridge", instance="a"}'
        values: '1 stale'
      - series: 'up{job="fill-bridge", instance="b"}'
        values: '_x3 1x8'
    promql_expr_test:
      - expr: ALERTS{alertname="ProcessMissing", alertstate="firing"}
        eval_time: 2m
        exp_samples: []

  - name: ProcessMissing is quiet after a restart of 45 seconds
    interval: 15s
    input_series:
      - series: 'tekil_overfilled_orders_total{job="fill-bridge", instance="a"}'
        values: '0x8'
      - series: 'up{job="fill-bridge", instance="a"}'
        values: '1 0 0 0 1x4'
    promql_expr_test:
      - expr: ALERTS{alertname="ProcessMissing", alertstate="firing"}
        eval_time: 2m
        exp_samples: []

  - name: ProcessMissing is quiet about a kind that has never run, and about other programs
    interval: 15s
    input_series:
      - series: 'up{job="fix-adapter"}'
        values: '0x8'
      - series: 'up{job="node"}'
        values: '1 stale'
    promql_expr_test:
      - expr: ALERTS{alertname="ProcessMissing", alertstate="firing"}
        eval_time: 2m
        exp_samples: []

  - name: ProcessMissing is quiet after the targets got their installation
    interval: 15s
    input_series:
      - series: 'tekil_overfilled_orders_total{job="fill-bridge", instance="a"}'
        values: '0 stale'
      - series: 'up{job="fill-bridge", installation="live"}'
        values: '_ 1x8'
    promql_expr_test:
      - expr: ALERTS{alertname="ProcessMissing", alertstate="firing"}
        eval_time: 2m
        exp_samples: []

  - name: DatabaseUnusable fires once, and names the processes
    interval: 15s
    input_series:
      - series: 'tekil_probe_failing{cause="password", job="order-api"}'
        values: '0 1x4'
      - series: 'tekil_probe_failing{cause="password", job="console"}'
        values: '0 0 1x4'
      - series: 'tekil_probe_failing{cause="password", job="fix-adapter"}'
        values: '0x4'
    promql_expr_test:
      - expr: ALERTS{alertname="DatabaseUnusable", alertstate="firing"}
        eval_time: 45s
        exp_samples:
          - labels: 'ALERTS{alertname="DatabaseUnusable", alertstate="firing", cause="password", severity="page"}'
            value: 1
    alert_rule_test:
      - alertname: DatabaseUnusable
        eval_time: 45s
        exp_alerts:
          - exp_labels: { cause: password, severity: page }
            exp_annotations:
              summary: PostgreSQL cannot be used (password) by console, order-api
              action: Look up the cause in the runbook; a halt needs PostgreSQL, so stop trading at the venue if you must.
              runbook: docs/operations.md#postgresql-cannot-be-used

  - name: DatabaseUnusable fires without a break while the fault comes and goes
    interval: 15s
    input_series:
      - series: 'tekil_probe_failing{cause="connections"}'
        values: '1 1 1 0 0 1 0 0 0'
    promql_expr_test:
      - expr: ALERTS{alertname="DatabaseUnusable", alertstate="firing"}
        eval_time: 2m
        exp_samples:
          - labels: 'ALERTS{alertname="DatabaseUnusable", alertstate="firing", cause="connections", severity="page"}'
            value: 1

  - name: DatabaseUnusable fires if the cause keeps changing
    interval: 15s
    input_series:
      - series: 'tekil_probe_failing{cause="standby"}'
        values: '1 0 1 0'
      - series: 'tekil_probe_failing{cause="slow"}'
        values: '0 1 0 1'
    promql_expr_test:
      - expr: ALERTS{alertname="DatabaseUnusable", alertstate="firing"}
        eval_time: 30s
        exp_samples:
          - labels: 'ALERTS{alertname="DatabaseUnusable", alertstate="firing", cause="standby", severity="page"}'
            value: 1

  - name: DatabaseUnusable is quiet after a failover
    interval: 15s
    input_series:
      - series: 'tekil_probe_failing{cause="unreachable"}'
        values: '0 1 1 0x5'
    promql_expr_test:
      - expr: ALERTS{alertname="DatabaseUnusable", alertstate="firing"}
        eval_time: 2m
        exp_samples: []

  - name: DatabaseLocked fires with the session
    interval: 15s
    input_series:
      - series: 'tekil_probe_failing{cause="lock"}'
        values: '0 1x4'
      - series: 'tekil_blocking_session{session="process 4711 (psql, user anna)"}'
        values: '_ 1x4'
    promql_expr_test:
      - expr: ALERTS{alertname="DatabaseLocked", alertstate="firing"}
        eval_time: 45s
        exp_samples:
          - labels: 'ALERTS{alertname="DatabaseLocked", alertstate="firing", severity="page"}'
            value: 1
    alert_rule_test:
      - alertname: DatabaseLocked
        eval_time: 45s
        exp_alerts:
          - exp_labels: { severity: page }
            exp_annotations:
              summary: Tekil waits for a lock in PostgreSQL, held by process 4711 (psql, user anna)
              action: Have its owner end the transaction, or end the session with pg_terminate_backend.
              runbook: docs/operations.md#a-session-holds-a-lock

  - name: DatabaseLocked is quiet after a short migration
    interval: 15s
    input_series:
      - series: 'tekil_probe_failing{cause="lock"}'
        values: '0 1 1 0x5'
    promql_expr_test:
      - expr: ALERTS{alertname="DatabaseLocked", alertstate="firing"}
        eval_time: 2m
        exp_samples: []

  - name: ClockWrong fires for a clock that is behind
    interval: 15s
    input_series:
      - series: 'tekil_clock_offset_seconds{process="order-api@a"}'
        values: '0 -30x4'
    promql_expr_test:
      - expr: ALERTS{alertname="ClockWrong", alertstate="firing"}
        eval_time: 45s
        exp_samples:
          - labels: 'ALERTS{alertname="ClockWrong", alertstate="firing", process="order-api@a", severity="page"}'
            value: 1

  - name: ClockWrong is quiet after one bad measurement
    interval: 15s
    input_series:
      - series: 'tekil_clock_offset_seconds{process="order-api@a"}'
        values: '0.1 3 0.1x6'
    promql_expr_test:
      - expr: ALERTS{alertname="ClockWrong", alertstate="firing"}
        eval_time: 2m
        exp_samples: []

  - name: KafkaUnreachable fires at its first outage
    interval: 15s
    input_series:
      - series: 'tekil_samples_total{sample="fill_bridge_lag", outcome="taken"}'
        values: '1x8'
      - series: 'tekil_samples_total{sample="fill_bridge_lag", outcome="failed"}'
        values: '_x3 1x5'
    promql_expr_test:
      - expr: ALERTS{alertname="KafkaUnreachable", alertstate="firing"}
        eval_time: 90s
        exp_samples:
          - labels: 'ALERTS{alertname="KafkaUnreachable", alertstate="firing", severity="page"}'
            value: 1

  - name: KafkaUnreachable fires for as long as the outage lasts
    interval: 15s
    input_series:
      - series: 'tekil_samples_total{sample="fill_bridge_lag", outcome="taken"}'
        values: '1x24'
      - series: 'tekil_samples_total{sample="fill_bridge_lag", outcome="failed"}'
        values: '1+1x24'
    promql_expr_test:
      - expr: ALERTS{alertname="KafkaUnreachable", alertstate="firing"}
        eval_time: 6m
        exp_samples:
          - labels: 'ALERTS{alertname="KafkaUnreachable", alertstate="firing", severity="page"}'
            value: 1

  - name: KafkaUnreachable is quiet after a failover
    interval: 15s
    input_series:
      - series: 'tekil_samples_total{sample="fill_bridge_lag", outcome="taken"}'
        values: '1+1x4 5 5 5 6+1x16'
      - series: 'tekil_samples_total{sample="fill_bridge_lag", outcome="failed"}'
        values: '_x6 1x18'
    promql_expr_test:
      - expr: ALERTS{alertname="KafkaUnreachable", alertstate="firing"}
        eval_time: 3m
        exp_samples: []

  - name: KafkaUnreachable is quiet if samples are only rare
    interval: 15s
    input_series:
      - series: 'tekil_samples_total{sample="fill_bridge_lag", outcome="taken"}'
        values: '1x8'
    promql_expr_test:
      - expr: ALERTS{alertname="KafkaUnreachable", alertstate="firing"}
        eval_time: 2m
        exp_samples: []

  - name: TemporalUnreachable fires once for all processes
    interval: 15s
    input_series:
      - series: 'tekil_check_failing{check="temporal", instance="a"}'
        values: '0 1x4'
      - series: 'tekil_check_failing{check="temporal", instance="b"}'
        values: '0 1x4'
    promql_expr_test:
      - expr: ALERTS{alertname="TemporalUnreachable", alertstate="firing"}
        eval_time: 1m
        exp_samples:
          - labels: 'ALERTS{alertname="TemporalUnreachable", alertstate="firing", severity="page"}'
            value: 1

  - name: TemporalUnreachable is quiet after a failover, and about a single process
    interval: 15s
    input_series:
      - series: 'tekil_check_failing{check="temporal", instance="a"}'
        values: '0 1x7'
      - series: 'tekil_check_failing{check="temporal", instance="b"}'
        values: '0 1 1 0x5'
      - series: 'tekil_check_failing{check="temporal", instance="c"}'
        values: '0x8'
    promql_expr_test:
      - expr: ALERTS{alertname="TemporalUnreachable", alertstate="firing"}
        eval_time: 2m
        exp_samples: []

  - name: TemporalUnreachable fires if no order-api can start a workflow
    interval: 15s
    input_series:
      - series: 'tekil_check_failing{check="temporal", job="order-api"}'
        values: '0 1x4'
      - series: 'tekil_check_failing{check="temporal", job="order-worker"}'
        values: '0x5'
      - series: 'tekil_check_failing{check="temporal", job="fill-bridge"}'
        values: '0x5'
    promql_expr_test:
      - expr: ALERTS{alertname="TemporalUnreachable", alertstate="firing"}
        eval_time: 1m
        exp_samples:
          - labels: 'ALERTS{alertname="TemporalUnreachable", alertstate="firing", severity="page"}'
            value: 1

  - name: TemporalUnreachable is quiet while another order-api works
    interval: 15s
    input_series:
      - series: 'tekil_check_failing{check="temporal", job="order-api", instance="a"}'
        values: '0 1x4'
      - series: 'tekil_check_failing{check="temporal", job="order-api", instance="b"}'
        values: '0x5'
      - series: 'tekil_check_failing{check="temporal", job="order-worker"}'
        values: '0x5'
    promql_expr_test:
      - expr: ALERTS{alertname="TemporalUnreachable", alertstate="firing"}
        eval_time: 1m
        exp_samples: []

  - name: TemporalLimitsRequests fires if requests are refused
    interval: 15s
    input_series:
      - series: 'tekil_temporal_calls_total{outcome="limited"}'
        values: '0+10x8'
      - series: 'tekil_temporal_calls_total{outcome="other"}'
        values: '0+20x8'
    promql_expr_test:
      - expr: ALERTS{alertname="TemporalLimitsRequests", alertstate="firing"}
        eval_time: 75s
        exp_samples:
          - labels: 'ALERTS{alertname="TemporalLimitsRequests", alertstate="firing", severity="page"}'
            value: 1

  - name: TemporalLimitsRequests is quiet about a few refusals
    interval: 15s
    input_series:
      - series: 'tekil_temporal_calls_total{outcome="limited"}'
        values: '0+1x8'
      - series: 'tekil_temporal_calls_total{outcome="other"}'
        values: '0+200x8'
    promql_expr_test:
      - expr: ALERTS{alertname="TemporalLimitsRequests", alertstate="firing"}
        eval_time: 2m
        exp_samples: []

  - name: AnotherInstallation fires with its name
    interval: 15s
    input_series:
      - series: 'tekil_foreign_clients{kind="task_queue", name="orders", other="staging"}'
        values: '_ 1x4'
    promql_expr_test:
      - expr: ALERTS{alertname="AnotherInstallation", alertstate="firing"}
        eval_time: 45s
        exp_samples:
          - labels: 'ALERTS{alertname="AnotherInstallation", alertstate="firing", kind="task_queue", name="orders", other="staging", severity="page"}'
            value: 1

  - name: AnotherInstallation is quiet after it has left
    interval: 15s
    input_series:
      - series: 'tekil_foreign_clients{kind="task_queue", name="orders", other="staging"}'
        values: '1 stale'
    promql_expr_test:
      - expr: ALERTS{alertname="AnotherInstallation", alertstate="firing"}
        eval_time: 2m
        exp_samples: []
