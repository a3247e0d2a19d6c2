import {
  AeronError,
  AgentInvoker,
  type AgentTerminationError,
  absolutePath,
  anchoredPath,
  block,
  CachedEpochClock,
  countedErrorHandler,
  createIdleStrategy,
  type ErrorHandler,
  forOption,
  MILLISECOND_NS,
  makeDurableDirectories,
  newChecksum,
  type OptionSources,
  resolveOptions,
  rethrowingErrorHandler,
  untilTrue,
  within,
} from '../../agrona/internal.ts';
import { Adding, Aeron, RegistrationError } from '../../client/internal.ts';
import { type ArchiveEventLog, openArchiveEventLog } from '../../events/mod.ts';
import { defaultPlatform, type Platform } from '../../platform/mod.ts';
import { AeronCounters, ChannelUri, isDriverSecured, recordSecurity } from '../../protocol/internal.ts';
import { publishArchiveDirectory } from '../client/mod.ts';
import { ArchiveConductor } from './archive-conductor.ts';
import type { ArchiveContext } from './archive-context.ts';
import { addArchiveCounters, addErrorCounter, findArchiveCounter, type Wait } from './archive-counters.ts';
import { ArchiveMarkFile } from './archive-mark-file.ts';
import {
  ARCHIVE_OPTIONS,
  type ArchiveOptions,
  archiveClientOptions,
  checkArchiveOptions,
  type GivenArchiveOptions,
} from './archive-options.ts';
import { Catalog } from './catalog/catalog.ts';
import { RecordingEventsProxy } from './recording/recording-events-proxy.ts';
import { deleteSegment, indexSegments, listPendingDeletions, segmentFileName } from './segments/segment-files.ts';

/** Longer than a driver takes to notice that a client is dead. */
const ARCHIVE_ID_TIMEOUT_NS = 15_000_000_000;

/**
 * An archive without a thread of its own. It owns a directory, and records, replays and replicates streams for the
 * clients of its media driver, in the duty cycle of its invoker.
 *
 *     const archive = ArchiveEngine.launch({ controlChannel, replicationChannel });
 *     while (running) archive.invoker.invoke();
 *     archive.close();
 *
 * Only `launch` blocks; it idles with the idle strategy. Upstream: `io.aeron.archive.Archive`.
 */
export class ArchiveEngine {
  readonly archiveDir: string;
  readonly archiveId: bigint;
  readonly options: ArchiveOptions;
  /** Drives the archive. */
  readonly invoker: AgentInvoker;
  private readonly context: ArchiveContext;

  private constructor(conductor: ArchiveConductor, context: ArchiveContext) {
    this.context = context;
    this.options = context.options;
    this.archiveDir = context.archiveDir;
    this.archiveId = context.archiveId;
    this.invoker = new AgentInvoker(context.errorHandler, undefined, conductor);
  }

  /**
   * Creates an archive, and starts its agent. Blocks until the driver has responded.
   *
   * @throws AeronError CONFIGURATION, ACTIVE_MARK_FILE when another archive uses the directory, CATALOG_VERSION,
   * INVALID_CATALOG, INVALID_CREDENTIALS, ACTIVE_ARCHIVE when another archive of the driver has the same id; DriverTimeoutError;
   * RegistrationError; PlatformError
   */
  static launch(given: GivenArchiveOptions = {}, sources?: OptionSources): ArchiveEngine {
    const platform = given.platform ?? given.aeron?.context.platform ?? defaultPlatform();
    const options = resolveOptions(ARCHIVE_OPTIONS, given, sources ?? { environment: platform.environment });
    checkArchiveOptions(options);
    const launch = new Launch(platform, options);
    try {
      return launch.run((conductor, context) => {
        const archive = new ArchiveEngine(conductor, context);
        archive.invoker.start();
        return archive;
      });
    } catch (error) {
      launch.undo();
      throw error;
    }
  }

  /** Directory of the media driver that the archive uses. */
  get aeronDirectoryName(): string {
    return this.context.aeron.context.aeronDirectoryName;
  }

  /** Whether the archive has ended: it was closed, or lost its driver. */
  get isClosed(): boolean {
    return this.invoker.isClosed;
  }

  /** The error with which the archive has ended; undefined when it was closed. */
  get failure(): AgentTerminationError | undefined {
    return this.invoker.failure;
  }

  /** Stops all recordings and replays and releases the directory. Recordings end at the position reached so far. */
  close(): void {
    this.invoker.close();
  }

  [Symbol.dispose](): void {
    this.close();
  }
}

type Finish = (conductor: ArchiveConductor, context: ArchiveContext) => ArchiveEngine;

/** The steps of a launch. When one of them fails, `undo` reverts those before it. */
class Launch {
  private readonly platform: Platform;
  private readonly options: ArchiveOptions;
  private readonly undos: Array<() => void> = [];

  constructor(platform: Platform, options: ArchiveOptions) {
    this.platform = platform;
    this.options = options;
  }

  run(finish: Finish): ArchiveEngine {
    const { options, platform } = this;
    const { files } = platform;
    const idleStrategy = options.idleStrategy ?? createIdleStrategy(options.idleStrategyName, platform);
    const archiveDir = anchoredPath(platform, options.archiveDir);
    const markFileDir = anchoredPath(platform, options.markFileDir ?? archiveDir);
    const recordChecksum = options.recordChecksum === undefined ? undefined : newChecksum(options.recordChecksum);
    const replayChecksum = options.replayChecksum === undefined ? undefined : newChecksum(options.replayChecksum);
    if (options.deleteArchiveOnStart) {
      files.removeTree(archiveDir);
    }
    forOption(ARCHIVE_OPTIONS, 'archiveDir', () => makeDurableDirectories(files, archiveDir));
    forOption(ARCHIVE_OPTIONS, 'markFileDir', () => files.makeDirectories(markFileDir));
    const markFile = this.claimMarkFile(archiveDir, markFileDir);
    const errorHandler = markFile.newErrorHandler(platform.clock, options.logger, options.errorHandler);

    const aeron = this.connect(errorHandler);
    const { allowUnsecured, mediaDriverAgentInvoker } = options;
    recordSecurity(files, archiveDir, { isSecured: isDriverSecured(aeron.countersReader), allowUnsecured });
    const runOthers = () => (mediaDriverAgentInvoker?.invoke() ?? 0) + (aeron.conductorAgentInvoker?.invoke() ?? 0);
    const wait: Wait = (procedure) => block(procedure, idleStrategy, runOthers);
    const archiveId = options.archiveId === -1n ? BigInt(aeron.clientId) : options.archiveId;
    this.awaitArchiveId(aeron, wait, archiveId);
    const errorCounter = addErrorCounter(aeron, wait, archiveId, options.fileSyncLevel);
    const counters = addArchiveCounters(aeron, wait, errorCounter, archiveId, {
      thresholdNs: options.conductorCycleThresholdNs,
      threadingMode: options.threadingMode,
    });
    this.closeOnUndo(...counters.all);
    const clock = new CachedEpochClock();
    clock.update(platform.clock.epochTimeMs());
    const countedHandler = countedErrorHandler(errorHandler, errorCounter);
    const eventLog = openArchiveEventLog(platform);
    const catalog = this.openCatalog(archiveDir, recordChecksum, countedHandler, eventLog, markFile.wasOwnerKilled);
    markFile.isRecovered = !catalog.hasRefusals;
    const context: ArchiveContext = {
      options,
      platform,
      clock,
      aeron,
      archiveDir,
      archiveId,
      catalog,
      counters,
      errorHandler: countedHandler,
      eventLog,
      recordChecksum,
      replayChecksum,
      connectTimeoutMs: options.connectTimeoutNs / MILLISECOND_NS,
      isAborted: false,
    };
    const conductor = this.newConductor(context, markFile, wait, archiveId);
    markFile.fill({
      archiveId,
      controlStreamId: options.controlStreamId,
      localControlStreamId: options.localControlStreamId,
      eventsStreamId: options.recordingEventsStreamId,
      controlChannel: options.controlChannel ?? '',
      localControlChannel: options.localControlChannel,
      eventsChannel: options.recordingEventsChannel,
      aeronDirectory: aeron.context.aeronDirectoryName,
    });
    publishArchiveDirectory(aeron, archiveId, absolutePath(platform, archiveDir));
    markFile.signalReady(platform.clock.epochTimeMs());
    return finish(conductor, context);
  }

  /** Reverts the steps done so far, the last one first. */
  undo(): void {
    for (let undo = this.undos.pop(); undo !== undefined; undo = this.undos.pop()) {
      undo();
    }
  }

  /** The Aeron client of the caller stays open after a failed launch, so what was added to it has to be closed. */
  private closeOnUndo(...resources: ReadonlyArray<{ close(): void } | undefined>): void {
    if (this.options.aeron !== undefined) {
      this.undos.push(...resources.map((resource) => () => resource?.close()));
    }
  }

  private claimMarkFile(archiveDir: string, markFileDir: string): ArchiveMarkFile {
    const { logger = () => {}, errorBufferLength } = this.options;
    const markFile = ArchiveMarkFile.claim({
      platform: this.platform,
      archiveDir,
      markFileDir,
      errorBufferLength,
      logger,
    });
    this.undos.push(() => {
      // Otherwise, the file would look as if its owner were still starting, because the process may live on.
      markFile.signalReady(this.platform.clock.epochTimeMs());
      markFile.signalTerminated();
      markFile.close();
    });
    return markFile;
  }

  private connect(errorHandler: ErrorHandler): Aeron {
    const { aeron, aeronDirectoryName, archiveId, mediaDriverAgentInvoker } = this.options;
    if (aeron !== undefined) {
      return aeron;
    }
    const connected = Aeron.connectBlocking({
      platform: this.platform,
      ...(aeronDirectoryName === undefined ? {} : { aeronDirectoryName }),
      ...(mediaDriverAgentInvoker === undefined ? {} : { driverAgentInvoker: mediaDriverAgentInvoker }),
      useConductorAgentInvoker: true,
      clientName: archiveId === -1n ? 'archive' : `archive archiveId=${archiveId}`,
      errorHandler,
      subscriberErrorHandler: rethrowingErrorHandler,
    });
    this.undos.push(() => connected.close());
    return connected;
  }

  /** Waits until the id is free: the driver takes a while to notice that an archive was killed. */
  private awaitArchiveId(aeron: Aeron, wait: Wait, archiveId: bigint): void {
    const { clock } = this.platform;
    const deadlineNs = clock.nanoTime() + ARCHIVE_ID_TIMEOUT_NS;
    const isTaken = () =>
      findArchiveCounter(aeron.countersReader, AeronCounters.ARCHIVE_ERROR_COUNT_TYPE_ID, archiveId) >= 0;
    wait(
      within(
        untilTrue(() => !isTaken()),
        () => clock.nanoTime() > deadlineNs,
        () => new AeronError('ACTIVE_ARCHIVE', `found existing archive for archiveId=${archiveId}`),
      ),
    );
  }

  private openCatalog(
    archiveDir: string,
    checksum: ReturnType<typeof newChecksum> | undefined,
    errorHandler: ErrorHandler,
    eventLog: ArchiveEventLog | undefined,
    isAsWritten: boolean,
  ): Catalog {
    const { platform } = this;
    const { catalogCapacity, catalogFileSyncLevel, recordHashes, syncedPosition } = this.options;
    for (const name of listPendingDeletions(platform.files, archiveDir)) {
      deleteSegment(platform.files, archiveDir, name);
    }
    const catalog = Catalog.open({
      platform,
      archiveDir,
      catalogFileSyncLevel,
      catalogCapacity,
      checksum,
      recordHashes,
      errorHandler,
      eventLog,
      isAsWritten,
      syncedPosition,
    });
    this.undos.push(() => catalog.close());
    this.finishPurges(archiveDir, catalog);
    catalog.compactIfDue(errorHandler);
    return catalog;
  }

  /** Deletes the files of purged recordings. An archive leaves them when it is killed just after it has changed its catalog. */
  private finishPurges(archiveDir: string, catalog: Catalog): void {
    const { files } = this.platform;
    const segments = indexSegments(files, archiveDir);
    if ([...segments.keys()].every((recordingId) => catalog.hasRecording(recordingId))) {
      return;
    }
    catalog.forEach(({ recordingId, isDeleted }) => {
      for (const position of isDeleted ? (segments.get(recordingId) ?? []) : []) {
        deleteSegment(files, archiveDir, segmentFileName(recordingId, position));
      }
    });
  }

  private newConductor(
    context: ArchiveContext,
    markFile: ArchiveMarkFile,
    wait: Wait,
    archiveId: bigint,
  ): ArchiveConductor {
    const { aeron, catalog, options } = context;
    let conductor: ArchiveConductor | undefined;
    const onUnavailableImage: ArchiveConductor['onUnavailableImage'] = (image) => conductor?.onUnavailableImage(image);
    const { localControlChannel, controlChannel, controlTermBufferSparse } = options;
    const subscribe = (name: 'localControlChannel' | 'controlChannel', channel: string, streamId: number) => {
      try {
        // The address may still be in use by the previous archive.
        return wait(
          Adding.patiently(() => Adding.subscription(aeron, channel, streamId, undefined, onUnavailableImage)),
        );
      } catch (error) {
        throw refusedOption(name, channel, error);
      }
    };
    const localControlSubscription = subscribe(
      'localControlChannel',
      localControlChannel,
      options.localControlStreamId,
    );
    this.closeOnUndo(localControlSubscription);
    const controlSubscription = options.controlChannelEnabled
      ? subscribe('controlChannel', withSparse(controlChannel!, controlTermBufferSparse), options.controlStreamId)
      : undefined;
    this.closeOnUndo(controlSubscription);
    const recordingEventsProxy = options.recordingEventsEnabled
      ? new RecordingEventsProxy(
          wait(Adding.exclusivePublication(aeron, options.recordingEventsChannel, options.recordingEventsStreamId)),
        )
      : undefined;
    this.closeOnUndo(recordingEventsProxy);
    const ownsAeron = options.aeron === undefined;
    conductor = new ArchiveConductor({
      context,
      markFile,
      controlSubscription,
      localControlSubscription,
      recordingEventsProxy,
      archiveClientOptions: archiveClientOptions(options, aeron, archiveId),
      onClosed: () => {
        markFile.signalTerminated();
        try {
          catalog.close();
        } catch (error) {
          context.errorHandler(error);
        }
        if (ownsAeron) {
          aeron.close();
        } else {
          closeCounters(context);
        }
        markFile.close();
      },
    });
    return conductor;
  }
}

/** Adds the name of the option to the driver's error, which names only the channel. */
function refusedOption(name: 'localControlChannel' | 'controlChannel', channel: string, cause: unknown): unknown {
  return cause instanceof RegistrationError
    ? new AeronError(cause.code, `${name}=${channel} (${ARCHIVE_OPTIONS[name].property}): ${cause.message}`, { cause })
    : cause;
}

function withSparse(channel: string, isSparse: boolean): string {
  const uri = ChannelUri.parse(channel);
  uri.put('sparse', String(isSparse));
  return uri.toString();
}

function closeCounters({ counters }: ArchiveContext): void {
  for (const counter of counters.all) {
    counter.close();
  }
}
