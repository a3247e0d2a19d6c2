import { compareLog } from './cluster-member.ts';
import type { ElectionRecord } from './election-record.ts';

/**
 * The order in which members stand on slow disks. A candidate syncs its own vote before it asks for the others, and each member
 * that stands during that sync splits the votes. So a member leaves some syncs to each one with a longer log, or with the same
 * log and a lower id. It remembers them from one canvass to the next, because a member that syncs is silent.
 */
export class StandingOrder {
  readonly #record: ElectionRecord;
  readonly #idsAhead = new Set<number>();

  constructor(record: ElectionRecord) {
    this.#record = record;
  }

  /** The time to leave to the members ahead of this one; 0 on fast disks. */
  get delayNs(): number {
    return this.#idsAhead.size * this.#record.patience.forSyncsNs;
  }

  /** Called when another member reports the end of its log. */
  onLog(memberId: number, otherTermId: number, otherPosition: number): void {
    const { appendPosition, core, logTermId } = this.#record;
    const order = compareLog(otherTermId, otherPosition, logTermId, appendPosition);
    if (order > 0 || (order === 0 && memberId < core.thisMember.id)) {
      this.#idsAhead.add(memberId);
    } else {
      this.#idsAhead.delete(memberId);
    }
  }
}
