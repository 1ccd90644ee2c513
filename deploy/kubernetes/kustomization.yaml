# Runs Tekil's processes in Kubernetes, with orders and quotes over FIX. PostgreSQL, Temporal and Kafka are not included.
# docs/production.md has the steps to install and to update.
#
# For another adapter, remove fix-adapter.yaml and FIX_ADAPTER_URLS, and name yours in VENUE_HEALTH_URLS.
# For a UDP feed, remove `replicas` and quote-health's fix-session.yaml. Set QUOTE_FEED_NAME, put the feed's addresses into
# QUOTE_FEED_SENDERS, and add http://quote-health-1.quote-health:8090 to QUOTE_GATE_URL.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - bootstrap.yaml
  - order-api.yaml
  - order-worker.yaml
  - fill-bridge.yaml
  - quote-health.yaml
  - console.yaml
  - fix-adapter.yaml
images:
  - name: tekil
    newTag: 0.11.0
  - name: tekil-fix
    newTag: 0.11.0
# A FIX session allows one logon.
replicas:
  - name: quote-health
    count: 1
configMapGenerator:
  - name: tekil
    literals:
      - TEMPORAL_ADDRESS=temporal-frontend:7233
      - TEMPORAL_TLS=on
      - KAFKA_BROKERS=kafka:9092
      - KAFKA_TLS=on
      - FIX_USERNAME=myfirm
      # The network of the ingress that serves HTTPS. Without it, "tekil status" says UNSAFE.
      # - API_TRUSTED_PROXIES=10.1.0.0/16
      - QUOTE_GATE_URL=http://quote-health-0.quote-health:8090
      - VENUE_HEALTH_URLS=main=http://fix-adapter:9464/readyz
      - FIX_ADAPTER_URLS=http://fix-adapter:9464
      - ADMIN_HOST=0.0.0.0
      - ADMIN_PORT=9464
patches:
  - path: process.yaml
    target:
      kind: Deployment
  - path: process.yaml
    target:
      kind: StatefulSet
  - path: fix-session.yaml
    target:
      name: fix-adapter
      kind: Deployment
  - path: fix-session.yaml
    target:
      name: quote-health
      kind: StatefulSet
