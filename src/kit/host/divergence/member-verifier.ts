import { AeronError, AeronEvent } from '../../../agrona/internal.ts';
import { ClusterRole } from '../../../cluster/service/mod.ts';
import { unguarded } from '../../../platform/guard/mod.ts';
import type { Digest } from '../machine/digest.ts';
import type { LogEntry } from '../machine/handler-context.ts';
import type { HostParts } from '../parts.ts';
import { Evidence, originOf } from './evidence.ts';
import { contradicts, fatal, type Verifier, type Window } from './verifier.ts';

const OVERRIDE_VARIABLE = 'AERON_ACCEPT_CHANGED_REPLAY';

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
 *     an entry that it has applied before   differs from its journal          ─▶ it terminates
 *     any entry                             differs from the leader's digest  ─▶ it keeps the log, but neither leads nor snapshots
 *
 * The second rule covers logs that were restored or copied, and records that a power failure has lost.
 */
export class MemberVerifier implements Verifier {
  objection: AeronError | undefined;
  readonly #p: HostParts;
  readonly #options: MemberVerifierOptions;
  readonly #evidence: Evidence;
  #isOverridden = false;
  /** Whether the digests in the log may be those of the code before an override. */
  #ignoresLeaders = false;
  /** The last verified position, if later entries had no record. */
  #gapFrom: number | undefined;
  #verifiedAt: number;

  constructor(parts: HostParts, options: MemberVerifierOptions) {
    this.#p = parts;
    this.#options = options;
    this.#verifiedAt = options.startPosition;
    this.#evidence = new Evidence(parts.cluster);
    const { disputedAfter, acceptedAt = 0 } = this.#evidence.note;
    if (disputedAfter !== undefined) {
      unguarded(() => this.#evidence.journal.truncate(disputedAfter + 1));
      this.#evidence.update({ disputedAfter: undefined, origins: this.#originsUpTo(disputedAfter) });
    }
    if (acceptedAt > options.startPosition) {
      this.#ignoresLeaders = true;
      options.onAccepted();
    }
  }

  onOrigin(entry: LogEntry, state: unknown): void {
    const origin = originOf(entry, state);
    const changed = this.#evidence.changedField(origin);
    if (changed !== undefined) {
      const what = `state() or a migration gives ${changed[0]} another value before log position ${entry.position}`;
      this.#refuseUnlessAccepted(what, entry.position, changed[1]);
    }
    this.#evidence.addOrigin(origin, changed !== undefined);
  }

  afterEntry({ position, nowMs }: LogEntry, hash: number): void {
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
      journal.write(position, nowMs, hash);
    }
  }

  onLeaderDigest(window: Window, leader: Digest): void {
    // A new leader also appends the digests that it took as a follower. No client has seen those results.
    const hasAnswered = window.leaders.includes(leader.memberId);
    if (!hasAnswered || this.objection !== undefined || this.#ignoresLeaders || !contradicts(window, leader)) {
      return;
    }
    const what = `a call between log positions ${window.from} and ${leader.position}, which member ${leader.memberId} answered, has other results or changes`;
    this.objection = this.#judge(what, leader.position, leader.hash);
    if (this.objection !== undefined) {
      this.#evidence.update({ disputedAfter: window.from });
      this.checkRole();
      this.#p.report(this.objection);
    }
  }

  /** @throws AgentTerminationError if this member leads although it contradicts an earlier leader */
  checkRole(): void {
    if (this.objection !== undefined && this.#p.cluster.role === ClusterRole.LEADER) {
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
    const refusal = this.#judge(what, position, expected);
    if (refusal !== undefined) {
      this.objection = refusal;
      throw fatal(refusal);
    }
  }

  /** Returns the refusal, or undefined if the override names this difference. So a forgotten override accepts no later one. */
  #judge(what: string, position: number, expected: number): AeronError | undefined {
    if (this.#isOverridden) {
      return undefined;
    }
    const { cluster, program, report } = this.#p;
    const token = `${position}-${(expected >>> 0).toString(16)}`;
    const override =
      this.#options.override ?? unguarded(() => cluster.aeron.context.platform.environment.get(OVERRIDE_VARIABLE));
    const subject = `service '${program.name}' of member ${cluster.memberId}`;
    if (!override?.split(/[\s,]+/).includes(token)) {
      return new AeronError(
        'ANSWERS_CHANGED',
        `${subject} refuses to serve: ${what} than when clients were answered. A handler, helper, library, data file, skipped call or ` +
          'the version of Node.js has changed, or a handler is not deterministic. The log and the snapshots are intact. Start the previous ' +
          'code; to change it, stop the whole cluster gracefully first (aeron cluster-tool <members> shutdown), ' +
          'or give the service a new version. If the other members already ' +
          'serve with this code, start this one with an empty directory. Or, to replace acknowledged ' +
          `results with those of this code, start once with ${OVERRIDE_VARIABLE}=${token}`,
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
