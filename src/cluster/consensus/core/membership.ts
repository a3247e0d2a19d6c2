import { NULL_VALUE } from '../../../agrona/internal.ts';
import { ClusterMember, compareLog, type MemberEndpoints } from './cluster-member.ts';
import { encodeMemberEndpoints, parseClusterMembers } from './cluster-members.ts';
import { type MemberList, NO_ORIGIN } from './member-list.ts';

/** The maximum number of members that this one knows, including former ones. */
const MAX_KNOWN = 256;

/** A member that does not vote here, but exchanges messages with this one for a while. */
interface Contact {
  /** The time of the last reason to know it. */
  readonly sinceNs: number;
  /** Whether it was a voter, and gets the log until it knows that it was removed. */
  readonly isLeaving: boolean;
}

type Place = Pick<MemberList, 'leadershipTermId' | 'logPosition'>;

/**
 * Who the members are. The voters are those of the latest list in the log of this member; without one, those of its options.
 *
 * A member that was away may have to vote for, and to follow, members that its log does not have yet. So it also has contacts,
 * which count for no quorum here.
 */
export class Membership {
  /** Changes whenever one of the fields does. */
  version = 0;
  voters: readonly ClusterMember[];
  /** All others with which this member exchanges messages. */
  peers: readonly ClusterMember[] = [];
  /** The members to which this one sends the log when it leads. */
  logReceivers: readonly ClusterMember[] = [];
  /** The member that this leader is about to add. It is a peer only when it is admitted. */
  newcomer: { readonly member: ClusterMember; readonly isAdmitted: boolean } | undefined = undefined;
  /** Whether the log may have a list that this member could not read. */
  isUncertain = false;
  /** The endpoints of this member as the others have them: from the list, if it is listed. */
  ownEndpoints: string;
  readonly #thisMember: ClusterMember;
  readonly #configured: readonly ClusterMember[];
  /** The endpoints of the options. An introduction may replace those of the members themselves. */
  readonly #configuredEndpoints: readonly MemberEndpoints[];
  /** Lists up to this term are those of the cluster from which the data was restored, and do not count. */
  readonly #restoredTermId: number;
  #hasVoidList = false;
  readonly #lists: MemberList[] = [];
  readonly #known: Map<number, ClusterMember>;
  #present = new Map<number, ClusterMember>();
  /** The list from which the endpoints of a member were taken. An id may be used again, for another machine. */
  readonly #sources = new Map<number, Place>();
  readonly #contacts = new Map<number, Contact>();
  #wasVoterBefore = false;

  constructor(configured: readonly ClusterMember[], thisMember: ClusterMember, restoredTermId: number) {
    this.voters = configured;
    this.#configured = configured;
    this.#configuredEndpoints = configured.map(({ endpoints }) => endpoints);
    this.#thisMember = thisMember;
    this.ownEndpoints = encodeMemberEndpoints(thisMember.endpoints);
    this.#restoredTermId = restoredTermId;
    this.#known = new Map(configured.map((member) => [member.id, member]));
    this.#update();
  }

  /** The lists of the log, oldest first. */
  get lists(): readonly MemberList[] {
    return this.#lists;
  }

  get latest(): MemberList | undefined {
    return this.#lists.at(-1); // V8 would look for the index -1 of an empty list as a property, in each duty cycle.
  }

  get origin(): number {
    return this.latest?.origin ?? NO_ORIGIN;
  }

  /** Whether the latest list of the log is void. Members that copy the log would not know that, so it has to be replaced. */
  get needsList(): boolean {
    return this.#hasVoidList && this.#lists.length === 0;
  }

  /** Whether this member is the only voter. */
  get isAlone(): boolean {
    return this.voters.length === 1 && this.voters[0] === this.#thisMember && !this.isUncertain;
  }

  /** All members that this one has known since its start. */
  get known(): Iterable<ClusterMember> {
    return this.#known.values();
  }

  /** This member or one of its peers. */
  find(id: number): ClusterMember | undefined {
    return this.#present.get(id);
  }

  /** A member that may follow this leader: a voter, or the admitted newcomer. */
  findFollower(id: number): ClusterMember | undefined {
    const member = this.find(id);
    return member !== undefined && (this.voters.includes(member) || member === this.newcomer?.member)
      ? member
      : undefined;
  }

  isCommitted(commitPosition: number): boolean {
    return (this.latest?.logPosition ?? 0) <= commitPosition;
  }

  /**
   * Whether this member may be elected. One that is removed may until that is committed, without its own vote: it may be the
   * only one that has the entry, and would then refuse its vote to all others (section 4.2.2 of Raft's dissertation).
   */
  mayLead(commitPosition: number): boolean {
    const isVoter = this.voters.includes(this.#thisMember);
    return !this.isUncertain && (isVoter || (this.#wasVoterBefore && !this.isCommitted(commitPosition)));
  }

  /** Called when the log has a list. A list may be reported again. */
  add(list: MemberList, nowNs: number): void {
    if (list.leadershipTermId <= this.#restoredTermId) {
      this.#hasVoidList = true;
    } else if (list.logPosition > (this.latest?.logPosition ?? NULL_VALUE)) {
      this.#lists.push(list);
      this.#onListChange(nowNs);
    }
  }

  /** Called when the log ends at a position. The lists after it no longer count. */
  truncate(logPosition: number, nowNs: number): void {
    const index = this.#lists.findIndex((list) => list.logPosition > logPosition);
    if (index >= 0) {
      this.#lists.length = index;
      this.#onListChange(nowNs);
    }
  }

  /** Called when this member has the log of a leader, whose list is better than anything that others have told it. */
  onElectionComplete(nowNs: number): void {
    this.isUncertain = false;
    if (this.#sources.size > 0) {
      this.#sources.clear();
      this.#onListChange(nowNs);
    }
  }

  /** Makes a member that has introduced itself a contact, and takes the endpoints from its list if that is newer. */
  meet(id: number, endpoints: MemberEndpoints, list: MemberList, nowNs: number): void {
    if (id === this.newcomer?.member.id || (!this.#known.has(id) && this.#known.size >= MAX_KNOWN)) {
      return;
    }
    const { version } = this;
    const isNew = !this.#present.has(id);
    if (isNew) {
      this.#locate(id, endpoints, undefined);
    }
    const isKnown = list.members === '' || list.members === this.latest?.members;
    for (const member of isKnown ? [] : parseClusterMembers(list.members)) {
      if (this.#known.has(member.id)) {
        this.#locate(member.id, member.endpoints, list);
      }
    }
    this.#contacts.set(id, { sinceNs: nowNs, isLeaving: this.#contacts.get(id)?.isLeaving === true });
    if (isNew || this.version !== version) {
      this.#update();
    }
  }

  /** Forgets the contacts that have been silent since a time, except the leader. */
  expire(sinceNs: number, leader: ClusterMember | undefined): void {
    for (const [id, contact] of this.#contacts) {
      if (contact.sinceNs < sinceNs && id !== leader?.id) {
        this.#contacts.delete(id);
        this.#update();
      }
    }
  }

  /** Begins to add a member, on a leader. Nothing that an earlier member with its id has said counts for it. */
  invite(id: number, endpoints: MemberEndpoints): ClusterMember {
    const member = new ClusterMember(id, endpoints);
    this.#known.set(id, member);
    this.#contacts.delete(id);
    this.newcomer = { member, isAdmitted: false };
    this.#update();
    return member;
  }

  /** Lets the newcomer follow this leader. */
  admit(): void {
    if (this.newcomer?.isAdmitted === false) {
      this.newcomer = { ...this.newcomer, isAdmitted: true };
      this.#update();
    }
  }

  /** Called when the newcomer is a voter, or will not be one. */
  dismiss(): void {
    if (this.newcomer !== undefined) {
      this.newcomer = undefined;
      this.#update();
    }
  }

  #onListChange(nowNs: number): void {
    const { latest } = this;
    const before = this.voters;
    if (latest === undefined) {
      this.#configured.forEach((member, index) => {
        member.endpoints = this.#configuredEndpoints[index]!;
      });
    }
    this.voters =
      latest === undefined
        ? this.#configured
        : parseClusterMembers(latest.members).map(({ id, endpoints }) => this.#locate(id, endpoints, latest));
    for (const { id } of before.filter((member) => !this.voters.includes(member))) {
      this.#contacts.set(id, { sinceNs: nowNs, isLeaving: true });
    }
    this.ownEndpoints = encodeMemberEndpoints(
      ((latest && memberIn(latest, this.#thisMember.id)) ?? this.#thisMember).endpoints,
    );
    const previous = this.#lists[this.#lists.length - 2];
    this.#wasVoterBefore = previous !== undefined && memberIn(previous, this.#thisMember.id) !== undefined;
    this.#update();
  }

  /** Returns the member with an id, and gives it these endpoints unless it has those of a newer list. */
  #locate(id: number, endpoints: MemberEndpoints, source: Place | undefined): ClusterMember {
    const member = this.#known.get(id) ?? new ClusterMember(id, endpoints);
    this.#known.set(id, member);
    const last = this.#sources.get(id);
    const isOlder =
      source !== undefined &&
      last !== undefined &&
      compareLog(source.leadershipTermId, source.logPosition, last.leadershipTermId, last.logPosition) < 0;
    if (isOlder || member === this.#thisMember) {
      return member;
    }
    if (source !== undefined) {
      this.#sources.set(id, source);
    }
    if (
      member !== this.newcomer?.member &&
      encodeMemberEndpoints(endpoints) !== encodeMemberEndpoints(member.endpoints)
    ) {
      member.endpoints = endpoints;
      this.version++;
    }
    return member;
  }

  #update(): void {
    const followers = this.newcomer?.isAdmitted === true ? [...this.voters, this.newcomer.member] : this.voters;
    const contacts = [...this.#contacts.keys()].map((id) => this.#known.get(id)!);
    const leaving = contacts.filter(({ id }) => this.#contacts.get(id)!.isLeaving);
    const others = (members: readonly ClusterMember[]) =>
      [...new Set(members)].filter((each) => each !== this.#thisMember);
    this.peers = others([...followers, ...contacts]);
    this.logReceivers = others([...followers, ...leaving]);
    this.#present = new Map([this.#thisMember, ...this.peers].map((member) => [member.id, member]));
    this.version++;
  }
}

/** The member with an id as a list has it; undefined when it is not listed. */
export function memberIn({ members }: Pick<MemberList, 'members'>, id: number): ClusterMember | undefined {
  return members === '' ? undefined : parseClusterMembers(members).find((member) => member.id === id);
}
