# Runs the whole system in containers. Needs Docker Compose 2.23.1 or later.
#
#   docker compose up --build
#
# The first of these prints the keys of a new installation, and an order to try. The second can run any "tekil" command.
#
#   docker compose logs --no-log-prefix bootstrap
#   docker compose exec order-api node dist/src/cli/main.js api-key create --account demo
#
# API          http://127.0.0.1:8080   (change the port with TEKIL_API_PORT)
# Console      http://127.0.0.1:8060   (TEKIL_CONSOLE_PORT)
# Temporal UI  http://127.0.0.1:8233   (TEKIL_TEMPORAL_UI_PORT)
#
# "docker compose --profile monitoring up" adds:
#
# Prometheus   http://127.0.0.1:9090   (TEKIL_PROMETHEUS_PORT), with the alert rules of deploy/prometheus
# Grafana      http://127.0.0.1:3000   (TEKIL_GRAFANA_PORT), with the dashboard of deploy/grafana
#
# docker-compose.fix.yml connects a FIX venue instead of the simulated one.
#
# The passwords are only suitable for local use. All ports are published on 127.0.0.1 only.
# test/drills/images.drill.test.ts runs these services, but without Docker.

name: tekil

x-environment: &environment
  DATABASE_URL: postgres://tekil_process:tekil@postgres:5432/tekil
  VENUE_DATABASE_URL: postgres://tekil_venue:tekil@postgres:5432/tekil
  TEMPORAL_ADDRESS: temporal:7233
  KAFKA_BROKERS: kafka:19092
  KAFKA_REPLICATION_FACTOR: '1'
  QUOTE_GATE_URL: http://quote-health:8090
  ADMIN_HOST: 0.0.0.0
  ADMIN_PORT: '9464'
  CONSOLE_URL: http://127.0.0.1:${TEKIL_CONSOLE_PORT:-8060}
  TEMPORAL_UI_URL: http://127.0.0.1:${TEKIL_TEMPORAL_UI_PORT:-8233}

x-tekil: &tekil
  image: tekil:0.11.0
  # Only bootstrap builds the image, because parallel builds of one tag can collide.
  pull_policy: never
  init: true
  restart: unless-stopped
  # Longer than WORKER_SHUTDOWN_FORCE_MS, so that workers can finish their activities.
  stop_grace_period: 20s
  depends_on:
    bootstrap:
      condition: service_completed_successfully
  healthcheck:
    test:
      - CMD
      - node
      - -e
      - "fetch('http://127.0.0.1:9464/readyz').then((r) => process.exit(r.ok ? 0 : 1), () => process.exit(1))"
    interval: 10s
    timeout: 5s
    retries: 6
    start_period: 30s

services:
  postgres:
    image: postgres:18.6
    restart: unless-stopped
    # Tekil's processes may open 115 connections, and Temporal 120.
    command: [postgres, -c, max_connections=300]
    environment:
      POSTGRES_USER: postgres
      POSTGRES_PASSWORD: postgres
      POSTGRES_DB: tekil
    configs:
      - source: postgres-roles
        target: /docker-entrypoint-initdb.d/roles.sql
    ports:
      - 127.0.0.1:${TEKIL_POSTGRES_PORT:-5432}:5432
    volumes:
      - postgres:/var/lib/postgresql
    healthcheck:
      # At the first start, a temporary server listens only on the Unix socket.
      test: [CMD-SHELL, pg_isready --host 127.0.0.1 --username postgres --dbname tekil]
      interval: 5s
      timeout: 5s
      retries: 20

  # The database's owner creates the users of the processes. This also reaches a volume of an earlier release.
  postgres-owner:
    image: postgres:18.6
    restart: on-failure:5
    depends_on:
      postgres:
        condition: service_healthy
    environment:
      PGHOST: postgres
      PGUSER: postgres
      PGPASSWORD: postgres
    command: [psql, --command=alter role tekil createrole]

  # Creates or updates Temporal's two databases. Running it again changes nothing.
  temporal-schema:
    image: temporalio/admin-tools:1.31.2
    restart: on-failure:5
    depends_on:
      postgres:
        condition: service_healthy
    environment:
      SQL_PLUGIN: postgres12
      SQL_HOST: postgres
      SQL_PORT: '5432'
      SQL_USER: temporal
      SQL_PASSWORD: temporal
    entrypoint: [/bin/sh, -euc]
    command:
      - |
        for part in temporal visibility; do
          database=temporal
          if [ "$$part" = visibility ]; then database=temporal_visibility; fi
          temporal-sql-tool --db "$$database" create
          temporal-sql-tool --db "$$database" setup-schema -v 0.0
          temporal-sql-tool --db "$$database" update-schema --schema-name "postgresql/v12/$$part"
        done

  temporal-indexes:
    image: postgres:18.6
    restart: on-failure:5
    depends_on:
      temporal-schema:
        condition: service_completed_successfully
    environment:
      PGHOST: postgres
      PGUSER: temporal
      PGPASSWORD: temporal
      PGDATABASE: temporal_visibility
    command: [psql, --set=ON_ERROR_STOP=1, --file=/etc/tekil/visibility.sql]
    volumes:
      - ./deploy/temporal:/etc/tekil:ro

  # docs/scaling.md explains the settings.
  temporal:
    image: temporalio/server:1.31.2
    restart: unless-stopped
    depends_on:
      temporal-indexes:
        condition: service_completed_successfully
    environment:
      DB: postgres12_pgx
      GOGC: '400'
      DB_PORT: '5432'
      POSTGRES_SEEDS: postgres
      POSTGRES_USER: temporal
      POSTGRES_PWD: temporal
      DBNAME: temporal
      VISIBILITY_DBNAME: temporal_visibility
      BIND_ON_IP: 0.0.0.0
      DYNAMIC_CONFIG_FILE_PATH: /etc/tekil/dynamic-config.yaml
    volumes:
      - ./deploy/temporal:/etc/tekil:ro
    ports:
      - 127.0.0.1:${TEKIL_TEMPORAL_PORT:-7233}:7233
    healthcheck:
      test: [CMD, nc, -z, localhost, '7233']
      interval: 5s
      timeout: 3s
      retries: 30
      start_period: 30s

  temporal-ui:
    image: temporalio/ui:2.49.1
    restart: unless-stopped
    depends_on:
      temporal:
        condition: service_healthy
    environment:
      TEMPORAL_ADDRESS: temporal:7233
    ports:
      - 127.0.0.1:${TEKIL_TEMPORAL_UI_PORT:-8233}:8080
    healthcheck:
      test: [CMD, nc, -z, localhost, '8080']
      interval: 10s
      timeout: 3s
      retries: 12

  kafka:
    image: apache/kafka:4.3.1
    restart: unless-stopped
    environment:
      CLUSTER_ID: dGVraWwtY29tcG9zZS0wMQ
      KAFKA_NODE_ID: '1'
      KAFKA_PROCESS_ROLES: broker,controller
      KAFKA_CONTROLLER_QUORUM_VOTERS: 1@kafka:29093
      KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
      KAFKA_INTER_BROKER_LISTENER_NAME: INTERNAL
      KAFKA_LISTENERS: INTERNAL://:19092,EXTERNAL://:9092,CONTROLLER://:29093
      KAFKA_ADVERTISED_LISTENERS: INTERNAL://kafka:19092,EXTERNAL://127.0.0.1:${TEKIL_KAFKA_PORT:-9092}
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: INTERNAL:PLAINTEXT,EXTERNAL:PLAINTEXT,CONTROLLER:PLAINTEXT
      KAFKA_LOG_DIRS: /var/lib/kafka/data
      KAFKA_AUTO_CREATE_TOPICS_ENABLE: 'false'
      KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: '1'
      KAFKA_TRANSACTION_STATE_LOG_REPLICATION_FACTOR: '1'
      KAFKA_TRANSACTION_STATE_LOG_MIN_ISR: '1'
      KAFKA_SHARE_COORDINATOR_STATE_TOPIC_REPLICATION_FACTOR: '1'
      KAFKA_SHARE_COORDINATOR_STATE_TOPIC_MIN_ISR: '1'
      KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS: '0'
    ports:
      - 127.0.0.1:${TEKIL_KAFKA_PORT:-9092}:9092
    volumes:
      - kafka:/var/lib/kafka/data
    healthcheck:
      test: [CMD, /opt/kafka/bin/kafka-broker-api-versions.sh, --bootstrap-server, 'localhost:19092']
      interval: 15s
      timeout: 15s
      retries: 10
      start_period: 30s

  # Creates the database's schema, users and grants, the namespace, the topics, the schedules and the pin. Running it again
  # changes nothing. A new, empty installation also gets keys, instruments and money, as with "npm start".
  bootstrap:
    <<: *tekil
    build: .
    restart: on-failure:5
    depends_on:
      postgres-owner:
        condition: service_completed_successfully
      temporal:
        condition: service_healthy
      kafka:
        condition: service_healthy
    command:
      - sh
      - -ec
      - |
        node dist/src/cli/main.js bootstrap
        node dist/src/cli/main.js samples \
          --api-url=http://127.0.0.1:${TEKIL_API_PORT:-8080} --console-url=http://127.0.0.1:${TEKIL_CONSOLE_PORT:-8060}
    environment:
      <<: *environment
      DATABASE_OWNER_URL: postgres://tekil:tekil@postgres:5432/tekil
      SIMULATED_FEED_PRICES: &prices EURUSD=1.0845,GBPUSD=1.271,USDJPY=149.5,GOLD.CFD=2400,EURUSD.CFD=1.0845
    healthcheck:
      disable: true

  order-api:
    <<: *tekil
    command: [node, dist/src/services/order-api.js]
    environment:
      <<: *environment
      TEMPORAL_METRICS_PORT: '9465'
      API_HOST: 0.0.0.0
      API_PORT: '8080'
    ports:
      - 127.0.0.1:${TEKIL_API_PORT:-8080}:8080

  order-worker:
    <<: *tekil
    command: [node, dist/src/services/order-worker.js]
    environment:
      <<: *environment
      TEMPORAL_METRICS_PORT: '9465'

  fill-bridge:
    <<: *tekil
    # The larger young generation speeds up reading a topic again.
    command: [node, --max-semi-space-size=64, dist/src/services/fill-bridge.js]
    environment: *environment

  quote-health:
    <<: *tekil
    command: [node, dist/src/services/quote-health.js]
    environment:
      <<: *environment
      GATE_HOST: 0.0.0.0
      GATE_PORT: '8090'
      # quote-health listens on all addresses. simulated-venue sends to it by name, from an address that changes.
      # The port isn't published, so only this project's containers reach it.
      QUOTE_FEED_HOST: 0.0.0.0
      QUOTE_FEED_SENDERS: any
      QUOTE_FEED_PORT: '9100'

  console:
    <<: *tekil
    command: [node, dist/src/services/console.js]
    environment:
      <<: *environment
      CONSOLE_HOST: 0.0.0.0
      CONSOLE_PORT: '8060'
    ports:
      - 127.0.0.1:${TEKIL_CONSOLE_PORT:-8060}:8060

  simulated-venue:
    <<: *tekil
    command: [node, dist/src/services/simulated-venue.js]
    environment:
      <<: *environment
      QUOTE_FEED_HOST: quote-health
      QUOTE_FEED_PORT: '9100'
      SIMULATED_FEED_PRICES: *prices

  prometheus:
    image: prom/prometheus:v3.13.5
    profiles: [monitoring]
    restart: unless-stopped
    volumes:
      - ./deploy/prometheus:/etc/prometheus:ro
      - prometheus:/prometheus
    ports:
      - 127.0.0.1:${TEKIL_PROMETHEUS_PORT:-9090}:9090
    healthcheck:
      test: [CMD, wget, --quiet, --spider, 'http://127.0.0.1:9090/-/healthy']
      interval: 10s
      timeout: 3s
      retries: 12

  grafana:
    image: grafana/grafana:12.4.15
    profiles: [monitoring]
    restart: unless-stopped
    depends_on:
      prometheus:
        condition: service_healthy
    environment:
      # Everybody who can reach it may read the dashboard, and nobody may change anything.
      GF_AUTH_ANONYMOUS_ENABLED: 'true'
      GF_AUTH_ANONYMOUS_ORG_ROLE: Viewer
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /var/lib/grafana/dashboards/tekil.json
      GF_ANALYTICS_REPORTING_ENABLED: 'false'
      GF_ANALYTICS_CHECK_FOR_UPDATES: 'false'
    volumes:
      - ./deploy/grafana/provisioning:/etc/grafana/provisioning:ro
      - ./deploy/grafana/tekil.json:/var/lib/grafana/dashboards/tekil.json:ro
    ports:
      - 127.0.0.1:${TEKIL_GRAFANA_PORT:-3000}:3000
    healthcheck:
      test: [CMD, wget, --quiet, --spider, 'http://127.0.0.1:3000/api/health']
      interval: 10s
      timeout: 3s
      retries: 12

configs:
  # Runs once, when the volume is new. Neither Tekil nor Temporal connects as the superuser.
  postgres-roles:
    content: |
      create role tekil login password 'tekil';
      create role temporal login createdb password 'temporal';
      alter database tekil owner to tekil;

volumes:
  postgres:
  kafka:
  prometheus:
