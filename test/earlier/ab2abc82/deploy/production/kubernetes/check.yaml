# Written by `aeron target add`, which keeps this file once you edit it. (2f198397)
apiVersion: batch/v1
kind: Job
metadata:
  name: restore-check
  namespace: tickets-production
  labels: { app.kubernetes.io/instance: tickets-production }
spec:
  backoffLimit: 0
  template:
    metadata:
      labels: { app: restore }
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext: { runAsNonRoot: true, fsGroup: 1000, seccompProfile: { type: RuntimeDefault } }
      containers:
        - name: restore
          image: IMAGE
          command: ["bash","deploy/production/lib/restore-member.sh"]
          env:
            - { name: POINT, value: "POINT" }
            - { name: TARGET, value: "production" }
            - { name: MEMBERS, value: "member-0.member.tickets-production.svc.cluster.local:9000,member-1.member.tickets-production.svc.cluster.local:9000,member-2.member.tickets-production.svc.cluster.local:9000" }
            - { name: BACKUP, value: "s3://backups/tickets" }
            - { name: AERON_BACKUP_KEY, value: "/keys/restore.key" }
          envFrom: [{ secretRef: { name: backup-variables } }]
          securityContext: { allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: { drop: [ALL] } }
          volumeMounts:
            - { name: data, mountPath: /app/data }
            - { name: keys, mountPath: /keys, readOnly: true }
            - { name: shm, mountPath: /dev/shm }
            - { name: tmp, mountPath: /tmp }
      volumes:
        - { name: data, emptyDir: {} }
        - { name: keys, secret: { secretName: restore-keys, defaultMode: 0440 } }
        - { name: shm, emptyDir: { medium: Memory, sizeLimit: 1Gi } }
        - { name: tmp, emptyDir: {} }
