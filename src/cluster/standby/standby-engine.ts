import {
  AeronError,
  AgentInvoker,
  countedErrorHandler,
  type ErrorHandler,
  forOption,
  makeDurableDirectories,
  NULL_VALUE,
} from '../../agrona/internal.ts';
import { ClusterComponentType, ClusterMarkFile, NodeStateFile, RecordingLog } from '../files/mod.ts';
import { connectAeron } from '../protocol/mod.ts';
import { createStandbyContext, type StandbyContext } from './context.ts';
import { STANDBY_OPTIONS, type StandbyOptions } from './options.ts';
import { StandbyAgent } from './standby-agent.ts';
import { addCounters } from './standby-counters.ts';

/**
 * A standby, for a loop that the caller runs. It uses a media driver and an archive on its machine.
 *
 *     loop.add(StandbyEngine.launch({ clusterConsensusEndpoints: 'a:9001,b:9001,c:9001', clusterDir }).invoker);
 *
 * Upstream: `io.aeron.cluster.ClusterBackup`.
 */
export class StandbyEngine {
  /** Runs the standby: call `start`, then `invoke` repeatedly, then `close`. */
  readonly invoker: AgentInvoker;

  private constructor(context: StandbyContext) {
    const { aeronDirectoryName, clusterDir, platform } = context;
    const markFile = claimDirectory(context);
    const opened: { close(): void }[] = [markFile];
    try {
      const recordingLog = new RecordingLog(platform, clusterDir, true);
      opened.unshift(recordingLog);
      const logError = markFile.newErrorHandler(platform.clock, context.logger, context.errorHandler);
      let report: ErrorHandler = logError;
      const errorHandler: ErrorHandler = (error) => report(error);
      const aeron = connectAeron({ platform, aeronDirectoryName, clientName: 'cluster-standby', errorHandler });
      opened.unshift(aeron);
      const counters = addCounters(aeron, context);
      counters.sourceMemberId.setRelease(NULL_VALUE);
      report = countedErrorHandler(logError, counters.errors);
      fill(markFile, context);
      const agent = new StandbyAgent({ aeron, context, counters, markFile, recordingLog, report });
      this.invoker = new AgentInvoker(logError, counters.errors, agent);
    } catch (error) {
      markFile.signalFailedStart();
      for (const each of opened) {
        each.close();
      }
      throw error;
    }
  }

  /**
   * Claims the directory, connects to the driver, and waits for the counters, idling with `idleStrategy`.
   * @throws AeronError CONFIGURATION, ACTIVE_MARK_FILE; DriverTimeoutError; PlatformError
   */
  static launch(given: StandbyOptions): StandbyEngine {
    return new StandbyEngine(createStandbyContext(given));
  }
}

function claimDirectory({
  clusterDir,
  clusterId,
  errorBufferLength,
  logger,
  platform,
}: StandbyContext): ClusterMarkFile {
  if (platform.files.exists(`${clusterDir}/${NodeStateFile.FILENAME}`)) {
    throw new AeronError(
      'CONFIGURATION',
      `${clusterDir} has the data of a member, whose log may end with entries that were never committed: give the standby a ` +
        'directory of its own',
    );
  }
  forOption(STANDBY_OPTIONS, 'clusterDir', () => makeDurableDirectories(platform.files, clusterDir));
  return ClusterMarkFile.claim({
    platform,
    markFileDir: clusterDir,
    filename: ClusterMarkFile.FILENAME,
    type: ClusterComponentType.BACKUP,
    clusterId,
    errorBufferLength,
    timeoutMs: ClusterMarkFile.LIVENESS_TIMEOUT_MS,
    logger,
  });
}

function fill(markFile: ClusterMarkFile, context: StandbyContext): void {
  markFile.fill({
    archiveStreamId: context.localArchive.controlRequestStreamId,
    serviceStreamId: context.serviceStreamId,
    consensusModuleStreamId: context.consensusModuleStreamId,
    ingressStreamId: NULL_VALUE,
    memberId: NULL_VALUE,
    serviceId: NULL_VALUE,
    clusterId: context.clusterId,
    aeronDirectory: context.aeronDirectoryName,
    controlChannel: context.controlChannel,
    ingressChannel: '',
    serviceName: '',
    authenticator: '',
    servicesClusterDir: context.clusterDir,
  });
  markFile.signalReady(context.platform.clock.epochTimeMs());
}
