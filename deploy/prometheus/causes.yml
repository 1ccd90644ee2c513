# The alerts that name the cause of an outage. They fire before their consequences in alerts.yml, which
# deploy/alertmanager/alertmanager.yml then inhibits. They need Prometheus 2.42 or later, and a scrape every 30 s or less.
#
# - `for` is just longer than a restart or a failover.
# - `keep_firing_for` lets the consequences end first, and makes one page of a fault that comes and goes.
# - A fault of a server is one alert, however many processes notice it.

groups:
  - name: causes
    rules:
      - alert: ProcessMissing
        # Every process serves this counter, so it shows which kinds have run. The last line is for targets that have been given
        # their label `installation` since then.
        expr: |
          group by (installation, job) (last_over_time(tekil_overfilled_orders_total{installation!=""}[1d]))
            unless on (installation, job) up == 1
          or group by (job) (last_over_time(tekil_overfilled_orders_total{installation=""}[1d])) unless on (job) up == 1
        for: 45s
        keep_firing_for: 2m
        labels: { severity: page }
        annotations:
          summary: 'No {{ $labels.job }} answers: each one is down, frozen, or gone from the targets of Prometheus'
          action: Ask its supervisor why it doesn't run, and start it again; it needs no clean-up.
          runbook: docs/operations.md#a-process-is-down

      - alert: DatabaseUnusable
        # The failure must last, but its cause may change from one probe to the next.
        expr: |
          max by (installation, cause) (max_over_time(tekil_probe_failing{cause!="lock"}[1m])) == 1
          and on (installation) tekil_probe_failing{cause!="lock"} == 1
        for: 30s
        keep_firing_for: 2m
        labels: { severity: page }
        annotations:
          summary: >-
            PostgreSQL cannot be used ({{ $labels.cause }}) by
            {{- range $index, $process := printf "group by (job) (max_over_time(tekil_probe_failing{installation=%q, cause=%q}[1m]) == 1)" $labels.installation $labels.cause | query | sortByLabel "job" }}
            {{- if $index }},{{ end }} {{ $process.Labels.job }}
            {{- end }}
          action: Look up the cause in the runbook; a halt needs PostgreSQL, so stop trading at the venue if you must.
          runbook: docs/operations.md#postgresql-cannot-be-used

      - alert: DatabaseLocked
        expr: max by (installation) (tekil_probe_failing{cause="lock"}) == 1
        for: 30s
        keep_firing_for: 2m
        labels: { severity: page }
        annotations:
          summary: >-
            Tekil waits for a lock in PostgreSQL
            {{- range printf "group by (session) (tekil_blocking_session{installation=%q} == 1)" $labels.installation | query }},
            held by {{ .Labels.session }}
            {{- end }}
          action: Have its owner end the transaction, or end the session with pg_terminate_backend.
          runbook: docs/operations.md#a-session-holds-a-lock

      - alert: ClockWrong
        expr: max by (installation, process) (abs(tekil_clock_offset_seconds)) > 2
        for: 30s
        keep_firing_for: 2m
        labels: { severity: page }
        annotations:
          summary: 'The clock of {{ $labels.process }} differs from that of PostgreSQL by {{ $value | humanizeDuration }}'
          action: Synchronise the clock of that machine, or that of PostgreSQL if all processes are named; orders may expire unsent.
          runbook: docs/operations.md#a-clock-is-wrong

      - alert: KafkaUnreachable
        # fill-bridge asks for the offsets of all partitions, also while nobody trades.
        expr: |
          sum by (installation) (increase(tekil_samples_total{sample="fill_bridge_lag", outcome="taken"}[1m])) == 0
          and on (installation) (
            increase(tekil_samples_total{sample="fill_bridge_lag", outcome="failed"}[2m]) > 0
            or tekil_samples_total{sample="fill_bridge_lag", outcome="failed"}
              unless tekil_samples_total{sample="fill_bridge_lag", outcome="failed"} offset 2m
          )
        for: 30s
        keep_firing_for: 2m
        labels: { severity: page }
        annotations:
          summary: Kafka does not answer fill-bridge, or a partition has no leader
          action: Halt trading, run `tekil status`, and start the brokers that are down; no order, stop or cancel may reach the venue.
          runbook: docs/operations.md#kafka-is-down

      - alert: TemporalUnreachable
        # ProcessCannotWork names a single process that can't reach it. While Temporal takes no write, only the processes with
        # work notice that, so all order-apis together are enough.
        expr: |
          avg by (installation) (tekil_check_failing{check="temporal"}) >= 0.5
          or avg by (installation) (tekil_check_failing{check="temporal"})
            and min by (installation) (tekil_check_failing{check="temporal", job="order-api"}) == 1
        for: 45s
        keep_firing_for: 2m
        labels: { severity: page }
        annotations:
          summary: 'Temporal does not answer, or refuses, {{ $value | humanizePercentage }} of the processes'
          action: Find its error with `tekil status` or in the log of order-api; new orders are refused and fills wait, but halts and cancels work.
          runbook: docs/operations.md#temporal-is-down-or-limits-requests

      - alert: TemporalLimitsRequests
        expr: |
          sum by (installation) (rate(tekil_temporal_calls_total{outcome="limited"}[1m]))
            / sum by (installation) (rate(tekil_temporal_calls_total[1m])) > 0.2
        for: 1m
        keep_firing_for: 2m
        labels: { severity: page }
        annotations:
          summary: 'The rate limit of Temporal refuses {{ $value | humanizePercentage }} of the requests'
          action: Raise the limit of the namespace, or stop whatever else uses it up.
          runbook: docs/operations.md#temporal-is-down-or-limits-requests

      - alert: AnotherInstallation
        expr: max by (installation, kind, name, other) (tekil_foreign_clients) > 0
        for: 30s
        keep_firing_for: 2m
        labels: { severity: page }
        annotations:
          summary: 'Another installation, {{ $labels.other }}, uses the {{ $labels.kind }} {{ $labels.name }}'
          action: Stop its processes; until then, they hold up or take a part of the orders and fills.
          runbook: docs/operations.md#another-installation-interferes
