import { DEFAULT_AUTHENTICATOR } from '../../../../src/agrona/internal.ts';
import { ClientSessions } from '../../../../src/cluster/consensus/clients/client-sessions.ts';
import { EgressPublisher } from '../../../../src/cluster/consensus/clients/egress-publisher.ts';
import type { LogPublisher } from '../../../../src/cluster/consensus/log/log-publisher.ts';
import type { ClusterClock } from '../../../../src/cluster/consensus/member/cluster-clock.ts';
import { ReplicatedState } from '../../../../src/cluster/consensus/replicated/replicated-state.ts';
import { SESSION_HEADER_LENGTH } from '../../../../src/cluster/protocol/mod.ts';
import { connectRequest, FakeResponse } from '../clients/session-fakes.ts';
import { ENTRY_LENGTH, type LogEntry } from './log-entry.ts';

const SESSION_TIMEOUT_NS = 10_000_000_000;
/** By how much the clock of each member is ahead of that of the one before. */
const CLOCK_DIFFERENCE_NS = 500_000_000;
const EGRESS = new EgressPublisher(SESSION_TIMEOUT_NS);

type Log = Pick<
  LogPublisher,
  'position' | 'appendTimer' | 'appendMessage' | 'appendSessionOpen' | 'appendSessionClose'
>;

/** The real sessions, timers and messages of services of a member, which appends them to a simple log when it leads. */
export class MemberState {
  readonly replicated: ReplicatedState;
  readonly sessions: ClientSessions;
  readonly #memberId: number;
  readonly #now: () => number;
  readonly #log: Log;
  readonly #clock: Pick<ClusterClock, 'time'> = {
    time: () => BigInt(this.#now() + this.#memberId * CLOCK_DIFFERENCE_NS),
  };

  /** @param published the log of this member while it leads */
  constructor(memberId: number, now: () => number, published: () => LogEntry[]) {
    this.#memberId = memberId;
    this.#now = now;
    this.#log = logOf(published);
    this.sessions = new ClientSessions({
      memberId,
      sessionTimeoutNs: SESSION_TIMEOUT_NS,
      maxConcurrentSessions: 1000,
      authenticator: DEFAULT_AUTHENTICATOR,
      egress: EGRESS,
      log: this.#log,
      newResponse: () => new FakeResponse(),
      report: () => {},
      events: undefined,
      onTimedOut: () => {},
      time: () => this.#clock.time(),
      nanoTime: now,
      epochTimeMs: () => now() / 1_000_000,
    });
    this.replicated = new ReplicatedState(this.sessions.table, 1);
  }

  get sessionIds(): readonly number[] {
    return this.replicated.sessions.sessions.map(({ id }) => id);
  }

  /**
   * The timers and messages of services that a leader will append, in the words of its entries. Those that it has appended are not
   * among them.
   */
  get awaited(): string[] {
    const { forEachTimer, pendingMessages } = this.replicated.content;
    const awaited: string[] = [];
    forEachTimer((correlationId) => awaited.push(`timer ${correlationId}`));
    pendingMessages[0]!.forEach(({ appendPosition, buffer }) => {
      if (appendPosition === Number.POSITIVE_INFINITY) {
        const length = buffer.capacity - SESSION_HEADER_LENGTH;
        awaited.push(`message ${buffer.getStringWithoutLength(SESSION_HEADER_LENGTH, length)}`);
      }
    });
    return awaited;
  }

  /** The member applies an entry. @param isOwn whether it has appended that as the leader, and leads still */
  apply(entry: LogEntry, logPosition: number, isOwn: boolean): void {
    if (!isOwn) {
      entry.replay?.(this.replicated, this.sessions, logPosition);
    }
    entry.serve?.(this.replicated);
  }

  /** A client asks this leader for a session. */
  connect(correlationId: number): void {
    this.sessions.onConnect(connectRequest({ correlationId: BigInt(correlationId) }), true, '');
  }

  /** One round of this leader. All clients are alive, and reach it. */
  lead(leadershipTermId: number): void {
    const { sessions } = this;
    const nowNs = this.#now();
    sessions.processPending(nowNs, leadershipTermId);
    sessions.check(nowNs, { leadershipTermId, leaderMemberId: this.#memberId, ingressEndpoints: '' });
    this.replicated.lead(this.#log as LogPublisher, leadershipTermId, this.#clock as ClusterClock);
    for (const session of sessions.table.sessions) {
      if (session.isOpen) {
        session.timeOfLastActivityNs = nowNs;
      }
    }
  }
}

/** Appends entries that say what they change. */
function logOf(published: () => LogEntry[]): Log {
  const append = (entry: LogEntry): number => published().push(entry) * ENTRY_LENGTH;
  return {
    get position() {
      return published().length * ENTRY_LENGTH;
    },
    appendTimer: (correlationId, leadershipTermId, time) =>
      append({
        id: `timer ${correlationId} of term ${leadershipTermId}`,
        replay: (state, _sessions, logPosition) => state.timers.onExpiry(correlationId, time, logPosition),
      }),
    appendMessage: (leadershipTermId, clusterSessionId, _timestamp, buffer, offset, length) =>
      append({
        id: `message ${buffer.getStringWithoutLength(offset, length)} of term ${leadershipTermId}`,
        replay: (state) => state.onReplayServiceMessage(clusterSessionId),
      }),
    appendSessionOpen: ({ id, correlationId, responseStreamId, responseChannel }, leadershipTermId) =>
      append({
        id: `open ${id} of term ${leadershipTermId}`,
        replay: (_state, sessions, logPosition) =>
          sessions.onReplayOpen({
            logPosition,
            correlationId,
            clusterSessionId: id,
            responseStreamId,
            responseChannel,
          }),
      }),
    appendSessionClose: ({ id, closeReason }, leadershipTermId) =>
      append({
        id: `close ${id} of term ${leadershipTermId}`,
        replay: (_state, sessions) => sessions.onReplayClose(id, closeReason),
      }) > 0,
  };
}
