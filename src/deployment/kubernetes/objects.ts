/** The fields of Kubernetes objects that a deployment reads. All others pass through unchanged. */
export interface Resource {
  apiVersion?: string | undefined;
  kind: string;
  metadata: {
    name: string;
    uid?: string;
    generation?: number;
    resourceVersion?: string | undefined;
    deletionTimestamp?: string;
    labels?: Record<string, string> | undefined;
    annotations?: Record<string, string> | undefined;
  };
  data?: Record<string, string>;
}

export interface Container {
  name: string;
  image: string;
  env?: { name: string }[];
  envFrom?: { secretRef?: { name: string } }[];
  resources?: object;
}

export type NodeSelector = Readonly<Record<string, string>>;

export interface PodTemplate {
  metadata: Partial<Resource['metadata']>;
  spec: {
    containers: Container[];
    volumes?: object[];
    serviceAccountName?: string;
    affinity?: { nodeAffinity?: object; podAntiAffinity?: object };
    topologySpreadConstraints?: object[];
  };
}

/** A StatefulSet or a Deployment. */
export interface Workload extends Resource {
  spec: { replicas?: number; template: PodTemplate; volumeClaimTemplates?: Resource[] };
  status?: { observedGeneration?: number; replicas?: number; updatedReplicas?: number; availableReplicas?: number };
}

interface Cause {
  reason?: string;
  message?: string;
}

export interface Pod extends Resource {
  spec: PodTemplate['spec'];
  status: Cause & {
    phase: string;
    conditions?: (Cause & { type: string; status: string })[];
    containerStatuses?: { restartCount: number; state: { waiting?: Cause; terminated?: Cause } }[];
  };
}

export const INSTANCE_LABEL = 'app.kubernetes.io/instance';
export const VERSION_LABEL = 'aeron-ts/version';

/** Users and admission controllers may add other containers. */
export function containerOf({ metadata, spec }: PodTemplate): Container {
  return spec.containers.find(({ name }) => name === metadata.labels?.['app']) ?? spec.containers[0]!;
}

export function versionOf(pod: PodTemplate): string {
  return pod.metadata.labels?.[VERSION_LABEL] ?? '';
}

export function isWorkloadOf(process: string, object: Resource): object is Workload {
  return object.metadata.name === process && object.kind === (process === 'member' ? 'StatefulSet' : 'Deployment');
}

/** Whether its controller has acted on its latest change. */
export function isObserved({ metadata, status }: Workload): boolean {
  return status?.observedGeneration === metadata.generation;
}

export function hasEnded({ status }: Pod): boolean {
  return status.phase === 'Failed' || status.phase === 'Succeeded';
}

export function isActive(pod: Pod): boolean {
  return pod.metadata.deletionTimestamp === undefined && !hasEnded(pod);
}

export function isReady(pod: Pod): boolean {
  return isActive(pod) && (pod.status.conditions ?? []).some((it) => it.type === 'Ready' && it.status === 'True');
}

export function restartsOf({ status }: Pod): number {
  return (status.containerStatuses ?? []).reduce((sum, { restartCount }) => sum + restartCount, 0);
}

/** Why a container has exited or cannot start. */
export function faultOf({ status }: Pod): string | undefined {
  const causes = (status.containerStatuses ?? []).map(({ state }) => state.terminated ?? state.waiting);
  return textOf(causes.find((it) => it && it.reason !== 'ContainerCreating' && it.reason !== 'PodInitializing'));
}

/** One line for messages. */
export function describePod(pod: Pod): string {
  const { metadata, status } = pod;
  if (metadata.deletionTimestamp !== undefined) {
    return `pod ${metadata.name} is terminating; if its node is gone for good, delete that node`;
  }
  const reason = faultOf(pod) ?? textOf(status.conditions?.find((it) => it.status === 'False' && it.message));
  return `pod ${metadata.name} is ${status.phase}${reason ? ` (${reason})` : ''}`;
}

function textOf(cause: Cause | undefined): string | undefined {
  return cause && [cause.reason, cause.message].filter(Boolean).join(': ');
}
