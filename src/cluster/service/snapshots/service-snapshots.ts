import {
  AeronError,
  block,
  CountersDescriptor,
  type Procedure,
  SemanticVersion,
  type Steps,
  until,
} from '../../../agrona/internal.ts';
import {
  AeronArchive,
  type AeronArchiveOptions,
  RecordingPos,
  sessionIdOfReplay,
} from '../../../archive/client/mod.ts';
import { SourceLocation } from '../../../archive/codecs/mod.ts';
import { Adding, type ExclusivePublication, type Image } from '../../../client/internal.ts';
import { ChannelUri } from '../../../protocol/internal.ts';
import { NEW_SBE_RULES_MARK } from '../../../sbe/rules/mod.ts';
import { ClusterTimeUnit, SnapshotMark } from '../../codecs/mod.ts';
import { discardRecording, type SnapshotMarks, timeUnitOf } from '../../protocol/mod.ts';
import type { ClientSession } from '../api/client-session.ts';
import type { ClusteredService } from '../api/clustered-service.ts';
import { ContainerClientSession } from '../state/container-client-session.ts';
import type { WriteState } from '../state/copied-state.ts';
import type { ServiceCluster } from '../state/service-cluster.ts';
import { ServiceSnapshotLoader } from './service-snapshot-loader.ts';
import { ServiceSnapshotTaker } from './service-snapshot-taker.ts';
import type { SnapshotDeferral } from './snapshot-deferral.ts';
import { awaitsFirstMessage, MORE_FOLLOWS, markingServices, truncated } from './truncation.ts';

/** The state of the container at the position of a snapshot. */
export interface ContainerState {
  readonly marks: SnapshotMarks;
  readonly sessions: readonly ClientSession[];
  readonly hasNewSbeRules: boolean;
}

/**
 * Takes and loads the snapshots of a service. They are recordings in the member's archive, to which the container
 * connects for each of them. `load` and `take` wait, and call the idle strategy of the cluster meanwhile.
 */
export class ServiceSnapshots {
  private readonly cluster: ServiceCluster;
  private readonly service: ClusteredService;
  private readonly archiveOptions: AeronArchiveOptions;
  private readonly deferral: SnapshotDeferral | undefined;
  /** Checks that the archive is still recording the snapshot that the service is writing in `onTakeSnapshot`. */
  private checkRecording: (() => void) | undefined;

  constructor(
    cluster: ServiceCluster,
    service: ClusteredService,
    archiveOptions: AeronArchiveOptions,
    deferral?: SnapshotDeferral,
  ) {
    this.cluster = cluster;
    this.service = service;
    this.archiveOptions = archiveOptions;
    this.deferral = deferral;
  }

  /**
   * Starts the service from a snapshot.
   * @throws AeronError INVALID_SNAPSHOT, APP_VERSION; ArchiveError; what the service throws
   */
  load(recordingId: number): void {
    const { aeron, context } = this.cluster;
    const { replayChannel, replayStreamId } = context;
    const archive = this.await(AeronArchive.asyncConnect(this.archiveOptions));
    try {
      const stopPosition = this.await(archive.getStopPosition(recordingId));
      const replayId = this.await(archive.startReplay(recordingId, replayChannel, replayStreamId, { position: 0 }));
      const sessionId = sessionIdOfReplay(replayId);
      const channel = ChannelUri.addSessionId(replayChannel, sessionId);
      const subscription = this.await(Adding.subscription(aeron, channel, replayStreamId));
      try {
        const image = this.await(until(() => subscription.imageBySessionId(sessionId)));
        this.loadState(image, archive);
        this.cluster.promisedCallbacks.check('onStart', this.service.onStart?.(this.cluster, image));
        // A replay that breaks off ends its stream just as a complete one does.
        if (image.isEndOfStream && (image.position < stopPosition || awaitsFirstMessage(image))) {
          throw truncated(image);
        }
        this.deferral?.onStored(stopPosition);
      } finally {
        subscription.close();
      }
    } finally {
      archive.close();
    }
  }

  /** The present state of the container, for a snapshot at this position. */
  stateAt(logPosition: number, leadershipTermId: number): ContainerState {
    const { context, hasNewSbeRules, sessions, timeUnit = ClusterTimeUnit.MILLIS } = this.cluster;
    const marks = { logPosition, leadershipTermId, timeUnit, appVersion: context.appVersion };
    return { marks, sessions: [...sessions.list], hasNewSbeRules };
  }

  /**
   * Takes a snapshot of the service and returns its recording id. A snapshot that fails leaves no recording.
   * @throws ArchiveError, such as STORAGE_SPACE; AeronError; what the service throws
   */
  take(logPosition: number, leadershipTermId: number): number {
    const state = this.stateAt(logPosition, leadershipTermId);
    return this.await(this.record(state, (publication, check) => this.writeService(publication, check)));
  }

  /**
   * Records a snapshot. Returns the id of the recording. A snapshot that fails leaves no recording.
   * @throws ArchiveError, such as STORAGE_SPACE; AeronError; what `writeState` throws
   */
  *record(state: ContainerState, writeState: WriteState): Procedure<number> {
    const archive = yield* AeronArchive.asyncConnect(this.archiveOptions);
    try {
      // The END marker announces messages before the service has written any. If there are none, it is recorded again without that.
      const id = yield* this.recordOnce(archive, state, writeState, markingServices.has(this.cluster));
      return id ?? (yield* this.recordOnce(archive, state, function* () {}, false))!;
    } finally {
      archive.close();
    }
  }

  /** Returns undefined, and leaves no recording, if it has announced messages and `writeState` writes none. */
  private *recordOnce(
    archive: AeronArchive,
    state: ContainerState,
    writeState: WriteState,
    announces: boolean,
  ): Procedure<number | undefined> {
    const { aeron, context } = this.cluster;
    const publication = yield* Adding.exclusivePublication(aeron, context.snapshotChannel, context.snapshotStreamId);
    try {
      return yield* this.recordFrom(publication, archive, state, writeState, announces);
    } finally {
      publication.close();
    }
  }

  private *recordFrom(
    publication: ExclusivePublication,
    archive: AeronArchive,
    state: ContainerState,
    writeState: WriteState,
    announces: boolean,
  ): Procedure<number | undefined> {
    const { aeron, context } = this.cluster;
    const { snapshotChannel, snapshotStreamId } = context;
    const { sessionId } = publication;
    const channel = ChannelUri.addSessionId(snapshotChannel, sessionId);
    yield* archive.startRecording(channel, snapshotStreamId, SourceLocation.LOCAL, true);
    const counterId = yield* until(() => {
      archive.checkForErrorResponse();
      const id = RecordingPos.findCounterIdBySession(aeron.countersReader, sessionId, archive.archiveId);
      return id === CountersDescriptor.NULL_COUNTER_ID ? undefined : id;
    });
    const recordingId = RecordingPos.getRecordingId(aeron.countersReader, counterId);
    const check = () => {
      archive.checkForErrorResponse();
      if (!RecordingPos.isActive(aeron.countersReader, counterId, recordingId)) {
        throw new AeronError('INVALID_SNAPSHOT', `recording stopped unexpectedly: ${recordingId}`);
      }
    };
    try {
      this.writeContainer(publication, state, announces ? MORE_FOLLOWS : 0n);
      const { position } = publication;
      yield* writeState(publication, check);
      if (announces && publication.position === position) {
        yield* this.discard(publication, archive, recordingId);
        return undefined;
      }
      while (aeron.countersReader.getCounterValue(counterId) < publication.position) {
        check();
        yield;
      }
      this.deferral?.onStored(publication.position);
      return recordingId;
    } catch (error) {
      yield* this.discard(publication, archive, recordingId);
      throw error;
    }
  }

  /**
   * Must be called whenever the service waits. Otherwise, a service that writes its snapshot would wait forever for a
   * recording that has stopped.
   * @throws ArchiveError, AeronError INVALID_SNAPSHOT when the recording has stopped
   */
  onIdle(): void {
    this.checkRecording?.();
  }

  private writeContainer(publication: ExclusivePublication, state: ContainerState, atEnd: bigint): void {
    const { marks, sessions, hasNewSbeRules } = state;
    const taker = new ServiceSnapshotTaker(publication, this.cluster.idleStrategy);
    taker.mark(SnapshotMark.BEGIN, marks, BigInt(hasNewSbeRules ? NEW_SBE_RULES_MARK : 0));
    for (const session of sessions) {
      taker.session(session);
    }
    taker.mark(SnapshotMark.END, marks, atEnd);
  }

  // biome-ignore lint/correctness/useYield: the service waits by itself
  private *writeService(publication: ExclusivePublication, check: () => void): Procedure<void> {
    this.checkRecording = check;
    try {
      this.cluster.promisedCallbacks.check('onTakeSnapshot', this.service.onTakeSnapshot?.(publication));
    } finally {
      this.checkRecording = undefined;
    }
  }

  private *discard(publication: ExclusivePublication, archive: AeronArchive, recordingId: number): Procedure<void> {
    publication.close();
    try {
      yield* discardRecording(archive, recordingId);
    } catch (error) {
      this.cluster.aeron.context.errorHandler(error);
    }
  }

  private loadState(image: Image, archive: AeronArchive): void {
    const { cluster } = this;
    const { appVersion, appVersionValidator } = cluster.context;
    const loader = new ServiceSnapshotLoader(image, (session) =>
      cluster.sessions.add(new ContainerClientSession(session, cluster)),
    );
    for (;;) {
      const fragments = loader.poll();
      if (loader.isDone) {
        break;
      }
      if (fragments === 0) {
        archive.checkForErrorResponse();
        if (image.isClosed || image.isEndOfStream) {
          throw truncated(image);
        }
      }
      cluster.idleStrategy.idle(fragments);
    }
    if (!appVersionValidator(appVersion, loader.appVersion)) {
      throw new AeronError(
        'APP_VERSION',
        `incompatible app version: ${SemanticVersion.format(appVersion)} ` +
          `snapshot=${SemanticVersion.format(loader.appVersion)} (appVersion, appVersionValidator)`,
      );
    }
    cluster.timeUnit = timeUnitOf(loader.timeUnit);
    cluster.hasNewSbeRules = loader.hasNewSbeRules;
  }

  private await<T>(steps: Steps<T>): T {
    return block(steps, this.cluster.idleStrategy);
  }
}
