import { NULL_VALUE, type Procedure } from '../../../agrona/internal.ts';
import type { FragmentHandler } from '../../../client/internal.ts';
import { NewLeadershipTermEventDecoder } from '../../codecs/mod.ts';
import { type EntryFields, EntryType, type Snapshot } from '../../files/mod.ts';
import { TermLog } from '../core/term-log.ts';
import { type ReadingParts, readRecording } from '../log/log-replay.ts';
import { messageReader } from '../log/message-reader.ts';

/**
 * Collects the recording log entries of the terms that begin in a copy of the log. With them, a member can report the
 * end of each term to members that lag behind, or whose log has an uncommitted tail.
 */
export class TermCollector {
  /** Takes each fragment of the log, in its order. */
  readonly onFragment: FragmentHandler;
  readonly #entries: EntryFields[] = [];
  readonly #terms: TermLog;
  readonly #startPosition: number;
  #timestamp = BigInt(NULL_VALUE);

  /** @param startPosition the position at which the recording begins */
  constructor(recordingId: number, startPosition: number) {
    this.#startPosition = startPosition;
    this.#terms = new TermLog([], {
      appendTerm: ({ leadershipTermId, termBaseLogPosition }) => {
        this.#entries.push({
          type: EntryType.TERM,
          recordingId,
          leadershipTermId,
          termBaseLogPosition,
          logPosition: NULL_VALUE,
          timestamp: this.#timestamp,
          serviceId: NULL_VALUE,
          archiveEndpoint: undefined,
        });
      },
      commitTerm: () => {},
    });
    this.onFragment = messageReader(NewLeadershipTermEventDecoder, (event) =>
      this.enter({
        leadershipTermId: event.leadershipTermId(),
        termBaseLogPosition: event.termBaseLogPosition(),
        timestamp: event.timestamp(),
      }),
    );
  }

  get entries(): EntryFields[] {
    const entries = this.#entries;
    return entries.map((entry, i) => ({ ...entry, logPosition: entries[i + 1]?.termBaseLogPosition ?? NULL_VALUE }));
  }

  /** Adds a term of which the log may lack the beginning, such as that of a snapshot. */
  enter(term: Pick<EntryFields, 'leadershipTermId' | 'termBaseLogPosition' | 'timestamp'>): void {
    // Earlier terms are entered as empty ones. They must not begin after this one.
    const termBaseLogPosition = Math.min(this.#startPosition, term.termBaseLogPosition);
    const initial = { leadershipTermId: NULL_VALUE, termBaseLogPosition };
    this.#timestamp = term.timestamp;
    this.#terms.ensureCoherent(initial, term.leadershipTermId, term.termBaseLogPosition, NULL_VALUE);
  }
}

/**
 * Reads a copy of the log up to `end`. Returns the recording log entries of the terms that begin in it.
 * @param snapshot the latest snapshot of the leader
 * @param readMore receives every message that is read
 */
export function* readTerms(
  parts: ReadingParts,
  recordingId: number,
  snapshot: Snapshot | undefined,
  end: number,
  readMore: FragmentHandler = () => {},
): Procedure<EntryFields[]> {
  const startPosition = yield* parts.archive.getStartPosition(recordingId);
  const terms = new TermCollector(recordingId, startPosition);
  const snapshotPosition = snapshot?.logPosition ?? startPosition;
  const onFragment: FragmentHandler = (buffer, offset, length, header) => {
    terms.onFragment(buffer, offset, length, header);
    readMore(buffer, offset, length, header);
  };
  yield* readRecording(parts, recordingId, startPosition, snapshotPosition, onFragment);
  if (snapshot !== undefined) {
    // The log does not have the beginning of this term if its first part was purged.
    terms.enter(snapshot);
  }
  yield* readRecording(parts, recordingId, snapshotPosition, end, onFragment);
  return terms.entries;
}
