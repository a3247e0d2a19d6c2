import { AeronError, type ErrorHandler, NULL_VALUE, printable, SECOND_NS } from '../../../agrona/internal.ts';
import { PlatformError } from '../../../platform/mod.ts';
import {
  addSkippedCalls,
  findFork,
  type IdentityRecord,
  identityMismatch,
  MAX_SENT_MARKS,
  type NodeStateFile,
  type TermMark,
} from '../../files/mod.ts';
import { ClusterEvent } from '../../protocol/mod.ts';
import type { ConsensusModuleContext } from '../context.ts';
import { compareLog } from '../core/cluster-member.ts';
import { NO_ORIGIN } from '../core/member-list.ts';
import { areForeign, lacksTimelineOf, type MemberStamp } from '../core/member-stamp.ts';
import {
  type CanvassPosition,
  type ConsensusMessage,
  type Hello,
  type LogPurged,
  type NewLeadershipTerm,
  senderOf,
} from '../core/messages.ts';
import { quorumThreshold } from '../core/quorum.ts';
import type { Standing } from '../core/read-quorum.ts';
import { VotingRight } from '../core/voting-right.ts';
import type { Roster } from '../member/roster.ts';
import { hasEarlierSbeRules, type IdSource, MemberIdentity } from './member-identity.ts';

/** A member that cannot vote and finds no leader says so after the first of these times, and repeats it after the second. */
const FIRST_REPORT_NS = 5 * SECOND_NS;
const REPORT_INTERVAL_NS = 60 * SECOND_NS;
/** Keeps an announcement within one message of the shortest term. A copy from the leader has all skipped calls. */
const MAX_ANNOUNCED_SKIPS = 200;

/** The part of `MemberBase` that admission depends on. */
interface Member {
  readonly context: Pick<
    ConsensusModuleContext,
    'clusterDir' | 'directory' | 'leaderHeartbeatTimeoutNs' | 'members' | 'thisMember'
  > & { readonly platform: { readonly random: IdSource } };
  readonly report: ErrorHandler;
  readonly roster: Pick<Roster, 'find' | 'hasChanged' | 'invited' | 'peers' | 'voters'>;
  readonly view: Standing & { readonly nowNs: number };
  readonly marks?: { readonly list: readonly TermMark[] };
}

/** The part of `Resources` that admission depends on. */
interface Storage {
  readonly counters: { readonly commitPosition: { getPlain(): number } };
  readonly nodeState: Pick<NodeStateFile, 'candidateTermId' | 'commitPosition' | 'setCommitPosition'>;
  readonly recordingLog: {
    readonly entries: readonly unknown[];
    findLastTerm(): { readonly leadershipTermId: number } | undefined;
  };
}

/**
 * Stands between the consensus channel and the core, which assumes that all members share one history and never forget
 * anything. It compares stamps, and withholds the messages for which that does not hold:
 *
 *     the sender has another cluster id, timeline or log, or is a replaced host        all messages
 *     one of the two has lost storage, or has never accepted the other's timeline      ballots; it may follow a leader
 *     this member has lost storage, and the others have not confirmed the leader       that leader's announcements
 *
 * To the core, that is message loss. Methods throw `PlatformError` when the member's directory cannot be written.
 */
export class Admission {
  readonly identity: MemberIdentity;
  readonly right: VotingRight;
  readonly #base: Member;
  readonly #resources: Storage;
  /** The latest stamp of each member that is not refused. */
  readonly #stamps = new Map<number, MemberStamp>();
  readonly #unstamped = new Set<number>();
  /** The last refusal that was reported for each member. */
  readonly #refusals = new Map<number, string>();
  #isCoreRunning = false;
  /** The end of the log at the start. */
  #appendPosition: number = 0;
  #skippedCalls: string | undefined;
  #reportNs: number | undefined;

  constructor(base: Member, resources: Storage) {
    const { directory, platform } = base.context;
    this.#base = base;
    this.#resources = resources;
    this.identity = new MemberIdentity(directory, platform.random);
    this.right = new VotingRight(base, this.#stamps);
    this.right.isCopying = directory.has('joining');
  }

  /** The stamp of this member, as it is sent. */
  get text(): string {
    return JSON.stringify(this.stamp);
  }

  /** The stamp with which this member announces its term. */
  get leaderText(): string {
    return JSON.stringify({ ...this.stamp, skippedCalls: this.#skippedCalls } satisfies MemberStamp);
  }

  get stamp(): MemberStamp {
    const { context, roster, view } = this.#base;
    const { nodeState, recordingLog } = this.#resources;
    const newestTermId = Math.max(
      nodeState.candidateTermId(),
      recordingLog.findLastTerm()?.leadershipTermId ?? NULL_VALUE,
    );
    const standing = {
      memberId: view.memberId,
      endpoint: context.thisMember.endpoints.consensus,
      isEmpty: this.#isEmpty,
      isNonVoter: this.right.obstacle !== undefined,
      leaderId: view.isLeader ? view.memberId : view.isInElection ? NULL_VALUE : view.leaderMemberId,
      termId: view.isInElection ? newestTermId : view.leadershipTermId,
      voters: roster.voters.map(({ id }) => id),
      unstamped: [...this.#unstamped],
      marks: this.#base.marks?.list.slice(-MAX_SENT_MARKS),
      ...(hasEarlierSbeRules(this.identity.record) && { changesSbeRules: true as const }),
    };
    return Object.assign(standing, this.identity.record);
  }

  /** The latest stamp of another member, unless that is refused. */
  stampOf(memberId: number): MemberStamp | undefined {
    return this.#stamps.get(memberId);
  }

  /** Whether another member counts this one among the voters. */
  isListedBy(memberId: number): boolean {
    return this.#stamps.get(memberId)?.voters.includes(this.#base.view.memberId) === true;
  }

  /** The leader that another member has named last; -1 or undefined for none. */
  leaderOf(memberId: number): number | undefined {
    return this.#stamps.get(memberId)?.leaderId;
  }

  /** Returns an error if another member has committed other entries than this one. */
  forkFrom(memberId: number, stamp: MemberStamp | undefined = this.#stamps.get(memberId)): AeronError | undefined {
    const position = findFork(this.#base.marks?.list ?? [], stamp?.marks ?? []);
    return position === undefined
      ? undefined
      : new AeronError(
          'IDENTITY_MISMATCH',
          `this member and member ${memberId} have committed different logs, at position ${position} or before, and ignore each ` +
            'other. A disk was rolled back, or has lost power without fsync. Keep the data of both, because each may have the only ' +
            'copy of calls that were answered, and see "A member cannot follow" in docs/operate/troubleshooting.md',
        );
  }

  /** Called before this member talks to the others. */
  onFilesOpened(): void {
    const { nodeState, recordingLog } = this.#resources;
    if (recordingLog.findLastTerm() === undefined) {
      nodeState.setCommitPosition(0);
    }
    if (this.#isEmpty) {
      this.identity.forget();
      this.right.isNew = true;
    }
    const { context, view } = this.#base;
    const owner = context.directory.read('member-id');
    this.right.isClone = !this.#isEmpty && owner !== undefined && owner !== `${view.memberId}`;
    if (!this.right.isClone && owner !== `${view.memberId}`) {
      this.#claimDirectory();
    }
  }

  onFirstElection(appendPosition: number): void {
    this.#isCoreRunning = true;
    this.#appendPosition = appendPosition;
    this.right.isShortened = appendPosition < this.#resources.nodeState.commitPosition();
  }

  onBallotWon(): void {
    const skipped = this.#base.context.directory.read('skipped-calls');
    this.#skippedCalls = skipped?.split(/\s+/).slice(0, MAX_ANNOUNCED_SKIPS).join(' ');
    this.identity.propose(this.#resources.nodeState.candidateTermId(), [...this.#stamps.values()]);
  }

  /** Called on a leader whose log a quorum has joined. Only then do the ids become final, so a quorum keeps them with a log. */
  onQuorumJoined(): void {
    const { roster, view } = this.#base;
    const { voters } = roster;
    const own = voters.some(({ id }) => id === view.memberId) ? 1 : 0;
    const others = voters.flatMap(({ id }) => this.#stamps.get(id) ?? []);
    this.identity.decide(others, quorumThreshold(voters.length) - own);
  }

  /** Called before this member takes the log of a leader, so that a restart in between does not give it a vote. */
  beginCopy(): void {
    if (!this.right.isCopying) {
      this.#base.context.directory.replace('joining', '');
      this.right.isCopying = true;
    }
  }

  /** Called when this member has the log of a leader, up to `logPosition`. */
  onCaughtUp(logPosition: number): void {
    const { identity, right } = this;
    const { memberId } = this.#base.view;
    for (const stamp of this.#stamps.values()) {
      this.#learnTimeline(stamp);
    }
    if (right.hasLostStorage && logPosition > 0) {
      const known = [identity.record, ...this.#stamps.values()].map(({ generations }) => generations?.[memberId] ?? 0);
      identity.raiseGeneration(memberId, Math.max(...known) + 1);
    }
    if (right.isShortened) {
      this.#resources.nodeState.setCommitPosition(logPosition);
    }
    if (right.isClone) {
      this.#claimDirectory();
    }
    if (right.hasLostStorage || right.isShortened) {
      this.#base.context.directory.replace('joining', undefined);
      right.onCaughtUp();
    }
  }

  /** @throws AeronError IDENTITY_MISMATCH if a copy from a member would replace another history */
  checkSource(memberId: number, source: IdentityRecord | undefined): void {
    if (source !== undefined && this.#isForeign(source, false)) {
      throw this.#mismatch(memberId, source);
    }
  }

  /** Called with each stamp of a peer, before the message that carries it. */
  hear(stamp: MemberStamp): void {
    const { identity, right } = this;
    const { roster, view } = this.#base;
    const { memberId, generations } = stamp;
    if (this.#isFormerHost(stamp)) {
      const text = `member ${memberId} at ${printable(stamp.endpoint)} was replaced by the one at ${roster.find(memberId)?.endpoints.consensus}`;
      this.#refuse(memberId, new ClusterEvent(`${text}, and is ignored: stop it, and keep it from starting again`));
      return;
    }
    this.#unstamped.delete(memberId);
    const refusal = this.#isForeign(stamp, stamp.isEmpty)
      ? this.#mismatch(memberId, stamp)
      : this.forkFrom(memberId, stamp);
    if (refusal !== undefined) {
      this.#stamps.delete(memberId);
      this.#refuse(memberId, refusal);
      return;
    }
    this.#stamps.set(memberId, stamp);
    this.#learnTimeline(stamp);
    if (stamp.timeline !== undefined && stamp.timeline === identity.record.timeline) {
      this.#compareSbeRules(stamp);
      for (const { id } of roster.peers) {
        identity.raiseGeneration(id, generations?.[id] ?? 0);
      }
      right.isSuperseded ||= (generations?.[view.memberId] ?? 0) > identity.generationOf(view.memberId);
    }
    if (!view.isInElection && view.isLeader && identity.record.proposal !== undefined) {
      // In a rolling upgrade, the quorum comes together during a term.
      this.onQuorumJoined();
    }
  }

  /**
   * Returns the message for the core; undefined if it is withheld.
   * @param stamp the latest stamp on the stream of the message
   */
  admit(message: ConsensusMessage, stamp: MemberStamp | undefined): ConsensusMessage | undefined {
    const isRefused = stamp !== undefined && this.isRefused(stamp);
    switch (message.type) {
      case 'hello':
        return this.#admitHello(message, stamp);
      case 'canvassPosition':
      case 'requestVote':
      case 'vote': {
        if (isRefused) {
          // The election need not wait for a member with foreign data. A leader must not offer it the log.
          const isAbsent =
            message.type === 'canvassPosition' && !this.#base.view.isLeader && !this.#isFormerHost(stamp);
          return isAbsent ? { ...message, isNonVoter: true } : undefined;
        }
        const senderId = senderOf(message)!;
        if (stamp === undefined) {
          this.#stamps.delete(senderId);
          this.#unstamped.add(senderId);
        }
        if (message.type !== 'vote') {
          this.right.onLogReport(senderId, message);
        }
        if (message.type === 'canvassPosition' && this.right.isClone && this.#isCoreRunning) {
          this.#compareWithClone(message);
        }
        if (this.right.mayBallotWith(stamp, this.identity.record, this.#isEmpty)) {
          return message.type === 'vote' && stamp === undefined ? { ...message, isUnstamped: true } : message;
        }
        return message.type === 'canvassPosition' ? { ...message, isNonVoter: true } : undefined;
      }
      case 'newLeadershipTerm':
      case 'logPurged':
        if (isRefused || !this.#acceptLeader(message, stamp)) {
          return undefined;
        }
        if (stamp === undefined) {
          return { ...message, isUnstamped: true };
        }
        return this.right.mayBallotWith(stamp, this.identity.record, this.#isEmpty)
          ? message
          : { ...message, isNonVoter: true };
      case 'appendPosition':
        if (stamp === undefined && !this.#stamps.has(message.followerMemberId)) {
          this.#unstamped.add(message.followerMemberId);
        }
        return isRefused ? undefined : message;
      case 'commitPosition':
        return isRefused || (stamp !== undefined && lacksTimelineOf(stamp, this.identity.record)) ? undefined : message;
      default:
        return isRefused ? undefined : message;
    }
  }

  /** A stamp that `hear` has not kept belongs to a refused sender. */
  isRefused(stamp: MemberStamp | undefined): boolean {
    return stamp !== undefined && this.#stamps.get(stamp.memberId) !== stamp;
  }

  /** Says what a member without a vote waits for. */
  poll(nowNs: number): void {
    const { report, view } = this.#base;
    if (!view.isInElection) {
      this.#reportNs = undefined;
      if (this.right.hasLostStorage) {
        this.onCaughtUp(this.#resources.counters.commitPosition.getPlain());
      }
      return;
    }
    this.#reportNs ??= nowNs + FIRST_REPORT_NS;
    const obstacle = nowNs < this.#reportNs ? undefined : (this.right.obstacle ?? this.#missedTimeline);
    if (obstacle !== undefined) {
      this.#reportNs = nowNs + REPORT_INTERVAL_NS;
      report(
        new ClusterEvent(
          `this member ${obstacle}. It does not vote until it has caught up, and waits for a leader that the other members ` +
            'elect without it: start them. If a majority has lost its data, stop all members and run `aeron recover`',
        ),
      );
    }
  }

  get #isEmpty(): boolean {
    return this.#resources.recordingLog.entries.length === 0;
  }

  get #missedTimeline(): string | undefined {
    const ahead = [...this.#stamps.values()].find((stamp) => lacksTimelineOf(this.identity.record, stamp));
    return ahead && `has not yet followed timeline ${ahead.timeline} of member ${ahead.memberId}`;
  }

  /** On a full disk, that is left to the next start. */
  #claimDirectory(): void {
    try {
      this.#base.context.directory.replace('member-id', `${this.#base.view.memberId}`);
    } catch (error) {
      if (!(error instanceof PlatformError && error.isDiskFull)) {
        throw error;
      }
    }
  }

  #compareWithClone({ followerMemberId, leadershipTermId, logLeadershipTermId, logPosition }: CanvassPosition): void {
    const ownTermId = this.#resources.recordingLog.findLastTerm()?.leadershipTermId ?? NULL_VALUE;
    // An empty member may have lost what the copy lacks.
    const isAhead =
      logPosition === 0 ||
      leadershipTermId > this.stamp.termId ||
      compareLog(logLeadershipTermId, logPosition, ownTermId, this.#appendPosition) > 0;
    if (this.right.isLevelAfter(followerMemberId, isAhead)) {
      this.onCaughtUp(this.#appendPosition);
    }
  }

  #learnTimeline(stamp: MemberStamp): void {
    const { view } = this.#base;
    const hasSameLeader =
      !view.isInElection && stamp.leaderId === view.leaderMemberId && stamp.termId === view.leadershipTermId;
    if (stamp.timeline !== undefined && (hasSameLeader || !lacksTimelineOf(this.identity.record, stamp))) {
      this.identity.adopt(stamp);
    }
  }

  /** Returns whether this member may take the log of a leader. If so, stores what it has to know before that. */
  #acceptLeader({ logPosition }: NewLeadershipTerm | LogPurged, stamp: MemberStamp | undefined): boolean {
    const { identity, right } = this;
    const verdict = right.judgeLeader(stamp, logPosition, identity.record);
    if (verdict === 'ignore') {
      return false;
    }
    if (verdict === 'copy') {
      this.beginCopy();
    } else if (verdict === 'found' && this.#isCoreRunning) {
      right.isNew = false;
    }
    if (stamp?.skippedCalls !== undefined && (this.#isEmpty || right.hasLostStorage)) {
      addSkippedCalls(this.#base.context.directory, stamp.skippedCalls);
    }
    if (stamp !== undefined && this.#isEmpty) {
      identity.adopt(stamp);
    }
    if (stamp !== undefined && this.#isCoreRunning) {
      identity.accept(stamp, this.#resources.nodeState.candidateTermId());
    }
    return true;
  }

  /** The sender may be unknown, so that its stamp was not heard. */
  #admitHello(hello: Hello, stamp: MemberStamp | undefined): Hello | undefined {
    if (stamp === undefined || !this.#isForeign(stamp, stamp.isEmpty)) {
      return hello;
    }
    // An attempt to add a member with foreign data ends with a refusal, not with silence.
    const isAboutAdding = hello.kind === 'INVITATION' || hello.memberId === this.#base.roster.invited?.id;
    return isAboutAdding ? { ...hello, origin: NO_ORIGIN } : undefined;
  }

  #isForeign(other: IdentityRecord, isOtherEmpty: boolean): boolean {
    const own = this.identity.record;
    const isBlank = (this.#isEmpty && own.timeline === undefined) || (isOtherEmpty && other.timeline === undefined);
    return !isBlank && areForeign(own, other);
  }

  /** Members may spell an address differently, so a host counts as replaced only once the listed one has spoken. */
  #isFormerHost({ endpoint, memberId }: MemberStamp): boolean {
    const { roster } = this.#base;
    const listed = roster.find(memberId)?.endpoints.consensus;
    return roster.hasChanged && endpoint !== listed && this.#stamps.get(memberId)?.endpoint === listed;
  }

  #mismatch(memberId: number, other: IdentityRecord): Error {
    return identityMismatch(
      [`this member (${this.#base.context.clusterDir})`, this.identity.record],
      [`member ${memberId}`, other],
      'they ignore each other. Stop the one with the wrong data, and start it with the right directory, or run ' +
        '`aeron repair`, so that it copies from the leader',
    );
  }

  #compareSbeRules(stamp: MemberStamp): void {
    this.identity.learnSbeRules(stamp);
    const own = this.identity.record.sbe?.rules;
    if (stamp.sbe !== undefined && stamp.sbe.rules !== own) {
      const text =
        `member ${stamp.memberId} has SBE rules ${stamp.sbe.rules}, and this one has ${own}, because they were upgraded from ` +
        'different versions of aeron-ts. If the service uses `encode` or `dispatch`, their states can differ. Stop the members ' +
        'whose rules are in the minority, and run `aeron repair` for each';
      this.#refuse(stamp.memberId, new ClusterEvent(text));
    }
  }

  #refuse(memberId: number, error: Error): void {
    if (this.#refusals.get(memberId) !== error.message) {
      this.#refusals.set(memberId, error.message);
      this.#base.report(error);
    }
  }
}
