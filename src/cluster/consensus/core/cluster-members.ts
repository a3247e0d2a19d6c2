import { invalidMembers, Members, parseMemberEndpoints } from '../../protocol/mod.ts';
import { ClusterMember, type MemberEndpoints } from './cluster-member.ts';

export { parseMemberEndpoints };

/** Parses the option `clusterMembers` into members with election state. See `Members.parse`. */
export function parseClusterMembers(value: string): ClusterMember[] {
  return Members.parse(value).all.map(({ id, endpoints }) => new ClusterMember(id, endpoints));
}

/** Encodes the endpoints of a member like in `clusterMembers`, without the id. */
export function encodeMemberEndpoints(endpoints: MemberEndpoints): string {
  const { ingress, consensus, log, catchup, archive, archiveResponse, egressResponse } = endpoints;
  return [ingress, consensus, log, catchup, archive, archiveResponse, egressResponse]
    .filter((endpoint) => endpoint !== undefined)
    .join(',');
}

/** Encodes members in the format of `clusterMembers`. */
export function encodeClusterMembers(members: readonly ClusterMember[]): string {
  return members.map(({ id, endpoints }) => `${id},${encodeMemberEndpoints(endpoints)}`).join('|');
}

/** Encodes the ingress endpoints of all members, by which a client finds the leader: `0=host:port,1=host:port`. */
export function encodeIngressEndpoints(members: readonly ClusterMember[]): string {
  return members.map(({ id, endpoints }) => `${id}=${endpoints.ingress}`).join(',');
}

/**
 * Finds this member among all members.
 *
 * @param memberEndpoints the endpoints that the member must have; '' for any
 * @throws ClusterError INVALID_CLUSTER_MEMBERS when it is not among them, or has other endpoints
 */
export function determineMember(
  members: readonly ClusterMember[],
  memberId: number,
  memberEndpoints: string,
): ClusterMember {
  const member = members.find(({ id }) => id === memberId);
  if (member === undefined) {
    throw invalidMembers(encodeClusterMembers(members), `clusterMemberId ${memberId} is not listed`);
  }
  if (memberEndpoints !== '' && !isSameMember(member.endpoints, parseMemberEndpoints(memberEndpoints))) {
    const actual = encodeMemberEndpoints(member.endpoints);
    throw invalidMembers(encodeClusterMembers(members), `memberEndpoints '${memberEndpoints}' are not '${actual}'`);
  }
  return member;
}

function isSameMember(a: MemberEndpoints, b: MemberEndpoints): boolean {
  return (
    a.ingress === b.ingress &&
    a.consensus === b.consensus &&
    a.log === b.log &&
    a.catchup === b.catchup &&
    a.archive === b.archive
  );
}
