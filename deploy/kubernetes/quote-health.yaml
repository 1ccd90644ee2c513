# Each instance needs the whole feed. A feed by multicast needs a network that supports it, or "hostNetwork: true",
# which the Pod Security Standards "restricted" and "baseline" forbid.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: quote-health
spec:
  replicas: 2
  # Otherwise a lost instance isn't replaced while the other one isn't ready.
  podManagementPolicy: Parallel
  serviceName: quote-health
  selector:
    matchLabels:
      app: quote-health
  template:
    metadata:
      labels:
        app: quote-health
    spec:
      containers:
        - name: tekil
          command: [node, dist/src/services/quote-health.js]
          env:
            - name: GATE_HOST
              value: 0.0.0.0
            - name: QUOTE_FEED_HOST
              value: 0.0.0.0
          ports:
            - name: http
              containerPort: 8090
            - name: feed
              containerPort: 9100
              protocol: UDP
---
apiVersion: v1
kind: Service
metadata:
  name: quote-health
spec:
  clusterIP: None
  selector:
    app: quote-health
  ports:
    - name: http
      port: 8090
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: quote-health
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app: quote-health
