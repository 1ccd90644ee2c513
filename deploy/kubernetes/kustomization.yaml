# Runs Tekil's processes in Kubernetes. PostgreSQL, Temporal, Kafka and the venue adapters are not included.
# docs/production.md has the steps to install and to update.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - bootstrap.yaml
  - order-api.yaml
  - order-worker.yaml
  - fill-bridge.yaml
  - quote-health.yaml
  - console.yaml
images:
  - name: tekil
    newTag: 0.10.0
configMapGenerator:
  - name: tekil
    literals:
      - TEMPORAL_ADDRESS=temporal-frontend:7233
      - KAFKA_BROKERS=kafka:9092
      - QUOTE_GATE_URL=http://quote-health-0.quote-health:8090,http://quote-health-1.quote-health:8090
      - ADMIN_HOST=0.0.0.0
      - ADMIN_PORT=9464
patches:
  - path: process.yaml
    target:
      kind: Deployment
  - path: process.yaml
    target:
      kind: StatefulSet
