import { AeronError, AeronEvent } from '../../../agrona/internal.ts';
import { ClusterRole, OVERRIDE_VARIABLE } from '../../../cluster/service/mod.ts';
import { unguarded } from '../../../platform/guard/mod.ts';
import type { Digest } from '../machine/digest.ts';
import type { LogEntry } from '../machine/handler-context.ts';
import type { HostParts } from '../parts.ts';
import { Evidence, originOf } from './evidence.ts';
import {
  type Claim,
  contradicts,
  type DisputedClaim,
  fatal,
  isAnswered,
  type Verifier,
  type Window,
} from './verifier.ts';

/** The value that allows other results than those with this hash. */
export function overrideOf(position: number, hash: number): string {
  return `${position}-${(hash >>> 0).toString(16)}`;
}

export interface MemberVerifierOptions {
  /** The position of the snapshot from which the member has started; 0 without one. */
  readonly startPosition: number;
  readonly override: string | undefined;
  /** Returns the names of the handlers that have run in the current entry. */
  readonly handlers: () => string;
  /** Called when an override is in effect. Only a snapshot leaves the old results behind. */
  readonly onAccepted: () => void;
}

/**
 * Keeps a member from serving another past than clients were told:
 *
 *     an entry that it has applied before   differs from its journal          ─▶ it terminates, or objects if the entry is in dispute
 *     any entry                             differs from the leader's digest  ─▶ it objects: it keeps the log, but neither answers nor snapshots
 *
 * The second rule covers logs that were restored or copied, and records that a power failure has lost.
 */
export class MemberVerifier implements Verifier {
  objection: AeronError | undefined;
  /** The first claim that this member contradicts, or on which no majority agrees with it. It survives a restart. */
  disputed: DisputedClaim | undefined;
  readonly #p: HostParts;
  readonly #options: MemberVerifierOptions;
  readonly #evidence: Evidence;
  #isOverridden = false;
  /** Whether the digests in the log may be those of the code before an override. */
  #ignoresLeaders = false;
  /** The last verified position, if later entries had no record. */
  #gapFrom: number | undefined;
  #verifiedAt: number;
  /** Whether the replay differs from the journal, which remains the evidence for the next start. */
  #keepsJournal = false;

  constructor(parts: HostParts, options: MemberVerifierOptions) {
    this.#p = parts;
    this.#options = options;
    this.#verifiedAt = options.startPosition;
    this.#evidence = new Evidence(parts.cluster);
    const { disputedAfter, acceptedAt = 0, dispute } = this.#evidence.note;
    // A member takes no snapshot in a dispute, so a later one was copied from another member.
    this.disputed = dispute !== undefined && options.startPosition <= dispute.openedAt ? dispute : undefined;
    if (disputedAfter !== undefined) {
      unguarded(() => this.#evidence.journal.truncate(disputedAfter + 1));
      this.#evidence.update({ disputedAfter: undefined, origins: this.#originsUpTo(disputedAfter) });
    }
    if (acceptedAt > options.startPosition) {
      this.#ignoresLeaders = true;
      options.onAccepted();
    }
  }

  /** Whether an operator has replaced acknowledged results since the last snapshot. */
  get hasAccepted(): boolean {
    return this.#ignoresLeaders;
  }

  openDispute(claim: Claim): void {
    if (claim.leader.position < (this.disputed?.leader.position ?? Infinity)) {
      this.disputed = { ...claim, openedAt: this.#p.cluster.logPosition };
      this.#evidence.update({ dispute: this.disputed });
    }
  }

  closeDispute(): void {
    this.disputed = undefined;
    this.#evidence.update({ dispute: undefined });
  }

  onOrigin(entry: LogEntry, state: unknown): void {
    const origin = originOf(entry, state);
    const changed = this.#evidence.changedField(origin);
    if (changed !== undefined) {
      const what = `state() or a migration gives ${changed[0]} another value before log position ${entry.position}`;
      this.#refuseUnlessAccepted(what, entry.position, changed[1]);
    }
    if (!this.#keepsJournal) {
      this.#evidence.addOrigin(origin, changed !== undefined);
    }
  }

  afterEntry({ position, nowMs }: LogEntry, hash: number): void {
    if (this.#keepsJournal) {
      return;
    }
    const { journal } = this.#evidence;
    const recorded = journal.read(position, nowMs);
    if (recorded === hash) {
      this.#verifiedAt = position;
      this.#gapFrom = undefined;
    } else if (recorded === 'gap') {
      this.#gapFrom = this.#verifiedAt;
    } else {
      if (recorded !== 'end') {
        const where =
          this.#gapFrom === undefined
            ? `the entry at log position ${position} (${this.#options.handlers()}, ${new Date(nowMs).toISOString()})`
            : `a call between log positions ${this.#gapFrom} and ${position}`;
        this.#refuseUnlessAccepted(`${where} has other results or changes`, position, recorded);
      }
      if (!this.#keepsJournal) {
        journal.write(position, nowMs, hash);
      }
    }
  }

  onLeaderDigest(window: Window, leader: Digest): void {
    const hasAnswered = isAnswered({ window, leader });
    if (!hasAnswered || this.objection !== undefined || this.#ignoresLeaders || !contradicts(window, leader)) {
      return;
    }
    const what = `a call between log positions ${window.from} and ${leader.position}, which member ${leader.memberId} answered, has other results or changes`;
    const { isShared } = this.#p.members;
    this.objection = this.#judge(what, leader.position, leader.hash, isShared);
    if (this.objection !== undefined) {
      if (isShared) {
        this.openDispute({ window, leader });
      }
      this.#evidence.update({ disputedAfter: window.from });
      this.checkRole();
      this.#p.report(this.objection);
    }
  }

  /** @throws AgentTerminationError if the only member contradicts its log: there is nobody to wait for */
  checkRole(): void {
    if (this.objection !== undefined && !this.#p.members.isShared && this.#p.cluster.role === ClusterRole.LEADER) {
      throw fatal(this.objection);
    }
  }

  onSnapshot(): void {
    this.#ignoresLeaders = false;
    this.#isOverridden = false;
  }

  close(): void {
    this.#evidence.journal.close();
  }

  #originsUpTo(position: number) {
    return this.#evidence.note.origins?.filter((origin) => origin.position <= position) ?? [];
  }

  #refuseUnlessAccepted(what: string, position: number, expected: number): void {
    const isDisputed = position > (this.disputed?.window.from ?? Infinity);
    const refusal = this.#judge(what, position, expected, isDisputed);
    if (refusal !== undefined) {
      this.objection = refusal;
      if (!isDisputed) {
        throw fatal(refusal);
      }
      this.#keepsJournal = true;
      this.#p.report(refusal);
    }
  }

  /** Returns the refusal, or undefined if the override names this difference. So a forgotten override accepts no later one. */
  #judge(what: string, position: number, expected: number, isDisputed: boolean): AeronError | undefined {
    if (this.#isOverridden) {
      return undefined;
    }
    const { cluster, program, report } = this.#p;
    const own = overrideOf(position, expected);
    const claimed = isDisputed ? this.disputed?.leader : undefined;
    const common = claimed && overrideOf(claimed.position, claimed.hash);
    const override =
      this.#options.override ?? unguarded(() => cluster.aeron.context.platform.environment.get(OVERRIDE_VARIABLE));
    const subject = `service '${program.name}' of member ${cluster.memberId}`;
    const token = override?.split(/[\s,]+/).find((each) => each === own || each === common);
    if (token === undefined && isDisputed) {
      // What to do depends on the other members, so `Dispute` gives the advice.
      return new AeronError('ANSWERS_CHANGED', `${subject} refuses to serve: ${what} than when clients were answered`);
    }
    if (token === undefined) {
      return new AeronError(
        'ANSWERS_CHANGED',
        `${subject} refuses to serve: ${what} than when clients were answered. A handler, helper, library, data file, skipped call or ` +
          'the version of Node.js has changed, or a handler is not deterministic. If none of that applies, an entry may be damaged. Start the previous ' +
          'code; to change it, stop the whole cluster gracefully first (aeron cluster-tool <members> shutdown), ' +
          'or give the service a new version. If the other members already ' +
          'serve with this code, run `aeron repair` for this one. Or, to replace acknowledged ' +
          `results with those of this code, start once with ${OVERRIDE_VARIABLE}=${own}`,
      );
    }
    this.#evidence.update({ acceptedAt: position });
    this.#isOverridden = true;
    this.#ignoresLeaders = true;
    this.#options.onAccepted();
    report(
      new AeronEvent(
        'ANSWERS_CHANGED',
        `${subject} rewrites its past, as the override ${token} allows: ${what} than before`,
      ),
    );
    return undefined;
  }
}
