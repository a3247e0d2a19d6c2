import { AtomicBuffer, KIB, MILLISECOND_NS, NULL_VALUE } from '../../../agrona/internal.ts';
import { CONSENSUS_MODULE_SERVICE_ID, type RecordingLog } from '../../files/mod.ts';
import { ClusterError } from '../../protocol/mod.ts';
import type { MemberBase } from '../member/member-base.ts';
import { encodeFailureReport } from './failure-codec.ts';
import { FailureComparison } from './failure-comparison.ts';

const REPORT_INTERVAL_NS = 100 * MILLISECOND_NS;

export interface ExtensionHealthParts extends MemberBase {
  readonly recordingLog: RecordingLog;
  readonly toMember: (memberId: number, buffer: AtomicBuffer, length: number) => void;
}

/** Exchanges the failures of an extension with the other members, and keeps a diverged state from surviving a restart. */
export class ExtensionHealth {
  readonly comparison: FailureComparison = new FailureComparison();
  /** Why this member cannot serve; undefined while it can. */
  reason: string | undefined;
  readonly #p: ExtensionHealthParts;
  readonly #buffer = AtomicBuffer.allocate(2 * KIB);
  #nextReportNs = Number.NEGATIVE_INFINITY;

  constructor(parts: ExtensionHealthParts) {
    this.#p = parts;
  }

  poll(nowNs: number): void {
    if (nowNs < this.#nextReportNs) {
      return;
    }
    const { roster, toMember, view } = this.#p;
    const { comparison } = this;
    this.#nextReportNs = nowNs + REPORT_INTERVAL_NS;
    comparison.judge(roster.voters.length, nowNs);
    if (comparison.divergence !== undefined) {
      this.#onDiverged(comparison.divergence.logPosition, comparison.divergence.hasThrown);
      return;
    }
    const length = encodeFailureReport(this.#buffer, comparison.reportOf(view.memberId));
    for (const { id } of roster.peers) {
      toMember(id, this.#buffer, length);
    }
  }

  #onDiverged(logPosition: number, hasThrown: boolean): void {
    const { recordingLog, report } = this.#p;
    if (this.reason === undefined) {
      this.reason =
        `its extension ${hasThrown ? 'threw' : 'did not throw'} at log position ${logPosition}, unlike that of other members, ` +
        'so its state may differ; fix the cause and restart this member';
      report(new ClusterError('EXTENSION_FAILED', `this member is unhealthy: ${this.reason}`));
    }
    // Checked repeatedly, because a snapshot from before the verdict may still be being recorded.
    while ((recordingLog.getLatestSnapshot(CONSENSUS_MODULE_SERVICE_ID)?.logPosition ?? NULL_VALUE) >= logPosition) {
      recordingLog.invalidateLatestSnapshot();
    }
  }
}
