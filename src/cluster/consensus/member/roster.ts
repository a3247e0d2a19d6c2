import { type ErrorHandler, messageOf } from '../../../agrona/internal.ts';
import { ClusterEvent, Members } from '../../protocol/mod.ts';
import type { ConsensusModuleContext } from '../context.ts';
import { ClusterMember } from '../core/cluster-member.ts';
import { encodeIngressEndpoints } from '../core/cluster-members.ts';
import { MAX_MEMBERS } from '../core/member-list.ts';
import type { Membership } from '../core/membership.ts';

/** The members that this one is connected to: those that the core knows, and until it runs, those of the options and notes. */
export class Roster {
  /** The members that count for a quorum. */
  voters: readonly ClusterMember[];
  /** See `Membership`. */
  peers: readonly ClusterMember[];
  logReceivers: readonly ClusterMember[] = [];
  /** The member that this leader has invited, and does not listen to yet. */
  invited: ClusterMember | undefined = undefined;
  /** The ingress endpoints of the voters and of the leader, in the format for clients. */
  ingressEndpoints: string;

  readonly #context: ConsensusModuleContext;
  readonly #report: ErrorHandler;
  readonly #listeners: (() => void)[] = [];
  /** The peers of the options and the note. */
  readonly #given: readonly ClusterMember[];
  /** Those that have introduced themselves last. Any sender can, so their number is limited. */
  #met: readonly ClusterMember[] = [];
  #noted: string | undefined;
  #version = 0;

  constructor(context: ConsensusModuleContext, report: ErrorHandler) {
    this.#context = context;
    this.#report = report;
    this.#noted = context.directory.read('members');

    this.voters =
      Members.read(context.directory)?.all.map(({ id, endpoints }) => new ClusterMember(id, endpoints)) ??
      context.members;
    this.#given = this.#othersOf([...context.members, ...this.voters]);
    this.peers = this.#given;
    this.ingressEndpoints = encodeIngressEndpoints(this.voters);
  }

  /** Whether the members have changed, as far as is known. */
  get hasChanged(): boolean {
    return this.#noted !== undefined;
  }

  /** Whether this member is the only voter. */
  get isAlone(): boolean {
    return this.voters.length === 1 && this.voters[0]!.id === this.#context.thisMember.id;
  }

  find(memberId: number): ClusterMember | undefined {
    return this.peers.find(({ id }) => id === memberId);
  }

  /** Calls a listener now, and after each change. */
  watch(listener: () => void): void {
    this.#listeners.push(listener);
    listener();
  }

  /** Connects to a member that has introduced itself before the core runs. */
  meet(member: ClusterMember): void {
    if (this.find(member.id)?.endpoints.consensus !== member.endpoints.consensus) {
      this.#met = [...this.#met, member].slice(-MAX_MEMBERS);
      this.peers = this.#othersOf([...this.#given, ...this.#met]);
      this.#tell();
    }
  }

  /** Takes over what the core knows, if that has changed. */
  follow(membership: Membership, leaderMemberId: number): void {
    if (membership.version === this.#version) {
      return;
    }
    const { latest, logReceivers, newcomer, peers, version, voters } = membership;
    this.#version = version;
    this.voters = voters;
    this.peers = peers;
    this.logReceivers = logReceivers;
    this.invited = newcomer?.isAdmitted === false ? newcomer.member : undefined;

    const leader = membership.find(leaderMemberId);
    this.ingressEndpoints = encodeIngressEndpoints([...new Set(leader === undefined ? voters : [...voters, leader])]);
    this.#tell();
    try {
      if (!membership.isUncertain) {
        this.note(latest?.members);
      }
    } catch (cause) {
      this.#report(new ClusterEvent(`the list of members could not be noted: ${messageOf(cause)}`, { cause }));
    }
  }

  /** Writes a list of members to the cluster directory. @throws PlatformError */
  note(members: string | undefined): void {
    if (members !== this.#noted) {
      this.#context.directory.replace('members', members);
      this.#noted = members;
    }
  }

  /** Leaves out this member. Of two members with the same id, the later one counts. */
  #othersOf(members: readonly ClusterMember[]): ClusterMember[] {
    const byId = new Map(members.map((member) => [member.id, member]));
    byId.delete(this.#context.thisMember.id);
    return [...byId.values()];
  }

  #tell(): void {
    for (const listener of this.#listeners) {
      listener();
    }
  }
}
