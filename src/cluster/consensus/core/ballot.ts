import { MILLISECOND_NS, NULL_VALUE, SECOND_NS } from '../../../agrona/internal.ts';
import { ElectionState } from '../../protocol/mod.ts';
import { Abstention } from './abstention.ts';
import { type ClusterMember, compareLog } from './cluster-member.ts';
import { type ElectionRecord, enter, fail, type Transition } from './election-record.ts';
import type { CanvassPosition, LogPurged, NewLeadershipTerm, RequestVote, Vote } from './messages.ts';
import {
  becomeCandidate,
  hasVeto,
  isFirstChoice,
  isQuorum,
  isQuorumCandidate,
  isQuorumLeader,
  isUnanimousCandidate,
  isUnanimousLeader,
} from './quorum.ts';
import { StandingOrder } from './standing-order.ts';

/** The range of nomination delays stops doubling at this, or at four election timeouts if those are longer. */
const MAX_NOMINATION_RANGE_NS = 4 * SECOND_NS;
/**
 * The number of times that a member asks for votes against a leader of an earlier term that may ignore them.
 */
const MOST_CHALLENGES = 4;
/** After this many lost ballots, the members may disagree about their `StandingOrder`, so the delays get a random part as long. */
const BALLOTS_IN_ORDER = 3;
/** The first lost ballot that is reported. After it, each one whose number is a power of two is. */
const FIRST_REPORTED_BALLOT = 4;
/** How long an unhealthy member waits for a fitter one to win, in multiples of `healthUnitNs`. */
const MAX_DEFERENCE = 3;

/** The first half of an election: the members compare their logs, one becomes a candidate, and the others vote. */
export class Ballot {
  readonly abstention: Abstention;
  readonly #record: ElectionRecord;
  readonly #order: StandingOrder;
  /** Whether the canvass lasts longer: at the start of a node, the other nodes may still be starting. */
  #isExtendedCanvass: boolean;
  #nominationDeadlineNs = 0;
  /** The number of ballots that this member has lost in this election. */
  #lostBallots = 0;
  #challenges = 0;
  #isLossReported: boolean = false;
  /** The last vote of this member for a candidate. */
  #vote: Vote | undefined;
  /** The member that the last leader has named as its successor, until that has asked for votes; -1 for none. */
  #successorId = NULL_VALUE;

  constructor(record: ElectionRecord) {
    this.#record = record;
    this.abstention = new Abstention(record);
    this.#order = new StandingOrder(record);
    this.#isExtendedCanvass = record.isNodeStartup;
  }

  onTick(): Transition | undefined {
    switch (this.#record.state) {
      case ElectionState.CANVASS:
        return this.#canvass();
      case ElectionState.NOMINATE:
        return this.#nominate();
      case ElectionState.CANDIDATE_BALLOT:
        return this.#candidateBallot();
      case ElectionState.FOLLOWER_BALLOT:
        this.#repeatVote();
    }
    return undefined;
  }

  /** Ends the first canvass. Later ones are not extended. */
  onCanvassEnd(): void {
    this.#isExtendedCanvass = false;
  }

  /** Called when there is a candidate or a leader. The wish of the last leader no longer counts. */
  forgetSuccessor(): void {
    this.#successorId = NULL_VALUE;
  }

  /** Makes a member the first choice, because the last leader hands the leadership to it. */
  prefer(successorId: number): void {
    this.#successorId = successorId;
    this.#nominationDeadlineNs = this.#record.core.nowNs + this.#nominationDelayNs();
  }

  get #isSuccessor(): boolean {
    return this.#successorId === this.#record.core.thisMember.id;
  }

  /** Whether this member is unhealthy, lagging or starved, and a fitter one can win, or may be able to once all that are running have canvassed. */
  get #defersToFitter(): boolean {
    const { config, health, members } = this.#record.core;
    const fitter = members.filter((other) => health.isPreferable(other) && !other.isNonVoter);
    return (
      fitter.length > 0 &&
      config.appointedLeaderId === NULL_VALUE &&
      !this.#record.isStateOlderThan(MAX_DEFERENCE * health.reports.unitNs) &&
      (fitter.some((other) => isQuorumCandidate(members, other)) ||
        members.some(({ id, isHeard }) => !isHeard && health.reports.of(id) !== undefined))
    );
  }

  /** Whether another member can win, or may be able to once the rest have noticed the election. */
  get #couldOtherWin(): boolean {
    const { config, members, thisMember } = this.#record.core;
    return (
      config.appointedLeaderId === NULL_VALUE &&
      members.some(
        (other) => other !== thisMember && (!(other.isHeard || other.isNonVoter) || isQuorumCandidate(members, other)),
      )
    );
  }

  get #mayLead(): boolean {
    const { commitPosition, membership } = this.#record.core;
    return membership.mayLead(commitPosition) && !this.#lacksAnnounced(this.#record.appendPosition);
  }

  /**
   * Whether a log ends before what a leader has announced as committed. It could only win with the help of a member that has lost
   * entries. Once all members are there, waiting is useless: the best log has all that is left.
   */
  #lacksAnnounced(logPosition: number): boolean {
    const { commit, members } = this.#record.core;
    return logPosition < commit.announcedPosition && !members.every((member) => member.isHeard || member.isNonVoter);
  }

  #reportLostCommit(): void {
    const { commit, config, members } = this.#record.core;
    if (
      !this.#isLossReported &&
      this.#record.isStateOlderThan(config.startupCanvassTimeoutNs) &&
      isQuorum(members, ({ isHeard }) => isHeard) &&
      members.every(({ logPosition }) => this.#lacksAnnounced(logPosition))
    ) {
      this.#isLossReported = true;
      this.#record.core.report(
        `the log was committed up to position ${commit.announcedPosition}, and none of the running members has that much. One of ` +
          'them has lost data, so this member waits for the others: start them. If they are lost, restart this member to ' +
          'continue without those entries',
      );
    }
  }

  /** Called when this member has won the ballot, or is the only member. */
  win(reason: string): Transition {
    const record = this.#record;
    const { appendPosition, core } = record;
    record.beginTenure({ leader: core.thisMember, termId: core.candidateTermId, termBaseLogPosition: appendPosition });
    record.electedLogTermId = record.logTermId;
    record.noteWinner(core.candidateTermId);
    return enter(ElectionState.LEADER_LOG_REPLICATION, reason);
  }

  /** Called when another member that is in an election reports the end of its log, unless this one has won. */
  onCanvassPosition(member: ClusterMember, message: CanvassPosition): Transition | undefined {
    const { core, state } = this.#record;
    member.isNonVoter = message.isNonVoter === true;
    if (member.isNonVoter) {
      member.updateLogPosition(NULL_VALUE, NULL_VALUE);
      return undefined;
    }
    if ((state === ElectionState.CANVASS || state === ElectionState.NOMINATE) && !member.isHeard) {
      // The member may have begun its election after this one sent its position, and may have missed it.
      core.send(member, this.#canvassPosition());
    }
    member.updateLogPosition(message.logLeadershipTermId, message.logPosition);
    this.#order.onLog(member.id, message.logLeadershipTermId, message.logPosition);
    core.noteCanvassedTerm(message.leadershipTermId);
    const hasLost = state === ElectionState.FOLLOWER_BALLOT && member.id === this.#vote?.candidateMemberId;
    return hasLost ? enter(ElectionState.CANVASS, 'the candidate has lost') : undefined;
  }

  /**
   * Whether this member follows a leader of a term before its last vote after all, because no challenge may ever end that term.
   * With an appointed leader, no other member can have won. One of Java's ignores candidates while it is about to lead, and
   * waits for a quorum forever: following it is as unsafe as in a cluster of Java members.
   *
   * Other leaders step down as soon as they hear this member, however many messages are lost before that.
   */
  givesInTo({ isUnstamped }: NewLeadershipTerm | LogPurged): boolean {
    return (isUnstamped === true && this.#challenges >= MOST_CHALLENGES) || this.#isOtherAppointed;
  }

  /** Begins a newer term, which all members can join, because this member must not follow the current leader. */
  challenge(): Transition {
    this.#challenges++;
    this.#nominationDeadlineNs = this.#record.core.nowNs + this.#nominationDelayNs();
    return enter(ElectionState.NOMINATE, 'the leader is of an earlier term than the last vote');
  }

  /** Whether another member is the appointed leader, so that this one never becomes a candidate. */
  get #isOtherAppointed(): boolean {
    const { config, thisMember } = this.#record.core;
    return config.appointedLeaderId !== NULL_VALUE && config.appointedLeaderId !== thisMember.id;
  }

  /** Called when a candidate of a newer term asks for the vote of this member, which has no tenure. */
  onRequestVote(request: RequestVote): Transition | undefined {
    const record = this.#record;
    const { core } = record;
    const isOwnLogLonger =
      compareLog(record.logTermId, record.appendPosition, request.logLeadershipTermId, request.logPosition) > 0;
    if (isOwnLogLonger && (this.abstention.isActive || !this.#mayLead || this.#defersToFitter)) {
      // A vote against a candidate is a veto. This member has failed to lead, and its veto would leave the cluster
      // without any leader. Without its answer, the candidate needs the votes of a quorum of other members, and one of
      // them has all committed entries.
      return undefined;
    }
    const commitPosition = Math.max(core.commitPosition, core.recoveredCommitPosition);
    if (!isOwnLogLonger && request.logPosition < commitPosition) {
      // Only a lost or rolled-back disk leads here. This member cannot win against the later term, so it casts no veto.
      core.report(
        `member ${request.candidateMemberId} gets no vote: its log ends at position ${request.logPosition} of a later term, and ` +
          `lacks what is committed here, up to ${commitPosition}`,
      );
      return undefined;
    }
    if (!isOwnLogLonger && this.#lacksAnnounced(request.logPosition)) {
      return undefined;
    }
    // The term is on the disk before the vote is sent: after a restart, this member must not vote in that term again.
    // Entries that only this member has may be committed, so it does not vote for a leader that lacks them.
    core.proposeCandidateTermId(request.candidateTermId, record.logPosition);
    this.placeVote(request, !isOwnLogLonger);
    if (isOwnLogLonger) {
      // This member can no longer lead or follow the term of its last ballot.
      return record.state === ElectionState.NOMINATE ? undefined : enter(ElectionState.CANVASS);
    }
    record.noteProgress();
    return enter(ElectionState.FOLLOWER_BALLOT);
  }

  placeVote(request: RequestVote, vote: boolean): void {
    const { appendPosition, core, logTermId } = this.#record;
    const candidate = core.member(request.candidateMemberId);
    if (candidate === undefined) {
      return;
    }
    const message: Vote = {
      type: 'vote',
      candidateTermId: request.candidateTermId,
      logLeadershipTermId: logTermId,
      logPosition: appendPosition,
      candidateMemberId: request.candidateMemberId,
      followerMemberId: core.thisMember.id,
      vote,
    };
    if (vote) {
      core.invariants.onVote(request.candidateTermId);
      this.#vote = message;
    }
    core.send(candidate, message);
  }

  /** The sync before a vote may block this member for so long that its connection to the candidate has to be made again. */
  #repeatVote(): void {
    const record = this.#record;
    const { config, nowNs } = record.core;
    const candidate = this.#vote && record.core.member(this.#vote.candidateMemberId);
    const intervalNs = config.electionStatusIntervalNs;
    if (candidate !== undefined && record.isStateOlderThan(intervalNs) && record.isUpdateDue(intervalNs)) {
      record.timeOfLastUpdateNs = nowNs;
      record.core.send(candidate, this.#vote!);
    }
  }

  onVote(message: Vote): void {
    const { core, state } = this.#record;
    const voter = core.member(message.followerMemberId);
    const isForThisBallot =
      state === ElectionState.CANDIDATE_BALLOT && message.candidateMemberId === core.thisMember.id;
    if (isForThisBallot && voter !== undefined) {
      voter.candidateTermId = message.candidateTermId;
      voter.vote = message.vote;
      this.#record.hasUnstampedVoter ||= message.isUnstamped === true;
      voter.updateLogPosition(message.logLeadershipTermId, message.logPosition);
    }
  }

  #canvass(): Transition | undefined {
    const { core, gracefulClosedLeaderId, timeOfLastStateChangeNs } = this.#record;
    const { config, nowNs, members, thisMember } = core;
    if (this.#isSuccessor && this.#mayLead) {
      // It has the whole log of the last leader, so there is nothing to compare.
      this.#nominationDeadlineNs = nowNs;
      return enter(ElectionState.NOMINATE, 'the leader hands over to this member');
    }
    this.#canvassOnInterval();
    this.#reportLostCommit();
    if (core.membership.isUncertain && this.#record.isStateOlderThan(2 * config.leaderHeartbeatTimeoutNs)) {
      return fail('there is no leader, and this member cannot lead before it has read its log');
    }
    const yieldsTurn = this.abstention.isWaiting() && this.#couldOtherWin;
    if (yieldsTurn || this.#isOtherAppointed || !this.#mayLead || this.#defersToFitter) {
      return undefined;
    }
    // Not all members have answered in time, so a quorum must suffice. As long as the messages of other members show
    // that there is a leader, this member does not become a candidate, because that would only disturb the leader.
    const isLate = this.#isExtendedCanvass
      ? nowNs - timeOfLastStateChangeNs >= config.startupCanvassTimeoutNs
      : nowNs - core.timeOfLastLeaderUpdateNs >= config.leaderHeartbeatTimeoutNs;
    if (
      isUnanimousCandidate(members, thisMember, gracefulClosedLeaderId) ||
      (isLate && isQuorumCandidate(members, thisMember))
    ) {
      this.#nominationDeadlineNs = nowNs + this.#nominationDelayNs();
      return enter(ElectionState.NOMINATE);
    }
    return undefined;
  }

  /**
   * Returns the delay before this member becomes a candidate. Delays differ, so that candidates do not split the votes.
   * The first choice does not wait, and the others leave it enough time to get their votes. In upstream, all members
   * wait for a random time of up to half of the election timeout.
   *
   * There is no first choice after a lost ballot, because members that are not connected to each other have different
   * ones. Each lost ballot doubles the range of the delays: on a busy machine, a request may take longer than the
   * shortest delay, and the candidates would split the votes again and again. There is no first choice after a long
   * canvass either: this member may have been cut off, and may only now read messages that the others sent before they
   * found a leader.
   */
  #nominationDelayNs(): number {
    const { appendPosition, core, logTermId, patience } = this.#record;
    const { config, members, thisMember } = core;
    const { forSyncsNs } = patience;
    const shortestNs = config.electionTimeoutNs / 4 + (this.#successorId === NULL_VALUE ? 0 : forSyncsNs);
    const backoffNs = Math.min(
      (config.electionTimeoutNs / 4) * 2 ** this.#lostBallots,
      Math.max(MAX_NOMINATION_RANGE_NS, 4 * config.electionTimeoutNs),
    );
    const rangeNs = backoffNs + (this.#lostBallots < BALLOTS_IN_ORDER ? 0 : members.length * forSyncsNs);
    const hasJustBegun = this.#isExtendedCanvass || !this.#record.isStateOlderThan(shortestNs + forSyncsNs);
    const isFirst =
      this.#successorId === NULL_VALUE
        ? isFirstChoice(members, thisMember, logTermId, appendPosition)
        : this.#isSuccessor;
    return hasJustBegun && this.#lostBallots === 0 && isFirst ? 0 : Math.floor(shortestNs + config.random() * rangeNs);
  }

  #canvassOnInterval(): void {
    const record = this.#record;
    const { core } = record;
    if (record.isUpdateDue(core.config.electionStatusIntervalNs)) {
      record.timeOfLastUpdateNs = core.nowNs;
      core.sendToOthers(this.#canvassPosition());
    }
  }

  #canvassPosition(): CanvassPosition {
    const { appendPosition, core, logTermId } = this.#record;
    return {
      type: 'canvassPosition',
      logLeadershipTermId: logTermId,
      logPosition: appendPosition,
      leadershipTermId: core.candidateTermId,
      followerMemberId: core.thisMember.id,
    };
  }

  #nominate(): Transition | undefined {
    const record = this.#record;
    const { core } = record;
    if (core.nowNs < this.#nominationDeadlineNs + (this.#isSuccessor ? 0 : this.#order.delayNs)) {
      this.#canvassOnInterval();
      return undefined;
    }
    core.proposeCandidateTermId(Math.max(core.candidateTermId, core.canvassedTermId) + 1, record.logPosition);
    becomeCandidate([core.thisMember, ...core.membership.peers], core.candidateTermId, core.thisMember.id);
    return enter(ElectionState.CANDIDATE_BALLOT);
  }

  #candidateBallot(): Transition | undefined {
    const record = this.#record;
    const { core } = record;
    const { candidateTermId } = core;
    // A member that may not lead asks for votes only to bring the others into a newer term: see `challenge`.
    if (this.#mayLead && isUnanimousLeader(core.members, candidateTermId)) {
      return this.win('unanimous leader');
    }
    const isOver = record.isStateOlderThan(core.config.electionTimeoutNs);
    if (this.#mayLead && isOver && isQuorumLeader(core.members, candidateTermId)) {
      return this.win('quorum leader');
    }
    if (hasVeto(core.members, candidateTermId)) {
      return this.#lose();
    }
    this.#requestVotes();
    return undefined;
  }

  #requestVotes(): void {
    const { appendPosition, core, logTermId } = this.#record;
    for (const member of core.membership.peers) {
      if (!member.isBallotSent) {
        member.isBallotSent = true;
        core.send(member, {
          type: 'requestVote',
          logLeadershipTermId: logTermId,
          logPosition: appendPosition,
          candidateTermId: core.candidateTermId,
          candidateMemberId: core.thisMember.id,
        });
      }
    }
  }

  /** Called when a ballot has had no winner in time. */
  onTimeout(): Transition {
    const { patience, state } = this.#record;
    const transition = state === ElectionState.CANDIDATE_BALLOT ? this.#lose() : enter(ElectionState.CANVASS);
    patience.onExpiry('electionTimeoutNs');
    return transition;
  }

  #lose(): Transition {
    const { core, timeOfLastStateChangeNs } = this.#record;
    const count = ++this.#lostBallots;
    if (count >= FIRST_REPORTED_BALLOT && Number.isInteger(Math.log2(count))) {
      const idsOf = (vote: boolean | undefined) =>
        core.members.filter((each) => each.vote === vote).map(({ id }) => id);
      const waitedMs = Math.round((core.nowNs - timeOfLastStateChangeNs) / MILLISECOND_NS);
      const why =
        idsOf(false).length === 0
          ? `no answer came from member ${idsOf(undefined).join(' or ')} within ${waitedMs} ms: check the network, and the ` +
            'time that a sync takes on each disk'
          : `member ${idsOf(false)[0]} refused, because it has a longer log or has voted for another candidate`;
      core.report(`this member has lost ${count} ballots in a row. In the last one, ${why}`);
    }
    return enter(ElectionState.CANVASS);
  }
}
