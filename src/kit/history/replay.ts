import { MIB } from '../../agrona/internal.ts';
import { timestampMs } from '../../cluster/files/mod.ts';
import type { ClusteredService } from '../../cluster/service/mod.ts';
import { AeronError } from '../../platform/mod.ts';
import { LogCopy } from '../../replay/mod.ts';
import { heap } from '../../threads/mod.ts';
import type { Code } from './code.ts';
import type { MemberLog } from './member-log.ts';
import { WatchedService } from './watched-service.ts';

/** A snapshot is in memory as a whole while it is decoded, and its state takes at least as much again. */
const MIN_MEMORY_FACTOR = 2;

export type SecondService = Pick<WatchedService, 'onTerm' | 'onSessionMessage' | 'onTimerEvent'>;

/** A copy of a service on the log of a directory, from the latest snapshot before a position. */
export class Replay implements Disposable {
  readonly service: WatchedService;
  /** A second service that gets the same entries, each after the first one. */
  second: SecondService | undefined;
  /** Called when both have applied an entry with calls. */
  afterEntry: (() => void) | undefined;
  readonly #log: MemberLog;
  readonly #copy: LogCopy;

  /** @throws AeronError MEMORY_FULL, OTHER_VERSION, LOG_PURGED, DAMAGED_LOG, INVALID_SNAPSHOT */
  constructor(log: MemberLog, code: Code, position: number) {
    const snapshot = log.snapshots.findLast((each) => each.position <= position);
    checkRoom(snapshot?.length ?? 0);
    this.#log = log;
    const service = new WatchedService(code);
    this.service = service;
    const clusteredService: ClusteredService = {
      onStart: (cluster, image) => service.onStart(cluster, image),
      onNewLeadershipTermEvent: (term) => {
        service.kit.onNewLeadershipTermEvent(term);
        this.second?.onTerm(timestampMs(term.timestamp));
      },
      onSessionMessage: (session, timestamp, buffer, offset, length) => {
        service.onSessionMessage(session, timestamp, buffer, offset, length);
        this.second?.onSessionMessage(session, timestamp, buffer, offset, length);
        this.afterEntry?.();
      },
      onTimerEvent: (correlationId, timestamp) => {
        service.onTimerEvent(correlationId, timestamp);
        this.second?.onTimerEvent(correlationId, timestamp);
        this.afterEntry?.();
      },
    };
    const { clusterDir } = log.files;
    const options = {
      clusteredService,
      clusterDir,
      determinismGuard: code.determinismGuard,
      appVersionValidator: () => true,
    };
    this.#copy = this.#reading(
      () => snapshot?.position ?? 0,
      () => new LogCopy(log.platform, log.files, options, () => {}, position),
    );
  }

  get position(): number {
    return this.#copy.position;
  }

  /**
   * Applies the log up to the end of an entry.
   * @param onStep called now and then; it may throw to end the replay
   * @throws AeronError OTHER_VERSION, LOG_PURGED, DAMAGED_LOG
   */
  advance(to: number, onStep: () => void): void {
    while (this.position < to) {
      const { position } = this;
      this.#reading(
        () => this.position,
        () => this.#copy.advance(to, onStep),
      );
      if (this.position === position) {
        throw this.#log.unreadable(position);
      }
    }
  }

  [Symbol.dispose](): void {
    this.#copy.close();
  }

  #reading<T>(position: () => number, read: () => T): T {
    try {
      return read();
    } catch (error) {
      if (AeronError.is(error) && AeronError.hasCode(error.cause, 'MISSING_RELEASE')) {
        throw error.cause;
      }
      const isOfFiles =
        AeronError.is(error) &&
        /^(MISSING_SEGMENT|INVALID_POSITION|UNKNOWN_RECORDING|DAMAGED_RECORDING|ENOENT)$/.test(error.code);
      throw isOfFiles ? this.#log.unreadable(position(), error) : error;
    }
  }
}

/** Refuses a state that certainly does not fit, before it takes memory from a member on the same machine. */
function checkRoom(snapshotLength: number): void {
  const needed = MIN_MEMORY_FACTOR * snapshotLength;
  if (needed > heap.room) {
    heap.collect();
  }
  if (needed > heap.room) {
    const inMib = (length: number) => `${Math.ceil(length / MIB)} MiB`;
    throw new AeronError(
      'MEMORY_FULL',
      `the snapshot has ${inMib(snapshotLength)}, so a copy of the service needs more than ${inMib(needed)} of memory, and there ` +
        `are ${inMib(heap.room)}; use a machine with as much memory as a member has, and the same NODE_OPTIONS=--max-old-space-size`,
    );
  }
}
