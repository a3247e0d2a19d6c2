import { NULL_POSITION, rethrowingErrorHandler } from '../../agrona/internal.ts';
import { FragmentAssembler } from '../../client/internal.ts';
import { MessageHeaderDecoder, SessionMessageHeaderDecoder } from '../../cluster/codecs/mod.ts';
import { asSnapshotError, type MemberFiles, RecordedStream } from '../../replay/mod.ts';
import { parseRelease, type Release } from '../code/release/mod.ts';
import { MessageHeaderDecoder as KitHeaderDecoder, SnapshotChunkDecoder, SnapshotPageDecoder } from '../codecs/mod.ts';
import { areEqual, decode, encode } from '../encoding/mod.ts';
import {
  type ClientMessage,
  encodedStateOf,
  joined,
  RELEASE_CALL,
  type ReleaseChunk,
  type ReleaseTable,
} from '../host/mod.ts';
import { readKitMessages } from './kit-messages.ts';

const HEADER_LENGTH = MessageHeaderDecoder.ENCODED_LENGTH;
const FRAGMENTS = 100;
const LEADER = -1;

interface StoredSnapshot {
  readonly releases: ReleaseTable;
  readonly pausedAt?: number;
}

/** The releases from the latest snapshot of a directory to the end of its log. Finding them runs no code. */
export class StoredReleases {
  /** The hash of the release that is active at the end. */
  active: string | undefined;
  /** The hashes of all that have been active. */
  readonly used = new Set<string>();
  /** By hash. The log of an unsecured cluster has no files. */
  readonly files = new Map<string, Release>();
  /** The deploy under way. Chunks are kept by sender and offset, because the log also has those that the members refused. */
  #upload:
    | { readonly id: number; readonly head: Uint8Array[]; readonly chunks: Map<number, Map<number, Uint8Array>> }
    | undefined;
  #lastId = 0;
  /** Hashes by the position of their pause. */
  readonly #prepared = new Map<number, string>();

  /**
   * @param skipped the number of latest snapshots to ignore
   * @throws AeronError INVALID_SNAPSHOT; as `readEntries`
   */
  constructor(member: MemberFiles, end = Infinity, skipped = 0) {
    const snapshot = member.snapshotsOf(0).at(-1 - skipped);
    const stored = snapshot && snapshotWithReleases(member, snapshot.recordingId);
    if (stored !== undefined) {
      this.#onSnapshot(stored);
    }
    const { startPosition, stopPosition } = member.catalog.recordingSummary(member.logRecordingId);
    const start = snapshot?.logPosition ?? startPosition;
    if (start >= end || start === stopPosition) {
      return;
    }
    readKitMessages(member, start, end, (position, isOfLeader, decoded) => {
      if (isOfLeader) {
        this.#onLeader(decoded(), position);
      } else if (this.#upload !== undefined) {
        this.#onClient(decoded());
      }
    });
  }

  #use(hash: string | undefined): void {
    if (hash !== undefined) {
      this.active = hash;
      this.used.add(hash);
    }
  }

  #onSnapshot({ releases: { activations, files, pending }, pausedAt = 0 }: StoredSnapshot): void {
    this.#use(activations[0]?.hash);
    for (const [hash, bytes] of files) {
      this.#add(hash, bytes);
    }
    if (pending !== undefined) {
      this.#upload = { id: pending.id, head: pending.chunks, chunks: new Map() };
      this.#add(pending.hash, joined(pending.chunks));
      this.#prepared.set(pending.stage === 'prepared' ? pausedAt : 0, pending.hash);
    }
  }

  #onLeader(message: ClientMessage | undefined, position: number): void {
    if (message?.kind === 'useVersion') {
      this.#use(message.version === 0 ? undefined : this.#prepared.get(message.preparedAt));
      this.#prepared.delete(message.preparedAt);
    }
    const step = message?.kind === 'releaseStep' ? message.step : undefined;
    if ((step?.kind === 'install' || step?.kind === 'accept') && step.id > this.#lastId) {
      this.#lastId = step.id;
      this.#upload = { id: step.id, head: [], chunks: new Map() };
    } else if (step?.kind === 'chunk') {
      this.#onChunk(LEADER, step);
    } else if (step?.kind === 'prepare') {
      this.#prepared.set(position, step.hash);
      this.#complete(step.id, step.hash);
    } else if (step?.kind === 'end') {
      this.#complete(step.id, this.active);
    }
  }

  #onClient(message: ClientMessage | undefined): void {
    if (message?.kind !== 'calls') {
      return;
    }
    for (const call of message.calls) {
      if (Array.isArray(call) && call[0] === RELEASE_CALL && call[1]?.bytes instanceof Uint8Array) {
        this.#onChunk(message.clientId, call[1]);
      }
    }
  }

  #onChunk(sender: number, { id, offset, bytes }: ReleaseChunk): void {
    if (this.#upload !== undefined && id === this.#upload.id) {
      const { chunks } = this.#upload;
      chunks.set(sender, (chunks.get(sender) ?? new Map()).set(offset, bytes.slice()));
    }
  }

  #complete(id: number, hash: string | undefined): void {
    if (id !== this.#upload?.id) {
      return;
    }
    const head = joined(this.#upload.head);
    for (const chunks of this.#upload.chunks.values()) {
      const rest = [...chunks].filter(([offset]) => offset >= head.length).sort(([a], [b]) => a - b);
      this.#add(hash, joined([head, ...rest.map(([, bytes]) => bytes)]));
    }
    this.#upload = undefined;
  }

  #add(hash: string | undefined, bytes: Uint8Array): void {
    try {
      const release = parseRelease(bytes);
      if (release.hash === hash) {
        this.files.set(hash, release);
      }
    } catch {
      // The upload was incomplete, or the members have refused it.
    }
  }
}

/** Reads no further than the first chunk of a snapshot without releases, and never the pages of tables. */
function snapshotWithReleases(member: MemberFiles, recordingId: number): StoredSnapshot | undefined {
  const key = encode('releases');
  const [header, chunk] = [new KitHeaderDecoder(), new SnapshotChunkDecoder()];
  const messages: Uint8Array[] = [];
  let hasReleases: boolean | undefined;
  let isAtPages = false;
  const { onFragment } = new FragmentAssembler((buffer, offset, length) => {
    const schemaId = length < HEADER_LENGTH ? undefined : header.wrap(buffer, offset).schemaId();
    if (schemaId === SnapshotChunkDecoder.SCHEMA_ID) {
      isAtPages ||= header.templateId() === SnapshotPageDecoder.TEMPLATE_ID;
      messages.push(buffer.copyBytes(offset, length));
      if (hasReleases === undefined && chunk.wrapAndApplyHeader(buffer, offset, header)) {
        // The first key follows the length of the payload and the head of the object.
        hasReleases = areEqual(buffer.copyBytes(chunk.limit + 5, key.length), key);
      }
    } else if (schemaId !== SessionMessageHeaderDecoder.SCHEMA_ID) {
      hasReleases = false;
    }
  });
  const stream = new RecordedStream(member, recordingId, NULL_POSITION, rethrowingErrorHandler);
  try {
    while (hasReleases !== false && !isAtPages && stream.feed(FRAGMENTS) > 0) {
      for (let position = -1; position !== stream.image.position;) {
        position = stream.image.position;
        stream.image.poll(onFragment, FRAGMENTS);
      }
    }
  } catch (error) {
    throw asSnapshotError(error);
  } finally {
    stream.close();
  }
  return hasReleases ? (decode(encodedStateOf(messages)) as StoredSnapshot) : undefined;
}
