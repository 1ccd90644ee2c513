# Creates the database schema, the search attributes, the topics and the schedules. Running it again changes nothing. Until it has
# run for the first time, the other processes restart.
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
      containers:
        - name: tekil
          image: tekil
          command: [node, dist/src/cli/main.js, bootstrap]
          envFrom:
            - configMapRef:
                name: tekil
            - secretRef:
                name: tekil
            # The DATABASE_URL of the schema's owner, if the processes have a user with fewer rights. The last source wins.
            - secretRef:
                name: tekil-owner
                optional: true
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
