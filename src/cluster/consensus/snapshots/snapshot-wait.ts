import { KIB, NULL_VALUE } from '../../../agrona/internal.ts';
import { MAX_SUCCESSOR_LAG_NS, NORMAL_BACKLOG_NS } from '../core/backlogs.ts';
import type { MemberLog } from '../log/member-log.ts';
import type { MemberCore } from '../member/member-core.ts';

/** With this much log unread, the receiver's window may be full. */
const UNREAD_LENGTH: number = 64 * KIB;

/**
 * At a snapshot, the consensus module waits for its services, and meanwhile neither joins a new leader nor makes room for more log. This
 * tells when a member whose services lag keeps the cluster waiting that way. The snapshot is then the lesser loss.
 */
export class SnapshotWait {
  readonly #core: MemberCore;
  readonly #log: MemberLog;
  #provenPosition: number = NULL_VALUE;
  #advancedNs: number = 0;

  constructor(core: MemberCore, log: MemberLog) {
    this.#core = core;
    this.#log = log;
  }

  /** Called in every duty cycle during a snapshot. */
  holdsCluster(nowNs: number): boolean {
    const { provenPosition, leaderContact } = this.#core;
    const { adapter, appliedPosition, recording, serviceLog } = this.#log;
    if (provenPosition !== this.#provenPosition) {
      this.#provenPosition = provenPosition;
      this.#advancedNs = nowNs;
    }
    const unreadLimit = Math.min(UNREAD_LENGTH, (adapter.image?.termBufferLength ?? Number.POSITIVE_INFINITY) / 4);
    // Services that read the live log fill the window as well, so going on without them would not help.
    const isFull =
      serviceLog.isDetached &&
      provenPosition <= recording.position &&
      recording.position - appliedPosition >= unreadLimit;
    return (
      (leaderContact === 'lost' || (leaderContact === 'following' && isFull)) &&
      nowNs - this.#advancedNs >= NORMAL_BACKLOG_NS &&
      serviceLog.backlogNs > MAX_SUCCESSOR_LAG_NS
    );
  }
}
