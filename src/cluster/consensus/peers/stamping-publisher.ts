import { SECOND_NS } from '../../../agrona/internal.ts';
import type { ExclusivePublication } from '../../../client/internal.ts';
import type { IdentityRecord } from '../../files/mod.ts';
import type { ConsensusMessage } from '../core/messages.ts';
import type { MemberView } from '../member/member-view.ts';
import type { Admission } from './admission.ts';
import type { ConsensusPublisher } from './consensus-publisher.ts';

const STAMP_INTERVAL_NS = SECOND_NS;

/**
 * Sends messages with the stamp of this member. Append and commit positions are too frequent to carry it, but a stamp
 * precedes them whenever the identity has changed. So a leader has a follower's consent to the ids before it counts that
 * follower, and a follower has the final ids before it applies anything.
 */
export class StampingPublisher {
  readonly #publisher: ConsensusPublisher;
  readonly #admission: Admission;
  readonly #view: MemberView;
  readonly #sent = new WeakMap<ExclusivePublication, { readonly record: IdentityRecord; readonly timeNs: number }>();

  constructor(publisher: ConsensusPublisher, admission: Admission, view: MemberView) {
    this.#publisher = publisher;
    this.#admission = admission;
    this.#view = view;
  }

  send(publication: ExclusivePublication | undefined, message: ConsensusMessage): boolean {
    if (message.type !== 'appendPosition' && message.type !== 'commitPosition') {
      const stamp = message.type === 'newLeadershipTerm' ? this.#admission.leaderText : this.#admission.text;
      return this.#publisher.send(publication, message, stamp);
    }
    return this.refresh(publication, Number.NEGATIVE_INFINITY) && this.#publisher.send(publication, message);
  }

  /** Sends the stamp if the identity has changed, or the last stamp is too old at `nowNs`. Returns false if that fails. */
  refresh(publication: ExclusivePublication | undefined, nowNs: number): boolean {
    if (publication === undefined) {
      return false;
    }
    const { record } = this.#admission.identity;
    const last = this.#sent.get(publication);
    if (last?.record === record && nowNs - last.timeNs < STAMP_INTERVAL_NS) {
      return true;
    }
    const isSent =
      publication.isConnected && this.#publisher.sendStamp(publication, this.#view.memberId, this.#admission.text);
    if (isSent) {
      this.#sent.set(publication, { record, timeNs: this.#view.nowNs });
    }
    return isSent;
  }
}
