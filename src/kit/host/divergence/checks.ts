import { AgentTerminationError, messageOf } from '../../../agrona/internal.ts';
import { hashOf, NEWEST_FORMAT } from '../../encoding/mod.ts';
import { CHECK_TIMER_ID, setTimer } from '../cluster-timers.ts';
import type { Question } from '../machine/answers.ts';
import type { CallObserver } from '../machine/call-observer.ts';
import type { Digest } from '../machine/digest.ts';
import type { LogEntry } from '../machine/handler-context.ts';
import type { ServiceCore } from '../machine/service-core.ts';
import type { HostParts } from '../parts.ts';
import { backupVerifier } from './backup-verifier.ts';
import { CopyVerifier } from './copy-verifier.ts';
import { Dispute } from './dispute.ts';
import { MemberVerifier } from './member-verifier.ts';
import { MemberWatch, offerDigest } from './member-watch.ts';
import { StandbyVerifier } from './standby-verifier.ts';
import { copyDiffers, type Verifier, type Window } from './verifier.ts';

/** The delay between a change and the comparison of the members, in milliseconds. */
const CHECK_DELAY_MS = 250;
const UNKNOWN_LEADER = -1;
const MAX_WINDOWS = 300;

export interface VerificationOptions {
  /** See `ServeOptions.acceptChangedReplay`. */
  readonly acceptChangedReplay?: string | undefined;
}

/** How far the leader's digests have confirmed the state of a standby. */
export interface Proof {
  readonly changedAt: number;
  readonly provenAt: number;
}

/** Takes the digests of a service, at log positions that are the same everywhere, and has them verified. */
export class Checks implements CallObserver {
  /** Undefined while there has never been another member. */
  watch: MemberWatch | undefined;
  /** The position of the last command, timer or switch since the start; 0 if there was none. */
  changedAt = 0;
  /** The position of the entry that has settled a migration at the start; 0 if there was none. */
  migratedAt: number = 0;
  readonly #p: HostParts;
  readonly #options: VerificationOptions;
  readonly #onAccepted: () => void;
  readonly #startPosition: number;
  #chosen: Verifier | undefined;
  #dispute: Dispute | undefined;
  /** Whether this member may have sent results of the current window. */
  #hasAnswered = false;
  #isSet = false;
  #takenAt: number;
  #firstChangeAt: number | undefined;
  /** The windows whose digest the leader has not published yet, by their end. */
  readonly #windows = new Map<number, Window>();
  /** The last snapshot that was taken or loaded. Before the first one, the hash is that of the initial state. */
  #snapshot = { snapshotPosition: -1, snapshotHash: 0 };
  /** Unknown in the term of the snapshot from which the service has started. */
  #leaderId = UNKNOWN_LEADER;
  /** The leaders during the calls of the current window. */
  #leaders: number[] = [];
  #firstHandler = '';
  #runs = 0;

  /** @param onAccepted called when an operator has accepted a changed replay */
  constructor(parts: HostParts, options: VerificationOptions, onAccepted: () => void) {
    this.#p = parts;
    this.#options = options;
    this.#onAccepted = onAccepted;
    this.#startPosition = parts.cluster.logPosition;
    this.#takenAt = this.#startPosition;
    this.#readMembers();
  }

  /** Whether the state may be wrong, so that no snapshot can be taken. */
  get isInDoubt(): boolean {
    return this.#chosen?.objection !== undefined || this.watch?.isInDoubt === true;
  }

  /** Whether this member must send no results or topic messages, because its state is in dispute. */
  get isSilenced(): boolean {
    return this.#dispute?.isSilenced === true || this.member?.objection !== undefined;
  }

  /**
   * Only a standby has to wait for proof, and only if its log has digests.
   * @throws AeronError ANSWERS_CHANGED, COPY_DIFFERS if the state is known to differ
   */
  get proof(): Proof {
    const verifier = this.#chosen;
    if (verifier?.objection !== undefined) {
      throw verifier.objection;
    }
    const waits = verifier instanceof StandbyVerifier && (verifier.provenAt > 0 || this.#publishes);
    return { changedAt: this.changedAt, provenAt: waits ? verifier.provenAt : Infinity };
  }

  /** Undefined unless this is a member that verifies its replay, and has applied an entry. */
  get member(): MemberVerifier | undefined {
    return this.#chosen instanceof MemberVerifier ? this.#chosen : undefined;
  }

  #readMembers(): void {
    const { cluster, members, program, report } = this.#p;
    members.read(cluster);
    if (members.isShared && this.watch === undefined) {
      this.watch = new MemberWatch(cluster, program, members, report);
      this.#dispute = new Dispute(this.#p, this.watch);
      this.#resumeDispute();
    }
  }

  #resumeDispute(): void {
    if (this.member !== undefined) {
      this.#dispute?.resume(this.member, this.#startPosition);
    }
  }

  onTerm(leaderId: number): void {
    this.#leaderId = leaderId;
    this.#readMembers();
    this.watch?.startTerm();
    this.#dispute?.judge();
  }

  poll(nowNs: number): number {
    if (this.#p.members.isDue(nowNs)) {
      this.#readMembers();
    }
    this.#dispute?.poll(nowNs);
    return this.watch?.doBackgroundWork(nowNs) ?? 0;
  }

  onSnapshot(snapshotPosition: number, hash?: number): void {
    this.member?.onSnapshot();
    if (this.watch !== undefined || this.#p.role.verifies) {
      this.#snapshot = { snapshotPosition, snapshotHash: hash ?? hashOf(this.#p.upgrade.core.state.raw, 0) >>> 0 };
    }
  }

  onBegin(title: string): void {
    if (this.#runs++ === 0) {
      this.#firstHandler = title;
    }
  }

  onCommand(): void {
    this.changedAt = this.#p.cluster.logPosition;
    this.#firstChangeAt ??= this.changedAt;
  }

  onOutcome(): void {
    this.onCommand();
  }

  onTimer(): void {
    this.onCommand();
  }

  /** Returns the core for an entry that runs handlers. @throws AgentTerminationError */
  beforeEntry(entry: LogEntry): ServiceCore {
    const { upgrade } = this.#p;
    const isInitial = upgrade.phase === 'new';
    const core = upgrade.serve();
    this.#runs = 0;
    if (upgrade.isOrigin) {
      upgrade.isOrigin = false;
      this.migratedAt = isInitial ? 0 : entry.position;
      try {
        this.#verifier.onOrigin?.(entry, core.state.raw);
      } catch (error) {
        throw this.#unverified(error);
      }
      if (isInitial && this.#p.role.verifies && this.#snapshot.snapshotPosition < 0) {
        this.#snapshot.snapshotHash = hashOf(core.state.raw, 0) >>> 0;
      }
    }
    return core;
  }

  /** @throws AgentTerminationError */
  afterEntry(entry: LogEntry): void {
    const { hash } = this.#p.upgrade.core.state;
    this.#verify(entry, hash);
    this.#hasAnswered ||= entry.isLeader && !this.isSilenced;
    if (this.changedAt === entry.position && !this.#leaders.includes(this.#leaderId)) {
      this.#leaders.push(this.#leaderId);
    }
    if (!this.#isSet && (hash !== 0 || this.changedAt > this.#takenAt) && this.#publishes) {
      this.schedule(entry.nowMs);
    }
  }

  /**
   * Runs a query. The copy of a member first applies the earlier calls of its entry, which the journal does not cover yet.
   * @throws AeronError COPY_DIFFERS
   */
  ask(question: Question, entry: LogEntry): Uint8Array {
    const isCopy = this.#p.role.name === 'copy';
    const core = isCopy ? this.beforeEntry(entry) : this.#p.upgrade.core;
    const outcome = core.ask(question, entry);
    if (isCopy && core.state.hash !== question.stateHash) {
      throw copyDiffers(core.service.name, `it has another state than the member at query '${question.name}'`);
    }
    return outcome;
  }

  schedule(nowMs: number): void {
    this.#isSet = true;
    setTimer(this.#p.cluster, CHECK_TIMER_ID, nowMs + CHECK_DELAY_MS);
  }

  /** Ends a window. Services with nobody to compare with also reset the hash, because it is part of the snapshot. */
  take(entry: LogEntry, next = { nextVersion: 0, nextHash: 0 }, isAwaited = false, conversion?: number): Digest {
    const { cluster, upgrade } = this.#p;
    const { service, state } = upgrade.core;
    this.#verify(entry, state.hash);
    const own: Digest = {
      position: entry.position,
      token: 0,
      memberId: cluster.memberId,
      serviceVersion: service.version,
      hash: upgrade.isHashUnknown || upgrade.awaitsRelease ? 0 : state.hash >>> 0,
      ...this.#snapshot,
      newestFormat: NEWEST_FORMAT,
      ...next,
      ...(conversion !== undefined && { conversion }),
    };
    if (this.#windows.size === MAX_WINDOWS) {
      this.#windows.delete(this.#windows.keys().next().value!);
    }
    this.#windows.set(own.position, {
      from: this.#takenAt,
      firstChangeAt: this.#firstChangeAt,
      own,
      leaders: this.#leaders,
      isKnown: !upgrade.isHashUnknown,
    });
    // A silenced member can still lead. Its hash would then pass for results that clients have seen.
    const vouches = this.member?.objection === undefined && (!this.isSilenced || this.#hasAnswered);
    const published = vouches ? own : { ...own, hash: 0 };
    this.#hasAnswered = false;
    this.#takenAt = own.position;
    this.#firstChangeAt = undefined;
    this.#leaders = [];
    this.#isSet = false;
    state.hash = 0;
    upgrade.isHashUnknown = false;
    if (this.watch !== undefined) {
      this.watch.check(published, isAwaited);
    } else if (this.#publishes) {
      offerDigest(cluster, published);
    }
    return published;
  }

  /** Returns whether the digest is from another member, or from this one while it has others. */
  hear(digest: Digest, isFromService: boolean): boolean {
    const verifier = this.#verifier;
    const isOfMember = this.watch?.hear(digest, isFromService) === true;
    const window = isFromService ? this.#windows.get(digest.position) : undefined;
    if (window !== undefined) {
      this.#windows.delete(digest.position);
      const isSameTerm = this.#leaderId === UNKNOWN_LEADER;
      const claim = { window: isSameTerm ? { ...window, leaders: [digest.memberId] } : window, leader: digest };
      this.#dispute?.onClaim(claim);
      verifier.onLeaderDigest?.(claim.window, digest);
    }
    if (isOfMember) {
      this.#dispute?.onMemberDigest(digest);
    }
    if (isOfMember || isFromService) {
      this.#dispute?.judge();
    }
    return isOfMember;
  }

  /** Standbys offer digests too, because the snapshot of a consensus module counts the offers of its services. */
  get #publishes(): boolean {
    return (
      this.watch !== undefined ||
      (this.#verifier.onLeaderDigest !== undefined && this.#p.upgrade.core.rules.singleMemberDigests)
    );
  }

  /** Chosen at the first entry, because a service learns only then whether it is that of a member. */
  get #verifier(): Verifier {
    if (this.#chosen === undefined) {
      this.#chosen = this.#newVerifier();
      this.#resumeDispute();
    }
    return this.#chosen;
  }

  #newVerifier(): Verifier {
    const { program, role } = this.#p;
    if (role.name === 'restore check') {
      return backupVerifier(program.name);
    }
    if (role.name === 'copy') {
      return new CopyVerifier(this.#p);
    }
    if (!role.verifies || role.name === 'tool') {
      return {};
    }
    if (role.name === 'standby') {
      return new StandbyVerifier(this.#p);
    }
    const handlers = () =>
      this.#runs === 0 ? 'no handler' : `${this.#firstHandler}${this.#runs > 1 ? ` and ${this.#runs - 1} more` : ''}`;
    return new MemberVerifier(this.#p, {
      startPosition: this.#startPosition,
      override: this.#options.acceptChangedReplay,
      handlers,
      onAccepted: this.#onAccepted,
    });
  }

  #verify(entry: LogEntry, hash: number): void {
    try {
      this.#verifier.afterEntry?.(entry, hash);
    } catch (error) {
      throw this.#unverified(error);
    }
  }

  /** The container would log any other error, and continue with the next entry. */
  #unverified(cause: unknown): AgentTerminationError {
    return cause instanceof AgentTerminationError
      ? cause
      : new AgentTerminationError(
          `service '${this.#p.program.name}' cannot read or write its digests: ${messageOf(cause)}. Make ` +
            `${this.#p.cluster.context.clusterDir} readable and writable, with free space on its disk, and restart this member`,
          { cause },
        );
  }
}
