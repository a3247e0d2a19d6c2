import { absolutePath, dateAndTime, messageOf } from '../../agrona/internal.ts';
import { NodeStateFile, timestampMs } from '../../cluster/files/mod.ts';
import { readMemberCount } from '../../cluster/protocol/mod.ts';
import { Observer } from '../../observe/mod.ts';
import { AeronError, type Platform } from '../../platform/mod.ts';
import { lastEntry, MemberFiles, readEntries } from '../../replay/mod.ts';
import type { Moment, Range, When } from './results.ts';

/** A running member may purge what its catalog has listed a moment ago. Then the catalog is read again. */
const MAX_ATTEMPTS = 3;

/** A part of the log between two positions, with no snapshot in between. */
export type Stretch = readonly [from: number, to: number];

export function describeMoment({ position, timeMs }: Moment): string {
  return `${dateAndTime(timeMs)} (position ${position})`;
}

/** The log in a directory, as far as it was committed when it was opened. */
export class MemberLog implements Disposable {
  readonly platform: Platform;
  readonly directory: string;
  readonly files: MemberFiles;
  /** The earliest moment from which a replay can start. */
  readonly first: Moment;
  readonly last: Moment;
  /** Whether the cluster has certainly committed everything up to `last`. */
  readonly isCommitted: boolean;
  /** The snapshots of the service, oldest first, with their lengths in bytes. */
  readonly snapshots: ReadonlyArray<Moment & { readonly length: number }>;

  /** @throws AeronError LOG_PURGED, DAMAGED_LOG; as `MemberFiles` */
  constructor(platform: Platform, directory: string) {
    this.platform = platform;
    this.directory = absolutePath(platform, directory);
    for (let attempt = 1; ; attempt++) {
      const files = new MemberFiles(platform, directory);
      this.files = files;
      try {
        this.snapshots = files.snapshotsOf(0).map(({ logPosition, timestamp, recordingId }) => ({
          position: logPosition,
          timeMs: timestampMs(timestamp),
          length: files.catalog.recordingSummary(recordingId).stopPosition,
        }));
        const committed = this.#readCommitted();
        this.isCommitted = committed !== undefined;
        this.first = this.#findFirst();
        // A member that starts has a commit position of 0 for a moment, and a snapshot has only committed entries.
        const end = Math.max(committed ?? Infinity, this.snapshots.at(-1)?.position ?? 0);
        this.last = this.#lastWhere(({ position }) => position <= end);
        return;
      } catch (error) {
        files.close();
        if (attempt === MAX_ATTEMPTS) {
          throw error;
        }
      }
    }
  }

  /** What a user should know about results that reach up to a moment. */
  warningsAbout({ position }: Moment): string[] {
    return this.isCommitted || position < this.last.position
      ? []
      : [
          'This member is not running, so the others may have newer data, and it is not known whether the cluster has committed the ' +
            'last entries of its log. For the current data, read a running member or a standby.',
        ];
  }

  /**
   * Returns the last moment that is not after a time or position; by default the end of the log.
   * @throws AeronError LOG_PURGED; INVALID_POSITION before the beginning of the service, or beyond the end of the log
   */
  momentAt(when: When | undefined): Moment {
    if (when === undefined) {
      return this.last;
    }
    const asked = 'position' in when ? `position ${when.position}` : dateAndTime(when.timeMs);
    if (compared(this.first, when) > 0) {
      throw this.first.position > 0
        ? new AeronError('LOG_PURGED', `${this.directory} has nothing about ${asked}. ${this.purgeWarning}`)
        : new AeronError(
            'INVALID_POSITION',
            `${asked} is before the beginning of the log, ${describeMoment(this.first)}`,
          );
    }
    if ('position' in when && when.position > this.last.position) {
      throw new AeronError('INVALID_POSITION', `${asked} is after the end of the log, ${describeMoment(this.last)}`);
    }
    return this.#lastWhere((moment) => moment.position <= this.last.position && compared(moment, when) <= 0);
  }

  /**
   * Returns the moments before the first entry of a range and after its last one, and what a user should know about it.
   * @throws as `momentAt`; AeronError INVALID_POSITION if it ends before it begins
   */
  resolve(range: Range): { readonly from: Moment; readonly to: Moment; readonly warnings: string[] } {
    const to = this.momentAt(range.to);
    const { from: when = { position: 0 } } = range;
    const from = this.#lastWhere((moment) => moment.position <= this.last.position && compared(moment, when) < 0);
    if (from.position > to.position) {
      throw new AeronError(
        'INVALID_POSITION',
        `the range begins after ${describeMoment(from)}, and ends before that, at ${describeMoment(to)}; swap its ends`,
      );
    }
    const isPurged = this.first.position > 0 && compared(this.first, when) > 0;
    return { from, to, warnings: [...this.warningsAbout(to), ...(isPurged ? [this.purgeWarning] : [])] };
  }

  get purgeWarning(): string {
    return (
      `The log before ${describeMoment(this.first)} was purged, or never copied to this directory; a backup from that time ` +
      'has it.'
    );
  }

  /** Divides a part of the log at its snapshots. The latest stretch comes first. */
  stretches(from: number, to: number): Stretch[] {
    const inner = this.snapshots.map(({ position }) => position).filter((each) => each > from && each < to);
    const ends = [...new Set([from, ...inner, to])];
    return ends
      .slice(1)
      .map((end, index): Stretch => [ends[index]!, end])
      .reverse();
  }

  /** Explains why the log could not be read at a position: it was purged since it was opened, or it is damaged. */
  unreadable(position: number, cause?: unknown): AeronError {
    if (AeronError.hasCode(cause, 'DAMAGED_RECORDING')) {
      return new AeronError('DAMAGED_LOG', cause.message, { cause });
    }
    using files = new MemberFiles(this.platform, this.directory);
    const start = files.catalog.startPosition(files.logRecordingId);
    if (start > 0 && (files.snapshotsOf(0)[0]?.logPosition ?? start) > position) {
      return new AeronError(
        'LOG_PURGED',
        `the member has purged its log at position ${position} while it was being read; ask again, or use a backup, which ` +
          'does not change',
        { cause },
      );
    }
    return new AeronError(
      'DAMAGED_LOG',
      `the log in ${this.directory} cannot be read after position ${position}` +
        `${cause === undefined ? '' : ` (${messageOf(cause)})`}; use the directory of another member, or a backup`,
      { cause },
    );
  }

  [Symbol.dispose](): void {
    this.files.close();
  }

  /** Returns the position up to which the log is committed; Infinity if all of it is, undefined if that is unknown. */
  #readCommitted(): number | undefined {
    const { platform } = this;
    const { clusterDir } = this.files;
    const [member] = new Observer(platform, { directories: [clusterDir] }).observe().members;
    if (member !== undefined && (member.isAlive || member.standsStill)) {
      const known = [member.commitPosition, member.appendPosition].filter((position) => position !== undefined);
      if (known.length > 0) {
        return Math.min(...known);
      }
    }
    // Standbys and backups have no vote, and get only what is committed. A single member commits all that it has.
    const hasVote = platform.files.exists(`${clusterDir}/${NodeStateFile.FILENAME}`);
    return hasVote && readMemberCount(this.directory, platform)?.members !== 1 ? undefined : Infinity;
  }

  #findFirst(): Moment {
    const { files } = this;
    const { startPosition, stopPosition } = files.catalog.recordingSummary(files.logRecordingId);
    if (startPosition === 0) {
      return { position: 0, timeMs: stopPosition === 0 ? 0 : this.#readFirstTimeMs() };
    }
    const [snapshot] = this.snapshots;
    if (snapshot === undefined) {
      throw new AeronError(
        'LOG_PURGED',
        `the log in ${this.directory} begins at position ${startPosition}, and there is no snapshot from which a replay could ` +
          'start; use the directory of another member, or a backup',
      );
    }
    return { position: snapshot.position, timeMs: snapshot.timeMs };
  }

  #readFirstTimeMs(): number {
    let timeMs = 0;
    try {
      readEntries(this.files, 0, (moment) => {
        timeMs = moment.timeMs;
        return false;
      });
      return timeMs;
    } catch (error) {
      if (!AeronError.hasCode(error, 'DAMAGED_RECORDING')) {
        throw error;
      }
      // The log after a snapshot is still readable. The first entry begins the first term.
      return timestampMs(this.files.entries[0]!.timestamp);
    }
  }

  /** Returns the last moment for which a condition holds, but none before the first. */
  #lastWhere(holds: (moment: Moment) => boolean): Moment {
    try {
      const found = holds(this.first) ? this.#search(holds) : undefined;
      return found === undefined || found.position < this.first.position ? this.first : found;
    } catch (error) {
      throw this.unreadable(this.first.position, error);
    }
  }

  /** If the binary search runs into damage, this reads only what a replay to that moment needs. */
  #search(holds: (moment: Moment) => boolean): Moment | undefined {
    try {
      return lastEntry(this.files, holds);
    } catch (error) {
      if (!AeronError.hasCode(error, 'DAMAGED_RECORDING')) {
        throw error;
      }
    }
    const { position, timeMs } = this.snapshots.findLast(holds) ?? this.first;
    let last: Moment = { position, timeMs };
    readEntries(this.files, position, (moment) => {
      last = holds(moment) ? moment : last;
      return last === moment;
    });
    return last;
  }
}

function compared(moment: Moment, when: When): number {
  return 'position' in when ? moment.position - when.position : moment.timeMs - when.timeMs;
}
