import assert from 'node:assert/strict';
import type { ConsensusAction } from '../../../../src/cluster/consensus/core/actions.ts';
import { parseClusterMembers } from '../../../../src/cluster/consensus/core/cluster-members.ts';
import { ConsensusCore } from '../../../../src/cluster/consensus/core/consensus-core.ts';
import type { ConsensusConfig, RecoveredState } from '../../../../src/cluster/consensus/core/core-state.ts';
import type { ConsensusEvent, Tick } from '../../../../src/cluster/consensus/core/events.ts';
import type * as Messages from '../../../../src/cluster/consensus/core/messages.ts';
import { ConsensusModuleState, type ElectionState, electionStateName } from '../../../../src/cluster/protocol/mod.ts';
import { formatAction } from './core-format.ts';
import { TIMES } from './core-world.ts';

export type State = keyof typeof ElectionState;
const TICK_MS = 10;
/** The end of the log that the member starts with, which is of term 0. */
export const END = 640;

export const canvass = (followerMemberId: number, rest: Partial<Messages.CanvassPosition> = {}) =>
  ({
    type: 'canvassPosition',
    logLeadershipTermId: 0,
    logPosition: END,
    leadershipTermId: rest.logLeadershipTermId ?? 0,
    followerMemberId,
    ...rest,
  }) as const;

export const requestVote = (rest: Partial<Messages.RequestVote> = {}) =>
  ({
    type: 'requestVote',
    logLeadershipTermId: 0,
    logPosition: END,
    candidateTermId: 1,
    candidateMemberId: 1,
    ...rest,
  }) as const;

export const vote = (followerMemberId: number, rest: Partial<Messages.Vote> = {}) =>
  ({
    type: 'vote',
    candidateTermId: 1,
    logLeadershipTermId: 0,
    logPosition: END,
    candidateMemberId: 0,
    followerMemberId,
    vote: true,
    ...rest,
  }) as const;

export const append = (followerMemberId: number, logPosition: number, rest: Partial<Messages.AppendPosition> = {}) =>
  ({ type: 'appendPosition', leadershipTermId: 1, logPosition, followerMemberId, isCatchup: false, ...rest }) as const;

export const commit = (rest: Partial<Messages.CommitPosition> = {}) =>
  ({ type: 'commitPosition', leadershipTermId: 1, logPosition: END, leaderMemberId: 1, ...rest }) as const;

/** Member 1 announces term 1, which begins at the end of the log. */
export const announce = (rest: Partial<Messages.NewLeadershipTerm> = {}): Messages.NewLeadershipTerm => ({
  type: 'newLeadershipTerm',
  logLeadershipTermId: 0,
  nextLeadershipTermId: 1,
  nextTermBaseLogPosition: END,
  nextLogPosition: -1,
  leadershipTermId: 1,
  termBaseLogPosition: END,
  logPosition: END,
  commitPosition: END,
  leaderRecordingId: 8,
  leaderMemberId: 1,
  logSessionId: 9,
  isStartup: false,
  ...rest,
});

export interface LoneOptions extends Partial<RecoveredState> {
  readonly size?: number;
  readonly startMs?: number;
  /** The time that the sync of a vote takes. */
  readonly syncMs?: number;
  readonly config?: Partial<ConsensusConfig>;
}

/** The options and the recovered state of member 0. */
export function startOf({ size = 3, config, ...recovered }: LoneOptions = {}): [ConsensusConfig, RecoveredState] {
  const members = Array.from({ length: size }, (_, id) => `${id},i${id},c${id},l${id},u${id},a${id}`).join('|');
  return [
    {
      ...TIMES,
      memberId: 0,
      members: parseClusterMembers(members),
      appointedLeaderId: -1,
      random: () => 0.5,
      ...config,
    },
    {
      logLeadershipTermId: 0,
      termBaseLogPosition: 0,
      snapshotLeadershipTermId: -1,
      commitPosition: 0,
      snapshotAgeNs: 0,
      appendPosition: END,
      logRecordingId: 7,
      candidateTermId: 0,
      terms: [{ leadershipTermId: 0, termBaseLogPosition: 0, logPosition: -1 }],
      ...recovered,
    },
  ];
}

/**
 * The core of member 0, with the test in place of everything else. Unlike in `CoreWorld`, nothing is answered at once: answers
 * can come late, twice, or never.
 */
export class LoneMember {
  readonly core: ConsensusCore;
  readonly tick: Tick = {
    type: 'tick',
    moduleState: ConsensusModuleState.ACTIVE,
    appendPosition: -1,
    logPosition: -1,
    publicationPosition: -1,
    isLeaderListening: true,
    hasRoom: true,
    logStartPosition: 0,
    earlySnapshotLength: 0,
  };
  nowMs: number;
  /** The last action of each type, for fields that `did` does not show. */
  readonly last: { [Type in ConsensusAction['type']]?: ConsensusAction } = {};
  /** Actions that match are back-pressured. */
  refused: RegExp | undefined;
  /** What the others and this member's own components would answer to the actions so far. */
  answers: ConsensusEvent[] = [];
  #lines: string[] = [];
  readonly #syncMs: number;

  constructor({ startMs = 0, syncMs = 0, ...options }: LoneOptions = {}) {
    this.#syncMs = syncMs;
    this.nowMs = startMs;
    this.core = new ConsensusCore(...startOf(options));
    this.step({ type: 'started' });
  }

  /** A member in a state of its election, on the way to lead or to follow member 1. The answer that it waits for has not come. */
  static in(state: State | 'LEADING' | 'FOLLOWING', options?: LoneOptions): LoneMember {
    const member = new LoneMember(options);
    if (state === 'FOLLOWER_BALLOT') {
      member.step(requestVote());
    } else if (state.startsWith('FOLLOW')) {
      const isBehind = state === 'FOLLOWER_LOG_REPLICATION';
      const logPosition = isBehind || state.includes('CATCHUP') ? 2 * END : END;
      const base = isBehind ? 2 * END : END;
      member.answers = [];
      member.step(announce({ logPosition, termBaseLogPosition: base, nextTermBaseLogPosition: base }));
    }
    member.reach(state === 'LEADING' || state === 'FOLLOWING' ? 'CLOSED' : state);
    member.did();
    return member;
  }

  get state(): string {
    return electionStateName(this.core.electionState);
  }

  step(...events: ConsensusEvent[]): this {
    for (const event of events) {
      this.core.step(this.nowMs * 1e6, event);
      this.core.perform(this);
    }
    return this;
  }

  /** Runs duty cycles, before each of which these events come. */
  run(ms = TICK_MS, ...events: ConsensusEvent[]): this {
    for (const endMs = this.nowMs + ms; this.nowMs < endMs;) {
      this.nowMs += TICK_MS;
      this.step(...events, this.tick);
    }
    return this;
  }

  /** Returns the milliseconds until the member leaves its state, and Infinity if it has not after 100 s. */
  msInState(...events: ConsensusEvent[]): number {
    const { state, nowMs } = this;
    while (this.state === state && this.nowMs - nowMs < 100_000) {
      this.run(TICK_MS, ...events);
    }
    return this.state === state ? Infinity : this.nowMs - nowMs;
  }

  /** Answers all actions until the member is in this state. */
  reach(state: State): this {
    for (let steps = 0; this.state !== state; steps++) {
      assert(
        steps < 1000,
        `the member stays in ${this.state}, and does not reach ${state}:\n${this.#lines.slice(0, 40).join('\n')}`,
      );
      const answer = this.answers.shift();
      answer === undefined ? this.run() : this.step(answer);
    }
    return this;
  }

  /** Returns the matching actions since the last call. */
  did(pattern = /./): string[] {
    return this.#lines.splice(0).filter((line) => pattern.test(line));
  }

  execute(action: ConsensusAction): boolean {
    const line = formatAction(action);
    this.#lines.push(line);
    this.last[action.type] = action;
    const isTaken = this.refused?.test(line) !== true;
    const answer = isTaken ? this.#answerTo(action) : undefined;
    this.answers.push(...(answer === undefined ? [] : [answer]));
    return isTaken;
  }

  #answerTo(action: ConsensusAction): ConsensusEvent | undefined {
    const { tick } = this;
    switch (action.type) {
      case 'send':
        return answerOfMember(action.to, action.message);
      case 'persistCandidateTerm':
        this.nowMs += this.#syncMs;
        return undefined;
      case 'prepareForNewLeadership': {
        const appendPosition = Math.max(END, tick.appendPosition);
        Object.assign(tick, { appendPosition: -1, logPosition: -1, publicationPosition: -1 });
        this.answers = [];
        return { type: 'prepared', logPosition: action.logPosition, appendPosition };
      }
      case 'addLogPublication':
        tick.publicationPosition = action.position;
        return { type: 'logPublicationAdded', sessionId: 5 };
      case 'startReplay':
        return { type: 'replayDone', position: action.stopPosition };
      case 'startReplication':
        return { type: 'replicationDone', recordingId: 7, position: action.stopPosition };
      case 'joinLogAsLeader':
        tick.appendPosition = action.logPosition;
        return { type: 'joinedLogAsLeader', recordingId: 7 };
      case 'addLogSubscription':
        return action.destination === 'catchup'
          ? { type: 'catchupEndpointResolved', endpoint: 'u0:1' }
          : { type: 'logImageAvailable', joinPosition: END, liveAddWindow: 64 };
      case 'addLogDestination':
        return { type: 'logDestinationAdded' };
      case 'joinLogAsFollower':
        tick.appendPosition = tick.logPosition = action.joinPosition;
        return { type: 'joinedLogAsFollower', recordingId: 7 };
      default:
        return undefined;
    }
  }
}

/** The others have the same log, vote for this member, and follow it. */
function answerOfMember(id: number, message: Messages.ConsensusMessage): ConsensusEvent | undefined {
  switch (message.type) {
    case 'canvassPosition':
      return { ...message, followerMemberId: id };
    case 'requestVote':
      return { ...message, type: 'vote', followerMemberId: id, vote: true };
    case 'newLeadershipTerm':
      return append(id, message.logPosition, { leadershipTermId: message.leadershipTermId });
    case 'catchupPosition':
      return { type: 'logImageAvailable', joinPosition: message.logPosition, liveAddWindow: 64 };
    default:
      return undefined;
  }
}
