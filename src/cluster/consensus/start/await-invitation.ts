import { type ErrorHandler, NULL_VALUE, type Procedure, SECOND_NS } from '../../../agrona/internal.ts';
import { ClusterEvent } from '../../protocol/mod.ts';
import type { ConsensusModuleContext } from '../context.ts';
import { ClusterMember } from '../core/cluster-member.ts';
import { encodeMemberEndpoints, parseMemberEndpoints } from '../core/cluster-members.ts';
import { NO_ORIGIN } from '../core/member-list.ts';
import { type Hello, MAX_MISSED_TERMS, newestTermOf } from '../core/messages.ts';
import type { MemberCore } from '../member/member-core.ts';
import type { Roster } from '../member/roster.ts';
import type { Admission } from '../peers/admission.ts';
import type { ConsensusAdapter } from '../peers/consensus-adapter.ts';
import type { MemberLinks } from '../peers/member-links.ts';
import { emptyCanvass, type FoundLeader, meetIfListed } from './find-leader.ts';

/** The time after which a member says that it is still waiting. */
const REPORT_NS = 10 * SECOND_NS;

export interface InvitationParts {
  readonly core: MemberCore;
  readonly context: ConsensusModuleContext;
  readonly admission: Admission;
  readonly links: MemberLinks;
  readonly consensus: ConsensusAdapter;
  readonly roster: Roster;
  readonly report: ErrorHandler;
}

/**
 * Waits until a leader wants to add this member, which has no data, and has told it where the log ends. If it is listed
 * already, it has lost its storage, and needs no invitation. Returns undefined if the only other member has data, and lists it.
 * @param wasMember whether it has been a member. It then asks all others, because those of Java do not say whom they list.
 */
export function* awaitInvitation(parts: InvitationParts, wasMember: boolean): Procedure<FoundLeader | undefined> {
  const { admission, consensus, context, core, links, report, roster } = parts;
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
    } else if (event.type === 'hello' && event.kind === 'NEWS') {
      meetIfListed(event, parts);
    } else if (
      (event.type === 'newLeadershipTerm' || event.type === 'logPurged') &&
      (wasMember || event.leaderMemberId === inviterId || admission.isListedBy(event.leaderMemberId))
    ) {
      leader = newestTermOf(event) < MAX_MISSED_TERMS ? event : leader;
    }
  };
  try {
    let reportNs = core.nowNs + REPORT_NS;
    let canvassNs = core.nowNs;
    while (leader === undefined) {
      const listing = roster.peers.filter(({ id }) => admission.isListedBy(id));
      if (admission.right.isPair && listing.some(({ id }) => admission.right.hasData(id))) {
        return undefined;
      }
      if (core.nowNs >= canvassNs) {
        canvassNs = core.nowNs + context.electionStatusIntervalNs;
        for (const { id } of wasMember ? roster.peers : listing) {
          links.send(id, emptyCanvass(memberId));
        }
      }
      if (listing.length > 0) {
        admission.poll(core.nowNs);
      } else if (core.nowNs >= reportNs) {
        reportNs = Number.POSITIVE_INFINITY;
        const { ingress } = context.thisMember.endpoints;
        report(
          new ClusterEvent(
            `this member has no data, and waits until it is added: aeron members <members> add ${memberId} ${ingress}. If no member has data, restore a backup`,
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
    links.send(inviterId, emptyCanvass(id));
  }
}
