import { NULL_VALUE, SECOND_NS } from '../../../agrona/internal.ts';
import type { Send } from './actions.ts';
import type { CoreState } from './core-state.ts';
import type { Tick } from './events.ts';
import { LONG_AGO_NS } from './long-ago.ts';
import type { AppendPosition, StopCatchup } from './messages.ts';
import { allowanceForSyncsNs } from './patience.ts';

/** The number of heartbeat intervals within which a lost connection means a closed port. */
const SOON_INTERVALS = 25;
/** The interval at which an idle follower repeats its position, if ten of them fit into the heartbeat timeout. */
const IDLE_INTERVAL_NS = SECOND_NS / 10;

type Mutable<T> = { -readonly [K in keyof T]: T[K] };

/** The duties of a follower: it reports its recorded position to the leader, and detects when the leader is gone. */
export class Followership {
  readonly #state: CoreState;
  readonly #message: Mutable<AppendPosition>;
  readonly #send: Mutable<Send>;
  /** The position that was last sent to the leader, or at which the log was joined. */
  lastAppendPosition = NULL_VALUE;
  #timeOfLastSendNs = LONG_AGO_NS;
  /** The value of `hasRoom` that was last sent to the leader. */
  #hadRoom = true;

  constructor(state: CoreState) {
    this.#state = state;
    this.#message = {
      type: 'appendPosition',
      leadershipTermId: NULL_VALUE,
      logPosition: 0,
      followerMemberId: state.thisMember.id,
      isCatchup: false,
    };
    this.#send = { type: 'send', to: NULL_VALUE, message: this.#message };
  }

  /** Called when this member joins the log at a position. */
  onLogJoined(position: number): void {
    this.lastAppendPosition = position;
  }

  onCatchupInitiated(): void {
    this.#timeOfLastSendNs = this.#state.nowNs;
  }

  onElectionComplete(): void {
    this.#timeOfLastSendNs = this.#state.nowNs;
  }

  /**
   * Called for each message of the leader of the tenure, which counts as a heartbeat.
   * @param commitPosition 0 or -1 if it announces none
   */
  onLeaderActivity(commitPosition: number): void {
    const { commit, nowNs, tenure } = this.#state;
    if (tenure !== undefined) {
      tenure.timeOfLastHeartbeatNs = nowNs;
      commit.takeAnnouncement(tenure, commitPosition);
    }
  }

  get #timeOfLastLeaderActivityNs(): number {
    return this.#state.tenure?.timeOfLastHeartbeatNs ?? LONG_AGO_NS;
  }

  /** The time at which a heartbeat of the leader is overdue by a whole interval. */
  get heartbeatDeadlineNs(): number {
    return this.#timeOfLastLeaderActivityNs + 2 * this.#state.config.leaderHeartbeatIntervalNs;
  }

  isLeaderSilent(timeoutNs = this.#heartbeatTimeoutNs): boolean {
    return this.#state.nowNs - this.#timeOfLastLeaderActivityNs >= timeoutNs;
  }

  get #heartbeatTimeoutNs(): number {
    const state = this.#state;
    return state.config.leaderHeartbeatTimeoutNs + (state.tenure?.isNew === true ? allowanceForSyncsNs(state) : 0);
  }

  /**
   * Whether the process of the leader has ended: its port is closed, and a heartbeat is overdue by a whole interval. A
   * closed port is detected soon. When the connection is lost later, the machine of the leader may only be paused, and
   * has until `leaderHeartbeatTimeoutNs`: drivers drop a silent receiver after `publicationConnectionTimeoutNs`, which
   * may be shorter.
   */
  hasLeaderEnded({ isLeaderListening }: Tick): boolean {
    const { config, nowNs } = this.#state;
    const overdueNs = nowNs - this.heartbeatDeadlineNs;
    const soonNs = Math.min(SECOND_NS, SOON_INTERVALS * config.leaderHeartbeatIntervalNs);
    return !isLeaderListening && overdueNs >= 0 && overdueNs < soonNs;
  }

  /**
   * Called in every duty cycle. Sends the recorded position to the leader when it has increased, when an interval has
   * passed, or when the disk of this member has become full or has space again.
   */
  updatePosition(recordedPosition: number, isCatchup: boolean): void {
    const state = this.#state;
    const { nowNs } = state;
    const position = Math.max(recordedPosition, this.lastAppendPosition);
    const isDue = nowNs - this.#timeOfLastSendNs >= this.#repeatIntervalNs(position, isCatchup);
    if (position === this.lastAppendPosition && !isDue && state.thisMember.hasRoom === this.#hadRoom) {
      return;
    }
    this.#sendPosition(position, isCatchup);
    this.lastAppendPosition = position;
    this.#timeOfLastSendNs = nowNs;
  }

  /**
   * The leader's own commit position is only a sign of life, and each one wakes the leader. Once a heartbeat is late, the messages also find
   * out whether the leader's port is closed.
   */
  #repeatIntervalNs(position: number, isCatchup: boolean): number {
    const { config, tenure } = this.#state;
    const intervalNs = config.leaderHeartbeatIntervalNs;
    if (isCatchup || position !== tenure?.commitPosition || this.isLeaderSilent(intervalNs)) {
      return intervalNs;
    }
    return config.leaderHeartbeatTimeoutNs < SECOND_NS ? intervalNs : Math.max(intervalNs, IDLE_INTERVAL_NS);
  }

  #sendPosition(logPosition: number, isCatchup: boolean): void {
    const { actions, tenure, thisMember } = this.#state;
    const { leader, termId: leadershipTermId } = tenure!;
    const lacksRoom = !thisMember.hasRoom;
    this.#hadRoom = thisMember.hasRoom;
    if (!actions.isIdle || lacksRoom) {
      const position = { leadershipTermId, logPosition, followerMemberId: thisMember.id, isCatchup };
      this.#state.send(leader, { type: 'appendPosition', ...position, ...(lacksRoom && { lacksRoom }) });
      return;
    }
    this.#message.leadershipTermId = leadershipTermId;
    this.#message.logPosition = logPosition;
    this.#message.isCatchup = isCatchup;
    this.#send.to = leader.id;
    actions.push(this.#send);
  }

  /** Called when the position could not be sent: it is sent again in the next duty cycle. */
  onAppendPositionNotSent(): void {
    this.#timeOfLastSendNs = LONG_AGO_NS;
  }

  /** Called when the leader has stopped its replay. This member now receives only the live log. */
  onStopCatchup(message: StopCatchup): void {
    if (message.followerMemberId === this.#state.thisMember.id) {
      this.removeDestination('catchup');
    }
  }

  removeDestinations(): void {
    this.removeDestination('catchup');
    this.removeDestination('live');
  }

  removeDestination(destination: 'catchup' | 'live'): void {
    const state = this.#state;
    const isThere = destination === 'catchup' ? state.hasCatchupDestination : state.hasLiveDestination;
    if (!isThere) {
      return;
    }
    if (destination === 'catchup') {
      state.hasCatchupDestination = false;
    } else {
      state.hasLiveDestination = false;
    }
    state.actions.push({ type: 'removeLogDestination', destination });
  }
}
