import { NULL_VALUE, type Procedure } from '../../../agrona/internal.ts';
import type { RecordingLog } from '../../files/mod.ts';
import type { ConsensusModuleContext } from '../context.ts';
import { memberIn } from '../core/membership.ts';
import {
  type CanvassPosition,
  type Hello,
  MAX_MISSED_TERMS,
  type NewLeadershipTerm,
  newestTermOf,
} from '../core/messages.ts';
import { quorumThreshold } from '../core/quorum.ts';
import type { MemberCore } from '../member/member-core.ts';
import type { Roster } from '../member/roster.ts';
import type { Admission } from '../peers/admission.ts';
import type { ConsensusAdapter } from '../peers/consensus-adapter.ts';
import type { MemberLinks } from '../peers/member-links.ts';

/** A leader, with its term and the end of its log. */
export type FoundLeader = Pick<NewLeadershipTerm, 'leaderMemberId' | 'leadershipTermId' | 'logPosition'>;

/**
 * Finds the leader: reports an empty log to the other members until a leader answers. Returns undefined when there is
 * no leader: none has answered within `joinTimeoutNs`, or a quorum has an empty log, so nothing was ever committed.
 * An empty member that knows of data keeps looking.
 *
 * The leader of an earlier term than the last one that this member has joined is ignored. It does not know yet that it
 * was replaced, and may lack entries that this member has acknowledged since then.
 */
export function* findLeader(parts: {
  readonly core: MemberCore;
  readonly context: ConsensusModuleContext;
  readonly links: Pick<MemberLinks, 'poll' | 'send'>;
  readonly consensus: Pick<ConsensusAdapter, 'poll'>;
  readonly recordingLog: Pick<RecordingLog, 'findLastTerm'>;
  readonly roster: Roster;
  readonly admission: Admission;
}): Procedure<FoundLeader | undefined> {
  const { admission, consensus, context, core, links, recordingLog, roster } = parts;
  const lastTermId = recordingLog.findLastTerm()?.leadershipTermId ?? NULL_VALUE;
  const { memberId } = core;

  const withoutLog = new Set([memberId]);
  let leader: FoundLeader | undefined;
  core.onEarlyEvent = (event) => {
    if (event.type === 'newLeadershipTerm' || event.type === 'logPurged') {
      // This member would write the term to its files, and never vote in an earlier one, so the term must be possible.
      const isPossible = event.leadershipTermId >= lastTermId && newestTermOf(event) < MAX_MISSED_TERMS;
      leader = isPossible ? event : leader;
    } else if (event.type === 'canvassPosition' && event.logPosition === 0 && event.isNonVoter !== true) {
      withoutLog.add(event.followerMemberId);
    } else if (event.type === 'hello' && event.kind === 'NEWS') {
      meetIfListed(event, parts);
    }
  };
  try {
    const deadlineNs = core.nowNs + context.joinTimeoutNs;
    let canvassNs = core.nowNs;
    const mustWait = () => admission.right.isNew && admission.right.obstacle !== undefined;
    while (mustWait() || (withoutLog.size < quorumThreshold(roster.voters.length) && core.nowNs < deadlineNs)) {
      admission.poll(core.nowNs);
      links.poll(core.nowNs);
      consensus.poll();
      if (leader !== undefined) {
        return leader;
      }
      if (core.nowNs >= canvassNs) {
        canvassNs = core.nowNs + context.electionStatusIntervalNs;
        for (const { id } of roster.peers) {
          links.send(id, emptyCanvass(memberId));
        }
      }
      yield;
    }
    return undefined;
  } finally {
    core.onEarlyEvent = undefined;
  }
}

/** Waits for some time without asking anything, but only while a leader keeps sending heartbeats in its term. */
export function* watchLeader(
  { consensus, context, core, links }: Parameters<typeof findLeader>[0],
  { leaderMemberId, leadershipTermId }: FoundLeader,
  durationNs: number,
): Procedure<void> {
  const endNs = core.nowNs + durationNs;
  const timeoutNs = Math.max(context.leaderHeartbeatTimeoutNs, context.joinTimeoutNs);
  let heardNs = core.nowNs;
  core.onEarlyEvent = (event) => {
    if (event.type === 'commitPosition' && event.leaderMemberId === leaderMemberId) {
      heardNs = event.leadershipTermId === leadershipTermId ? core.nowNs : heardNs;
    }
  };
  try {
    while (core.nowNs < Math.min(endNs, heardNs + timeoutNs)) {
      links.poll(core.nowNs);
      consensus.poll();
      yield;
    }
  } finally {
    core.onEarlyEvent = undefined;
  }
}

export function emptyCanvass(memberId: number): CanvassPosition {
  return {
    type: 'canvassPosition',
    logLeadershipTermId: NULL_VALUE,
    logPosition: 0,
    leadershipTermId: NULL_VALUE,
    followerMemberId: memberId,
  };
}

/** Connects to a member whose list has this one. It may have been added since the options of this member were written. */
export function meetIfListed(
  hello: Hello,
  { context, roster }: { readonly context: ConsensusModuleContext; readonly roster: Roster },
): void {
  const { id, endpoints } = context.thisMember;
  const sender = memberIn(hello, hello.memberId);
  if (sender !== undefined && memberIn(hello, id)?.endpoints.consensus === endpoints.consensus) {
    roster.meet(sender);
  }
}
