import type { Story } from '../../../../src/simulation/story.ts';
import type { Edge } from './scenario.ts';

/** Events that are counted as visits, because they show which code paths a run has covered. */
export const VISITED_EVENTS = ['CATCHUP_POSITION', 'REPLICATION_ENDED', 'TRUNCATE_LOG_ENTRY'];

/** The events that members print: the value of AERON_EVENT_CLUSTER_LOG. */
export const MEMBER_EVENTS = ['ELECTION_STATE_CHANGE', 'STATE_CHANGE', ...VISITED_EVENTS].join(',');
/** Matches changes of a consensus module's state that are included in the story. */
const TOLD_STATES = /newState=(SUSPENDED|TERMINATING)|oldState=(SUSPENDED)/;

/**
 * Adds an event printed by a member to the story, and counts it, such as 'CLUSTER: ELECTION_STATE_CHANGE memberId=0
 * oldState=...'. Returns the new state if it is a change of the election state.
 */
export function onMemberEvent(story: Story, member: string, line: string): Edge | undefined {
  const [, name, text] = /CLUSTER: (\w+) (.*)/.exec(line) ?? [];
  if (name === undefined || text === undefined) {
    return undefined;
  }
  if (name === 'STATE_CHANGE' && TOLD_STATES.test(text)) {
    story.tell(`${member}: ${text}`);
  }
  if (name !== 'ELECTION_STATE_CHANGE') {
    if (VISITED_EVENTS.includes(name)) {
      story.visit(`event: ${name}`);
    }
    return undefined;
  }
  const fields = Object.fromEntries([...text.matchAll(/(\w+)=(\S+)/g)].map(([, field, value]) => [field, value]));
  const { oldState, newState, memberId, leaderId, candidateTermId, leadershipTermId, logPosition } = fields;
  story.visit(`election: ${newState}`);
  story.visit(`transition: ${oldState} to ${newState}`);
  if (newState === 'CANDIDATE_BALLOT') {
    story.tell(`${member} asks for votes for term ${candidateTermId}, with its log up to ${logPosition}`);
  } else if (newState === 'CLOSED') {
    const how = leaderId === memberId ? 'leads' : `follows m${leaderId} in`;
    story.tell(`${member} ${how} term ${leadershipTermId}, with its log up to ${logPosition}`);
  }
  return newState as Edge;
}
