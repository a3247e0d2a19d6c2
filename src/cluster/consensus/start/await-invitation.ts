import { type ErrorHandler, NULL_VALUE, type Procedure, SECOND_NS } from '../../../agrona/internal.ts';
import { ClusterEvent } from '../../protocol/mod.ts';
import type { ConsensusModuleContext } from '../context.ts';
import { ClusterMember } from '../core/cluster-member.ts';
import { encodeMemberEndpoints, parseMemberEndpoints } from '../core/cluster-members.ts';
import { NO_ORIGIN } from '../core/member-list.ts';
import { type Hello, MAX_MISSED_TERMS, newestTermOf } from '../core/messages.ts';
import type { MemberCore } from '../member/member-core.ts';
import type { Roster } from '../member/roster.ts';
import type { ConsensusAdapter } from '../peers/consensus-adapter.ts';
import type { MemberLinks } from '../peers/member-links.ts';
import type { FoundLeader } from './find-leader.ts';

/** The time after which a member says that it is still waiting. */
const REPORT_NS = 10 * SECOND_NS;

export interface InvitationParts {
  readonly core: MemberCore;
  readonly context: ConsensusModuleContext;
  readonly links: MemberLinks;
  readonly consensus: ConsensusAdapter;
  readonly roster: Roster;
  readonly report: ErrorHandler;
}

/**
 * Waits until a leader wants to add this member, which has no data, and has told it where the log ends. Other leaders are
 * ignored: one that still lists an earlier member with this id would count on what that one had recorded.
 */
export function* awaitInvitation(parts: InvitationParts): Procedure<FoundLeader> {
  const { consensus, context, core, links, report, roster } = parts;
  const { memberId } = core;
  let inviterId = NULL_VALUE;
  let leader: FoundLeader | undefined;
  let mistakenId = memberId;
  core.onEarlyEvent = (event) => {
    if (event.type === 'hello' && event.kind === 'INVITATION' && event.memberId !== memberId) {
      if (event.receiverMemberId === memberId) {
        inviterId = event.memberId;
        roster.meet(new ClusterMember(inviterId, parseMemberEndpoints(event.endpoints)));
        accept(parts, event);
      } else if (event.receiverMemberId !== mistakenId) {
        mistakenId = event.receiverMemberId;
        report(new ClusterEvent(`this is member ${memberId}, and cannot be added as member ${mistakenId}`));
      }
    } else if (
      (event.type === 'newLeadershipTerm' || event.type === 'logPurged') &&
      event.leaderMemberId === inviterId
    ) {
      leader = newestTermOf(event) < MAX_MISSED_TERMS ? event : leader;
    }
  };
  try {
    let reportNs = core.nowNs + REPORT_NS;
    while (leader === undefined) {
      if (core.nowNs >= reportNs) {
        reportNs = Number.POSITIVE_INFINITY;
        const { ingress } = context.thisMember.endpoints;
        report(
          new ClusterEvent(
            `this member has no data, and waits until it is added: aeron members <members> add ${memberId} ${ingress}`,
          ),
        );
      }
      links.poll(core.nowNs);
      consensus.poll();
      yield;
    }
    return leader;
  } finally {
    core.onEarlyEvent = undefined;
  }
}

/** Answers an invitation, and asks for the log. The leader repeats the invitation until this member follows it. */
function accept({ context, links, roster }: InvitationParts, { memberId: inviterId, members }: Hello): void {
  const { id, endpoints } = context.thisMember;
  const nothing = { leadershipTermId: NULL_VALUE, logPosition: 0 };
  links.send(inviterId, {
    type: 'hello',
    kind: 'JOINING',
    memberId: id,
    endpoints: encodeMemberEndpoints(endpoints),
    receiverMemberId: inviterId,
    ...nothing,
    origin: NO_ORIGIN,
    members: '',
    isCommitted: false,
  });
  if (members !== '') {
    // With the note, this member searches the copy for lists of members, even if its options have no other member.
    roster.note(members);
    links.send(inviterId, {
      type: 'canvassPosition',
      ...nothing,
      logLeadershipTermId: NULL_VALUE,
      followerMemberId: id,
    });
  }
}
