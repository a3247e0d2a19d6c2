# Written by `aeron target add`, which keeps this file once you edit it. (a4765589)
apiVersion: v1
kind: Service
metadata:
  name: member
  namespace: tickets-production
  labels: { app.kubernetes.io/instance: tickets-production }
spec:
  clusterIP: None
  # Members need each other's names before they are ready.
  publishNotReadyAddresses: true
  selector: { app: member }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: member
  namespace: tickets-production
  labels: { app.kubernetes.io/instance: tickets-production }
spec:
  serviceName: member
  replicas: 3
  # No member is ready without another one, so they start together.
  podManagementPolicy: Parallel
  # The controller would replace members without regard to the quorum, so the deployment does it.
  updateStrategy: { type: OnDelete }
  minReadySeconds: 10
  selector: { matchLabels: { app: member } }
  volumeClaimTemplates:
    - metadata: { name: data }
      spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 10Gi } } }
  template:
    metadata:
      labels: { app: member }
      annotations: { prometheus.io/scrape: 'true', prometheus.io/port: '7421' }
    spec:
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - { topologyKey: kubernetes.io/hostname, labelSelector: { matchLabels: { app: member } } }
      terminationGracePeriodSeconds: 120
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext: { runAsNonRoot: true, fsGroup: 1000, seccompProfile: { type: RuntimeDefault } }
      containers:
        - name: member
          image: IMAGE
          command: ["node","build/server.js","$(MEMBER)"]
          env:
            - name: MEMBER
              valueFrom: { fieldRef: { fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']" } }
            - { name: NODE_ENV, value: "production" }
            - { name: MEMBERS, value: "member-0.member.tickets-production.svc.cluster.local:9000,member-1.member.tickets-production.svc.cluster.local:9000,member-2.member.tickets-production.svc.cluster.local:9000" }
            - { name: AERON_CREDENTIALS, value: "/keys/member.key" }
            - { name: AERON_MONITOR, value: "0.0.0.0:7421" }
          envFrom: [{ secretRef: { name: member-variables } }]
          readinessProbe: { httpGet: { path: /readyz, port: 7421 }, periodSeconds: 2 }
          # A member stays healthy during a long replay and without a quorum, when a restart would not help.
          livenessProbe: { httpGet: { path: /healthz, port: 7421 }, timeoutSeconds: 5, failureThreshold: 12 }
          # No limit for the processor: a member that is throttled misses its heartbeats.
          resources: { requests: { cpu: '1', memory: 2Gi }, limits: { memory: 2Gi } }
          securityContext: { allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: { drop: [ALL] } }
          volumeMounts:
            - { name: data, mountPath: /app/data }
            - { name: keys, mountPath: /keys, readOnly: true }
            - { name: shm, mountPath: /dev/shm }
            - { name: tmp, mountPath: /tmp }
      volumes:
        - { name: keys, secret: { secretName: member-keys, defaultMode: 0440 } }
        - { name: shm, emptyDir: { medium: Memory, sizeLimit: 1Gi } }
        - { name: tmp, emptyDir: {} }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: member
  namespace: tickets-production
  labels: { app.kubernetes.io/instance: tickets-production }
spec:
  maxUnavailable: 1
  selector: { matchLabels: { app: member } }
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: backup
  namespace: tickets-production
  labels: { app.kubernetes.io/instance: tickets-production }
  # Backups and restores run with this account. To give it an IAM role on EKS:
  # annotations: { eks.amazonaws.com/role-arn: 'arn:aws:iam::111122223333:role/backup' }
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: gateway
  namespace: tickets-production
  labels: { app.kubernetes.io/instance: tickets-production }
spec:
  replicas: 2
  selector: { matchLabels: { app: gateway } }
  template:
    metadata:
      labels: { app: gateway }
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext: { runAsNonRoot: true, fsGroup: 1000, seccompProfile: { type: RuntimeDefault } }
      containers:
        - name: gateway
          image: IMAGE
          command: ["node_modules/.bin/aeron","gateway","member-0.member.tickets-production.svc.cluster.local:9000,member-1.member.tickets-production.svc.cluster.local:9000,member-2.member.tickets-production.svc.cluster.local:9000","--service","build/ledger.js","--listen","0.0.0.0:8080","--origins","https://shop.example.com"]
          env:
            - { name: NODE_ENV, value: "production" }
            - { name: MEMBERS, value: "member-0.member.tickets-production.svc.cluster.local:9000,member-1.member.tickets-production.svc.cluster.local:9000,member-2.member.tickets-production.svc.cluster.local:9000" }
            - { name: AERON_CREDENTIALS, value: "/keys/gateway.key" }
            - { name: HOST, value: "0.0.0.0" }
            - { name: PORT, value: "8080" }
            - { name: ORIGIN, value: "https://shop.example.com" }
          envFrom: [{ secretRef: { name: gateway-variables } }]
          readinessProbe: { httpGet: { path: /readyz, port: 8080 }, periodSeconds: 2 }
          resources: { requests: { cpu: 100m, memory: 256Mi } }
          # Requests arrive until the proxies have noticed that the pod stops.
          lifecycle: { preStop: { exec: { command: [sleep, '5'] } } }
          securityContext: { allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: { drop: [ALL] } }
          volumeMounts:
            - { name: keys, mountPath: /keys, readOnly: true }
            - { name: shm, mountPath: /dev/shm }
            - { name: tmp, mountPath: /tmp }
      volumes:
        - { name: keys, secret: { secretName: gateway-keys, defaultMode: 0440 } }
        - { name: shm, emptyDir: { medium: Memory, sizeLimit: 1Gi } }
        - { name: tmp, emptyDir: {} }
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: backup
  namespace: tickets-production
  labels: { app.kubernetes.io/instance: tickets-production }
spec:
  replicas: 2
  selector: { matchLabels: { app: backup } }
  template:
    metadata:
      labels: { app: backup }
      annotations: { prometheus.io/scrape: 'true', prometheus.io/port: '7429' }
    spec:
      serviceAccountName: backup
      # One uploads, and the other takes over if that node is lost.
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - { weight: 100, podAffinityTerm: { topologyKey: kubernetes.io/hostname, labelSelector: { matchLabels: { app: backup } } } }
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext: { runAsNonRoot: true, fsGroup: 1000, seccompProfile: { type: RuntimeDefault } }
      containers:
        - name: backup
          image: IMAGE
          command: ["node_modules/.bin/aeron","backup","member-0.member.tickets-production.svc.cluster.local:9000,member-1.member.tickets-production.svc.cluster.local:9000,member-2.member.tickets-production.svc.cluster.local:9000","--to","s3://backups/tickets","--follow","--keep","30d","--metrics","0.0.0.0:7429"]
          env:
            - { name: NODE_ENV, value: "production" }
            - { name: MEMBERS, value: "member-0.member.tickets-production.svc.cluster.local:9000,member-1.member.tickets-production.svc.cluster.local:9000,member-2.member.tickets-production.svc.cluster.local:9000" }
            - { name: AERON_CREDENTIALS, value: "/keys/backup.key" }
            - { name: AERON_BACKUP_KEY, value: "/keys/upload.key" }
          envFrom: [{ secretRef: { name: backup-variables } }]
          readinessProbe: { httpGet: { path: /readyz, port: 7429 }, periodSeconds: 2 }
          resources: { requests: { cpu: 100m, memory: 256Mi } }
          securityContext: { allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: { drop: [ALL] } }
          volumeMounts:
            - { name: keys, mountPath: /keys, readOnly: true }
            - { name: shm, mountPath: /dev/shm }
            - { name: tmp, mountPath: /tmp }
      volumes:
        - { name: keys, secret: { secretName: backup-keys, defaultMode: 0440 } }
        - { name: shm, emptyDir: { medium: Memory, sizeLimit: 1Gi } }
        - { name: tmp, emptyDir: {} }
---
apiVersion: v1
kind: Service
metadata:
  name: gateway
  namespace: tickets-production
  labels: { app.kubernetes.io/instance: tickets-production }
spec:
  selector: { app: gateway }
  ports: [{ port: 8080 }]
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: gateway
  namespace: tickets-production
  labels: { app.kubernetes.io/instance: tickets-production }
spec:
  tls: [{ hosts: [shop.example.com], secretName: gateway-tls }]
  rules:
    - host: shop.example.com
      http:
        paths:
          - { path: /, pathType: Prefix, backend: { service: { name: gateway, port: { number: 8080 } } } }
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: member
  namespace: tickets-production
  labels: { app.kubernetes.io/instance: tickets-production }
spec:
  podSelector: { matchExpressions: [{ key: app, operator: In, values: [member, backup] }] }
  policyTypes: [Ingress]
  ingress:
    # Clients in this namespace.
    - from: [{ podSelector: {} }]
      ports: [{ protocol: UDP, port: 9000 }]
    # These also use the consensus and archive ports, and ephemeral ones.
    - from: [{ podSelector: { matchExpressions: [{ key: app, operator: In, values: [member, backup, admin] }] } }]
      ports: [{ protocol: UDP }]
    # The namespace of your Prometheus.
    - from: [{ namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: monitoring } } }]
      ports: [{ protocol: TCP, port: 7421 }, { protocol: TCP, port: 7429 }]
