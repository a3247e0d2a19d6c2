import { NULL_VALUE } from '../../../agrona/internal.ts';
import { ConsensusModuleState } from '../../protocol/mod.ts';
import type { ClusterMember } from './cluster-member.ts';
import type { CoreState } from './core-state.ts';

/** Decides when an unhealthy leader gives up leadership. See `health.ts`. */
export class Resignation {
  readonly #state: CoreState;
  #fullSinceNs: number | undefined;
  #handOverAtNs: number | undefined;

  constructor(state: CoreState) {
    this.#state = state;
  }

  onElectionStarted(): void {
    this.#fullSinceNs = undefined;
    this.#handOverAtNs = undefined;
  }

  /**
   * Returns why this leader must step down at once; undefined if it stays.
   * @param isOnlyOwnDiskFull whether this member lacks space while a quorum has it
   */
  reasonToStepDown(isOnlyOwnDiskFull: boolean): string | undefined {
    const { config, health, moduleState, nowNs } = this.#state;
    if ((health.isOutpaced || health.admitsStandstill(this.#isStarved)) && config.appointedLeaderId === NULL_VALUE) {
      return `this leader is unhealthy (${health.ailment}), and the others can continue without it`;
    }
    if (!isOnlyOwnDiskFull) {
      this.#fullSinceNs = undefined;
      return undefined;
    }
    // Disks often fill together, so the others get time to report that theirs are full too.
    this.#fullSinceNs ??= nowNs;
    const isSure = nowNs - this.#fullSinceNs >= 2 * config.leaderHeartbeatIntervalNs;
    return isSure && moduleState === ConsensusModuleState.ACTIVE
      ? 'the disk of this leader is full, and the others have room'
      : undefined;
  }

  readonly #isStarved = (member: ClusterMember): boolean =>
    this.#state.isLive(member) && this.#state.logPositionOf(member) <= this.#state.commitPosition;

  /** Whether to begin a leadership transfer now. A leader with such an ailment still replicates, so one successor is enough. */
  isHandOverDue(): boolean {
    const { health, isLive, members, nowNs } = this.#state;
    const isAiling = health.ailment === 'unavailable service' || health.ailment === 'damaged data';
    if (!isAiling || !members.some((each) => isLive(each) && health.isFitter(each))) {
      this.#handOverAtNs = undefined;
      return false;
    }
    // The other services may be about to report the same problem.
    this.#handOverAtNs ??= nowNs + health.reports.unitNs / 2;
    if (nowNs < this.#handOverAtNs) {
      return false;
    }
    this.#handOverAtNs = undefined;
    return true;
  }
}
