import { AtomicBuffer, KIB } from '../../src/agrona/internal.ts';
import { MessageHeaderDecoder, NewLeadershipTermEventDecoder } from '../../src/cluster/codecs/mod.ts';
import type { Platform } from '../../src/platform/mod.ts';
import { DataHeaderFlyweight } from '../../src/protocol/internal.ts';
import { ARCHIVE_DIRECTORY } from '../../src/simulation/member-components.ts';
import type { SimulatedMember } from '../../src/simulation/simulated-member.ts';
import type { LogView } from '../report.ts';
import { framesOf } from './datagrams.ts';

/** The buffer for reading, which is longer than any frame. */
const buffer = AtomicBuffer.allocate(2 * KIB);

/** Follows the log in the segment files of a member's archive. */
export class LogReader {
  readonly #member: SimulatedMember;
  readonly #files: Platform['files'];
  /** The committed part, which never changes, and the position of its end. */
  #committed: LogView = { length: 0, committed: 0, terms: [] };
  #position = 0;

  constructor(member: SimulatedMember) {
    this.#member = member;
    this.#files = member.host.process('log-reader').platform.files;
  }

  /** Reads the entries after the committed ones again, since a new leader may have replaced them. */
  read(): LogView {
    const commitPosition = this.#member.commitPosition ?? 0;
    let log = this.#committed;
    for (let position = this.#position; ;) {
      const frames = framesOf(buffer, this.#readAt(position));
      if (frames.length === 0) {
        return log;
      }
      for (const { templateId, offset, endOffset } of frames) {
        log = templateId === undefined ? log : withEntry(log, offset + DataHeaderFlyweight.HEADER_LENGTH);
        if (position + endOffset <= commitPosition) {
          this.#committed = log = { ...log, committed: log.length };
          this.#position = position + endOffset;
        }
      }
      position += frames.at(-1)!.endOffset;
    }
  }

  /** Fills the buffer, and returns the length read. Members take no snapshots here, so the log is their only recording. */
  #readAt(position: number): number {
    const segments = this.#files
      .list(ARCHIVE_DIRECTORY)
      .map((name) => ({ name, base: Number(/-(\d+)\.rec$/.exec(name)?.[1]) }))
      .filter(({ base }) => base <= position);
    const segment = segments.sort((a, b) => a.base - b.base).at(-1);
    if (segment === undefined) {
      return 0;
    }
    const file = this.#files.open(`${ARCHIVE_DIRECTORY}/${segment.name}`, 'r');
    const length = file.read(buffer.u8, 0, buffer.u8.length, position - segment.base);
    file.close();
    return length;
  }
}

function withEntry({ length, committed, terms }: LogView, offset: number): LogView {
  const term = new NewLeadershipTermEventDecoder();
  const beginsTerm = term.wrapAndApplyHeader(buffer, offset, new MessageHeaderDecoder());
  return {
    length: length + 1,
    committed,
    terms: beginsTerm ? [...terms, { id: Number(term.leadershipTermId()), firstIndex: length }] : terms,
  };
}
