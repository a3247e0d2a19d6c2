# Written by `aeron target add`, which keeps this file once you edit it. (370c6a84)
apiVersion: batch/v1
kind: Job
metadata:
  name: restore-0
  namespace: tickets-production
  labels: { app.kubernetes.io/instance: tickets-production }
spec:
  backoffLimit: 0
  template:
    metadata:
      labels: { app: restore }
    spec:
      restartPolicy: Never
      # The restore finds its member by this name.
      hostname: member-0
      subdomain: member
      # A new volume may be bound to the node of this pod, which must then suit the member.
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - { topologyKey: kubernetes.io/hostname, labelSelector: { matchLabels: { app: restore } } }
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
          resources: { requests: { cpu: '1', memory: 2Gi } }
          securityContext: { allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: { drop: [ALL] } }
          volumeMounts:
            - { name: data, mountPath: /app/data }
            - { name: keys, mountPath: /keys, readOnly: true }
            - { name: shm, mountPath: /dev/shm }
            - { name: tmp, mountPath: /tmp }
      volumes:
        - { name: data, persistentVolumeClaim: { claimName: data-member-0 } }
        - { name: keys, secret: { secretName: restore-keys, defaultMode: 0440 } }
        - { name: shm, emptyDir: { medium: Memory, sizeLimit: 1Gi } }
        - { name: tmp, emptyDir: {} }
---
apiVersion: batch/v1
kind: Job
metadata:
  name: restore-1
  namespace: tickets-production
  labels: { app.kubernetes.io/instance: tickets-production }
spec:
  backoffLimit: 0
  template:
    metadata:
      labels: { app: restore }
    spec:
      restartPolicy: Never
      # The restore finds its member by this name.
      hostname: member-1
      subdomain: member
      # A new volume may be bound to the node of this pod, which must then suit the member.
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - { topologyKey: kubernetes.io/hostname, labelSelector: { matchLabels: { app: restore } } }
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
          resources: { requests: { cpu: '1', memory: 2Gi } }
          securityContext: { allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: { drop: [ALL] } }
          volumeMounts:
            - { name: data, mountPath: /app/data }
            - { name: keys, mountPath: /keys, readOnly: true }
            - { name: shm, mountPath: /dev/shm }
            - { name: tmp, mountPath: /tmp }
      volumes:
        - { name: data, persistentVolumeClaim: { claimName: data-member-1 } }
        - { name: keys, secret: { secretName: restore-keys, defaultMode: 0440 } }
        - { name: shm, emptyDir: { medium: Memory, sizeLimit: 1Gi } }
        - { name: tmp, emptyDir: {} }
---
apiVersion: batch/v1
kind: Job
metadata:
  name: restore-2
  namespace: tickets-production
  labels: { app.kubernetes.io/instance: tickets-production }
spec:
  backoffLimit: 0
  template:
    metadata:
      labels: { app: restore }
    spec:
      restartPolicy: Never
      # The restore finds its member by this name.
      hostname: member-2
      subdomain: member
      # A new volume may be bound to the node of this pod, which must then suit the member.
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - { topologyKey: kubernetes.io/hostname, labelSelector: { matchLabels: { app: restore } } }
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
          resources: { requests: { cpu: '1', memory: 2Gi } }
          securityContext: { allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: { drop: [ALL] } }
          volumeMounts:
            - { name: data, mountPath: /app/data }
            - { name: keys, mountPath: /keys, readOnly: true }
            - { name: shm, mountPath: /dev/shm }
            - { name: tmp, mountPath: /tmp }
      volumes:
        - { name: data, persistentVolumeClaim: { claimName: data-member-2 } }
        - { name: keys, secret: { secretName: restore-keys, defaultMode: 0440 } }
        - { name: shm, emptyDir: { medium: Memory, sizeLimit: 1Gi } }
        - { name: tmp, emptyDir: {} }
