# Creates the database's schema, users and grants, the namespace, the topics, the schedules and the pin. Running it again changes
# nothing. Until it has run for the first time, the other processes restart.
apiVersion: batch/v1
kind: Job
metadata:
  name: bootstrap
spec:
  backoffLimit: 10
  # A job can't be changed, and each change of a setting gives it another config map. Once it is gone, applying creates it anew.
  ttlSecondsAfterFinished: 600
  template:
    spec:
      restartPolicy: OnFailure
      # Otherwise the service "console" would set CONSOLE_PORT in every pod.
      enableServiceLinks: false
      # As in process.yaml, which can't be added here: a job has no probes.
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        seccompProfile:
          type: RuntimeDefault
      volumes:
        - name: database
          secret:
            secretName: tekil
        - name: owner
          secret:
            secretName: tekil-owner
        - name: venue
          secret:
            secretName: tekil-venue
      containers:
        - name: tekil
          image: tekil
          command: [node, dist/src/cli/main.js, bootstrap]
          envFrom:
            - configMapRef:
                name: tekil
          env:
            - name: DATABASE_URL_FILE
              value: /etc/tekil/database/DATABASE_URL
            - name: DATABASE_OWNER_URL_FILE
              value: /etc/tekil/owner/DATABASE_URL
            - name: VENUE_DATABASE_URL_FILE
              value: /etc/tekil/venue/DATABASE_URL
          volumeMounts:
            - name: database
              mountPath: /etc/tekil/database
              readOnly: true
            - name: owner
              mountPath: /etc/tekil/owner
              readOnly: true
            - name: venue
              mountPath: /etc/tekil/venue
              readOnly: true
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
