import { NULL_VALUE } from '../../../agrona/internal.ts';
import type { RandomSource } from '../../../platform/mod.ts';
import { NEWEST_SBE_RULES } from '../../../sbe/rules/mod.ts';
import {
  type IdentityRecord,
  type MemberDirectory,
  mirrorIdentity,
  readIdentityRecord,
  writeIdentity,
} from '../../files/mod.ts';

export type IdSource = Pick<RandomSource, 'nextInt32'>;

const NEW_SBE: IdentityRecord['sbe'] = { rules: NEWEST_SBE_RULES, sinceMs: 0 };

/** Whether a log may have begun with other SBE rules than the newest. */
export function hasEarlierSbeRules({ timeline, sbe }: IdentityRecord): boolean {
  return timeline !== undefined && sbe?.rules !== NEWEST_SBE_RULES;
}

/**
 * The identity file of a member, and its part in agreeing on the ids. That is single-decree Paxos, with the ballot of
 * the election as its first phase, so that the log stays as upstream writes it:
 *
 *     votes carry accepted proposals ─▶ the leader proposes the newest, or draws one ─▶ a quorum stores it ─▶ final
 *
 * Every change is on the disk before another member hears of it. Methods throw `PlatformError`.
 */
export class MemberIdentity {
  /** Replaced by another object at each change. */
  record: IdentityRecord;
  readonly #directory: MemberDirectory;
  readonly #random: IdSource;

  constructor(directory: MemberDirectory, random: IdSource) {
    this.#directory = directory;
    this.#random = random;
    this.record = readIdentityRecord(directory);
    mirrorIdentity(directory);
  }

  /** Called when there is no log that the identity could describe. */
  forget(): void {
    this.#directory.replace('identity.copy', undefined);
    this.#directory.replace('identity.json', undefined);
    this.record = { ancestors: [] };
  }

  /** Takes the identity of a member whose log this one has, or is about to get. */
  adopt({ cluster, timeline, ancestors, sbe = this.record.sbe }: IdentityRecord): void {
    if (this.record.timeline === undefined) {
      this.#update({
        cluster,
        timeline,
        ancestors,
        ...(sbe && { sbe }),
        ...(timeline !== undefined && { proposal: undefined }),
      });
    }
  }

  /** Called when this member has won a ballot. */
  propose(termId: number, others: readonly IdentityRecord[]): void {
    if (this.record.timeline === undefined) {
      const [newest] = [this.record, ...others]
        .flatMap(({ proposal }) => proposal ?? [])
        .sort((a, b) => b.termId - a.termId);
      const ids = newest ?? { cluster: this.record.cluster ?? this.#drawId(), timeline: this.#drawId() };
      // Versions that have `encode` and `dispatch` give their clusters an id.
      const isNew = newest === undefined && this.record.cluster === undefined;
      const sbe = [this.record, ...others].find((each) => each.sbe)?.sbe ?? (isNew ? NEW_SBE : undefined);
      this.#update({ proposal: { ...ids, termId }, ...(sbe && { sbe }) });
    }
  }

  /** Stores the proposal of a leader, unless this member has voted in a later term. */
  accept({ proposal, sbe }: IdentityRecord, votedTermId: number): void {
    const { timeline, proposal: own } = this.record;
    if (
      timeline === undefined &&
      proposal !== undefined &&
      proposal.termId >= Math.max(votedTermId, own?.termId ?? NULL_VALUE)
    ) {
      this.#update({ proposal, ...(sbe && { sbe }) });
    }
  }

  /** Makes the proposal final if enough of the other voters have stored it. */
  decide(others: readonly IdentityRecord[], needed: number): void {
    const { ancestors, proposal: own } = this.record;
    const agreeing = others.filter(
      ({ proposal }) => proposal?.termId === own?.termId && proposal?.timeline === own?.timeline,
    );
    if (own !== undefined && agreeing.length >= needed) {
      this.adopt({ ...own, ancestors });
    }
  }

  /** Takes the SBE rules of a member on the same timeline. Recorded rules never change, because replays depend on them. */
  learnSbeRules({ sbe }: IdentityRecord): void {
    if (sbe !== undefined && this.record.sbe === undefined) {
      this.#update({ sbe });
    }
  }

  generationOf(memberId: number): number {
    return this.record.generations?.[memberId] ?? 0;
  }

  /** Notes that the storage of a member was replaced. */
  raiseGeneration(memberId: number, generation: number): void {
    if (generation > this.generationOf(memberId)) {
      this.#update({ generations: { ...this.record.generations, [memberId]: generation } });
    }
  }

  #update(change: Partial<IdentityRecord>): void {
    const record = { ...this.record, ...change };
    if (JSON.stringify(record) !== JSON.stringify(this.record)) {
      writeIdentity(this.#directory, record);
      this.record = record;
      if (record.timeline !== undefined) {
        mirrorIdentity(this.#directory);
      }
    }
  }

  #drawId(): string {
    const half = () => (this.#random.nextInt32() >>> 0).toString(16).padStart(8, '0');
    return half() + half();
  }
}
