# What a process with a FIX session needs. kustomization.yaml adds it after process.yaml.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: fix-session
spec:
  template:
    spec:
      volumes:
        - name: fix
          secret:
            secretName: tekil-fix
        # This user has only the journal, and sees none of Tekil's books.
        - name: database
          secret:
            secretName: tekil-venue
      containers:
        - name: tekil
          image: tekil-fix
          env:
            - name: FIX_SETTINGS_FILE
              value: /etc/tekil/fix/fix.json
            - name: FIX_PASSWORD_FILE
              value: /etc/tekil/fix/FIX_PASSWORD
          volumeMounts:
            - name: fix
              mountPath: /etc/tekil/fix
              readOnly: true
