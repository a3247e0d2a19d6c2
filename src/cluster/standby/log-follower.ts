import {
  AgentTerminationError,
  type ErrorHandler,
  messageOf,
  NULL_VALUE,
  type Procedure,
  untilTrue,
} from '../../agrona/internal.ts';
import type { RecordingDescriptor } from '../../archive/client/mod.ts';
import type { Image } from '../../client/internal.ts';
import { openClusterEventLog } from '../../events/mod.ts';
import {
  type Asking,
  describeRecording,
  findSource,
  isOfType,
  MemberArchive,
  positionOf,
  storeOffer,
} from '../admin/mod.ts';
import { awaitStopPosition } from '../consensus/mod.ts';
import type { Snapshot } from '../files/mod.ts';
import { ClusterError, ClusterEvent, discardRecording } from '../protocol/mod.ts';
import { compareIdentities, compareLogs } from './compare-logs.ts';
import type { StandbyContext } from './context.ts';
import { writeFollowedMembers } from './followed-members.ts';
import { RecordedCopy } from './recorded-copy.ts';
import { STANDBY_STATES, type StandbyCounters, type StandbyState } from './standby-counters.ts';
import type { StandbyLog } from './standby-log.ts';
import { trim } from './trim.ts';

export interface LogFollowerParts extends Asking<StandbyContext> {
  readonly log: StandbyLog;
  readonly counters: StandbyCounters;
  readonly report: ErrorHandler;
}

/**
 * Copies the committed log and the snapshots from one member after the other. A replay that is bounded by the commit
 * position of the member delivers the log, so the standby never has an entry that an election could remove, and never
 * slows the cluster down.
 *
 *     find a source ─▶ compare the logs ─▶ [begin again with its snapshot] ─▶ copy its log, and now and then its snapshots
 *           ▲                                                                                      │ any failure
 *           └────────────────────────────────────── cool down ◀────────────────────────────────────┘
 */
export class LogFollower {
  /** Whether the standby has had the latest snapshots of a member. Its services start then, and take the later ones. */
  isSettled = false;
  readonly #p: LogFollowerParts;
  readonly #events: ReturnType<typeof openClusterEventLog>;
  /** How often copying has failed since it last worked, by the consensus endpoint of the member. */
  readonly #failures = new Map<string, number>();
  /** The ids of the members that were seen without the end of the standby's log. */
  readonly #lacking = new Set<number>();
  /** The recordings of snapshots that were begun, and are not in the recording log yet. */
  #unentered: number[] = [];
  #progressNs = 0;

  constructor(parts: LogFollowerParts) {
    this.#p = parts;
    this.#events = openClusterEventLog(parts.context.platform);
  }

  /** Never returns. @throws AgentTerminationError, caused by ClusterError STANDBY_REFUSED, STANDBY_BEHIND */
  *run(): Procedure {
    const { context, counters, report } = this.#p;
    const { clock } = context.platform;
    for (;;) {
      try {
        yield* this.#followSource();
      } catch (cause) {
        if (cause instanceof AgentTerminationError) {
          throw cause;
        }
        counters.sourceMemberId.setRelease(NULL_VALUE);
        this.#become('RESET_BACKUP', messageOf(cause));
        report(new ClusterEvent(`the standby is not following the log, and tries again: ${messageOf(cause)}`));
        context.eventsListener?.onPossibleFailure?.(cause);
      }
      const endNs = clock.nanoTime() + context.clusterBackupCoolDownIntervalNs;
      do {
        yield;
      } while (clock.nanoTime() < endNs);
    }
  }

  *#followSource(): Procedure {
    const { context, counters, log } = this.#p;
    this.#become('BACKUP_QUERY');
    context.eventsListener?.onBackupQuery?.();
    const answer = yield* findSource(this.#p, this.#failures);
    this.#failures.set(answer.endpoint, (this.#failures.get(answer.endpoint) ?? 0) + 1);
    using member = yield* MemberArchive.connect(this.#p, answer);
    const { clusterMembers, commitPositionCounterId, logRecordingId, memberId } = member.offer;
    const theirs = yield* describeRecording(member.archive, logRecordingId);
    const followed = context.directory.read('followed-members');
    const mismatch = compareIdentities(context.directory, member.offer);
    this.#refuse(member, mismatch ?? (yield* compareLogs(log, member, theirs, followed)));
    storeOffer(context.directory, member.offer);
    writeFollowedMembers(context.directory, clusterMembers);
    if (log.copy === undefined || theirs.startPosition > log.copy.position) {
      yield* this.#beginAgain(member, theirs);
    }
    this.#become('LIVE_LOG_REPLAY');
    const { position } = log.copy!;
    yield* member.replay(theirs, { position, boundingLimitCounterId: commitPositionCounterId }, (image) => {
      this.#failures.clear();
      counters.sourceMemberId.setRelease(memberId);
      context.logger(`The standby follows member ${memberId} from position ${position}`);
      return this.#copyLog(member, image);
    });
  }

  /**
   * One member may lag behind, or have entries that were never committed. A majority has everything that was committed,
   * unless the cluster has lost it.
   */
  #refuse(member: MemberArchive, difference: string | undefined): void {
    const { memberId } = member.offer;
    if (difference === undefined) {
      this.#lacking.clear();
      return;
    }
    if (this.#lacking.add(memberId).size < member.offer.members.quorum) {
      throw new ClusterError('BACKUP_FAILED', `member ${memberId} ${difference}`);
    }
    throw ending(
      'STANDBY_REFUSED',
      `a majority of the members lacks the log that the standby has in ${this.#p.context.clusterDir}: member ${memberId} ${difference}. ` +
        'They are another cluster, or were restored from an earlier state. The standby keeps its data: give it the members that it ' +
        'has followed so far, or an empty directory',
    );
  }

  *#beginAgain(member: MemberArchive, theirs: RecordingDescriptor): Procedure {
    const { context, log } = this.#p;
    if (log.copy !== undefined) {
      const gap = `the log of member ${member.offer.memberId} begins at position ${theirs.startPosition}, and that of the standby ends at ${log.position}`;
      if (this.#hasServices) {
        throw ending('STANDBY_BEHIND', `${gap}: start the standby again, and its services load the latest snapshot`);
      }
      context.logger(`The standby begins again with the latest snapshot: ${gap}`);
    }
    const isWhole = theirs.startPosition === 0 && context.initialReplayStart === 'BEGINNING';
    const snapshots = isWhole ? [] : member.offer.snapshots;
    if (positionOf(snapshots) < theirs.startPosition) {
      throw new ClusterError(
        'BACKUP_FAILED',
        `member ${member.offer.memberId} has no snapshot at which its log begins`,
      );
    }
    const copies = yield* this.#copySnapshots(member, snapshots);
    this.#become('LIVE_LOG_RECORD');
    this.#unentered = [];
    yield* log.begin(theirs, copies);
    this.#onEntered(copies);
  }

  /** Copies the log until that fails, and meanwhile watches the member. */
  *#copyLog(member: MemberArchive, image: Image): Procedure {
    const { context, log } = this.#p;
    const watching = this.#watch(member);
    try {
      for (;;) {
        const length = log.copy!.take(image);
        if (length > 0) {
          this.#progressNs = context.platform.clock.nanoTime();
        } else if (image.isClosed || image.isEndOfStream) {
          throw new ClusterError('BACKUP_FAILED', `the replay of the log of member ${member.offer.memberId} has ended`);
        }
        member.archive.checkForErrorResponse();
        yield length + (watching.next().value ?? 0);
      }
    } finally {
      watching.return();
    }
  }

  /** Copies new snapshots, and checks that the member still belongs to a cluster with a leader. */
  *#watch(member: MemberArchive): Procedure {
    const { context, counters, log } = this.#p;
    const { clock } = context.platform;
    for (;;) {
      const { snapshots } = member.offer;
      context.eventsListener?.onBackupResponse?.(member.offer);
      if (!this.#hasServices) {
        if (positionOf(snapshots) > positionOf(log.snapshots)) {
          const copies = yield* this.#copySnapshots(member, snapshots);
          yield* untilTrue(() => log.position >= positionOf(snapshots));
          this.#become('UPDATE_RECORDING_LOG');
          this.#unentered = [];
          log.enter(copies);
          this.#onEntered(copies);
        }
        this.#unentered = [];
        yield* trim(log, context.snapshotsKept);
      }
      this.isSettled = true;
      this.#become('BACKING_UP');
      this.#progressNs = clock.nanoTime();
      counters.queryDeadline.setRelease(clock.epochTimeMs() + Math.ceil(context.clusterBackupIntervalNs / 1e6));
      yield* untilTrue(
        () =>
          clock.epochTimeMs() >= counters.queryDeadline.get() ||
          clock.nanoTime() - this.#progressNs >= context.clusterBackupProgressTimeoutNs,
      );
      context.eventsListener?.onBackupQuery?.();
      // A member that has restarted answers queries, but its replay would take long to time out.
      yield* member.archive.getStartPosition(member.offer.logRecordingId);
      yield* member.query();
      this.#refuse(member, compareIdentities(context.directory, member.offer));
      storeOffer(context.directory, member.offer);
      if (!isOfType(member.answer, context.sourceType)) {
        throw new ClusterError(
          'BACKUP_FAILED',
          `member ${member.offer.memberId} is no longer of sourceType=${context.sourceType}`,
        );
      }
    }
  }

  /** Returns the copies, in the same order. */
  *#copySnapshots(member: MemberArchive, snapshots: readonly Snapshot[]): Procedure<Snapshot[]> {
    const { archive } = this.#p.log;
    // On a link that keeps failing, they would fill the disk.
    for (const recordingId of this.#unentered.splice(0)) {
      yield* discardRecording(archive, recordingId);
    }
    const copies: Snapshot[] = [];
    for (const snapshot of snapshots) {
      this.#become('SNAPSHOT_RETRIEVE');
      const length = yield* awaitStopPosition(member.archive, snapshot.recordingId);
      const theirs = yield* describeRecording(member.archive, snapshot.recordingId);
      const copy = yield* RecordedCopy.start(archive, theirs, 0);
      this.#unentered.push(copy.recordingId);
      try {
        yield* member.replay(theirs, { position: 0, length }, (image) =>
          member.read(image, length, () => copy.take(image)),
        );
        yield* untilTrue(() => copy.recordedPosition >= length || !copy.isActive);
      } finally {
        copy.close();
      }
      if ((yield* awaitStopPosition(archive, copy.recordingId)) !== length) {
        throw new ClusterError(
          'BACKUP_FAILED',
          'the archive of the standby has not recorded all of a snapshot: see its errors',
        );
      }
      copies.push({ ...snapshot, recordingId: copy.recordingId });
    }
    return copies;
  }

  #onEntered(snapshots: readonly Snapshot[]): void {
    const { context, counters } = this.#p;
    if (snapshots.length > 0) {
      counters.retrievedSnapshots.setRelease(counters.retrievedSnapshots.get() + snapshots.length);
      context.logger(`The standby has copied the snapshot at position ${positionOf(snapshots)}`);
      context.eventsListener?.onUpdatedRecordingLog?.(snapshots);
    }
  }

  /** Whether services are running on the log. */
  get #hasServices(): boolean {
    return this.isSettled && this.#p.context.serviceCount > 0;
  }

  #become(newState: StandbyState, reason = ''): void {
    const { state } = this.#p.counters;
    const oldState = STANDBY_STATES[state.get()]!;
    if (oldState !== newState) {
      this.#events?.log('CLUSTER_BACKUP_STATE_CHANGE', { memberId: NULL_VALUE, oldState, newState, reason });
      state.setRelease(STANDBY_STATES.indexOf(newState));
    }
  }
}

function ending(code: 'STANDBY_REFUSED' | 'STANDBY_BEHIND', message: string): AgentTerminationError {
  return new AgentTerminationError(message, { cause: new ClusterError(code, message) });
}
