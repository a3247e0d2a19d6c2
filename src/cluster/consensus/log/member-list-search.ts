import type { Procedure } from '../../../agrona/internal.ts';
import type { ArchiveError } from '../../../archive/client/mod.ts';
import { ControlledFragmentAction, type FragmentHandler, type Image } from '../../../client/internal.ts';
import { MemberListDecoder } from '../../codecs/mod.ts';
import type { ConsensusEvent } from '../core/events.ts';
import type { MemberList } from '../core/member-list.ts';
import { type ReadingParts, type ReplayRequest, readRecording } from './log-replay.ts';
import { readMemberList } from './member-list-entry.ts';
import { messageReader } from './message-reader.ts';
import { voidIfRestored } from './void-list.ts';

/**
 * Finds the lists of members in the part of the log that is recorded, but not applied. They count in the next election,
 * though they may not be committed. A follower needs them for nothing else, so it looks only when it leaves the log.
 */
export class MemberListSearch {
  /** The position up to which the core knows all lists. */
  position = 0;
  readonly #p: ReadingParts & { readonly step: (event: ConsensusEvent) => void };
  #lastRead: { readonly range: string; readonly lists: readonly MemberList[] } | undefined;
  #searchRequestId: number | undefined;

  constructor(parts: ReadingParts & { readonly step: (event: ConsensusEvent) => void }) {
    this.#p = parts;
  }

  /** Searches what an image has received after its position. This usually saves the replay in `searchTo`. */
  peek(image: Image): void {
    const lists: MemberList[] = [];
    const onFragment = collectorOf(lists);
    const { position, termBufferLength } = image;
    const end = image.controlledPeek(
      position,
      (buffer, offset, length, header) => {
        onFragment(buffer, offset, length, header);
        return ControlledFragmentAction.CONTINUE;
      },
      position + termBufferLength,
    );
    this.#found(lists, end);
  }

  /**
   * Searches the recording up to its end.
   * @param appliedPosition the lists up to here were passed to the core when they were applied
   * @throws ClusterError REPLAY_FAILED, ARCHIVE_TIMEOUT; ArchiveError
   */
  *searchTo(recordingId: number, appliedPosition: number, end: number): Procedure<void> {
    this.position = Math.min(Math.max(this.position, appliedPosition), end);
    const onRequest = (correlationId: number): void => {
      this.#searchRequestId = correlationId;
    };
    this.#found(yield* this.read(recordingId, this.position, end, onRequest), end);
  }

  /** Whether an error of the archive concerns the last `searchTo`, which fails by itself when its replay ends. */
  isAboutSearch({ correlationId }: ArchiveError): boolean {
    return correlationId === this.#searchRequestId;
  }

  /** Reads a part of a recording, and returns its lists. @throws as `searchTo` does */
  *read(
    recordingId: number,
    from: number,
    to: number,
    onRequest?: ReplayRequest['onRequest'],
  ): Procedure<readonly MemberList[]> {
    const lists: MemberList[] = [];
    yield* readRecording(this.#p, recordingId, from, to, collectorOf(lists), onRequest);
    this.#lastRead = { range: [recordingId, from, to].join(), lists };
    return lists;
  }

  /** The lists of the part that was read last, if it is this one. A member that starts has just read its log for damage. */
  recall(recordingId: number, from: number, to: number): readonly MemberList[] | undefined {
    return this.#lastRead?.range === [recordingId, from, to].join() ? this.#lastRead.lists : undefined;
  }

  #found(lists: readonly MemberList[], end: number): void {
    for (const list of lists) {
      this.#p.step({ type: 'memberList', list: voidIfRestored(list, this.#p.context.directory) });
    }
    this.position = Math.max(this.position, end);
  }
}

function collectorOf(lists: MemberList[]): FragmentHandler {
  return messageReader(MemberListDecoder, (entry) => lists.push(readMemberList(entry)));
}
