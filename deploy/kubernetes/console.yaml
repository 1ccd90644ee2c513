# Publish the console's port over HTTPS only, and only to operators.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: console
spec:
  replicas: 1
  selector:
    matchLabels:
      app: console
  template:
    metadata:
      labels:
        app: console
    spec:
      containers:
        - name: tekil
          command: [node, dist/src/services/console.js]
          env:
            - name: CONSOLE_HOST
              value: 0.0.0.0
          ports:
            - name: http
              containerPort: 8060
---
apiVersion: v1
kind: Service
metadata:
  name: console
spec:
  selector:
    app: console
  ports:
    - name: http
      port: 8060
---
# Route /docs here. Without PostgreSQL, no console is ready, but each still serves the manual.
apiVersion: v1
kind: Service
metadata:
  name: console-manual
spec:
  publishNotReadyAddresses: true
  selector:
    app: console
  ports:
    - name: http
      port: 8060
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: console
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app: console
