import { MIB, NULL_POSITION, type Procedure } from '../../agrona/internal.ts';
import type { RecordingDescriptor } from '../../archive/client/mod.ts';
import type { NewRecording } from '../../archive/server/mod.ts';
import type { Image } from '../../client/internal.ts';
import {
  type Asking,
  type BackupOffer,
  describeRecording,
  findSource,
  MemberArchive,
} from '../../cluster/admin/mod.ts';
import { timestampMs } from '../../cluster/files/mod.ts';
import { AeronError, type Platform } from '../../platform/mod.ts';
import { chooseStart } from '../backup/mod.ts';
import type { RangeManifest } from './layout.ts';
import { LogBuffer, type LogEnd } from './log-buffer.ts';

/** A chunk ends with the block that makes it this long. */
export const CHUNK_LENGTH = 4 * MIB;

/**
 * Reads the committed log from the leader. A follower could lag without anyone noticing. The replay stays open, so that
 * the leader does not purge what is unread.
 */
export class LeaderLog implements Disposable {
  /** The last answer that the member gave as the leader. */
  offer: BackupOffer;
  readonly #member: MemberArchive;
  readonly #recording: RecordingDescriptor;
  readonly #clock: Platform['clock'];
  /** When `offer` arrived, in cluster time and in monotonic time. */
  #offered: { readonly timeMs: number; readonly nanoTime: number };
  #replay: Procedure | undefined;
  #image: Image | undefined;

  private constructor(member: MemberArchive, recording: RecordingDescriptor, { clock }: Platform) {
    this.#member = member;
    this.#recording = recording;
    this.#clock = clock;
    this.offer = member.offer;
    this.#offered = this.#timeOfOffer();
  }

  /** @throws AeronError BACKUP_FAILED */
  static *connect(asking: Asking): Procedure<LeaderLog> {
    const member = yield* connectToLeader(asking);
    let log: LeaderLog | undefined;
    try {
      if (member.offer.identity === undefined) {
        throw new AeronError(
          'BACKUP_FAILED',
          'the cluster has no id and timeline to name objects after. If it has just started, try again. If it has ' +
            'members of Java or of an earlier version, back up to a folder',
        );
      }
      const recording = yield* describeRecording(member.archive, member.offer.logRecordingId);
      log = new LeaderLog(member, recording, asking.context.platform);
      return log;
    } finally {
      if (log === undefined) {
        member[Symbol.dispose]();
      }
    }
  }

  /** Earlier log was purged. */
  get startPosition(): number {
    return this.#recording.startPosition;
  }

  /** Keeps advancing after the connection has ended. */
  get clusterTimeMs(): number {
    return this.#offered.timeMs + (this.#clock.nanoTime() - this.#offered.nanoTime) / 1e6;
  }

  describe(): Omit<RangeManifest, 'data'> {
    const { identity, clusterMembers: members, service, skippedCalls, undoPoints = [] } = this.offer;
    return {
      facts: { identity: identity!, members, service, skippedCalls, undoPoints },
      takenMs: this.#offered.timeMs,
      log: storedRecording(this.#recording),
    };
  }

  /** Updates `offer`. @throws AeronError BACKUP_FAILED if the member no longer leads */
  *refresh(): Procedure {
    yield* this.#member.query();
    const { offer } = this.#member;
    if (offer.memberId !== offer.leaderMemberId || offer.identity?.timeline !== this.offer.identity?.timeline) {
      throw this.#deposed();
    }
    this.offer = offer;
    this.#offered = this.#timeOfOffer();
  }

  /** A position at or after every call that has been acknowledged. */
  *recordedPosition(): Procedure<number> {
    const position = yield* this.#member.archive.getRecordingPosition(this.#recording.recordingId);
    if (position === NULL_POSITION) {
      throw this.#deposed();
    }
    return position;
  }

  /** The latest snapshot up to a position, or else the earliest point from which the log can be replayed. */
  *startFor(position: number): Procedure<LogEnd> {
    const { snapshots, startPosition: to } = yield* chooseStart(this.#member, position);
    return { to, timeMs: to === 0 ? 0 : timestampMs(snapshots[0]!.timestamp) };
  }

  /** Reads the entry that begins at a position; undefined if it was purged. @param timeMs for an entry without a time */
  *entryAt(position: number | undefined, timeMs: number): Procedure<LogEnd | undefined> {
    if (position === undefined || position < this.startPosition) {
      return undefined;
    }
    const buffer = new LogBuffer({ to: position, timeMs });
    yield* this.#replayFrom(position, (image) => this.#readWhile(image, buffer, () => buffer.first === undefined));
    return buffer.first;
  }

  *open(position: number): Procedure {
    this.#replay = this.#replayFrom(position, (image) => this.#hold(image));
    while (this.#image === undefined) {
      yield this.#replay.next().value ?? 0;
    }
  }

  /** Reads up to a position. Returns false if the buffer is full before that. */
  *read(buffer: LogBuffer, position: number): Procedure<boolean> {
    const image = this.#image!;
    yield* this.#readWhile(image, buffer, () => image.position < position && buffer.length < CHUNK_LENGTH);
    return image.position >= position;
  }

  /** Reads what has already arrived, as from a leader that has failed. */
  drain(buffer: LogBuffer): void {
    while (buffer.length < 2 * CHUNK_LENGTH && this.#image!.blockPoll(buffer.onBlock, MIB) > 0) {
      // The buffer has taken the block.
    }
  }

  [Symbol.dispose](): void {
    this.#replay?.return();
    this.#member[Symbol.dispose]();
  }

  *#hold(image: Image): Procedure {
    this.#image = image;
    for (;;) {
      yield;
    }
  }

  #replayFrom(position: number, use: (image: Image) => Procedure): Procedure {
    const boundingLimitCounterId = this.offer.commitPositionCounterId;
    return this.#member.replay(this.#recording, { position, boundingLimitCounterId }, use);
  }

  *#readWhile(image: Image, buffer: LogBuffer, condition: () => boolean): Procedure {
    while (condition()) {
      yield* this.#member.read(image, image.position + 1, () => image.blockPoll(buffer.onBlock, MIB));
    }
  }

  /** Members of version 0.3 do not send their time. */
  #timeOfOffer(): { timeMs: number; nanoTime: number } {
    return { timeMs: this.offer.timeMs ?? this.#clock.epochTimeMs(), nanoTime: this.#clock.nanoTime() };
  }

  #deposed(): AeronError {
    return new AeronError('BACKUP_FAILED', `member ${this.offer.memberId} is no longer the leader`);
  }
}

export function* connectToLeader({ aeron, context }: Asking): Procedure<MemberArchive> {
  const any = yield* findSource({ aeron, context }, new Map(), 0);
  const { members, memberId, leaderMemberId } = any.offer;
  const endpoints = members.all.map((member) => member.endpoints.consensus);
  const asking: Asking = { aeron, context: { ...context, endpoints, sourceType: 'LEADER' } };
  try {
    return yield* MemberArchive.connect(
      asking,
      memberId === leaderMemberId ? any : yield* findSource(asking, new Map(), 0),
    );
  } catch (cause) {
    throw AeronError.hasCode(cause, 'BACKUP_FAILED')
      ? new AeronError(
          'BACKUP_FAILED',
          `the leader, member ${leaderMemberId}, does not answer: check that it runs, and can reach this machine over UDP`,
          { cause },
        )
      : cause;
  }
}

export function storedRecording(descriptor: RecordingDescriptor): NewRecording {
  const { controlSessionId, correlationId, recordingId, stopPosition, stopTimestamp, ...recording } = descriptor;
  return recording;
}
