import {
  type AtomicCounter,
  block,
  countedErrorHandler,
  type ErrorHandler,
  ensureMarkFileLink,
  forOption,
  makeDurableDirectories,
  NULL_VALUE,
  until,
} from '../../agrona/internal.ts';
import type { AeronArchiveOptions } from '../../archive/client/mod.ts';
import type { Aeron, Counter } from '../../client/internal.ts';
import type { Platform } from '../../platform/mod.ts';
import { AeronCounters, keyWithSettings, VERSION_INFO } from '../../protocol/internal.ts';
import { ClusterComponentType, ClusterMarkFile, NodeStateFile, RecordingLog } from '../files/mod.ts';
import { asyncAddClusterCounter, checkAeron, connectAeron } from '../protocol/mod.ts';
import type { ConsensusModuleContext } from './context.ts';
import { addModuleCounters, type ModuleCounters } from './module-counters.ts';
import { CONSENSUS_MODULE_OPTIONS } from './options.ts';

/**
 * The resources of a consensus module that exist from its launch on: the files of its directory, its Aeron client, and
 * its counters. Upstream: `ConsensusModule.Context.conclude`.
 */
export class Resources {
  readonly markFile: ClusterMarkFile;
  readonly nodeState: NodeStateFile;
  readonly recordingLog: RecordingLog;
  readonly aeron: Aeron;
  readonly archiveOptions: AeronArchiveOptions;
  readonly counters: ModuleCounters;
  readonly errorCounter: AtomicCounter;
  /** Writes errors to the error log without counting them, for callers that count them. */
  readonly logErrorHandler: ErrorHandler;
  /** Counts errors, and writes them to the error log. */
  readonly errorHandler: ErrorHandler;
  readonly ownsAeron: boolean;
  readonly #closers: (() => void)[] = [];

  /**
   * Claims the directory, connects to the driver, and adds the counters. Waits with the idle strategy.
   * @throws ClusterError ACTIVE_MODULE; AeronError ACTIVE_MARK_FILE, MARK_FILE_CLUSTER, CONFIGURATION;
   *   DriverTimeoutError; PlatformError
   */
  constructor(context: ConsensusModuleContext) {
    const { platform, clusterDir, fileSyncLevel, clusterId } = context;
    this.ownsAeron = context.aeron === undefined || context.ownsAeronClient;
    this.markFile = this.#closeLater(claimMarkFile(context, platform));
    try {
      ensureMarkFileLink(platform, clusterDir, context.markFileDir, ClusterMarkFile.LINK_FILENAME);
      this.nodeState = this.#closeLater(openNodeState(context, this.markFile));
      this.recordingLog = this.#closeLater(new RecordingLog(platform, clusterDir, true));
      this.recordingLog.force(fileSyncLevel);
      this.logErrorHandler = this.markFile.newErrorHandler(platform.clock, context.logger, context.errorHandler);
      this.aeron = context.aeron ?? this.#connect(context);
      checkAeron(this.aeron);
      if (this.ownsAeron) {
        this.#closeLater(this.aeron);
      }
      const awaitCounter = (correlationId: number): Counter => {
        const adding = until(() => this.aeron.getCounter(correlationId));
        const counter = block(adding, context.idleStrategy, () => this.aeron.conductorAgentInvoker!.invoke());
        return this.ownsAeron ? counter : this.#closeLater(counter);
      };
      this.errorCounter = awaitCounter(
        asyncAddClusterCounter(
          this.aeron,
          AeronCounters.CLUSTER_CONSENSUS_MODULE_ERROR_COUNT_TYPE_ID,
          'Cluster Errors',
          clusterId,
          ` ${VERSION_INFO}`,
          keyWithSettings('consensusModule', context),
        ),
      );
      this.errorHandler = countedErrorHandler(this.logErrorHandler, this.errorCounter);
      this.counters = addModuleCounters(this.aeron, context, awaitCounter);
      this.archiveOptions = {
        ...context.localArchive,
        aeron: this.aeron,
        ownsAeronClient: false,
        // Without a handler, errors that the archive sends without a request are thrown, so that the member can handle
        // them.
        errorHandler: undefined,
        clientName: context.agentRoleName,
        idleStrategy: context.idleStrategy,
        platform,
      };
      this.#fillMarkFile(context);
    } catch (error) {
      this.markFile.signalFailedStart();
      this.close();
      throw error;
    }
  }

  /** Closes everything that was opened, in reverse order. */
  close(): void {
    for (const close of this.#closers.splice(0).reverse()) {
      close();
    }
  }

  #closeLater<T extends { close(): void }>(resource: T): T {
    this.#closers.push(() => resource.close());
    return resource;
  }

  #connect({ platform, aeronDirectoryName, agentRoleName }: ConsensusModuleContext): Aeron {
    return connectAeron({
      platform,
      aeronDirectoryName,
      clientName: agentRoleName,
      errorHandler: (error) => (this.errorHandler ?? this.logErrorHandler)(error),
    });
  }

  #fillMarkFile(context: ConsensusModuleContext): void {
    this.markFile.fill({
      archiveStreamId: context.localArchive.controlRequestStreamId,
      serviceStreamId: context.serviceStreamId,
      consensusModuleStreamId: context.consensusModuleStreamId,
      ingressStreamId: context.ingressStreamId,
      memberId: context.clusterMemberId,
      serviceId: NULL_VALUE,
      clusterId: context.clusterId,
      aeronDirectory: context.aeronDirectoryName,
      controlChannel: context.controlChannel,
      ingressChannel: context.ingressChannel,
      serviceName: '',
      authenticator: context.authenticatorName,
      servicesClusterDir: context.clusterServicesDirectoryName,
    });
    this.markFile.signalReady(context.platform.clock.epochTimeMs());
  }
}

function claimMarkFile(context: ConsensusModuleContext, platform: Platform): ClusterMarkFile {
  const { clusterDir, markFileDir, errorBufferLength, deleteDirOnStart, logger } = context;
  if (deleteDirOnStart) {
    platform.files.removeTree(clusterDir);
  }
  forOption(CONSENSUS_MODULE_OPTIONS, 'clusterDir', () => makeDurableDirectories(platform.files, clusterDir));
  forOption(CONSENSUS_MODULE_OPTIONS, 'markFileDir', () => platform.files.makeDirectories(markFileDir));
  return ClusterMarkFile.claim({
    platform,
    markFileDir,
    filename: ClusterMarkFile.FILENAME,
    type: ClusterComponentType.CONSENSUS_MODULE,
    clusterId: context.clusterId,
    errorBufferLength,
    timeoutMs: ClusterMarkFile.LIVENESS_TIMEOUT_MS,
    logger,
  });
}

/** Opens the node state file. Old releases stored the vote in the mark file, from which it is copied. */
function openNodeState(context: ConsensusModuleContext, markFile: ClusterMarkFile): NodeStateFile {
  const { platform, clusterDir, fileSyncLevel } = context;
  const nodeState = new NodeStateFile(platform, clusterDir, true, fileSyncLevel);
  if (nodeState.candidateTermId() === NULL_VALUE && markFile.candidateTermId() !== NULL_VALUE) {
    nodeState.updateCandidateTermId(markFile.candidateTermId(), NULL_VALUE, platform.clock.epochTimeMs());
  }
  return nodeState;
}
