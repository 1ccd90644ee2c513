apiVersion: apps/v1
kind: Deployment
metadata:
  name: fix-adapter
spec:
  replicas: 1
  # A second process would wait as a standby with its admin port closed, and never become ready.
  strategy:
    type: Recreate
  selector:
    matchLabels:
      app: fix-adapter
  template:
    metadata:
      labels:
        app: fix-adapter
    spec:
      containers:
        - name: tekil
          command: [node, dist/src/services/fix-adapter.js]
---
# Operators need the state of the session most while its line is down.
apiVersion: v1
kind: Service
metadata:
  name: fix-adapter
spec:
  publishNotReadyAddresses: true
  selector:
    app: fix-adapter
  ports:
    - name: admin
      port: 9464
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: fix-adapter
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app: fix-adapter
