import { AeronError, messageOf, type Procedure } from '../../../agrona/internal.ts';
import { unguarded } from '../../../platform/guard/mod.ts';
import { NEWEST_FORMAT } from '../../encoding/mod.ts';
import { request, TRY_RELEASE } from '../copied-state.ts';
import type { LeaderMessages } from '../leader/leader-messages.ts';
import type { Copy } from '../leader/slow-queries.ts';
import type { LogEntry } from '../machine/handler-context.ts';
import {
  type Deploy,
  type DeployFailure,
  INTERRUPTED,
  NOT_SECURED,
  RELEASE_FORMAT,
  type ReleaseStep,
} from '../machine/releases.ts';
import type { HostParts } from '../parts.ts';
import { deployFailure } from './release-code.ts';
import type { ReleaseSource } from './release-source.ts';
import { MAX_MIGRATION_MS } from './version-choice.ts';

/** Fits into a message on a stream with the shortest term length. */
const CHUNK_LENGTH = 7 * 1024;
const UPLOAD_TIMEOUT_MS = 15_000;
/** The limit for a trial in the leader's own thread, during which calls wait. */
const IN_THREAD_MS = 8000;

interface Trial {
  readonly id: number;
  copy?: Copy | undefined;
  procedure?: Procedure;
  result?: { readonly failure: DeployFailure | undefined };
}

/** On the leader: takes a deploy through its upload and its trial, up to the pause. */
export class DeployDriver {
  readonly #p: HostParts;
  readonly #messages: LeaderMessages;
  #trial: Trial | undefined;
  #nowNs = 0;

  constructor(parts: HostParts, messages: LeaderMessages) {
    this.#p = parts;
    this.#messages = messages;
  }

  /** The release with which this member was started, if the log has yet to record it. */
  get image(): ReleaseSource['own'] {
    const { code, core } = this.#p.upgrade;
    const own = code.source?.own;
    const { installed, refused, files } = core.releases.table;
    if (own === undefined || own.hash === refused?.hash) {
      return undefined;
    }
    // A cluster that was secured later has the file of its active release only on the members' disks.
    const lacksFile = own.hash === core.releases.active?.hash && !files.has(own.hash) && code.trustsLog;
    return own.hash !== installed || lacksFile ? own : undefined;
  }

  /** Begins the deploy of `image`. */
  install(nowMs: number): void {
    const { code, core } = this.#p.upgrade;
    const { image } = this;
    const { pending, lastId, files } = core.releases.table;
    if (core.format < RELEASE_FORMAT) {
      this.#messages.useFormat(nowMs, this.#p.upgrade.isNew ? NEWEST_FORMAT : RELEASE_FORMAT);
    } else if (image !== undefined && pending === undefined) {
      const length = code.trustsLog && !files.has(image.hash) ? image.bytes.length : 0;
      this.#messages.releaseStep(nowMs, { kind: 'install', id: lastId + 1, hash: image.hash, length });
    }
  }

  /** Offers the next step of the pending deploy, if it is due. */
  advance(deploy: Deploy, entry: LogEntry): void {
    const step = this.#nextStep(deploy, entry);
    if (step !== undefined) {
      this.#messages.releaseStep(entry.nowMs, step);
    }
  }

  poll(nowNs: number): void {
    this.#nowNs = nowNs;
    this.#trial?.procedure?.next();
  }

  close(): void {
    unguarded(() => this.#trial?.copy?.close());
    this.#trial = undefined;
  }

  #nextStep(deploy: Deploy, { nowMs, position }: LogEntry): ReleaseStep | undefined {
    const { code, core, isNew } = this.#p.upgrade;
    const { id, hash, received: offset } = deploy;
    if (deploy.stage === 'requested') {
      return code.trustsLog ? { kind: 'accept', id } : { kind: 'end', id, failure: NOT_SECURED };
    }
    if (offset < deploy.length) {
      const own = code.source?.own;
      if (deploy.operator === undefined && own?.hash === hash) {
        return { kind: 'chunk', id, offset, bytes: own.bytes.slice(offset, offset + CHUNK_LENGTH) };
      }
      return nowMs - deploy.heardMs < UPLOAD_TIMEOUT_MS ? undefined : { kind: 'end', id, failure: INTERRUPTED };
    }
    const isActive = hash === core.releases.active?.hash;
    const result =
      isNew || (isActive && deploy.length === 0) ? { failure: undefined } : this.#resultOf(deploy, position);
    if (result === undefined) {
      return undefined;
    }
    return result.failure || deploy.dryRun || isActive ? { kind: 'end', id, ...result } : { kind: 'prepare', id, hash };
  }

  /** Returns undefined while a copy is at work. */
  #resultOf({ id, onCopy }: Deploy, position: number): Trial['result'] {
    const { thread } = this.#p;
    if (this.#trial?.id !== id) {
      this.close();
      const trial: Trial = { id };
      this.#trial = trial;
      if (onCopy && thread !== undefined) {
        unguarded(() => {
          if (thread.hasRoomForCopy) {
            trial.copy = thread.openCopy();
            trial.procedure = this.#tryOnCopy(trial, trial.copy, position);
          } else {
            trial.result = { failure: deployFailure('the leader has no memory for a copy of the state; give it more') };
          }
        });
      }
    }
    if (this.#trial.copy === undefined) {
      this.#trial.result ??= { failure: this.#tryHere() };
    }
    return this.#trial.result;
  }

  *#tryOnCopy(trial: Trial, copy: Copy, position: number): Procedure {
    try {
      const reply = yield* request(copy, TRY_RELEASE, position, { ms: MAX_MIGRATION_MS, nowNs: () => this.#nowNs });
      trial.result = { failure: reply === undefined ? tooSlow(MAX_MIGRATION_MS) : reply.answer };
    } catch (error) {
      // If the member's module has changed on disk, only the member itself still has the old code, and runs the trial.
      if (!AeronError.hasCode(error, 'COPY_DIFFERS')) {
        trial.result = { failure: deployFailure(`the copy that tried it has exited: ${messageOf(error)}`) };
      }
    }
    copy.close();
    trial.copy = undefined;
  }

  #tryHere(): DeployFailure | undefined {
    const { code, core } = this.#p.upgrade;
    let failure: DeployFailure | undefined = tooSlow(IN_THREAD_MS);
    code.source?.runWithin(IN_THREAD_MS, () => {
      failure = code.try(core);
    });
    return failure;
  }
}

function tooSlow(limitMs: number): DeployFailure {
  return deployFailure(
    `the migration takes more than ${limitMs / 1000} s, for which all calls would wait; let the handlers convert each entry when they use it`,
  );
}
