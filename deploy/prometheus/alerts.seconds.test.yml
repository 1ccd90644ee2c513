# The cases in which seconds count, at the intervals of prometheus.yml: `0x3 1x8` is a minute of 0, and then 1.

rule_files:
  - alerts.yml

evaluation_interval: 15s

tests:
  - name: ProcessDown fires for a process in a job of any name
    interval: 15s
    input_series:
      - series: 'tekil_overfilled_orders_total{job="pods", instance="a"}'
        values: '0 stale'
      - series: 'up{job="pods", instance="a"}'
        values: '1 0x8'
    promql_expr_test:
      - expr: ALERTS{alertname="ProcessDown", alertstate="firing"}
        eval_time: 2m
        exp_samples:
          - labels: 'ALERTS{alertname="ProcessDown", alertstate="firing", job="pods", instance="a", severity="page"}'
            value: 1

  - name: ProcessDown fires for any target of an installation
    interval: 15s
    input_series:
      - series: 'up{job="acme", installation="live"}'
        values: '0x8'
    promql_expr_test:
      - expr: ALERTS{alertname="ProcessDown", alertstate="firing"}
        eval_time: 2m
        exp_samples:
          - labels: 'ALERTS{alertname="ProcessDown", alertstate="firing", job="acme", installation="live", severity="page"}'
            value: 1

  - name: ProcessDown is quiet about other programs
    interval: 15s
    input_series:
      - series: 'tekil_overfilled_orders_total{job="pods", instance="a"}'
        values: '0x8'
      - series: 'up{job="pods", instance="b"}'
        values: '1 0x8'
      - series: 'up{job="node"}'
        values: '1 0x8'
    promql_expr_test:
      - expr: ALERTS{alertname="ProcessDown", alertstate="firing"}
        eval_time: 2m
        exp_samples: []

  - name: OrdersFail fires if a tenth gets a 5xx
    interval: 15s
    input_series:
      - series: 'tekil_http_request_seconds_count{method="POST", route="/v1/orders", status="503"}'
        values: '0+1x12'
      - series: 'tekil_http_request_seconds_count{method="POST", route="/v1/orders", status="201"}'
        values: '0+9x12'
    promql_expr_test:
      - expr: ALERTS{alertname="OrdersFail", alertstate="firing"}
        eval_time: 2m
        exp_samples:
          - labels: 'ALERTS{alertname="OrdersFail", alertstate="firing", severity="page"}'
            value: 1

  - name: OrdersFail fires if orders get 202
    interval: 15s
    input_series:
      - series: 'tekil_order_answer_seconds_count{outcome="pending"}'
        values: '0+1x12'
    promql_expr_test:
      - expr: ALERTS{alertname="OrdersFail", alertstate="firing"}
        eval_time: 2m
        exp_samples:
          - labels: 'ALERTS{alertname="OrdersFail", alertstate="firing", severity="page"}'
            value: 1

  - name: OrdersFail is quiet about a small share
    interval: 15s
    input_series:
      - series: 'tekil_http_request_seconds_count{method="POST", route="/v1/orders", status="503"}'
        values: '0+1x12'
      - series: 'tekil_http_request_seconds_count{method="POST", route="/v1/orders", status="201"}'
        values: '0+900x12'
    promql_expr_test:
      - expr: ALERTS{alertname="OrdersFail", alertstate="firing"}
        eval_time: 2m
        exp_samples: []

  - name: OrdersFail is quiet after a failover
    interval: 15s
    input_series:
      - series: 'tekil_http_request_seconds_count{method="POST", route="/v1/orders", status="503"}'
        values: '0 30 60 70x9'
      - series: 'tekil_http_request_seconds_count{method="POST", route="/v1/orders", status="201"}'
        values: '0 0 0 20+30x9'
    promql_expr_test:
      - expr: ALERTS{alertname="OrdersFail", alertstate="firing"}
        eval_time: 105s
        exp_samples: []

  - name: OrdersExpireUnsent fires if accepted orders expire
    interval: 15s
    input_series:
      - series: 'tekil_orders_expired_unsent_total{at="tekil"}'
        values: '0+4x12'
      - series: 'tekil_orders_answered_total{outcome="accepted"}'
        values: '0+4x12'
    promql_expr_test:
      - expr: ALERTS{alertname="OrdersExpireUnsent", alertstate="firing"}
        eval_time: 2m
        exp_samples:
          - labels: 'ALERTS{alertname="OrdersExpireUnsent", alertstate="firing", severity="page"}'
            value: 1

  - name: OrdersExpireUnsent fires if stops expire while no client trades
    interval: 15s
    input_series:
      - series: 'tekil_orders_expired_unsent_total{at="tekil"}'
        values: '0+1x12'
    promql_expr_test:
      - expr: ALERTS{alertname="OrdersExpireUnsent", alertstate="firing"}
        eval_time: 2m
        exp_samples:
          - labels: 'ALERTS{alertname="OrdersExpireUnsent", alertstate="firing", severity="page"}'
            value: 1

  - name: OrdersExpireUnsent fires if orders are not even accepted in time
    interval: 15s
    input_series:
      - series: 'tekil_orders_answered_total{outcome="refused", code="EXPIRED"}'
        values: '0+4x12'
    promql_expr_test:
      - expr: ALERTS{alertname="OrdersExpireUnsent", alertstate="firing"}
        eval_time: 2m
        exp_samples:
          - labels: 'ALERTS{alertname="OrdersExpireUnsent", alertstate="firing", severity="page"}'
            value: 1

  - name: OrdersExpireUnsent is quiet about a small share
    interval: 15s
    input_series:
      - series: 'tekil_orders_expired_unsent_total{at="tekil"}'
        values: '0+1x12'
      - series: 'tekil_orders_answered_total{outcome="accepted"}'
        values: '0+900x12'
    promql_expr_test:
      - expr: ALERTS{alertname="OrdersExpireUnsent", alertstate="firing"}
        eval_time: 2m
        exp_samples: []

  - name: OrdersExpireUnsent is quiet after a restart of the adapter
    interval: 15s
    input_series:
      - series: 'tekil_orders_expired_unsent_total{at="tekil"}'
        values: '0 4 8x10'
      - series: 'tekil_orders_answered_total{outcome="accepted"}'
        values: '0+4x12'
    promql_expr_test:
      - expr: ALERTS{alertname="OrdersExpireUnsent", alertstate="firing"}
        eval_time: 105s
        exp_samples: []

  - name: FillsWait fires if one message stays unread
    interval: 15s
    input_series:
      - series: 'tekil_fill_bridge_lag_messages{partition="0"}'
        values: '0 1x8'
      - series: 'tekil_fill_bridge_committed_offset{partition="0"}'
        values: '41x9'
    promql_expr_test:
      - expr: ALERTS{alertname="FillsWait", alertstate="firing"}
        eval_time: 90s
        exp_samples:
          - labels: 'ALERTS{alertname="FillsWait", alertstate="firing", severity="page"}'
            value: 1

  - name: FillsWait fires if new orders are refused for a minute, also without fill-bridge
    interval: 15s
    input_series:
      - series: 'tekil_backpressure'
        values: '0 1x8'
    promql_expr_test:
      - expr: ALERTS{alertname="FillsWait", alertstate="firing"}
        eval_time: 75s
        exp_samples:
          - labels: 'ALERTS{alertname="FillsWait", alertstate="firing", severity="page"}'
            value: 1

  - name: FillsWait is quiet if new orders are accepted again in between
    interval: 15s
    input_series:
      - series: 'tekil_backpressure'
        values: '1 1 1 1 1 0 1 1 1'
    promql_expr_test:
      - expr: ALERTS{alertname="FillsWait", alertstate="firing"}
        eval_time: 2m
        exp_samples: []

  - name: FillsWait is quiet while the offset moves
    interval: 15s
    input_series:
      - series: 'tekil_fill_bridge_lag_messages{partition="0"}'
        values: '900x8'
      - series: 'tekil_fill_bridge_committed_offset{partition="0"}'
        values: '41+1x8'
    promql_expr_test:
      - expr: ALERTS{alertname="FillsWait", alertstate="firing"}
        eval_time: 2m
        exp_samples: []

  - name: FillsWait is quiet about the first message after a pause
    interval: 15s
    input_series:
      - series: 'tekil_fill_bridge_lag_messages{partition="0"}'
        values: '0x5 1 1 1'
      - series: 'tekil_fill_bridge_committed_offset{partition="0"}'
        values: '41x8'
    promql_expr_test:
      - expr: ALERTS{alertname="FillsWait", alertstate="firing"}
        eval_time: 2m
        exp_samples: []

  - name: GateUnreachable is quiet after a restart of quote-health
    interval: 15s
    input_series:
      - series: 'tekil_gate_requests_total{verdict="none"}'
        values: '0 4 8x10'
      - series: 'tekil_gate_requests_total{verdict="open"}'
        values: '0 0 0+4x10'
    promql_expr_test:
      - expr: ALERTS{alertname="GateUnreachable", alertstate="firing"}
        eval_time: 3m
        exp_samples: []

  - name: ActivitiesRetried is quiet after a restart with many retries
    interval: 15s
    input_series:
      - series: 'tekil_activity_retries_total{activity="sendToVenue"}'
        values: '0 90x24'
    promql_expr_test:
      - expr: ALERTS{alertname="ActivitiesRetried", alertstate="firing"}
        eval_time: 6m
        exp_samples: []

  - name: QuoteFeedSilent fires two minutes after the last packet
    interval: 15s
    input_series:
      - series: 'tekil_quote_packets_total{feed="lmax"}'
        values: '0 15x9'
    promql_expr_test:
      - expr: ALERTS{alertname="QuoteFeedSilent", alertstate="firing"}
        eval_time: 135s
        exp_samples:
          - labels: 'ALERTS{alertname="QuoteFeedSilent", alertstate="firing", feed="lmax", severity="page"}'
            value: 1

  - name: PricesLate fires while some turns are late
    interval: 15s
    input_series:
      - series: 'tekil_price_age_seconds'
        values: '2.8 1.1 2.8 1.1 2.8 1.1 2.8 1.1 2.8'
    promql_expr_test:
      - expr: ALERTS{alertname="PricesLate", alertstate="firing"}
        eval_time: 2m
        exp_samples:
          - labels: 'ALERTS{alertname="PricesLate", alertstate="firing", severity="page"}'
            value: 1

  - name: PricesLate is quiet after a restart
    interval: 15s
    input_series:
      - series: 'tekil_price_age_seconds'
        values: '20 1.1x8'
    promql_expr_test:
      - expr: ALERTS{alertname="PricesLate", alertstate="firing"}
        eval_time: 2m
        exp_samples: []

  - name: LoadedCertificateExpires fires if one instance still has the old certificate
    interval: 15s
    input_series:
      - series: 'tekil_certificate_expiry_timestamp_seconds{job="order-api", instance="a", setting="API_TLS_CERT_FILE"}'
        values: '604800x8'
      - series: 'tekil_certificate_expiry_timestamp_seconds{job="order-api", instance="b", setting="API_TLS_CERT_FILE"}'
        values: '7776000x8'
    promql_expr_test:
      - expr: ALERTS{alertname="LoadedCertificateExpires", alertstate="firing"}
        eval_time: 2m
        exp_samples:
          - labels: 'ALERTS{alertname="LoadedCertificateExpires", alertstate="firing", severity="ticket", job="order-api", setting="API_TLS_CERT_FILE"}'
            value: 1

  - name: LoadedCertificateExpires is quiet a month before
    interval: 15s
    input_series:
      - series: 'tekil_certificate_expiry_timestamp_seconds{job="order-api", setting="API_TLS_CERT_FILE"}'
        values: '2592000x8'
    promql_expr_test:
      - expr: ALERTS{alertname="LoadedCertificateExpires", alertstate="firing"}
        eval_time: 2m
        exp_samples: []

  - name: CertificateExpires fires a week before
    interval: 15s
    input_series:
      - series: 'tekil_database_certificate_expiry_timestamp_seconds'
        values: '604800x8'
    promql_expr_test:
      - expr: ALERTS{alertname="CertificateExpires", alertstate="firing"}
        eval_time: 2m
        exp_samples:
          - labels: 'ALERTS{alertname="CertificateExpires", alertstate="firing", severity="ticket"}'
            value: 1

  - name: CertificateExpires is quiet a month before
    interval: 15s
    input_series:
      - series: 'tekil_database_certificate_expiry_timestamp_seconds'
        values: '2592000x8'
    promql_expr_test:
      - expr: ALERTS{alertname="CertificateExpires", alertstate="firing"}
        eval_time: 2m
        exp_samples: []
