# What all processes have in common. kustomization.yaml adds it to each of them.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: process
spec:
  template:
    spec:
      # The pause of preStop and WORKER_SHUTDOWN_FORCE_MS together fit into it, so that workers can finish their activities.
      terminationGracePeriodSeconds: 30
      automountServiceAccountToken: false
      # Otherwise the service "console" would set CONSOLE_PORT in every pod.
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        seccompProfile:
          type: RuntimeDefault
      # A whole secret is mounted, because a file with a subPath never gets a new value.
      volumes:
        - name: database
          secret:
            secretName: tekil
      containers:
        - name: tekil
          image: tekil
          envFrom:
            - configMapRef:
                name: tekil
          env:
            - name: DATABASE_URL_FILE
              value: /etc/tekil/database/DATABASE_URL
          volumeMounts:
            - name: database
              mountPath: /etc/tekil/database
              readOnly: true
          ports:
            - name: admin
              containerPort: 9464
          # Kubernetes stops a pod and takes it out of the services at the same moment. Requests still arrive for a while.
          lifecycle:
            preStop:
              exec:
                command: [sleep, '5']
          startupProbe:
            httpGet:
              path: /healthz
              port: admin
            periodSeconds: 2
            failureThreshold: 60
          livenessProbe:
            httpGet:
              path: /healthz
              port: admin
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet:
              path: /readyz
              port: admin
            timeoutSeconds: 5
          resources:
            requests:
              cpu: 500m
              memory: 512Mi
            limits:
              memory: 1Gi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop: [ALL]
