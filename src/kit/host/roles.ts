import { type Cluster, ClusterRole } from '../../cluster/service/mod.ts';

/**
 * Why a process applies the log:
 *
 *     member         votes, and answers clients and decides switches when it leads
 *     standby        follows a running cluster
 *     tool           replays a directory, and compares the results itself
 *     copy           runs slow queries, snapshots and trials on the files of its member
 *     viewer         shows history; it writes no file, and keeps its code at a switch to code that it lacks
 *     restore check  checks a backup against the digests in its log
 */
type RoleName = 'member' | 'standby' | 'tool' | NonNullable<RoleOptions['role']>;

export interface RoleOptions {
  /** The other roles share the public `serviceModuleOf`, so only their container tells them apart. */
  readonly role?: 'copy' | 'viewer' | 'restore check';
  /** Whether a member or standby compares its replay with the results that clients were told. */
  readonly verifies?: boolean;
}

export class Role {
  readonly verifies: boolean;
  /** Whether this member was given the list of members, without which it cannot agree with them on new code. */
  readonly proposesCode: boolean;
  readonly #declared: RoleOptions['role'];
  readonly #cluster: Cluster;

  constructor(cluster: Cluster, { role, verifies = false }: RoleOptions, hasMemberList: boolean) {
    this.verifies = verifies && role === undefined;
    this.proposesCode = hasMemberList;
    this.#declared = role;
    this.#cluster = cluster;
  }

  /** A member learns its id when it joins the log, and counts as a standby until then. */
  get name(): RoleName {
    const { memberId, role } = this.#cluster;
    return this.#declared ?? (memberId >= 0 ? 'member' : role === ClusterRole.LEADER ? 'tool' : 'standby');
  }

  get isMember(): boolean {
    return this.name === 'member';
  }
}
