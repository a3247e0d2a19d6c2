import { consensusEndpoints, consensusPublications, publicationEvidence } from './consensus-streams.ts';
import type { LogLine } from './event-log.ts';
import { type Facts, type MemberFacts, NODE_STARTED } from './facts.ts';
import { capitalize, type Finding, joinWords, type NamedFinding, nameMembers } from './rule.ts';

/** Leaves out members whose replay is stuck in a handler, because waiting may not help them. */
export function findUnfinishedElection(facts: Facts): Finding[] {
  return [...findStart(facts), ...facts.members.filter(({ isBusy }) => !isBusy).flatMap(findStep)];
}

/** Finds running members of which none leads or follows, unless a lost quorum or a handler explains that. */
export function findNoLeader({ members }: Facts, found: readonly NamedFinding[]): Finding[] {
  const electing = members.filter(({ isElecting, view }) => isElecting && view !== undefined);
  if (
    electing.length === 0 ||
    members.some(({ isSettled }) => isSettled) ||
    found.some(({ cause }) => cause === 'quorum lost' || cause === 'busy service')
  ) {
    return [];
  }
  const states = electing.map(({ electionState, id }) => `member ${id} is in ${electionState}`);
  return [
    {
      sentence: `No member here leads or follows: ${joinWords(states)}.`,
      advice:
        'If this lasts, check that a majority is running, and that the network between the members works without long delays.',
      evidence: electing.map(({ electionEvidence }) => electionEvidence),
      isNote: found.some(({ cause }) => cause === 'unfinished election'),
    },
  ];
}

export function findLostQuorum(facts: Facts): Finding[] {
  const { isLeaderless, leader, members, quorum, size, witness } = facts;
  const gone = members.filter((member) => member !== witness && member.isGone(witness));
  const rest = members.filter((member) => !gone.includes(member));
  if (leader !== undefined || witness === undefined || rest.length >= quorum) {
    return [];
  }
  const { driver, electionEvidence, heard, id } = witness;
  if (isLeaderless) {
    const evidence = gone.flatMap((member) =>
      member.view === undefined ? (heard.get(member.id) ?? []) : member.processEvidence,
    );
    return [
      {
        sentence: `No leader can be elected: ${quorum} of ${size} members have to agree, but only ${nameMembers(rest)} can be reached.`,
        advice: `Start ${nameMembers(gone)}, or restore the network connection to them.`,
        evidence: [electionEvidence, ...evidence],
      },
    ];
  }
  if (driver !== undefined && consensusEndpoints(driver).size > 0) {
    return [];
  }
  // The others may be running with a leader, on the far side of a network partition.
  const evidence =
    driver === undefined
      ? heard.values()
      : consensusPublications(driver).map((publication) => publicationEvidence(driver, publication));
  return [
    {
      sentence: `Member ${id} receives nothing from the others, and ${quorum} of ${size} members have to agree on a leader.`,
      advice: 'Check that the others are running, and that the network passes messages in both directions.',
      evidence: [electionEvidence, ...evidence],
    },
  ];
}

export function findSplitVote(facts: Facts): Finding[] {
  if (facts.leader !== undefined) {
    return [];
  }
  let electedTermId = -1;
  const ballots = new Map<number, Map<number, LogLine>>();
  for (const line of facts.lines) {
    const isCandidate = line.name === 'ELECTION_STATE_CHANGE' && line.newState === 'CANDIDATE_BALLOT';
    if (line.name === 'NEW_LEADERSHIP_TERM') {
      electedTermId = Math.max(electedTermId, line.number('leadershipTermId') ?? -1);
    } else if (isCandidate || line.name === 'REQUEST_VOTE') {
      const candidate = isCandidate ? line.memberId : line.number('candidateId');
      const termId = line.number('candidateTermId');
      if (candidate !== undefined && termId !== undefined) {
        const ballot = ballots.get(termId) ?? new Map<number, LogLine>();
        ballots.set(termId, ballot);
        if (!ballot.has(candidate)) {
          ballot.set(candidate, line);
        }
      }
    }
  }
  const split = [...ballots].filter(([termId, ballot]) => termId > electedTermId && ballot.size > 1).at(-1);
  if (split === undefined) {
    return [];
  }
  const [termId, ballot] = split;
  const candidates = [...ballot.keys()].map((id) => ({ id }));
  return [
    {
      sentence: `The votes were split: ${nameMembers(candidates)} were candidates for term ${termId} at the same time, and none got the votes of ${facts.quorum} members.`,
      advice:
        'They retry automatically. If this continues, messages between members take too long in relation to ' +
        'electionTimeoutNs: increase it, or find the cause of the delays.',
      evidence: [...ballot.values()],
    },
  ];
}

/** Explains the wait at the start. Members that have just started first wait for all others, which may have a longer log. */
function findStart({ leader, members, quorum, size }: Facts): Finding[] {
  const waiting = members.filter(({ isElecting }) => isElecting);
  const areStarting = waiting.every(({ isStarting }) => isStarting);
  if (leader !== undefined || !areStarting || waiting.length < quorum || waiting.length === size) {
    return [];
  }
  return [
    {
      sentence: `${capitalize(nameMembers(waiting))} have just started, and are waiting for all ${size} members.`,
      advice:
        'Start the others, or wait: after startupCanvassTimeoutNs, which is 60 s by default, a quorum is enough to elect a leader.',
      evidence: waiting.map(({ electionEvidence }) => electionEvidence),
    },
  ];
}

/** Descriptions of the election states that last as long as data is being transferred. */
const STEPS: Readonly<Record<string, string>> = {
  LEADER_LOG_REPLICATION: 'was elected, and is waiting until a quorum has copied its log',
  LEADER_REPLAY: 'was elected, and is replaying its log to its services before it becomes the leader',
  FOLLOWER_LOG_REPLICATION: 'is copying missing terms from the archive of the leader',
  FOLLOWER_REPLAY: 'is replaying its log to its services before it follows the leader',
  FOLLOWER_CATCHUP: 'is catching up: the leader is sending the missing end of the log',
};

function findStep({ electionEvidence, electionState = '', id, isRunning }: MemberFacts): Finding[] {
  if (isRunning === false || !Object.hasOwn(STEPS, electionState)) {
    return [];
  }
  return [
    {
      sentence: `Member ${id} ${STEPS[electionState]}.`,
      advice: 'Wait: the time depends on the amount of data. More frequent snapshots reduce it.',
      evidence: [electionEvidence],
    },
  ];
}

/** Explanations of the reasons that members log when they start an election. */
const REASONS: readonly (readonly [pattern: RegExp, meaning: string])[] = [
  [/^leader heartbeat timeout/, 'there was no heartbeat of the leader for leaderHeartbeatTimeoutNs'],
  [/^inactive follower quorum/, 'the leader had heard from fewer than a quorum for leaderHeartbeatTimeoutNs'],
  [/^leader has ended/, 'the process of the leader had ended'],
  [/^log (disconnected|recording stopped).*eos=true/, 'the leader had ended the log'],
  [/^log disconnected/, 'the log of the leader no longer arrived'],
  [/^log recording stopped/, 'the log could no longer be recorded'],
  [/^unexpected /, 'other members had started a newer term'],
];

/** Explains why members started elections after the newest term. */
export function findElections(facts: Facts): Finding[] {
  const elections = facts.members
    .flatMap((member) => member.last('NEW_ELECTION') ?? [])
    .toSorted((a, b) => a.timeMs - b.timeMs);
  const termId = Math.max(...elections.map((line) => line.number('leadershipTermId') ?? -1));
  const byMeaning = new Map<string, LogLine[]>();
  for (const line of elections) {
    const reason = line.field('reason') ?? '';
    if (line.number('leadershipTermId') === termId && reason !== NODE_STARTED) {
      const meaning = REASONS.find(([pattern]) => pattern.test(reason))?.[1] ?? reason;
      byMeaning.set(meaning, [...(byMeaning.get(meaning) ?? []), line]);
    }
  }
  const leaderId = facts.leaderOfTerm(termId);
  const term = `term ${termId}${leaderId === undefined ? '' : `, which member ${leaderId} led`}`;
  return [...byMeaning].map(([meaning, lines]) => {
    const who = nameMembers(lines.map(({ memberId }) => ({ id: memberId! })));
    return {
      sentence: `${capitalize(who)} started an election after ${term}: ${meaning}.`,
      advice: '',
      evidence: lines,
    };
  });
}
