import { NULL_VALUE } from '../../../agrona/internal.ts';
import { ConsensusModuleState, type HEALTH_REASONS } from '../../protocol/mod.ts';
import { Backlogs, NORMAL_BACKLOG_NS } from './backlogs.ts';
import type { ClusterMember } from './cluster-member.ts';
import { DelayMeter } from './delay-meter.ts';
import { Complaint, Fitness, type HealthReport, HealthReports, Redirects } from './health-reports.ts';
import { LeaderOutcome } from './leader-outcome.ts';
import { LeaderSuspicion } from './leader-suspicion.ts';
import { quorumThreshold } from './quorum.ts';

/*
 * Safety: health only decides when a member begins an election, when it nominates itself, and whether it ignores a leader. Raft is
 * safe under any timing and any message loss, so a wrong verdict costs an election but never an entry.
 *
 * Liveness: every member judges the leader by its outcome (`LeaderOutcome`) and by its silence (`LeaderSuspicion`). A quorum that
 * complains elects another one, and needs nothing from the old one for that. A member defers to fitter ones only for a limited
 * time, so a cluster without a healthy member still has a leader.
 *
 * Ailments explain, order the candidates, and let a leader that still serves give way sooner: see `Resignation`. A member counts
 * as slow only in comparison with a quorum of the others, which can therefore continue without it.
 */
export type Ailment = keyof typeof HEALTH_REASONS | 'unavailable service';

const AILMENT_OF_COMPLAINT: Readonly<Record<number, Ailment>> = {
  [Complaint.STANDSTILL]: 'standstill',
  [Complaint.UNREACHABLE]: 'unreachable',
};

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
  /** The position up to which a follower's driver has received the log; -1 if it is unknown. */
  receivedPosition?: number;
  /** See `HealthReport`. */
  redirects?: number;
  lacksClients?: boolean;
  /** Whether the ingress of the leader is silent. The agent tries it while `doubtedLeaderId` names a member. */
  isProbeUnanswered?: boolean;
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
  /** Whether a quorum of the others records the log much faster than this member right now, and could serve in its place. */
  isOutpaced = false;
  /** The leader that hears no client while other members do; -1 for none. */
  doubtedLeaderId: number = NULL_VALUE;
  readonly #state: MemberState;
  readonly #suspicion: LeaderSuspicion;
  readonly #outcome: LeaderOutcome;
  /** From the leader's log to the disk of this member, and the part of that after its driver has received an entry. */
  readonly #disk: DelayMeter;
  readonly #writes: DelayMeter;
  readonly #service: DelayMeter;
  /** The time lost to a slow disk, minus a fraction of the time without such a loss. */
  #slowDiskNs = 0;
  #isServiceUnavailable = false;
  #isDamaged: boolean = false;
  #slowness: Ailment | undefined;
  #wellForNs = 0;
  #servedPosition = NULL_VALUE;
  #redirects: number = Redirects.NONE;
  #lacksClients = false;

  constructor(state: MemberState, unitNs: number) {
    this.#state = state;
    this.reports = new HealthReports(unitNs);
    this.backlogs = new Backlogs(this.reports);
    this.#suspicion = new LeaderSuspicion(this.reports);
    this.#disk = new DelayMeter(MEMORY * unitNs);
    this.#outcome = new LeaderOutcome(unitNs);
    this.#writes = new DelayMeter(MEMORY * unitNs);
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
      servedPosition: this.#servedPosition,
      complaint: this.#suspicion.complaint,
      redirects: this.#redirects,
      lacksClients: this.#lacksClients,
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

  /** Whether this member belongs to a quorum that complains about a leader, and that could serve without it. */
  rejects(leaderId: number): boolean {
    return leaderId !== NULL_VALUE && leaderId === this.#suspicion.suspectId && this.#isSuspected(leaderId);
  }

  /** The `Complaint` of this member against the leader that it suspects. */
  get complaint(): number {
    return this.#suspicion.complaint;
  }

  /**
   * @param leaderId the member that this one follows or is joining; -1 for none
   * @param isCopying whether it copies or replays earlier terms
   */
  onCheck(check: HealthCheck, leaderId: number, isInElection: boolean, isCopying = false): void {
    const { elapsedNs } = check;
    const { unitNs } = this.reports;
    this.#isServiceUnavailable = check.isServiceUnavailable;
    this.#isDamaged = check.isDamaged === true;
    this.#redirects = check.redirects ?? Redirects.NONE;
    this.#lacksClients = check.lacksClients === true;
    this.#servedPosition = isInElection ? NULL_VALUE : this.#positionServedBy(check);
    this.isOutpaced = false;
    if (elapsedNs > NEGLIGIBLE * unitNs) {
      this.#suspicion.onOwnPause(elapsedNs);
      return;
    }
    this.reports.nowNs += elapsedNs;
    const isDiskSlow = this.#checkDisk(check, leaderId, isInElection);
    const isServiceStuck = this.#checkService(check, isInElection);
    if (check.canVote) {
      this.#suspicion.update(elapsedNs, leaderId, this.#state.members, this.#state.syncNs);
      this.#judgeLeader(check, isCopying);
    }
    this.isOutpaced = isDiskSlow;
    if (isDiskSlow || this.#isDiskHung) {
      const isReceived =
        (check.receivedPosition ?? NULL_VALUE) === NULL_VALUE || 2 * this.#writes.peakNs > this.#disk.delayNs;
      this.#setSlowness(isReceived ? 'slow disk' : 'slow link');
    } else if (isServiceStuck) {
      this.#setSlowness('stuck service');
    } else if (this.#isSuspected(this.#state.thisMember.id)) {
      this.#setSlowness(this.#ailmentByOthers);
    } else if (!isInElection) {
      // A member that cannot finish its election has not shown that it has recovered.
      this.#wellForNs += elapsedNs;
      if (this.#wellForNs >= MEMORY * unitNs) {
        this.#slowness = undefined;
      }
    }
  }

  /**
   * Whether this leader finds that it stands still, and no follower objects. That replaces a quorum of complaints when members
   * are down, or do not judge, like Java's.
   * @param isStarved whether a member has the live log, and yet lacks the next entry
   */
  admitsStandstill(isStarved: (member: ClusterMember) => boolean): boolean {
    if (this.#outcome.complaint !== Complaint.STANDSTILL) {
      return false;
    }
    const { members, thisMember } = this.#state;
    const verdicts = members.flatMap((member) => {
      const report = this.reports.of(member.id);
      if (report?.complaint !== undefined) {
        return report.suspectId === thisMember.id;
      }
      return member !== thisMember && isStarved(member) ? true : [];
    });
    const isAdmitted = verdicts.length > 0 && !verdicts.includes(false);
    if (isAdmitted) {
      this.#setSlowness('standstill');
    }
    return isAdmitted;
  }

  get #ailmentByOthers(): Ailment {
    const { members, thisMember } = this.#state;
    const reports = members.map(({ id }) => this.reports.of(id)).filter((each) => each?.suspectId === thisMember.id);
    return AILMENT_OF_COMPLAINT[Math.max(...reports.map((each) => each?.complaint ?? 0))] ?? 'unresponsive';
  }

  #positionServedBy({ servicePosition }: HealthCheck): number {
    const { commitPosition, isLeader, moduleState } = this.#state;
    if (!isLeader) {
      return NULL_VALUE;
    }
    const position = servicePosition === NULL_VALUE ? commitPosition : Math.min(commitPosition, servicePosition);
    // The entry that requests a snapshot is served when that ends.
    return moduleState === ConsensusModuleState.SNAPSHOT ? Math.max(0, position - 1) : position;
  }

  #judgeLeader({ elapsedNs, isProbeUnanswered }: HealthCheck, isCopying: boolean): void {
    const { members, recordedPosition, thisMember } = this.#state;
    const { forOwnPausesNs, leaderId } = this.#suspicion;
    const isOwn = leaderId === thisMember.id;
    const leader = isOwn ? this.report : this.reports.of(leaderId);
    const redirects =
      leader?.lacksClients === true && !isOwn
        ? Math.max(this.#redirects, ...members.map(({ id }) => this.reports.of(id)?.redirects ?? Redirects.NONE))
        : Redirects.NONE;
    this.doubtedLeaderId = redirects === Redirects.NONE ? NULL_VALUE : leaderId;
    this.#outcome.update(elapsedNs, leader, {
      logPosition: recordedPosition,
      isCopying,
      allowanceNs: DISK_FACTOR * this.#writes.peakNs + SERVICE_FACTOR * this.#service.peakNs + forOwnPausesNs,
      isShutOut: redirects !== Redirects.NONE,
      hasSecondWitness: redirects === Redirects.SEVERAL_HOSTS_RETURN || isProbeUnanswered === true,
    });
    if (this.#outcome.complaint !== Complaint.NONE) {
      this.#suspicion.complain(this.#outcome.complaint);
    }
  }

  #setSlowness(ailment: Ailment): void {
    this.#slowness = ailment;
    this.#wellForNs = 0;
  }

  #checkDisk(
    { elapsedNs, receivedPosition = NULL_VALUE }: HealthCheck,
    leaderId: number,
    isInElection: boolean,
  ): boolean {
    const { isLeader, publicationPosition, recordedPosition } = this.#state;
    const { reports } = this;
    const disk = this.#disk;
    const logEnd = isLeader ? publicationPosition : (reports.of(leaderId)?.logPosition ?? NULL_VALUE);
    disk.update(elapsedNs, isInElection ? NULL_VALUE : recordedPosition, logEnd);
    this.#writes.update(elapsedNs, recordedPosition, isLeader ? publicationPosition : receivedPosition);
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
