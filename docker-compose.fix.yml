# Sends orders to a FIX venue instead of the simulated one. Needs a Docker Compose that knows "service:" build contexts.
#
#   export TEKIL_FIX_FOLDER=/etc/my-broker FIX_USERNAME=me FIX_PASSWORD=secret
#   export QUOTE_SOURCE=fix
#   docker compose --file docker-compose.yml --file docker-compose.fix.yml up --build
#
# The containers see TEKIL_FIX_FOLDER as /etc/tekil/fix. It holds orders.json, with the sessions for orders and quotes
# (fix.json in docs/production.md), and the other files that variables name, such as FIX_PASSWORD_FILE in the place of FIX_PASSWORD.
# QUOTE_SOURCE=udp keeps the simulated quotes, which only suit a demo account.
#
# This project has volumes of its own, so simulated trades never mix with real ones. It uses the same ports.
# test/drills/images.drill.test.ts runs these services, but without Docker.

name: tekil-fix

x-with-engine: &with-engine
  build:
    context: .
    dockerfile: deploy/fix-adapter.Dockerfile
    additional_contexts:
      tekil: service:bootstrap
  volumes:
    - ${TEKIL_FIX_FOLDER:?name the folder with orders.json}:/etc/tekil/fix:ro

# A variable without a value comes from your shell, if it is set there.
x-login: &login
  FIX_SETTINGS_FILE: /etc/tekil/fix/orders.json
  FIX_USERNAME:
  FIX_PASSWORD:
  FIX_PASSWORD_FILE:
  FIX_TLS_CA_FILE:
  FIX_TLS_CERT_FILE:
  FIX_TLS_KEY_FILE:

services:
  fix-adapter:
    <<: *with-engine
    # For the addresses of the servers, the health check and the order of starting.
    extends: { file: docker-compose.yml, service: fill-bridge }
    image: tekil-fix-adapter
    command: [node, dist/src/services/fix-adapter.js]
    environment:
      <<: *login
      FIX_SOURCE:

  quote-health:
    <<: *with-engine
    image: tekil-fix-quotes
    environment:
      <<: *login
      QUOTE_SOURCE: ${QUOTE_SOURCE:?set it to fix, or to udp for simulated quotes}
      QUOTE_FIX_SETTINGS_FILE:
      QUOTE_MAX_SOURCE_AGE_MS:

  # A real venue gets no made-up instruments, money or keys.
  bootstrap:
    command:
      - sh
      - -ec
      - |
        node dist/src/cli/main.js bootstrap
        echo 'Go on with steps 5, 7 and 8 of docs/production.md. For "npx tekil", write: docker compose --project-name tekil-fix exec -T order-api node dist/src/cli/main.js'

  # Another rate than 30 checks of open orders a minute, such as main=60: docs/order-checks.md.
  order-worker:
    environment:
      VENUE_CHECKS:

  console:
    environment:
      FIX_ADAPTER_URLS: http://fix-adapter:9464

  # Only its quote feed runs. It reads no commands.
  simulated-venue:
    command: [node, dist/src/services/simulated-feed.js]

  prometheus:
    configs:
      - source: fix-adapter-target
        target: /etc/fix-adapter-target.yml

configs:
  fix-adapter-target:
    content: |
      - targets: ['fix-adapter:9464']
