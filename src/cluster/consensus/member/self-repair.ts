import { SECOND_NS } from '../../../agrona/internal.ts';
import { type AeronArchive, hasDamagedRecording } from '../../../archive/client/mod.ts';
import type { Aeron } from '../../../client/internal.ts';
import { type RecordingLog, writeRepairNote } from '../../files/mod.ts';
import { ClusterError } from '../../protocol/mod.ts';
import { Fitness } from '../core/health-reports.ts';
import { quorumThreshold } from '../core/quorum.ts';
import type { Failures } from './failures.ts';
import type { MemberBase } from './member-base.ts';
import type { MemberCore } from './member-core.ts';

const CHECK_INTERVAL_NS: number = SECOND_NS / 2;
/** How long the others must have served, because one that has just died still seems to. */
const STABLE_NS: number = 2 * SECOND_NS;
/** The delay after a start that had a leader and could not copy, so that the member does not restart all the time. */
const RETRY_NS: number = 600 * SECOND_NS;
/** The same for a member that cannot finish its election, and so serves nobody. */
const RETRY_IN_ELECTION_NS: number = 15 * SECOND_NS;

interface SelfRepairParts extends MemberBase {
  readonly aeron: Aeron;
  readonly archive: AeronArchive;
  readonly admission: { leaderOf(memberId: number): number | undefined };
  readonly core: MemberCore;
  readonly failures: Failures;
  readonly recordingLog: RecordingLog;
}

/**
 * Repairs a member whose archive has found damage in the log or in the latest snapshot:
 *
 *     it becomes unhealthy ─▶ as the leader, it hands over ─▶ the others commit without it ─▶ it restarts, and copies the leader's data
 *
 * Its state is still right, so it serves for as long as it is needed. With fewer than three members, that is always the case.
 */
export class SelfRepair {
  isDamaged: boolean = false;
  readonly #p: SelfRepairParts;
  #nextCheckNs: number = Number.NEGATIVE_INFINITY;
  #leaveNs: number = Number.NEGATIVE_INFINITY;
  #firstCheckNs: number | undefined;
  #hasCopyFailed: boolean = false;

  constructor(parts: SelfRepairParts) {
    this.#p = parts;
  }

  /** Called when the member starts with its damaged files, because there was no leader or the copy has failed. */
  onStartedDamaged(hasCopyFailed: boolean): void {
    this.isDamaged = true;
    this.#hasCopyFailed = hasCopyFailed;
  }

  /** @throws AgentTerminationError to restart; PlatformError */
  poll(nowNs: number): void {
    if (nowNs < this.#nextCheckNs) {
      return;
    }
    const { context, core, failures, roster } = this.#p;
    this.#nextCheckNs = nowNs + CHECK_INTERVAL_NS;
    this.#firstCheckNs ??= nowNs;
    const retryNs = core.isInElection ? RETRY_IN_ELECTION_NS : RETRY_NS;
    const earliestNs = this.#firstCheckNs + (this.#hasCopyFailed ? retryNs : STABLE_NS);
    if (roster.voters.length < 3) {
      this.isDamaged = false;
    } else if (!this.isDamaged && this.#hasFoundDamage) {
      writeRepairNote(context.directory, 'damaged');
      this.isDamaged = true;
    }
    if (!this.isDamaged || !this.#isDispensable) {
      this.#leaveNs = Math.max(this.#leaveNs, nowNs + STABLE_NS);
    } else if (nowNs >= Math.max(this.#leaveNs, earliestNs)) {
      failures.terminate('this member has damaged files; it copies the data of the leader at its next start', {
        cause: new ClusterError('FALLEN_BEHIND', 'the log or the latest snapshot is damaged'),
      });
    }
  }

  get #hasFoundDamage(): boolean {
    const { aeron, archive, recordingLog } = this.#p;
    return hasDamagedRecording(aeron.countersReader, archive.archiveId, (recordingId) => {
      const snapshot = recordingLog.entries.findLast((entry) => entry.isValid && entry.recordingId === recordingId);
      return (
        recordingId === recordingLog.findLastTermRecordingId() ||
        (snapshot !== undefined && recordingLog.getLatestSnapshot(snapshot.serviceId)?.recordingId === recordingId)
      );
    });
  }

  /** Whether a quorum of the others commits under a healthy leader. This member need not follow it: it may be unable to. */
  get #isDispensable(): boolean {
    const { admission, core, roster } = this.#p;
    const { reports } = core.health;
    const committing = roster.voters.filter(({ id }) => this.#commits(id));
    return committing.some(
      ({ id: leaderId }) =>
        admission.leaderOf(leaderId) === leaderId &&
        reports.of(leaderId)?.fitness === Fitness.HEALTHY &&
        committing.filter(({ id }) => admission.leaderOf(id) === leaderId).length >=
          quorumThreshold(roster.voters.length),
    );
  }

  /**
   * Whether another member records the log, and stays. An unhealthy one does if its disk and its service keep up. It may be damaged
   * too, though, and then the member with the lower id goes first, unless this one cannot follow.
   */
  #commits(id: number): boolean {
    const { health, isInElection, memberId } = this.#p.core;
    const report = health.reports.of(id);
    if (report === undefined || health.reports.isOverdue(id) || report.fitness === Fitness.UNABLE) {
      return false;
    }
    const keepsUp = Math.max(report.diskDelayNs, report.serviceDelayNs) < health.reports.unitNs;
    return report.fitness === Fitness.HEALTHY || (keepsUp && (id > memberId || isInElection));
  }
}
