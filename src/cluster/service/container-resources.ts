import {
  AeronError,
  type AtomicBuffer,
  type AtomicCounter,
  block,
  countedErrorHandler,
  createIdleStrategy,
  DutyCycleTracker,
  type ErrorHandler,
  ensureMarkFileLink,
  formatDuration,
  forOption,
  type IdleStrategy,
  makeDurableDirectories,
  NULL_VALUE,
  type OptionSources,
  until,
} from '../../agrona/internal.ts';
import { type LocalArchiveOptions, localArchiveOptions } from '../../archive/client/mod.ts';
import type { Aeron } from '../../client/internal.ts';
import { installGuard } from '../../platform/guard/mod.ts';
import type { Platform } from '../../platform/mod.ts';
import { AeronCounters, findAeronDirectory, keyWithSettings, VERSION_INFO } from '../../protocol/internal.ts';
import { ClusterComponentType, ClusterMarkFile } from '../files/mod.ts';
import {
  asyncAddServiceCounter,
  BUSY_SERVICE_TYPE_ID,
  checkAeron,
  connectAeron,
  DEFERRED_LENGTH_TYPE_ID,
  SERVICE_COST_TYPE_ID,
  SERVICE_READS_TYPE_ID,
  SnapshotDuration,
} from '../protocol/mod.ts';
import type { ClusteredService } from './api/clustered-service.ts';
import { SERVICE_OPTIONS, type ServiceOptions } from './api/container-options.ts';
import { guardedService } from './guarded-service.ts';
import { withSbeRules } from './replay/cluster-sbe-rules.ts';
import { SnapshotDeferral } from './snapshots/snapshot-deferral.ts';
import { BusySign } from './times/busy-sign.ts';
import { HandlerCounters } from './times/handler-counters.ts';
import { HandlerTimes } from './times/handler-times.ts';
import { SlowHandlers } from './times/slow-handlers.ts';

/**
 * The resources of a container: the mark file with the error log, the Aeron client, the counters.
 *
 * Upstream: `ClusteredServiceContainer.Context.conclude`.
 */
export class ContainerResources {
  readonly options: ServiceOptions;
  readonly service: ClusteredService;
  readonly platform: Platform;
  readonly serviceName: string;
  readonly aeron: Aeron;
  readonly markFile: ClusterMarkFile;
  readonly archiveOptions: LocalArchiveOptions;
  /** The idle strategy of the thread, or of the loop that the container shares with others. */
  readonly idleStrategy: IdleStrategy;
  /** Logs errors without counting them, for callers that do the counting. */
  readonly logErrorHandler: ErrorHandler;
  /** Counts and logs errors. */
  readonly errorHandler: ErrorHandler;
  readonly errorCounter: AtomicCounter;
  readonly dutyCycleTracker: DutyCycleTracker;
  readonly snapshotDuration: SnapshotDuration;
  /** Undefined when `handlerBudgetNs` is 0. */
  readonly handlerTimes: HandlerTimes | undefined;
  readonly costCounter: AtomicCounter;
  readonly readsCounter: AtomicCounter;
  /** Undefined when `maxReplayNs` is 0. */
  readonly deferral: SnapshotDeferral | undefined;
  private readonly counters: AtomicCounter[] = [];
  private readonly endGuard: (() => void) | undefined;

  /** @throws AeronError CONFIGURATION, ACTIVE_MARK_FILE; DriverTimeoutError; PlatformError */
  constructor(options: ServiceOptions, platform: Platform, sources: OptionSources) {
    this.options = options;
    this.platform = platform;
    const service = checkService(options);
    this.service = withSbeRules(options.determinismGuard ? guardedService(service) : service);
    const { clusterId, serviceId } = options;
    this.serviceName = options.serviceName ?? `clustered-service-${clusterId}-${serviceId}`;
    this.idleStrategy = options.idleStrategy ?? createIdleStrategy(options.idleStrategyName, platform);
    const aeronDirectoryName =
      options.aeron?.context.aeronDirectoryName ?? options.aeronDirectoryName ?? findAeronDirectory(platform);
    this.markFile = claimMarkFile(options, platform);
    let aeron: Aeron | undefined;
    try {
      const { clusterDir, markFileDir = clusterDir } = options;
      ensureMarkFileLink(platform, clusterDir, markFileDir, ClusterMarkFile.linkFilenameForService(serviceId));
      this.logErrorHandler = this.markFile.newErrorHandler(platform.clock, options.logger, options.errorHandler);
      aeron = options.aeron ?? this.connect(aeronDirectoryName);
      checkAeron(aeron);
      this.aeron = aeron;
      this.errorCounter = this.addCounter(
        AeronCounters.CLUSTER_CLUSTERED_SERVICE_ERROR_COUNT_TYPE_ID,
        'Cluster Container Errors',
        ` ${VERSION_INFO}`,
        keyWithSettings('service', options),
      );
      this.errorHandler = countedErrorHandler(this.logErrorHandler, this.errorCounter);
      this.dutyCycleTracker = this.newDutyCycleTracker();
      this.snapshotDuration = this.newSnapshotDuration();
      this.costCounter = this.addCounter(SERVICE_COST_TYPE_ID, 'Cluster service cost in ps per byte');
      this.readsCounter = this.addCounter(SERVICE_READS_TYPE_ID, 'Cluster service finished reads in bytes');
      this.deferral = options.maxReplayNs > 0 ? this.newDeferral() : undefined;
      this.handlerTimes = options.handlerBudgetNs > 0 ? this.newHandlerTimes() : undefined;
      this.archiveOptions = this.concludeArchiveOptions(sources);
      this.concludeMarkFile(aeronDirectoryName);
      this.endGuard = options.determinismGuard ? installGuard() : undefined;
    } catch (error) {
      this.markFile.signalFailedStart();
      if (this.ownsAeron) {
        aeron?.close();
      }
      this.markFile.close();
      throw error;
    }
  }

  get ownsAeron(): boolean {
    return this.options.aeron === undefined || this.options.ownsAeronClient;
  }

  close(): void {
    if (this.ownsAeron) {
      this.aeron.close();
    } else if (!this.aeron.isClosed) {
      this.handlerTimes?.close();
      for (const counter of this.counters) {
        counter.close();
      }
    }
    this.markFile.close();
    this.endGuard?.();
  }

  private connect(aeronDirectoryName: string): Aeron {
    return connectAeron({
      platform: this.platform,
      aeronDirectoryName,
      clientName: this.serviceName,
      errorHandler: (error) => (this.errorHandler ?? this.logErrorHandler)(error),
    });
  }

  private newDutyCycleTracker(): DutyCycleTracker {
    const { cycleThresholdNs } = this.options;
    return new DutyCycleTracker(
      this.addCounter(
        AeronCounters.CLUSTER_CLUSTERED_SERVICE_MAX_CYCLE_TIME_TYPE_ID,
        'Cluster container max cycle time in ns',
      ),
      this.addCounter(
        AeronCounters.CLUSTER_CLUSTERED_SERVICE_CYCLE_TIME_THRESHOLD_EXCEEDED_TYPE_ID,
        `Cluster container work cycle time exceeded count: threshold=${formatDuration(cycleThresholdNs)}`,
      ),
      cycleThresholdNs,
    );
  }

  private newSnapshotDuration(): SnapshotDuration {
    const { snapshotDurationThresholdNs } = this.options;
    return new SnapshotDuration(
      this.addCounter(
        AeronCounters.CLUSTERED_SERVICE_MAX_SNAPSHOT_DURATION_TYPE_ID,
        'Clustered service max snapshot duration in ns',
      ),
      this.addCounter(
        AeronCounters.CLUSTERED_SERVICE_SNAPSHOT_DURATION_THRESHOLD_EXCEEDED_TYPE_ID,
        'Clustered service max snapshot duration exceeded count: threshold=' +
          formatDuration(snapshotDurationThresholdNs),
      ),
      snapshotDurationThresholdNs,
    );
  }

  private newDeferral(): SnapshotDeferral {
    const counter = this.addCounter(DEFERRED_LENGTH_TYPE_ID, 'Cluster service deferred snapshot length in bytes');
    return new SnapshotDeferral(counter, this.options.maxReplayNs);
  }

  private newHandlerTimes(): HandlerTimes {
    const { aeron, errorHandler, options, platform } = this;
    const counter = this.addCounter(BUSY_SERVICE_TYPE_ID, 'Cluster service busy since, in ms');
    const sign = new BusySign(counter, aeron.countersReader.metaDataBuffer);
    const counters = new HandlerCounters(aeron, options, errorHandler);
    return new HandlerTimes(
      platform.clock,
      options,
      sign,
      new SlowHandlers(options.handlerBudgetNs, counters, errorHandler),
    );
  }

  private addCounter(typeId: number, name: string, suffix = '', key?: AtomicBuffer): AtomicCounter {
    const { aeron, idleStrategy } = this;
    const correlationId = asyncAddServiceCounter(aeron, typeId, name, this.options, suffix, key);
    const adding = until(() => aeron.getCounter(correlationId));
    const counter = block(adding, idleStrategy, () => aeron.conductorAgentInvoker!.invoke());
    this.counters.push(counter);
    return counter;
  }

  /** Gives each service its own stream for the answers of the archive. @throws AeronError CONFIGURATION */
  private concludeArchiveOptions(sources: OptionSources): LocalArchiveOptions {
    const { clusterId, serviceId, archiveContext = {} } = this.options;
    return {
      ...localArchiveOptions(archiveContext, sources, {
        responseStreamOffset: clusterId * 100 + 100 + serviceId + 1,
        requestAlias: `sc-${serviceId}-archive-ctrl-req-cluster-${clusterId}`,
        responseAlias: `sc-${serviceId}-archive-ctrl-resp-cluster-${clusterId}`,
      }),
      clientName: this.serviceName,
      aeron: this.aeron,
      ownsAeronClient: false,
      errorHandler: undefined,
    };
  }

  private concludeMarkFile(aeronDirectory: string): void {
    const { clusterId, serviceId, controlChannel, serviceStreamId, consensusModuleStreamId } = this.options;
    this.markFile.fill({
      archiveStreamId: this.archiveOptions.controlRequestStreamId,
      serviceStreamId,
      consensusModuleStreamId,
      ingressStreamId: NULL_VALUE,
      memberId: NULL_VALUE,
      serviceId,
      clusterId,
      aeronDirectory,
      controlChannel,
      ingressChannel: '',
      serviceName: this.serviceName,
      authenticator: '',
      servicesClusterDir: '',
    });
    this.markFile.signalReady(this.platform.clock.epochTimeMs());
  }
}

function checkService({ clusteredService }: ServiceOptions): ClusteredService {
  if (typeof clusteredService?.onSessionMessage !== 'function') {
    throw new AeronError('CONFIGURATION', 'option clusteredService must be an object with a method onSessionMessage');
  }
  return clusteredService;
}

function claimMarkFile(options: ServiceOptions, platform: Platform): ClusterMarkFile {
  const { clusterDir, markFileDir = clusterDir, serviceId, errorBufferLength } = options;
  forOption(SERVICE_OPTIONS, 'clusterDir', () => makeDurableDirectories(platform.files, clusterDir));
  forOption(SERVICE_OPTIONS, 'markFileDir', () => platform.files.makeDirectories(markFileDir));
  return ClusterMarkFile.claim({
    platform,
    markFileDir,
    filename: ClusterMarkFile.filenameForService(serviceId),
    type: ClusterComponentType.CONTAINER,
    clusterId: options.clusterId,
    errorBufferLength,
    timeoutMs: ClusterMarkFile.LIVENESS_TIMEOUT_MS,
    logger: options.logger ?? (() => {}),
  });
}
