sent:
  the environment:
    properties:
      DATABASE_URL: { type: string, pattern: ^postgres(ql)?:\/\/ }
      DATABASE_URL_FILE: { type: string }
      DATABASE_PASSWORD_FILE: { type: string }
      DATABASE_OWNER_URL: { type: string, pattern: ^postgres(ql)?:\/\/ }
      DATABASE_OWNER_URL_FILE: { type: string }
      DATABASE_POOL_SIZE: { type: integer, exclusiveMinimum: 0, default: "16" }
      DATABASE_STATEMENT_TIMEOUT_MS: { type: integer, exclusiveMinimum: 0, default: "5000" }
      DATABASE_CONNECT_TIMEOUT_MS: { type: integer, exclusiveMinimum: 0, default: "2000" }
      TEMPORAL_ADDRESS: { type: string, pattern: "^[^\\s:]+:\\d+$" }
      TEMPORAL_NAMESPACE: { type: string, minLength: 1, default: default }
      TEMPORAL_TASK_QUEUE: { type: string, minLength: 1, default: tekil-orders }
      TEMPORAL_SUBMISSION_ACCOUNTS: { type: string, default: "" }
      TEMPORAL_SUBMISSION_TASK_QUEUE: { type: string, minLength: 1, default: tekil-submissions }
      TEMPORAL_NEXUS_ACCOUNTS: { type: string, default: "" }
      TEMPORAL_SCHEDULE_PREFIX: { type: string, pattern: "^[a-zA-Z0-9._-]{0,64}$", default: "" }
      TEMPORAL_TLS: { type: string, enum: [ on, off ], default: off }
      TEMPORAL_TLS_CA_FILE: { type: string }
      TEMPORAL_TLS_CERT_FILE: { type: string }
      TEMPORAL_TLS_KEY_FILE: { type: string }
      TEMPORAL_API_KEY: { type: string, minLength: 1 }
      TEMPORAL_API_KEY_FILE: { type: string }
      TEMPORAL_ENCRYPTION_KEYS_FILE: { type: string, minLength: 1 }
      TEMPORAL_REQUIRE_ENCRYPTION: { type: string, enum: [ on, off ], default: off }
      TEMPORAL_RPC_TIMEOUT_MS: { type: integer, exclusiveMinimum: 0, default: "3000" }
      KAFKA_BROKERS: { type: string }
      KAFKA_TLS: { type: string, enum: [ on, off ], default: off }
      KAFKA_TLS_CA_FILE: { type: string }
      KAFKA_TLS_CERT_FILE: { type: string }
      KAFKA_TLS_KEY_FILE: { type: string }
      KAFKA_SASL_MECHANISM: { type: string, enum: [ plain, scram-sha-256, scram-sha-512, oauthbearer ] }
      KAFKA_SASL_USERNAME: { type: string, minLength: 1 }
      KAFKA_SASL_PASSWORD: { type: string, minLength: 1 }
      KAFKA_SASL_PASSWORD_FILE: { type: string }
      KAFKA_SASL_TOKEN_MODULE: { type: string, minLength: 1 }
      KAFKA_TOPIC_PREFIX: { type: string, pattern: "^[a-zA-Z0-9._-]{0,64}$", default: "" }
      EXECUTION_SOURCES: { type: string, pattern: "^[^\\s:,]{1,256}:[\\w.-]{1,200}(,[^\\s:,]{1,256}:[\\w.-]{1,200})*$" }
      KAFKA_EXECUTIONS_GROUP_ID: { type: string, minLength: 1, default: tekil-fill-bridge }
      KAFKA_PARTITIONS: { type: integer, exclusiveMinimum: 0, default: "6" }
      KAFKA_REPLICATION_FACTOR: { type: integer, exclusiveMinimum: 0 }
      KAFKA_REQUEST_TIMEOUT_MS: { type: integer, exclusiveMinimum: 0, default: "5000" }
      KAFKA_PUBLISH_TIMEOUT_MS: { type: integer, exclusiveMinimum: 0, default: "1000" }
      API_HOST: { type: string, default: 127.0.0.1 }
      API_PORT: { type: integer, minimum: 0, maximum: 65535, default: "8080" }
      API_TLS_CERT_FILE: { type: string }
      API_TLS_KEY_FILE: { type: string }
      API_BODY_LIMIT_BYTES: { type: integer, exclusiveMinimum: 0, default: "16384" }
      API_BATCH_BODY_LIMIT_BYTES: { type: integer, exclusiveMinimum: 0, default: "131072" }
      API_TRUSTED_PROXIES: { type: string, pattern: "^([0-9a-fA-F.:/]+(,[0-9a-fA-F.:/]+)*)?$" }
      API_KEY_REQUESTS_PER_SECOND: { type: integer, exclusiveMinimum: 0, default: "100" }
      API_ACCOUNT_REQUESTS_PER_SECOND: { type: integer, exclusiveMinimum: 0, default: "200" }
      API_ACCOUNT_CONCURRENT_REQUESTS: { type: integer, exclusiveMinimum: 0, default: "64" }
      API_UNKNOWN_KEYS_PER_SECOND: { type: integer, exclusiveMinimum: 0, default: "10" }
      API_ANSWER_DEADLINE_MS: { type: integer, exclusiveMinimum: 0, default: "5000" }
      API_MAX_ORDERS_IN_PROGRESS: { type: integer, exclusiveMinimum: 0, default: "16" }
      API_MAX_ORDERS_WHILE_BEHIND: { type: integer, exclusiveMinimum: 0, default: "100" }
      ORDER_API_WORKER: { type: string, enum: [ on, off ], default: on }
      ADMIN_HOST: { type: string, default: 127.0.0.1 }
      ADMIN_PORT: { type: integer, minimum: 0, maximum: 65535, default: "0" }
      HTTP_KEEP_ALIVE_MS: { type: integer, exclusiveMinimum: 0, default: "65000" }
      SAMPLE_INTERVAL_MS: { type: integer, exclusiveMinimum: 0, default: "15000" }
      TEMPORAL_METRICS_PORT: { type: integer, minimum: 1, maximum: 65535 }
      ORDER_ACCEPT_WINDOW_MS: { type: integer, exclusiveMinimum: 0, default: "10000" }
      ORDER_SEND_WINDOW_MS: { type: integer, exclusiveMinimum: 0, default: "15000" }
      VENUE_ANSWER_TIMEOUT_MS: { type: integer, exclusiveMinimum: 0, default: "30000" }
      ORDER_GROUPS_MAX_OPEN: { type: integer, exclusiveMinimum: 0, default: "5000" }
      MARGIN_MAX_JUMP_PERCENT: { type: string, pattern: "^(?=.*[1-9])\\d+(\\.\\d+)?$" }
      MARGIN_JUMP_DOUBT_MS: { type: integer, exclusiveMinimum: 0, maximum: 86400000, default: "300000" }
      TRADING_DAY_END: { type: string, pattern: "^([01]\\d|2[0-3]):[0-5]\\d \\S+$", default: 17:00 America/New_York }
      TRADING_DAY_MARGIN_MS: { type: integer, exclusiveMinimum: 0, default: "300000" }
      ORDER_MAX_SIGNALS_PER_RUN: { type: integer, exclusiveMinimum: 0, maximum: 9000, default: "400" }
      WORKFLOW_TASK_TIMEOUT_MS: { type: integer, exclusiveMinimum: 0, default: "5000" }
      WORKFLOW_BUNDLE_PATH: { type: string }
      WORKFLOW_SANDBOX: { type: string, enum: [ lean, standard ], default: lean }
      WORKER_MAX_CACHED_WORKFLOWS: { type: integer, minimum: 100, default: "2000" }
      WORKER_SHUTDOWN_GRACE_MS: { type: integer, exclusiveMinimum: 0, default: "5000" }
      WORKER_SHUTDOWN_FORCE_MS: { type: integer, exclusiveMinimum: 0, default: "8000" }
      VENUES: { type: string }
      VENUE_HEALTH_URLS: { type: string }
      VENUE_CHECKS: { type: string }
      VENUE_CHECK_INTERVAL_MS: { type: integer, exclusiveMinimum: 0, default: "30000" }
      DEDUP_WINDOW_DAYS: { type: integer, exclusiveMinimum: 0, maximum: 3650, default: "30" }
      DEDUP_KEY_WINDOW_DAYS: { type: integer, exclusiveMinimum: 0, maximum: 3650, default: "30" }
      DEDUP_PURGE_BATCH_ROWS: { type: integer, exclusiveMinimum: 0, maximum: 100000, default: "10000" }
      DEDUP_PURGE_MAX_BATCHES: { type: integer, exclusiveMinimum: 0, default: "500" }
      DEDUP_PURGE_PAUSE_MS: { type: integer, exclusiveMinimum: 0, maximum: 10000, default: "50" }
      STATEMENTS_DIRECTORY: { type: string, minLength: 1 }
      FIRM_NAME: { type: string, minLength: 1, maxLength: 200 }
      FILL_BRIDGE_PARALLEL_ORDERS: { type: integer, exclusiveMinimum: 0, default: "16" }
      FILL_BRIDGE_MAX_BACKOFF_MS: { type: integer, exclusiveMinimum: 0, default: "10000" }
      FILL_TOPIC: { type: string }
      FILL_DECODER: { type: string }
      FILL_SOURCE: { type: string }
      FILL_START: { type: string }
      FILL_GROUP_ID: { type: string, minLength: 1 }
      FILL_SET_ASIDE: { type: string }
      FILL_DECODER_TIMEOUT_MS: { type: integer, exclusiveMinimum: 0, default: "5000" }
      QUOTE_GATE_URL: { type: string, default: http://127.0.0.1:8090 }
      QUOTE_GATE_TIMEOUT_MS: { type: integer, exclusiveMinimum: 0, default: "250" }
      GATE_HOST: { type: string, default: 127.0.0.1 }
      GATE_PORT: { type: integer, minimum: 0, maximum: 65535, default: "8090" }
      GATE_TLS_CERT_FILE: { type: string }
      GATE_TLS_KEY_FILE: { type: string }
      QUOTE_FEED_HOST: { type: string, default: 127.0.0.1 }
      QUOTE_FEED_PORT: { type: integer, minimum: 0, maximum: 65535, default: "9100" }
      QUOTE_FEED_NAME: { type: string, minLength: 1, default: simulated }
      QUOTE_FEED_KIND: { type: string, enum: [ full, delta ], default: full }
      QUOTE_HEARTBEAT_SEQUENCE: { type: string, enum: [ next, last, consumes ], default: next }
      QUOTE_MAX_SILENCE_MS: { type: integer, exclusiveMinimum: 0, default: "1000" }
      QUOTE_MAX_SOURCE_AGE_MS: { type: integer, exclusiveMinimum: 0, default: "2000" }
      QUOTE_MAX_CLOCK_OFFSET_MS: { type: integer, exclusiveMinimum: 0, default: "1500" }
      QUOTE_ZERO_PRICE_SYMBOLS: { type: string }
      QUOTE_MAX_CLOCK_DRIFT_MS: { type: integer, exclusiveMinimum: 0, default: "100" }
      QUOTE_FEED_GROUP:
        type: string
        format: ipv4
        pattern: ^(?:(?:25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9][0-9]|[0-9])\.){3}(?:25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9][0-9]|[0-9])$
      QUOTE_FEED_SENDERS: { type: string }
      QUOTE_FEED_B_PORT: { type: integer, minimum: 0, maximum: 65535 }
      QUOTE_FEED_B_HOST: { type: string }
      QUOTE_FEED_B_GROUP:
        type: string
        format: ipv4
        pattern: ^(?:(?:25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9][0-9]|[0-9])\.){3}(?:25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9][0-9]|[0-9])$
      QUOTE_GAP_WINDOW_MS: { type: integer, exclusiveMinimum: 0, default: "20" }
      QUOTE_REREQUEST_PORT: { type: integer, minimum: 1, maximum: 65535 }
      QUOTE_REREQUEST_HOST: { type: string }
      QUOTE_REREQUEST_TIMEOUT_MS: { type: integer, exclusiveMinimum: 0, default: "250" }
      QUOTE_REREQUEST_ATTEMPTS: { type: integer, exclusiveMinimum: 0, default: "3" }
      QUOTE_SOURCE: { type: string, enum: [ udp, binance, fix, alpaca ] }
      QUOTE_FIX_SETTINGS_FILE: { type: string }
      QUOTE_DECODER: { type: string, minLength: 1, default: tekil }
      BINANCE_STREAM: { type: string, enum: [ spot-depth, futures-depth, futures-bookTicker ], default: spot-depth }
      BINANCE_SYMBOLS: { type: string, pattern: "^[A-Z0-9][A-Z0-9_]*(,[A-Z0-9][A-Z0-9_]*)*$" }
      BINANCE_WS_URL: { type: string, pattern: "^wss?:\\/\\/[^\\s?#]*[^\\s?#/]$" }
      BINANCE_REST_URL: { type: string, pattern: "^https?:\\/\\/[^\\s?#]*[^\\s?#/]$" }
      CONSOLE_HOST: { type: string, default: 127.0.0.1 }
      CONSOLE_PORT: { type: integer, minimum: 0, maximum: 65535, default: "8060" }
      CONSOLE_TLS_CERT_FILE: { type: string }
      CONSOLE_TLS_KEY_FILE: { type: string }
      TEMPORAL_UI_URL: { type: string, pattern: "^https?:\\/\\/[^/\\s]" }
      FIX_ADAPTER_URLS: { type: string }
      CONSOLE_URL: { type: string }
      OIDC_ISSUER: { type: string }
      OIDC_CLIENT_ID: { type: string }
      OIDC_CLIENT_SECRET: { type: string }
      OIDC_CLIENT_SECRET_FILE: { type: string }
      OIDC_SCOPES: { type: string, default: openid profile email }
      OIDC_GROUPS_CLAIM: { type: string, default: groups }
      OIDC_OBSERVER_GROUPS: { type: string }
      OIDC_OPERATOR_GROUPS: { type: string }
      OIDC_FUNDS_GROUPS: { type: string }
      OIDC_REQUIRED_AMR: { type: string }
      OIDC_REQUIRED_ACR: { type: string }
      CODEC_HOST: { type: string, default: 127.0.0.1 }
      CODEC_PORT: { type: integer, minimum: 0, maximum: 65535, default: "8091" }
      CODEC_ALLOWED_ORIGIN: { type: string, format: uri, default: http://127.0.0.1:8233 }
      VENUE_DATABASE_URL: { type: string, pattern: ^postgres(ql)?:\/\/ }
      VENUE_DATABASE_URL_FILE: { type: string }
      VENUE_DATABASE_PASSWORD_FILE: { type: string }
      VENUE_KEEP_ENDED_ORDERS_MS: { type: integer, exclusiveMinimum: 0 }
      FIX_SETTINGS_FILE: { type: string }
      FIX_USERNAME: { type: string, minLength: 1 }
      FIX_PASSWORD: { type: string, minLength: 1 }
      FIX_PASSWORD_FILE: { type: string }
      FIX_TLS_CA_FILE: { type: string }
      FIX_TLS_CERT_FILE: { type: string }
      FIX_TLS_KEY_FILE: { type: string }
      FIX_SOURCE: { type: string, minLength: 1, default: FIX }
      FIX_GROUP_ID: { type: string, minLength: 1, default: fix-adapter }
      FIX_ENGINE_FOLDER: { type: string, minLength: 1 }
      FIX_JAVA: { type: string, minLength: 1, default: java }
      ALPACA_KEY_ID: { type: string }
      ALPACA_KEY_ID_FILE: { type: string }
      ALPACA_SECRET_KEY: { type: string }
      ALPACA_SECRET_KEY_FILE: { type: string }
      ALPACA_ACCOUNT: { type: string, default: demo }
      ALPACA_SYMBOLS: { type: string, default: "SPY,AAPL,BTC/USD" }
      ALPACA_MAX_ENTRY_DELAY_MS: { type: string, default: "60000" }
      ALPACA_URL: { type: string }
      ALPACA_DATA_URL: { type: string }
      VENUE_GROUP_ID: { type: string, minLength: 1, default: simulated-venue }
      VENUE_SOURCE: { type: string, minLength: 1, default: SIM }
      VENUE_COMMISSION: { type: string, pattern: "^\\d{1,9}(\\.\\d{1,18})? [A-Z0-9]{2,10}$" }
      VENUE_CONTROL_HOST: { type: string, default: 127.0.0.1 }
      VENUE_CONTROL_PORT: { type: integer, minimum: 0, maximum: 65535, default: "8070" }
      SIMULATED_FEED_PRICES:
        type: string
        pattern: ^[A-Z0-9][A-Z0-9._/-]*=\d+(\.\d+)?(,[A-Z0-9][A-Z0-9._/-]*=\d+(\.\d+)?)*$
        default: EURUSD=1.0845,GBPUSD=1.2710,USDJPY=149.50
      SIMULATED_FEED_TICK_SIZES: { type: string }
      SIMULATED_FEED_TICK_INTERVAL_MS: { type: integer, exclusiveMinimum: 0, default: "100" }
      SIMULATED_FEED_RECORDING: { type: string, pattern: "^[A-Z0-9][A-Z0-9._/-]*=.+$" }
      SIMULATED_FEED_SPEED: { type: number, exclusiveMinimum: 0, default: "1" }
      LOG_LEVEL: { type: string, enum: [ trace, debug, info, warn, error, silent ], default: info }
      OTEL_EXPORTER_OTLP_ENDPOINT: { type: string }
      OTEL_EXPORTER_OTLP_PROTOCOL: { type: string }
      OTEL_EXPORTER_OTLP_HEADERS: { type: string }
      OTEL_EXPORTER_OTLP_HEADERS_FILE: { type: string }
      OTEL_TRACES_SAMPLER: { type: string }
      OTEL_TRACES_SAMPLER_ARG: { type: string }
    required: [ DATABASE_URL, TEMPORAL_ADDRESS, KAFKA_BROKERS ]
