known:
  commands: [ tekil ]
  files:
    - dist/src/cli/main.js
    - dist/src/services/alpaca-adapter.js
    - dist/src/services/codec-server.js
    - dist/src/services/console.js
    - dist/src/services/fill-bridge.js
    - dist/src/services/fill-relay.js
    - dist/src/services/fix-adapter.js
    - dist/src/services/order-api.js
    - dist/src/services/order-worker.js
    - dist/src/services/quote-health.js
    - dist/src/services/simulated-feed.js
    - dist/src/services/simulated-venue.js
  docker compose:
    - TEKIL_CONSOLE_PORT=8060
    - TEKIL_TEMPORAL_UI_PORT=8233
    - TEKIL_POSTGRES_PORT=5432
    - TEKIL_TEMPORAL_PORT=7233
    - TEKIL_KAFKA_PORT=9092
    - TEKIL_API_PORT=8080
    - TEKIL_PROMETHEUS_PORT=9090
    - TEKIL_GRAFANA_PORT=3000
