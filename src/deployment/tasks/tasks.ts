import {
  ClusterAdmin,
  ClusterHealth,
  type LockRequest,
  type LockResult,
  type Survey,
  setRestartLock,
} from '../../operations/internal.ts';
import { type Manifest, readManifest } from '../artifact/manifest.ts';
import { deploy, review, status } from './code.ts';
import type { TaskContext } from './context.ts';
import { check, permit, save, stage, stored, swap } from './data.ts';

/** Begins the last line of a task's output, which has its `TaskOutcome` as JSON. */
export const OUTCOME = 'aeron-task-outcome ';

export interface TaskRequest {
  readonly name: keyof Tasks;
  readonly members: readonly string[];
  readonly input: unknown;
  /** Those of a store. */
  readonly variables?: Readonly<Record<string, string>> | undefined;
}

export interface TaskOutcome {
  readonly result?: unknown;
  readonly error?: string;
}

/**
 * The steps that run beside the members, because an operator may reach only SSH or the Kubernetes API. A rollback and a restore run
 * those of a kept version, which may have an earlier aeron-ts: add fields, but do not change any. That version
 * lacks any step that is added later.
 */
export const TASKS = {
  manifest,
  claim,
  survey,
  permit,
  removeMember,
  addMember,
  status,
  review,
  deploy,
  stored,
  check,
  save,
  stage,
  swap,
};

export type Tasks = typeof TASKS;

async function manifest(): Promise<Manifest> {
  return readManifest('.');
}

/** Members that refuse this version's key count as silent: a restore must be able to replace them. */
function claim({ members, signal, print }: TaskContext, request: LockRequest): Promise<LockResult> {
  return setRestartLock({ members, signal }, request, print).catch((error: Error) => {
    print(`WARNING: the restart lock cannot be reached: ${error.message}`);
    return { isHeld: false };
  });
}

async function survey({ members, signal }: TaskContext, required: readonly number[]): Promise<Survey> {
  await using health = await ClusterHealth.open({ members, signal });
  return await health.survey(required);
}

function removeMember({ members, signal }: TaskContext, id: number): Promise<string> {
  return new ClusterAdmin({ members, signal }).removeMember(id);
}

function addMember({ members, signal }: TaskContext, id: number): Promise<string> {
  return new ClusterAdmin({ members, signal }).addMember(id, members[id]!);
}
