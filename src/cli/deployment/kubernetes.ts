import { parseIp } from '../../platform/mod.ts';
import {
  BACKUP_PORT,
  GATEWAY_PORT,
  hasGateway,
  type Launch,
  launchOf,
  type Plan,
  type Process,
  STOP_SECONDS,
} from './plan.ts';

const MONITOR_PORT = 7421;
const VOLUME = '{ accessModes: [ReadWriteOnce], resources: { requests: { storage: 10Gi } } }';

/** What a kind of pod adds to the common template, as YAML without indentation. */
interface PodParts {
  readonly spec: string;
  readonly container: string;
  readonly variable?: string;
}

/** Returns the manifests by their paths. `up` fills in IMAGE, and appends the version to the names of the secrets. */
export function kubernetesFiles(plan: Plan): Record<string, string> {
  const [member, ...others] = plan.processes;
  const file = (documents: readonly string[]) => `${documents.join('\n---\n').replace(/\n\s*\n/g, '\n')}\n`;
  return {
    'kubernetes/namespace.yaml': file([`apiVersion: v1\nkind: Namespace\nmetadata: { name: ${plan.name} }`]),
    'kubernetes/processes.yaml': file([
      ...members(plan, member!),
      ...(plan.backup === undefined ? [] : [backupAccount(plan)]),
      ...others.map((process) => deployment(plan, process)),
      ...(hasGateway(plan) ? gatewayRoutes(plan) : []),
      networkPolicy(plan),
    ]),
  };
}

/** A pod has its own full name in /etc/hosts, so it finds its address before the name servers know it. */
export function addressesOf(plan: Plan): string[] {
  return plan.members.map((_, id) => `member-${id}.member.${plan.name}.svc.cluster.local:9000`);
}

function launchInPod(plan: Plan, process: Process): Launch {
  const pods = { members: addressesOf(plan), monitorPort: MONITOR_PORT };
  return launchOf(plan, process, { keys: '/keys', id: '$(MEMBER)', pods });
}

function head(plan: Plan, version: string, kind: string, name: string): string {
  return `apiVersion: ${version}
kind: ${kind}
metadata:
  name: ${name}
  namespace: ${plan.name}
  labels: { app.kubernetes.io/instance: ${plan.name} }`;
}

function members(plan: Plan, member: Process): string[] {
  const parts: PodParts = {
    spec: `affinity:
  podAntiAffinity:
    requiredDuringSchedulingIgnoredDuringExecution:
      - ${sameNodeAs('member')}
terminationGracePeriodSeconds: ${STOP_SECONDS}`,
    variable: `- name: MEMBER
  valueFrom: { fieldRef: { fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']" } }`,
    container: `# A member stays healthy during a long replay and without a quorum, when a restart would not help.
livenessProbe: { httpGet: { path: /healthz, port: ${MONITOR_PORT} }, timeoutSeconds: 5, failureThreshold: 12 }
# No limit for the processor: a member that is throttled misses its heartbeats.
resources: { requests: { cpu: '1', memory: 2Gi }, limits: { memory: 2Gi } }`,
  };
  return [
    `${head(plan, 'v1', 'Service', 'member')}
spec:
  clusterIP: None
  # Members need each other's names before they are ready.
  publishNotReadyAddresses: true
  selector: { app: member }`,
    `${head(plan, 'apps/v1', 'StatefulSet', 'member')}
spec:
  serviceName: member
  replicas: ${plan.members.length}
  # No member is ready without another one, so they start together.
  podManagementPolicy: Parallel
  # The controller would replace members without regard to the quorum, so the deployment does it.
  updateStrategy: { type: OnDelete }
  minReadySeconds: 10
  selector: { matchLabels: { app: member } }
  volumeClaimTemplates:
    - metadata: { name: data }
      spec: ${VOLUME}
${podTemplate('member', launchInPod(plan, member), parts)}`,
    `${head(plan, 'policy/v1', 'PodDisruptionBudget', 'member')}
spec:
  maxUnavailable: 1
  selector: { matchLabels: { app: member } }`,
  ];
}

function deployment(plan: Plan, process: Process): string {
  const { name } = process;
  const drain = `# Requests arrive until the proxies have noticed that the pod stops.
lifecycle: { preStop: { exec: { command: [sleep, '5'] } } }`;
  const container = `resources: { requests: { cpu: 100m, memory: 256Mi } }\n${name === 'gateway' ? drain : ''}`;
  const backup = `serviceAccountName: backup
# One uploads, and the other takes over if that node is lost.
affinity:
  podAntiAffinity:
    preferredDuringSchedulingIgnoredDuringExecution:
      - { weight: 100, podAffinityTerm: ${sameNodeAs('backup')} }`;
  return `${head(plan, 'apps/v1', 'Deployment', name)}
spec:
  replicas: 2
  selector: { matchLabels: { app: ${name} } }
${podTemplate(name, launchInPod(plan, process), { spec: name === 'backup' ? backup : '', container })}`;
}

function backupAccount(plan: Plan): string {
  return `${head(plan, 'v1', 'ServiceAccount', 'backup')}
  # Backups and restores run with this account. To give it an IAM role on EKS:
  # annotations: { eks.amazonaws.com/role-arn: 'arn:aws:iam::111122223333:role/backup' }`;
}

function sameNodeAs(app: string): string {
  return `{ topologyKey: kubernetes.io/hostname, labelSelector: { matchLabels: { app: ${app} } } }`;
}

function podTemplate(name: string, { command, variables, probe }: Launch, parts: PodParts): string {
  const indented = (columns: number, text = '') => text.replaceAll('\n', `\n${' '.repeat(columns)}`);
  const environment = Object.entries(variables).map(([key, value]) => `- { name: ${key}, value: "${value}" }`);
  const hasMetrics = name === 'member' || name === 'backup';
  return `  template:
    metadata:
      labels: { app: ${name} }
      ${hasMetrics ? `annotations: { prometheus.io/scrape: 'true', prometheus.io/port: '${probe!.port}' }` : ''}
    spec:
      ${indented(6, parts.spec)}
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext: { runAsNonRoot: true, fsGroup: 1000, seccompProfile: { type: RuntimeDefault } }
      containers:
        - name: ${name}
          image: IMAGE
          command: ${JSON.stringify(command)}
          env:
            ${indented(12, parts.variable)}
            ${indented(12, environment.join('\n'))}
          envFrom: [{ secretRef: { name: ${name}-variables } }]
          ${probe ? `readinessProbe: { httpGet: { path: ${probe.path}, port: ${probe.port} }, periodSeconds: 2 }` : ''}
          ${indented(10, parts.container)}
          securityContext: { allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: { drop: [ALL] } }
          volumeMounts:
            ${name === 'member' ? '- { name: data, mountPath: /app/data }' : ''}
            - { name: keys, mountPath: /keys, readOnly: true }
            - { name: shm, mountPath: /dev/shm }
            - { name: tmp, mountPath: /tmp }
      volumes:
        - { name: keys, secret: { secretName: ${name}-keys, defaultMode: 0440 } }
        - { name: shm, emptyDir: { medium: Memory, sizeLimit: 1Gi } }
        - { name: tmp, emptyDir: {} }`;
}

function gatewayRoutes(plan: Plan): string[] {
  const service = `${head(plan, 'v1', 'Service', 'gateway')}
spec:
  selector: { app: gateway }
  ports: [{ port: ${GATEWAY_PORT} }]`;
  const url = plan.origin === undefined ? undefined : new URL(plan.origin);
  // An Ingress needs a domain name.
  if (url === undefined || parseIp(url.hostname) !== undefined) {
    return [service];
  }
  const ingress = `${head(plan, 'networking.k8s.io/v1', 'Ingress', 'gateway')}
spec:
  ${url.protocol === 'https:' ? `tls: [{ hosts: [${url.hostname}], secretName: gateway-tls }]` : ''}
  rules:
    - host: ${url.hostname}
      http:
        paths:
          - { path: /, pathType: Prefix, backend: { service: { name: gateway, port: { number: ${GATEWAY_PORT} } } } }`;
  return [service, ingress];
}

function networkPolicy(plan: Plan): string {
  return `${head(plan, 'networking.k8s.io/v1', 'NetworkPolicy', 'member')}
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
      ports: [{ protocol: TCP, port: ${MONITOR_PORT} }, { protocol: TCP, port: ${BACKUP_PORT} }]`;
}
