import { NULL_VALUE } from '../../../agrona/internal.ts';
import { ConsensusModuleState } from '../../protocol/mod.ts';
import { Backlogs, NORMAL_BACKLOG_NS } from './backlogs.ts';
import type { ClusterMember } from './cluster-member.ts';
import { DelayMeter } from './delay-meter.ts';
import { Fitness, type HealthReport, HealthReports } from './health-reports.ts';
import { LeaderSuspicion } from './leader-suspicion.ts';
import { quorumThreshold } from './quorum.ts';

/*
 * Safety: health only decides when a member begins an election, when it nominates itself, and whether it ignores a leader. Raft is
 * safe under any timing and any message loss, so a wrong verdict costs an election but never an entry.
 *
 * Liveness: a member counts as slow only in comparison with a quorum of the others, which can therefore continue without it. It
 * defers to fitter members only for a limited time, so a cluster without a healthy member still has a leader.
 *
 *     ailment              detected by              a leader
 *     slow disk            itself, against peers    steps down without waiting for its disk
 *     stuck service        itself, against peers    steps down
 *     unresponsive         a quorum of followers    is ignored by them
 *     full disk            itself                   steps down if a quorum has space
 *     unavailable service  its service              hands over to a fitter member
 *     damaged data         its archive              the same
 */
export type Ailment =
  | 'slow disk'
  | 'stuck service'
  | 'unresponsive'
  | 'full disk'
  | 'unavailable service'
  | 'damaged data';

// In multiples of `healthUnitNs`.
/** A longer gap between two checks is a pause of this member, and a shorter delay of its disk is normal. */
const NEGLIGIBLE = 0.2;
const MAX_SLOW_DISK = 2;
const MAX_SERVICE_STALL = 3;
/** A disk that takes this long is unhealthy even if no other one is better. */
const HUNG_DISK = 10;
/** The time for which delays and ailments are remembered. */
const MEMORY = 10;
/** Equal disks can differ this much: an entry may wait for the running sync, for that of a new segment, and for its own. */
const DISK_FACTOR = 4;
const SERVICE_FACTOR = 2;

/** The measurements of this member. The agent passes them about every 10 ms. */
export interface HealthCheck {
  readonly type: 'healthCheck';
  /** The time since the last check, including any in which the thread was blocked. */
  elapsedNs: number;
  /** The position of the slowest service in the live log; -1 if it is unknown. */
  servicePosition: number;
  /** Whether a service has reported that it cannot serve. */
  isServiceUnavailable: boolean;
  /** Whether other members may be unable to copy from this one. */
  isDamaged?: boolean;
  /** A member that cannot vote could not help to replace a leader. */
  canVote: boolean;
}

/** The part of `CoreState` that health depends on. */
interface MemberState {
  readonly thisMember: ClusterMember;
  readonly members: readonly ClusterMember[];
  readonly isLeader: boolean;
  readonly moduleState: ConsensusModuleState;
  readonly commitPosition: number;
  readonly publicationPosition: number;
  readonly recordedPosition: number;
  readonly syncNs: number;
  logPositionOf(member: ClusterMember): number;
}

/** The health of this member, and what it knows about that of the others. */
export class Health {
  readonly reports: HealthReports;
  readonly backlogs: Backlogs;
  /** Whether a quorum of the others is much faster than this member right now, and could serve in its place. */
  isOutpaced = false;
  readonly #state: MemberState;
  readonly #suspicion: LeaderSuspicion;
  readonly #disk: DelayMeter;
  readonly #service: DelayMeter;
  /** The time lost to a slow disk, minus a fraction of the time without such a loss. */
  #slowDiskNs = 0;
  #isServiceUnavailable = false;
  #isDamaged: boolean = false;
  #slowness: Ailment | undefined;
  #wellForNs = 0;

  constructor(state: MemberState, unitNs: number) {
    this.#state = state;
    this.reports = new HealthReports(unitNs);
    this.backlogs = new Backlogs(this.reports);
    this.#suspicion = new LeaderSuspicion(this.reports);
    this.#disk = new DelayMeter(MEMORY * unitNs);
    this.#service = new DelayMeter(MEMORY * unitNs);
  }

  /** The worst ailment of this member; undefined if it is healthy. */
  get ailment(): Ailment | undefined {
    if (this.#isServiceUnavailable) {
      return 'unavailable service';
    }
    if (!this.#state.thisMember.hasRoom) {
      return 'full disk';
    }
    return this.#isDamaged ? 'damaged data' : this.#slowness;
  }

  get fitness(): number {
    if (this.#isServiceUnavailable || !this.#state.thisMember.hasRoom) {
      return Fitness.UNABLE;
    }
    return this.ailment === undefined ? Fitness.HEALTHY : Fitness.SLOW;
  }

  /** Whether this member would leave calls unanswered if it led. */
  get isUnavailable(): boolean {
    return this.#isServiceUnavailable || this.#isDiskHung;
  }

  get #isDiskHung(): boolean {
    return this.#disk.waitedNs >= HUNG_DISK * this.reports.unitNs;
  }

  get report(): HealthReport {
    return {
      type: 'healthReport',
      memberId: this.#state.thisMember.id,
      fitness: this.fitness,
      logPosition: this.#state.publicationPosition,
      suspectId: this.#suspicion.suspectId,
      diskDelayNs: this.#disk.peakNs,
      serviceDelayNs: this.#service.peakNs,
    };
  }

  /** A member that does not report counts as healthy. */
  fitnessOf({ id }: ClusterMember): number {
    return this.reports.of(id)?.fitness ?? Fitness.HEALTHY;
  }

  /** Whether another member has reported that it would lead better than this one. */
  isFitter({ id }: ClusterMember): boolean {
    return (this.reports.of(id)?.fitness ?? Fitness.UNABLE) > this.fitness;
  }

  /** Whether another member should stand before this one: it is fitter, or as fit while this one lags or is starved. */
  isPreferable(member: ClusterMember): boolean {
    const lagNs = this.backlogs.lagNs(member.id);
    const isQuicker = Math.abs(lagNs) > NORMAL_BACKLOG_NS ? lagNs < 0 : this.reports.outruns(member.id);
    return this.isFitter(member) || (isQuicker && this.reports.of(member.id)?.fitness === this.fitness);
  }

  /** Whether this member belongs to a quorum that finds a leader unresponsive, and that could serve without it. */
  rejects(leaderId: number): boolean {
    return leaderId !== NULL_VALUE && leaderId === this.#suspicion.suspectId && this.#isSuspected(leaderId);
  }

  /** @param leaderId the member that this one follows or is joining; -1 for none */
  onCheck(check: HealthCheck, leaderId: number, isInElection: boolean): void {
    const { elapsedNs } = check;
    const { unitNs } = this.reports;
    this.#isServiceUnavailable = check.isServiceUnavailable;
    this.#isDamaged = check.isDamaged === true;
    this.isOutpaced = false;
    if (elapsedNs > NEGLIGIBLE * unitNs) {
      this.#suspicion.onOwnPause(elapsedNs);
      return;
    }
    this.reports.nowNs += elapsedNs;
    if (check.canVote) {
      this.#suspicion.update(elapsedNs, leaderId, this.#state.members, this.#state.syncNs);
    }
    const isDiskSlow = this.#checkDisk(elapsedNs, leaderId, isInElection);
    const isServiceStuck = this.#checkService(check, isInElection);
    this.isOutpaced = isDiskSlow || isServiceStuck;
    if (isDiskSlow || this.#isDiskHung) {
      this.#setSlowness('slow disk');
    } else if (isServiceStuck) {
      this.#setSlowness('stuck service');
    } else if (this.#isSuspected(this.#state.thisMember.id)) {
      this.#setSlowness('unresponsive');
    } else if (!isInElection) {
      // A member that cannot finish its election has not shown that it has recovered.
      this.#wellForNs += elapsedNs;
      if (this.#wellForNs >= MEMORY * unitNs) {
        this.#slowness = undefined;
      }
    }
  }

  #setSlowness(ailment: Ailment): void {
    this.#slowness = ailment;
    this.#wellForNs = 0;
  }

  #checkDisk(elapsedNs: number, leaderId: number, isInElection: boolean): boolean {
    const { isLeader, publicationPosition, recordedPosition } = this.#state;
    const { reports } = this;
    const disk = this.#disk;
    const logEnd = isLeader ? publicationPosition : (reports.of(leaderId)?.logPosition ?? NULL_VALUE);
    disk.update(elapsedNs, isInElection ? NULL_VALUE : recordedPosition, logEnd);
    const excessNs = disk.delayNs - NEGLIGIBLE * reports.unitNs;
    const isSlow =
      excessNs > 0 &&
      this.#couldTakeOver((member, report) =>
        report === undefined
          ? isLeader && reports.ageNs(member.id) === NULL_VALUE && this.#state.logPositionOf(member) > recordedPosition
          : DISK_FACTOR * report.diskDelayNs < excessNs,
      );
    const limitNs = MAX_SLOW_DISK * reports.unitNs;
    const changeNs = isSlow ? elapsedNs : -elapsedNs / MEMORY;
    this.#slowDiskNs = Math.max(0, Math.min(this.#slowDiskNs + changeNs, limitNs));
    return isSlow && this.#slowDiskNs === limitNs;
  }

  /** A leader's service has more work than the others, so only a stall counts, and not a lag. A snapshot is a stall. */
  #checkService({ elapsedNs, servicePosition }: HealthCheck, isInElection: boolean): boolean {
    const { commitPosition, moduleState } = this.#state;
    const hasWork = servicePosition < commitPosition || moduleState === ConsensusModuleState.SNAPSHOT;
    // A snapshot ends without moving the position.
    this.#service.update(elapsedNs, isInElection || !hasWork ? NULL_VALUE : servicePosition, servicePosition + 1);
    const excessNs = this.#service.waitedNs - MAX_SERVICE_STALL * this.reports.unitNs;
    return (
      excessNs > 0 &&
      this.#couldTakeOver((_, report) => report !== undefined && SERVICE_FACTOR * report.serviceDelayNs < excessNs)
    );
  }

  #isSuspected(memberId: number): boolean {
    return this.#couldTakeOver((_, report) => report?.suspectId === memberId, memberId);
  }

  /** Whether the members that match are a quorum without `fromId`, and one of them can serve. */
  #couldTakeOver(
    matches: (member: ClusterMember, report: HealthReport | undefined) => boolean,
    fromId = this.#state.thisMember.id,
  ): boolean {
    const { members, thisMember } = this.#state;
    let count = 0;
    let canServe = false;
    for (const member of members) {
      if (member.id !== fromId) {
        const report = member === thisMember ? this.report : this.reports.of(member.id);
        if (matches(member, report)) {
          count++;
          canServe ||= report?.fitness !== Fitness.UNABLE;
        }
      }
    }
    return canServe && count >= quorumThreshold(members.length);
  }
}
