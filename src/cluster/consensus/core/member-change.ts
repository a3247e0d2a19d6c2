import { messageOf } from '../../../agrona/internal.ts';
import { ConsensusModuleState } from '../../protocol/mod.ts';
import type { ChangeEnded } from './actions.ts';
import type { ClusterMember, MemberEndpoints } from './cluster-member.ts';
import { encodeClusterMembers, encodeMemberEndpoints, parseMemberEndpoints } from './cluster-members.ts';
import type { CoreState } from './core-state.ts';
import type { AddMember, RemoveMember } from './events.ts';
import { IS_STATIC } from './hand-over.ts';
import type { Leadership } from './leadership.ts';
import { LONG_AGO_NS } from './long-ago.ts';
import type { MemberList } from './member-list.ts';
import { MAX_MEMBERS, NO_ORIGIN } from './member-list.ts';
import type { Hello } from './messages.ts';
import { quorumThreshold } from './quorum.ts';

/** A newcomer has to follow for this number of heartbeat intervals, in which the other members get to know it. */
const TRIAL_INTERVALS = 10;

/**
 * Adds or removes one member, on a leader: the single-server change of Raft's dissertation. Any quorum of the old members and
 * any quorum of the new ones have a member in common, so the new list can count at once. Two rules keep it to one step:
 *
 * - The last list is committed before the next one is appended.
 * - So is an entry of the leader's own term. Otherwise a list of an earlier leader, which this one lacks, could still win.
 *
 *     add       invite ─▶ it answers ─▶ it follows without a vote ─▶ it keeps up ─▶ append the list ─▶ committed
 *     remove    a quorum of the others follows ──────────────────────────────────▶ append the list ─▶ committed
 *
 * Before its first change, a cluster appends the list that it has, because new members cannot know that from their options.
 */
export class MemberChange {
  /** What the change waits for. */
  progress = '';
  readonly #state: CoreState;
  readonly #leadership: Leadership;
  #change: AddMember | RemoveMember | undefined = undefined;
  #beginNs = 0;
  #listAtBegin: MemberList | undefined = undefined;
  #timeOfInvitationNs = LONG_AGO_NS;
  #hasAnswered = false;
  /** The last time at which the newcomer did not follow. */
  #absentNs = 0;
  /** The newcomer keeps up if it gets, within an election timeout, what the log had at the beginning of that time. */
  #round = { logPosition: 0, endNs: LONG_AGO_NS };

  constructor(state: CoreState, leadership: Leadership) {
    this.#state = state;
    this.#leadership = leadership;
  }

  get isUnderWay(): boolean {
    return this.#change !== undefined;
  }

  /** Whether this leader may append a list. */
  get isSettled(): boolean {
    const { commitPosition, hasCommittedOwnTerm, membership } = this.#state;
    return hasCommittedOwnTerm && membership.isCommitted(commitPosition);
  }

  /** Returns why a change is not possible; undefined when it is. */
  refusal(change: AddMember | RemoveMember): string | undefined {
    const { config, members, moduleState } = this.#state;
    const fixed = members.find(({ isStatic }) => isStatic === true);
    if (fixed !== undefined) {
      return `member ${fixed.id} ${IS_STATIC}, and knows only the members of its options: update or replace it first`;
    }
    if (moduleState === ConsensusModuleState.SUSPENDED) {
      return 'the cluster is suspended: resume it first';
    }
    if (change.type === 'addMember') {
      return this.#refusalToAdd(change);
    }
    if (members.every(({ id }) => id === change.memberId)) {
      return `member ${change.memberId} is the only one: add another one first`;
    }
    return change.memberId === config.appointedLeaderId
      ? `member ${change.memberId} is the only one that may lead (appointedLeaderId)`
      : undefined;
  }

  #refusalToAdd({ memberId, endpoints: text }: AddMember): string | undefined {
    const { members } = this.#state;
    let endpoints: MemberEndpoints;
    try {
      endpoints = parseMemberEndpoints(text);
    } catch (error) {
      return messageOf(error);
    }
    if (memberId < 0 || text.includes('|')) {
      return `'${memberId},${text}' must be the id of one member, from 0, and its endpoints`;
    }
    const present = members.find(({ id }) => id === memberId);
    if (present !== undefined) {
      return encodeMemberEndpoints(present.endpoints) === encodeMemberEndpoints(endpoints)
        ? undefined
        : `there is a member ${memberId} at ${present.endpoints.ingress}: remove it first, or choose another id`;
    }
    const own = [endpoints.consensus, endpoints.archive];
    const other = members.find((member) => Object.values({ ...member.endpoints }).some((each) => own.includes(each!)));
    if (other !== undefined) {
      return `member ${other.id} at ${other.endpoints.ingress} uses some of these ports: choose another address`;
    }
    return members.length >= MAX_MEMBERS ? `a cluster has at most ${MAX_MEMBERS} members` : undefined;
  }

  /** Called on a leader, with a change for which there is no refusal. */
  begin(change: AddMember | RemoveMember): void {
    const { membership, nowNs } = this.#state;
    this.#change = change;
    this.#beginNs = nowNs;
    this.#listAtBegin = membership.latest;
    this.#absentNs = nowNs;
    this.#timeOfInvitationNs = LONG_AGO_NS;
    this.#hasAnswered = false;
    this.#round = { logPosition: 0, endNs: LONG_AGO_NS };
    if (change.type === 'addMember' && !this.#isListed(change.memberId)) {
      this.#leadership.stopCatchup(change.memberId);
      membership.invite(change.memberId, parseMemberEndpoints(change.endpoints));
    }
  }

  /** Ends the change, if there is one. A list that is in the log stays there. */
  end(status: ChangeEnded['status'], text: string): void {
    const change = this.#change;
    if (change !== undefined) {
      this.#change = undefined;
      this.progress = '';
      if (!this.#isListed(change.memberId)) {
        this.#leadership.stopCatchup(change.memberId);
      }
      this.#state.membership.dismiss();
      this.#state.endChange(status, text);
    }
  }

  /** Called with each introduction. That of the newcomer shows whose data it has. */
  onHello({ endpoints, kind, memberId, origin }: Hello): void {
    const { membership } = this.#state;
    const member = membership.newcomer?.member;
    if (memberId !== member?.id || kind === 'INVITATION') {
      return;
    }
    if (parseMemberEndpoints(endpoints).consensus !== member.endpoints.consensus) {
      // It may be an earlier member with this id.
      if (kind === 'JOINING') {
        this.end('REFUSED', `member ${memberId} was started with the endpoints ${endpoints}: add it with those`);
      }
    } else if (kind === 'JOINING' || (origin !== NO_ORIGIN && origin === membership.origin)) {
      this.#hasAnswered = true;
    } else {
      this.end(
        'REFUSED',
        `member ${memberId} has the data of another cluster, or was started as one of a new cluster: stop it, empty its ` +
          'directory, and start it with the option to join',
      );
    }
  }

  /** Called in every duty cycle of a leader. */
  onTick(): void {
    const change = this.#change;
    const { members, membership } = this.#state;
    if (change === undefined) {
      if (membership.needsList) {
        this.#append(members);
      }
      return;
    }
    const refusal = members.some(({ isStatic }) => isStatic === true) ? this.refusal(change) : undefined;
    if (refusal !== undefined) {
      this.end('REFUSED', refusal);
    } else if (this.#isListed(change.memberId) === (change.type === 'addMember')) {
      this.#awaitCommit(change);
    } else if (change.type === 'addMember') {
      this.#add(membership.newcomer!.member);
    } else {
      this.#remove(change.memberId);
    }
  }

  #awaitCommit({ memberId, type }: AddMember | RemoveMember): void {
    const { members, membership, thisMember } = this.#state;
    const listed = members.find(({ id }) => id === memberId);
    if (
      listed !== undefined &&
      listed !== thisMember &&
      membership.latest === this.#listAtBegin &&
      !this.#state.isLive(listed)
    ) {
      this.progress = `member ${memberId} is already listed, and has to be started and catch up`;
      return;
    }
    this.progress = 'a quorum has to record the new list of members';
    if (membership.latest !== undefined && membership.latest === this.#listAtBegin) {
      // Nothing is left to change. But only a commit shows that this member still leads, and that its list is the latest.
      this.#append(members);
    } else if (this.isSettled) {
      this.end('DONE', `member ${memberId} is ${type === 'addMember' ? 'added' : 'removed'}`);
    }
  }

  #add(member: ClusterMember): void {
    const state = this.#state;
    const { commitPosition, config, members, membership, nowNs } = state;
    if (!state.isLive(member) && nowNs - this.#timeOfInvitationNs >= config.leaderHeartbeatIntervalNs) {
      this.#timeOfInvitationNs = nowNs;
      state.sendHello(member, 'INVITATION');
    }
    if (!this.#hasAnswered) {
      this.progress = `member ${member.id} has to be started at ${member.endpoints.ingress}, with the option to join`;
    } else if (this.#hasFirstList(member.id)) {
      membership.admit();
      const logPosition = state.logPositionOf(member);
      this.progress =
        logPosition >= 0
          ? `member ${member.id} has to catch up: it has ${logPosition} of ${commitPosition} bytes of the log`
          : `member ${member.id} has to ask for the log`;
      if (this.#keepsUp(member)) {
        this.#append([...members, member].sort((a, b) => a.id - b.id));
      }
    }
  }

  #keepsUp(member: ClusterMember): boolean {
    const { commitPosition, config, nowNs } = this.#state;
    if (nowNs >= this.#round.endNs) {
      this.#round = { logPosition: commitPosition, endNs: nowNs + config.electionTimeoutNs };
    }
    if (!this.#state.isLive(member)) {
      this.#absentNs = nowNs;
    }
    const hasFollowed = nowNs - this.#absentNs >= TRIAL_INTERVALS * config.leaderHeartbeatIntervalNs;
    return hasFollowed && this.#state.logPositionOf(member) >= this.#round.logPosition;
  }

  #remove(memberId: number): void {
    const { config, members, nowNs, thisMember } = this.#state;
    const rest = members.filter(({ id }) => id !== memberId);
    const away = rest.filter((member) => member !== thisMember && !this.#state.isLive(member));
    if (rest.length - away.length < quorumThreshold(rest.length)) {
      this.progress = `member ${away.map(({ id }) => id).join(' or ')} has to follow the leader`;
      if (nowNs - this.#beginNs >= config.leaderHeartbeatTimeoutNs) {
        this.end(
          'REFUSED',
          `without member ${memberId}, the cluster would have no quorum: ${this.progress}, or be removed first`,
        );
      }
    } else if (this.#hasFirstList(memberId)) {
      this.progress = 'the leader has to commit its log, and must not be suspended';
      this.#append(rest);
    }
  }

  /** Appends the first list, when all members are known to understand it. Returns whether the log has a list for good. */
  #hasFirstList(changedId: number): boolean {
    const { members, membership, thisMember } = this.#state;
    if (membership.latest !== undefined) {
      this.progress = 'a quorum has to record the last list of members';
      return this.isSettled || membership.newcomer?.isAdmitted === true;
    }
    const unknown = members.find((each) => each !== thisMember && each.id !== changedId && each.isStatic === undefined);
    if (unknown === undefined) {
      this.#append(members);
    } else {
      this.progress = `member ${unknown.id} has to follow the leader, or be removed: it is not known whether it can follow a change`;
    }
    return false;
  }

  #append(members: readonly ClusterMember[]): void {
    const { actions, config, membership, moduleState } = this.#state;
    if (this.isSettled && moduleState === ConsensusModuleState.ACTIVE) {
      const origin = membership.origin || 1 + Math.floor(config.random() * (Number.MAX_SAFE_INTEGER - 1));
      actions.push({ type: 'appendMemberList', origin, members: encodeClusterMembers(members) });
    }
  }

  #isListed(memberId: number): boolean {
    return this.#state.members.some(({ id }) => id === memberId);
  }
}
