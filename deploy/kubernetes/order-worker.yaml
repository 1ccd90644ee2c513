apiVersion: apps/v1
kind: Deployment
metadata:
  name: order-worker
spec:
  selector:
    matchLabels:
      app: order-worker
  template:
    metadata:
      labels:
        app: order-worker
    spec:
      containers:
        - name: tekil
          command: [node, dist/src/services/order-worker.js]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: order-worker
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app: order-worker
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  name: order-worker
spec:
  scaleTargetRef:
    apiVersion: apps/v1
    kind: Deployment
    name: order-worker
  minReplicas: 2
  maxReplicas: 20
  metrics:
    - type: External
      external:
        metric:
          name: approximate_backlog_count
          selector:
            matchLabels:
              # TEMPORAL_TASK_QUEUE as Temporal's server exports it: with "_" instead of "-".
              taskqueue: tekil_orders
        target:
          type: AverageValue
          averageValue: '100'
