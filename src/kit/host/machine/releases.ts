import { identityOf } from '../../../agrona/internal.ts';
import type { AeronError } from '../../../platform/mod.ts';
import type { Caller } from '../../definition/mod.ts';
import type { LogRules } from '../../encoding/mod.ts';
import { isOperator } from './access.ts';
import { failureOf, resultOf } from './outcome-encoding.ts';

/** The built-in call through which operators send a `ReleaseRequest`. It returns a `ReleaseStatus`. */
export const RELEASE_CALL = 'aeron:releases';

const PORTABLE_HEAD = '// aeron-ts release 2 ';
const NEWER_HEAD = /^\/\/ aeron-ts release (2 |1 \w+\n\/\/ \{"converted")/;
const MAX_LENGTH = 16 * 1024 ** 2;
/** Except for the last chunk of a file. */
const MIN_CHUNK_LENGTH = 1024;
const MAX_ACTIVATIONS = 100;
/** The active release, and three for rollbacks. */
const MAX_FILES = 4;
const MAX_OUTCOMES = 16;
/** A failure may quote the state, so it is kept only for the operator who is waiting for it. */
const OUTCOME_TIMEOUT_MS = 600_000;

/** A switch to a release. */
export interface Activation {
  readonly hash: string;
  /** The version of the service. */
  readonly version: number;
  /** The log position from which the release has answered calls. */
  readonly position: number;
  /** The last position of the code before, for `aeron restore --until`. Missing in log format 5. */
  readonly undoPosition?: number;
  readonly timeMs: number;
  /** The name of the operator's credential, or 'members' if they were started with the release. */
  readonly by: string;
  /** The handlers that this release stopped running after a skip, such as "timer 'sweep'". */
  readonly suspended?: readonly string[];
}

export interface DeployFailure {
  readonly code: AeronError['code'];
  readonly message: string;
}

export interface DeployPlan {
  readonly hash: string;
  /** The number of bytes that follow in chunks; 0 if the members have the file. */
  readonly length: number;
  readonly dryRun: boolean;
  readonly onCopy: boolean;
  readonly dropUnusedFields: boolean;
}

/** What the leader's trial has found out about the tables of a deploy, by their fields. */
export interface TablePlan {
  /** At the switch, their rows get the fields that the next schema adds. */
  readonly filled: readonly string[];
  /** Members should convert them before the pause. That affects no result. */
  readonly early: readonly string[];
}

export interface Deploy extends DeployPlan {
  readonly id: number;
  /** Undefined if the members were started with the release. */
  readonly operator: string | undefined;
  readonly chunks: Uint8Array[];
  received: number;
  heardMs: number;
  stage: 'requested' | 'accepted' | 'prepared';
  /** Whether no code has run before, so that the release starts with its initial state. */
  isFirst: boolean;
  plan?: TablePlan;
  /** A sentence for the operator. */
  progress?: string;
}

/** What an operator has said about a deploy. Not replicated, because only the leader needs it, and earlier versions would not store it. */
interface Review {
  readonly id: number;
  readonly acceptedLosses: readonly string[];
  readonly reviews: 'only' | 'then deploys' | undefined;
}

export interface ReleaseChunk {
  readonly kind: 'chunk';
  readonly id: number;
  readonly offset: number;
  readonly bytes: Uint8Array;
}

export type ReleaseRequest =
  // With `acceptedLosses`, the operator reviews what a migration does: see `MigrationCheck`.
  | ({
      readonly kind: 'begin';
      readonly replaces: string | undefined;
      readonly acceptedLosses?: readonly string[];
      /** Asks a dry run for a report even without a migration, and says whether its converted tables will be needed. */
      readonly reviews?: Review['reviews'];
    } & DeployPlan)
  | ReleaseChunk
  // Earlier versions answer 'cancel' like 'status', so this one must too.
  | { readonly kind: 'status' | 'cancel'; readonly id: number }
  | { readonly kind: 'list' }
  // Resumes the suspended handlers of the active release.
  | { readonly kind: 'resume'; readonly hash: string; readonly id?: undefined }
  // Only in stored entries, where it is answered like 'list'.
  | { readonly kind: 'enable' };

export interface ReleaseStatus {
  readonly id?: number;
  /** Undefined when the deploy has ended. */
  readonly stage?: Deploy['stage'] | undefined;
  readonly progress?: string;
  /** For 'list', from log format 9: the deploy that is under way. */
  readonly pending?: { readonly id: number; readonly hash: string; readonly by: string; readonly progress?: string };
  /** For 'list', newest first. */
  readonly activations?: ReadonlyArray<Activation & { readonly stored: boolean; readonly portable?: true }>;
}

/** A log entry from the leader's service. It names its deploy, because a later leader may append it again. */
export type ReleaseStep =
  | { readonly kind: 'install'; readonly id: number; readonly hash: string; readonly length: number }
  | { readonly kind: 'accept'; readonly id: number }
  | ReleaseChunk
  | { readonly kind: 'convert'; readonly id: number; readonly plan: TablePlan }
  | { readonly kind: 'progress'; readonly id: number; readonly text: string }
  | { readonly kind: 'prepare'; readonly id: number; readonly hash: string }
  | { readonly kind: 'end'; readonly id: number; readonly failure: DeployFailure | undefined };

/** The part of a snapshot that describes releases. */
export interface ReleaseTable {
  lastId: number;
  /** Newest first. */
  activations: readonly Activation[];
  readonly files: Map<string, Uint8Array>;
  pending: Deploy | undefined;
  outcomes: ReadonlyArray<{
    readonly id: number;
    readonly timeMs: number;
    readonly failure: DeployFailure | undefined;
  }>;
  /** The last image of the members that was not refused. Another start with the same program changes nothing. */
  installed: string | undefined;
  /** One that did not. The next leader tries it again, unless a deploy has superseded it. */
  refused: { readonly hash: string; readonly isSuperseded: boolean } | undefined;
}

export const INTERRUPTED: DeployFailure = {
  code: 'DEPLOY_INTERRUPTED',
  message: 'a failover or a stalled upload has interrupted the deploy; deploy again',
};

export const CANCELLED: DeployFailure = {
  code: 'DEPLOY_REFUSED',
  message: 'the deploy was cancelled, and the previous code keeps serving',
};

export const NOT_SECURED: DeployFailure = {
  code: 'DEPLOY_REFUSED',
  message:
    "releases are managed over the network only with an operator's key, in a cluster that enforces credentials. Pass operator.key " +
    '(see docs/operate/security.md), or restart the members one at a time with the release file',
};

/**
 * The replicated record of releases. It runs no code, and has at most one deploy under way:
 *
 *     operator: begin ─▶ leader: accept ─▶ chunks ─▶ leader: convert, if tables change ─▶ leader: prepare ─▶ leader: UseVersion
 *                        leader: install ──┘         └─▶ leader: end, after a failure or a dry run
 */
export class Releases {
  table: ReleaseTable = {
    lastId: 0,
    activations: [],
    files: new Map(),
    pending: undefined,
    outcomes: [],
    installed: undefined,
    refused: undefined,
  };
  /** When an operator last tried to deploy, which asks for the newest log format. Not replicated. */
  wantedMs = -Infinity;
  /** Called before suspended handlers resume. */
  onResume: ((isNewCode: boolean) => void) | undefined;
  /** The last deploy that an operator has asked to end. Not replicated: the leader logs the end. */
  cancelledId = 0;
  #review: Review | undefined;

  get active(): Activation | undefined {
    return this.table.activations[0];
  }

  get pending(): Deploy | undefined {
    return this.table.pending;
  }

  /** The deploy for which calls are paused. */
  get prepared(): Deploy | undefined {
    return this.pending?.stage === 'prepared' ? this.pending : undefined;
  }

  /** Returns undefined unless an operator reviews the migration of this deploy. */
  reviewOf(deploy: Deploy | undefined): Review | undefined {
    return deploy?.id === this.#review?.id ? this.#review : undefined;
  }

  isSuspended(title: string): boolean {
    return this.active?.suspended?.includes(title) === true;
  }

  /** Suspends a handler of the active release: see `suspension.ts`. */
  suspend(title: string): void {
    if (!this.isSuspended(title)) {
      const active = this.active!;
      this.#replaceActive({ ...active, suspended: [...(active.suspended ?? []), title] });
    }
  }

  #replaceActive(active: Activation): void {
    this.table.activations = [active, ...this.table.activations.slice(1)];
  }

  #resume(isNewCode: boolean): void {
    if (this.active?.suspended !== undefined) {
      const { suspended: _, ...active } = this.active;
      this.onResume?.(isNewCode);
      // A replaced release keeps the list, which warns against a rollback to it.
      if (!isNewCode) {
        this.#replaceActive(active);
      }
    }
  }

  /** Returns undefined if the file is not in the log. */
  bytesOf({ hash, chunks, length }: Deploy): Uint8Array | undefined {
    return length === 0 ? this.table.files.get(hash) : joined(chunks);
  }

  /** Returns the outcome of a `RELEASE_CALL`; undefined if the format has no such call. */
  answer(input: unknown, caller: Caller, nowMs: number, rules: LogRules): Uint8Array | undefined {
    const identity = caller.user === undefined ? identityOf(caller.principal) : undefined;
    const mayDeploy = isOperator(identity?.role);
    const request = Object(input) as ReleaseRequest;
    if (!rules.releases) {
      return undefined;
    }
    const isOpen = request.kind === 'list' && caller.user === undefined && caller.principal.length === 0;
    const answer = mayDeploy || isOpen ? this.#answer(request, identity?.name, nowMs, rules) : NOT_SECURED;
    return 'code' in answer ? failureOf(answer.code, answer.message) : resultOf(answer);
  }

  /** Applies any step but 'prepare'. */
  apply(step: ReleaseStep, nowMs: number): void {
    const { pending, lastId } = this.table;
    if (step.kind === 'install' && pending === undefined && step.id === lastId + 1) {
      this.#begin({ ...step, dryRun: false, onCopy: true, dropUnusedFields: false }, undefined, nowMs);
    } else if (step.id !== pending?.id) {
      return;
    } else if (step.kind === 'accept' && pending.stage === 'requested') {
      pending.stage = 'accepted';
    } else if (step.kind === 'chunk') {
      addChunk(pending, step, nowMs);
    } else if (step.kind === 'convert') {
      pending.plan = step.plan;
    } else if (step.kind === 'progress') {
      pending.progress = step.text;
    } else if (step.kind === 'end') {
      this.end(step.failure, nowMs);
    }
  }

  activate(
    { hash, operator = 'members' }: Deploy,
    version: number,
    position: number,
    timeMs: number,
    undoPosition?: number,
  ): void {
    const { table } = this;
    this.#resume(true);
    table.activations = [
      { hash, version, position, timeMs, by: operator, ...(undoPosition !== undefined && { undoPosition }) },
      ...table.activations,
    ].slice(0, MAX_ACTIVATIONS);
    table.refused &&= { ...table.refused, isSuperseded: true };
    this.end(undefined, timeMs);
  }

  /** Ends the pending deploy. */
  end(failure: DeployFailure | undefined, timeMs: number): void {
    const { table } = this;
    const deploy = table.pending!;
    const { id, hash } = deploy;
    table.pending = undefined;
    table.outcomes = [...table.outcomes.slice(1 - MAX_OUTCOMES), { id, timeMs, failure: failure && { ...failure } }];
    if (deploy.operator === undefined && failure?.code !== INTERRUPTED.code) {
      table.installed = failure === undefined ? hash : table.installed;
      table.refused = failure && { hash, isSuperseded: false };
    }
    if (failure === undefined && deploy.length > 0 && !table.files.has(hash)) {
      table.files.set(hash, joined(deploy.chunks));
    }
    const recent = [...new Set(table.activations.map((each) => each.hash))].slice(0, MAX_FILES);
    for (const stored of table.files.keys()) {
      if (!recent.includes(stored)) {
        table.files.delete(stored);
      }
    }
  }

  /** A new leader completes only a deploy that has passed its trial: the trial may be what ended the last leader. */
  onTerm(nowMs: number): void {
    if (this.pending !== this.prepared) {
      this.end(INTERRUPTED, nowMs);
    }
    if (this.table.refused?.isSuperseded === false) {
      this.table.refused = undefined;
    }
  }

  expire(nowMs: number): void {
    this.table.outcomes = this.table.outcomes.filter(({ timeMs }) => nowMs - timeMs < OUTCOME_TIMEOUT_MS);
  }

  #answer(
    request: ReleaseRequest,
    operator: string | undefined,
    nowMs: number,
    rules: LogRules,
  ): ReleaseStatus | DeployFailure {
    const { pending, activations, files, outcomes } = this.table;
    const progress = pending?.progress === undefined ? {} : { progress: pending.progress };
    if (request.kind === 'list' || request.kind === 'enable') {
      return {
        activations: activations.map((each) => ({
          ...each,
          stored: files.has(each.hash),
          ...(isPortableFile(files.get(each.hash)) && { portable: true as const }),
        })),
        ...(pending &&
          rules.tablePlans && {
            pending: { id: pending.id, hash: pending.hash, by: pending.operator ?? 'members', ...progress },
          }),
      };
    }
    if (request.kind === 'resume' && this.active?.suspended !== undefined && this.active.hash === request.hash) {
      // The trial of a pending deploy may have relied on the suspension.
      const refusal = this.#refusalOf({ hash: request.hash, length: 0, replaces: undefined });
      if (refusal === undefined) {
        this.#resume(false);
      }
      return refusal ?? {};
    }
    if (request.kind === 'begin') {
      // The release may use what only the newest format can do.
      this.wantedMs = request.dryRun ? this.wantedMs : nowMs;
      const refusal = this.#refusalOf(request);
      if (refusal === undefined && Array.isArray(request.acceptedLosses)) {
        const acceptedLosses = request.acceptedLosses.filter((path) => typeof path === 'string');
        this.#review = { id: this.table.lastId + 1, acceptedLosses, reviews: request.reviews };
      }
      return refusal ?? this.#begin(request, operator, nowMs);
    }
    if (request.kind === 'cancel' && request.id === this.table.lastId) {
      this.cancelledId = request.id;
    }
    if (pending === undefined || pending.id !== request.id) {
      const outcome = outcomes.find(({ id }) => id === request.id);
      return outcome === undefined ? INTERRUPTED : (outcome.failure ?? {});
    }
    if (request.kind === 'chunk' && pending.operator === operator) {
      addChunk(pending, request, nowMs);
    }
    return { stage: pending.stage, ...progress };
  }

  #refusalOf({
    hash,
    length,
    replaces,
  }: {
    hash: string;
    length: number;
    replaces: string | undefined;
  }): DeployFailure | undefined {
    const { pending, active } = this;
    const isHash = typeof hash === 'string' && /^[0-9a-f]{64}$/.test(hash);
    if (!isHash || !Number.isInteger(length) || length < 0 || length > MAX_LENGTH) {
      return { code: 'INVALID_RELEASE', message: `a release needs a SHA-256 hash and at most ${MAX_LENGTH} bytes` };
    }
    if (pending !== undefined) {
      const message = `${nameOfRelease(pending.hash)} is being deployed by '${pending.operator ?? 'members'}'; wait until that has ended`;
      return { code: 'DEPLOY_IN_PROGRESS', message };
    }
    if (active !== undefined && active.hash !== replaces && active.hash !== hash) {
      const message = `${nameOfRelease(active.hash)} was deployed by '${active.by}' in the meantime; deploy again to replace it`;
      return { code: 'DEPLOY_IN_PROGRESS', message };
    }
    return undefined;
  }

  #begin(plan: DeployPlan, operator: string | undefined, heardMs: number): ReleaseStatus {
    const id = ++this.table.lastId;
    const stage = operator === undefined ? 'accepted' : 'requested';
    this.table.pending = {
      id,
      hash: plan.hash,
      length: plan.length,
      dryRun: plan.dryRun === true,
      onCopy: plan.onCopy === true,
      dropUnusedFields: plan.dropUnusedFields === true,
      operator,
      chunks: [],
      received: 0,
      heardMs,
      stage,
      isFirst: false,
    };
    return { id, stage };
  }
}

/** Whether these bytes begin a release file of format 2, which earlier versions of aeron-ts cannot load. */
function isPortableFile(bytes: Uint8Array | undefined): boolean {
  return new TextDecoder().decode(bytes?.subarray(0, PORTABLE_HEAD.length)) === PORTABLE_HEAD;
}

/** Whether these bytes begin a file that was built for format 2. Whatever its rules, it may use tables. */
export function isNewerBuild(bytes: Uint8Array | undefined): boolean {
  return NEWER_HEAD.test(new TextDecoder().decode(bytes?.subarray(0, 128)));
}

/** Tells whether the first of these activations, newest first, is an image that has undone the choice of an operator. */
export function replacedBy([image, before, ...earlier]: readonly Activation[]): 'deploy' | 'rollback' | undefined {
  if (image?.by !== 'members' || before === undefined || before.by === 'members') {
    return undefined;
  }
  return earlier.some(({ hash }) => hash === before.hash) ? 'rollback' : 'deploy';
}

/** What a switch between the two release formats changes. */
export function changeOfRules(toPortable: boolean): string {
  return toPortable
    ? 'This release changes the rules: local time is UTC from now on, and Math functions and ** may differ in the last digit.'
    : 'This release has the earlier rules: its time zone is that of the cluster, and Math depends on the version of Node.js.';
}

export function nameOfRelease(hash: string): string {
  return `release ${hash.slice(0, 12)}`;
}

export function joined(chunks: readonly Uint8Array[]): Uint8Array {
  const bytes = new Uint8Array(chunks.reduce((sum, { length }) => sum + length, 0));
  let offset = 0;
  for (const chunk of chunks) {
    bytes.set(chunk, offset);
    offset += chunk.length;
  }
  return bytes;
}

/** Ignores a chunk that is not the next one. */
function addChunk(deploy: Deploy, { offset, bytes }: ReleaseChunk, nowMs: number): void {
  const missing = deploy.length - deploy.received;
  const isNext =
    deploy.stage === 'accepted' && offset === deploy.received && missing > 0 && bytes instanceof Uint8Array;
  if (isNext && bytes.length <= missing && bytes.length >= Math.min(missing, MIN_CHUNK_LENGTH)) {
    deploy.chunks.push(bytes.slice());
    deploy.received += bytes.length;
    deploy.heardMs = nowMs;
  }
}
