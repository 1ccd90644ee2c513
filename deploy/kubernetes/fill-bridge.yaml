apiVersion: apps/v1
kind: Deployment
metadata:
  name: fill-bridge
spec:
  selector:
    matchLabels:
      app: fill-bridge
  template:
    metadata:
      labels:
        app: fill-bridge
    spec:
      containers:
        - name: tekil
          command: [node, --max-semi-space-size=64, dist/src/services/fill-bridge.js]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: fill-bridge
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app: fill-bridge
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  name: fill-bridge
spec:
  scaleTargetRef:
    apiVersion: apps/v1
    kind: Deployment
    name: fill-bridge
  minReplicas: 2
  # KAFKA_PARTITIONS: further processes would have no partition.
  maxReplicas: 6
  metrics:
    # Each process reports the lag of all partitions, and the autoscaler adds up what it gets. So this is the metric that
    # deploy/prometheus/recordings.yml makes of them, which counts each partition once.
    # If installations share a Prometheus, give it a selector for the label `installation`.
    - type: External
      external:
        metric:
          name: tekil_fill_bridge_total_lag_messages
        target:
          type: AverageValue
          averageValue: '1000'
