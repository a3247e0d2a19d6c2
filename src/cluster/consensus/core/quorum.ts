import { type ClusterMember, compareLog } from './cluster-member.ts';

/** The number of members in a quorum: more than half of them. */
export function quorumThreshold(memberCount: number): number {
  return (memberCount >> 1) + 1;
}

/** Whether the members that match are a quorum. */
export function isQuorum(members: readonly ClusterMember[], matches: (member: ClusterMember) => boolean): boolean {
  let count = 0;
  for (const member of members) {
    count += matches(member) ? 1 : 0;
  }
  return count >= quorumThreshold(members.length);
}

/**
 * Whether a quorum of members has space for more of the log. As soon as one of them has none, those that are not active do not
 * count either: they cannot take its place.
 */
export function hasQuorumRoom(
  members: readonly ClusterMember[],
  isActive: (member: ClusterMember) => boolean,
): boolean {
  let withRoom = 0;
  let ready = 0;
  for (const member of members) {
    if (member.hasRoom) {
      withRoom++;
      ready += isActive(member) ? 1 : 0;
    }
  }
  return withRoom === members.length || ready >= quorumThreshold(members.length);
}

/**
 * The highest position that a quorum has reached; 0 when there is none.
 * @param ranked scratch space with the length of a quorum
 */
export function quorumPosition(
  members: readonly ClusterMember[],
  ranked: number[],
  positionOf: (member: ClusterMember) => number,
): number {
  for (let i = 0; i < ranked.length; i++) {
    ranked[i] = 0; // `fill` is a call into the runtime.
  }
  for (const member of members) {
    insertRanked(ranked, positionOf(member));
  }
  return ranked[ranked.length - 1]!;
}

/** Inserts a position into the ranking, highest first, and drops the lowest. */
function insertRanked(ranked: number[], position: number): void {
  let carried = position;
  for (let i = 0; i < ranked.length; i++) {
    const held = ranked[i]!;
    if (carried > held) {
      ranked[i] = carried;
      carried = held;
    }
  }
}

/** Whether all members would vote for the candidate. Non-voters and a leader that has closed gracefully are ignored. */
export function isUnanimousCandidate(
  members: readonly ClusterMember[],
  candidate: ClusterMember,
  gracefulClosedLeaderId: number,
): boolean {
  const voters = members.filter(({ id, isNonVoter }) => id !== gracefulClosedLeaderId && !isNonVoter);
  return voters.length >= quorumThreshold(members.length) && voters.every((member) => member.willVoteFor(candidate));
}

/**
 * Whether the candidate is the first choice among the members that have reported in this election: no other one has a
 * longer log, or the same log and a lower id.
 */
export function isFirstChoice(
  members: readonly ClusterMember[],
  candidate: ClusterMember,
  logLeadershipTermId: number,
  logPosition: number,
): boolean {
  return members.every((other) => {
    const order = compareLog(other.logTermId, other.logPosition, logLeadershipTermId, logPosition);
    return other === candidate || !other.isHeard || order < 0 || (order === 0 && candidate.id < other.id);
  });
}

/** Whether a quorum would vote for the candidate. */
export function isQuorumCandidate(members: readonly ClusterMember[], candidate: ClusterMember): boolean {
  return members.filter((member) => member.willVoteFor(candidate)).length >= quorumThreshold(members.length);
}

/**
 * Whether all members that have reported in this election have voted for the candidate, and are a quorum. Upstream also
 * waits for silent members, such as the lost leader, until `electionTimeoutNs` has passed.
 */
export function isUnanimousLeader(members: readonly ClusterMember[], candidateTermId: number): boolean {
  const voters = members.filter((member) => member.isHeard);
  return (
    voters.length >= quorumThreshold(members.length) &&
    voters.every((member) => member.candidateTermId === candidateTermId && member.vote === true)
  );
}

/**
 * Whether a member has voted against the candidate, because it has a longer log, or has voted in this term or a newer
 * one. Such a vote is a veto. In upstream it is one as well, but the candidate still waits for the timeout of the
 * ballot.
 */
export function hasVeto(members: readonly ClusterMember[], candidateTermId: number): boolean {
  return members.some((member) => member.candidateTermId === candidateTermId && member.vote === false);
}

/** Whether a quorum has voted for the candidate, and no member against it. */
export function isQuorumLeader(members: readonly ClusterMember[], candidateTermId: number): boolean {
  const votes = members.filter((member) => member.candidateTermId === candidateTermId && member.vote === true);
  return votes.length >= quorumThreshold(members.length) && !hasVeto(members, candidateTermId);
}

/** Begins a ballot: the candidate votes for itself, and earlier votes of the others are cleared. */
export function becomeCandidate(members: readonly ClusterMember[], candidateTermId: number, candidateId: number): void {
  for (const member of members) {
    const isCandidate = member.id === candidateId;
    member.vote = isCandidate ? true : undefined;
    member.candidateTermId = isCandidate ? candidateTermId : -1;
    member.isBallotSent = isCandidate;
  }
}
