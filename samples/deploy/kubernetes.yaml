# Three members on three nodes, for Kubernetes 1.28 or later. Put in the name of your image.
# `kubectl apply -k .` applies this file together with their key: see kustomization.yaml.
apiVersion: v1
kind: Service
metadata:
  name: ledger
spec:
  clusterIP: None
  # Members need each other's names before they are ready.
  publishNotReadyAddresses: true
  selector: { app: ledger }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: ledger
spec:
  serviceName: ledger
  replicas: 3
  # No member is ready without another one, so they start together.
  podManagementPolicy: Parallel
  minReadySeconds: 10
  selector:
    matchLabels: { app: ledger }
  template:
    metadata:
      labels: { app: ledger }
      # Prometheus must send credentials/metrics.token as its bearer token.
      annotations: { prometheus.io/scrape: 'true', prometheus.io/port: '7421' }
    spec:
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: { app: ledger }
      # Time for the snapshot that is taken when the whole cluster stops.
      terminationGracePeriodSeconds: 120
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        fsGroup: 1000
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: member
          image: registry.example/ledger:1
          args: ['$(MEMBER)']
          env:
            - name: MEMBER
              valueFrom:
                fieldRef: { fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']" }
            - name: NAMESPACE
              valueFrom:
                fieldRef: { fieldPath: metadata.namespace }
            # A pod has its own full name in /etc/hosts, so it finds its address before the name servers know it.
            - name: DOMAIN
              value: ledger.$(NAMESPACE).svc.cluster.local
            - name: MEMBERS
              value: ledger-0.$(DOMAIN):9000,ledger-1.$(DOMAIN):9000,ledger-2.$(DOMAIN):9000
            - { name: AERON_MONITOR, value: '0.0.0.0:7421' }
            - { name: AERON_CREDENTIALS, value: /ledger/credentials/member.key }
            - { name: AERON_LOG_FORMAT, value: json }
          ports:
            - { name: monitor, containerPort: 7421 }
          # A member is ready when it leads, or has caught up with the leader.
          readinessProbe:
            httpGet: { path: /readyz, port: monitor }
            periodSeconds: 2
          # A member stays healthy during a long replay and without a quorum, when a restart would not help.
          livenessProbe:
            httpGet: { path: /healthz, port: monitor }
            timeoutSeconds: 5
            failureThreshold: 12
          # No limit for the processor: a member that is throttled misses its heartbeats.
          resources:
            requests: { cpu: '1', memory: 2Gi }
            limits: { memory: 2Gi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: data, mountPath: /ledger/data }
            # Without subPath, so that the member sees changes of the secret.
            - { name: credentials, mountPath: /ledger/credentials, readOnly: true }
            - { name: shm, mountPath: /dev/shm }
            - { name: tmp, mountPath: /tmp }
      volumes:
        - name: credentials
          secret: { secretName: ledger-member, defaultMode: 0440 }
        - name: shm
          emptyDir: { medium: Memory, sizeLimit: 512Mi }
        - name: tmp
          emptyDir: {}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 10Gi }
---
# Draining nodes takes one member at a time.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: ledger
spec:
  maxUnavailable: 1
  selector:
    matchLabels: { app: ledger }
---
# Only members, labelled pods and Prometheus reach the members. Policies do not block the probes of the kubelet.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: ledger
spec:
  podSelector:
    matchLabels: { app: ledger }
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels: { app: ledger }
    - from:
        - podSelector:
            matchLabels: { ledger-client: 'true' }
      ports:
        - { protocol: UDP, port: 9000 }
    # Backups, standbys, `aeron rollout` and `aeron members` also use the consensus and archive ports, and ephemeral ones.
    - from:
        - podSelector:
            matchLabels: { ledger-admin: 'true' }
      ports:
        - { protocol: UDP }
    # Put in the namespace of your Prometheus.
    - from:
        - namespaceSelector:
            matchLabels: { kubernetes.io/metadata.name: monitoring }
      ports:
        - { protocol: TCP, port: 7421 }
