import type { AtomicBuffer } from '../../../agrona/internal.ts';
import type { Publication } from '../../../client/internal.ts';
import { encodeSumsReport, type SumsReport } from '../../protocol/mod.ts';
import type { MemberBase } from '../member/member-base.ts';

interface SumsRelayParts extends Pick<MemberBase, 'roster' | 'view'> {
  readonly toService: Publication;
  readonly toMember: (memberId: number, buffer: AtomicBuffer, length: number) => void;
}

/** Passes the reports with which services compare their logs and results between the voters. Any of them may be dropped. */
export class SumsRelay {
  readonly #p: SumsRelayParts;
  /** Java's containers compare nothing. */
  #isWanted: boolean = false;

  constructor(parts: SumsRelayParts) {
    this.#p = parts;
  }

  fromService(report: SumsReport): void {
    const { roster, toMember, view } = this.#p;
    this.#isWanted = true;
    const message = encodeSumsReport({ ...report, memberId: view.memberId });
    for (const { id } of roster.voters.filter((voter) => voter.id !== view.memberId)) {
      toMember(id, message, message.capacity);
    }
  }

  fromMember(report: SumsReport): void {
    const { roster, toService, view } = this.#p;
    const areVoters = [report.memberId, view.memberId].every((id) => roster.voters.some((voter) => voter.id === id));
    // While a service is blocked, the rest of the window stays free for the requests that it must not miss.
    if (this.#isWanted && areVoters && toService.availableWindow >= toService.termBufferLength / 4) {
      const message = encodeSumsReport({ ...report, memberCount: roster.voters.length });
      toService.offer(message, 0, message.capacity);
    }
  }
}
