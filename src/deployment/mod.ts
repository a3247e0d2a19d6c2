/**
 * # deployment
 *
 * `aeron up` and `aeron restore-cluster`. The plans make all decisions, and a `Runtime` only carries them out:
 *
 *     project ─▶ artifact ─┐                             ┌─ machines: systemd or Compose, over SSH
 *     keys, variables ─────┼─▶ version ─▶ up, restore ───┤
 *     deploy/<target> ─────┘                             └─ kubernetes: kubectl
 *
 * Whatever needs the members' network or disks is a task, which the runtime runs there in the installed version. A plan keeps no
 * progress of its own but `History`: it reads what runs, so that an interrupted run can be repeated.
 */
export { nodeVersionsOfImage } from './artifact/addon-versions.ts';
export { buildArtifact } from './artifact/build-artifact.ts';
export { runsSource } from './artifact/node-command.ts';
export { runBuildScript } from './artifact/package-manager.ts';
export { KubernetesRuntime } from './kubernetes/kubernetes-runtime.ts';
export { MachinesRuntime } from './machines/machines-runtime.ts';
export { compose, systemd } from './machines/managers.ts';
export type { OperationParts, Operator, Source, Store } from './operation.ts';
export { restoreCluster } from './restore.ts';
export type { Deployment, Runtime, Secrets, Version } from './runtime.ts';
export { OUTCOME, TASKS, type TaskOutcome, type TaskRequest } from './tasks/tasks.ts';
export { up } from './up.ts';
