import {
  type AtomicCounter,
  BroadcastTransmitter,
  CachedEpochClock,
  CachedNanoClock,
  CountersManager,
  countedErrorHandler,
  DistinctErrorLog,
  DutyCycleTracker,
  type ErrorHandler,
  formatError,
  loggingErrorHandler,
  ManyToOneRingBuffer,
  MILLISECOND_NS,
} from '../agrona/internal.ts';
import { openDriverEventLog } from '../events/mod.ts';
import type { Platform } from '../platform/mod.ts';
import { AeronCounters, LossReport, SystemCounterDescriptor } from '../protocol/internal.ts';
import { ClientProxy } from './conductor/client-proxy.ts';
import type { SystemSocketBuffers } from './configuration-checks.ts';
import { SystemCounters } from './counters/system-counters.ts';
import type { DriverContext } from './driver-context.ts';
import type { DriverOptions } from './driver-options.ts';
import type { DriverMemory } from './logs/driver-memory.ts';
import { LogFactory } from './logs/log-factory.ts';
import { MAX_PIECE_LENGTH } from './media/datagram-pieces.ts';
import { ReadableSockets } from './media/readable-sockets.ts';
import { TransportSecurity } from './media/transport-security.ts';
import { parsePortRange, WildcardPortManager } from './media/wildcard-port-manager.ts';

/**
 * The resources that the agents of a driver share: its files, the buffers in them, and the context. It must be closed
 * after the agents.
 *
 * Upstream: `MediaDriver.Context.conclude`.
 */
export class DriverRuntime {
  readonly context: DriverContext;
  readonly toDriverCommands: ManyToOneRingBuffer;
  readonly clientProxy: ClientProxy;
  readonly logFactory: LogFactory;
  readonly errorCounter: AtomicCounter;
  /** Logs an error without counting it, for callers that count errors themselves. */
  readonly logErrorHandler: ErrorHandler;
  private readonly platform: Platform;
  private readonly aeronDirectoryName: string;
  private readonly memory: DriverMemory;
  private readonly options: DriverOptions;
  private isClosed = false;

  /**
   * @param memory the runtime closes it, unless this constructor throws
   * @throws PlatformError ENOSPC, ...; AeronError CONFIGURATION
   */
  constructor(
    platform: Platform,
    aeronDirectoryName: string,
    options: DriverOptions,
    system: SystemSocketBuffers,
    memory: DriverMemory,
  ) {
    this.platform = platform;
    this.aeronDirectoryName = aeronDirectoryName;
    this.options = options;
    const senderPortManager = new WildcardPortManager(parsePortRange(options.senderWildcardPortRange), true);
    const receiverPortManager = new WildcardPortManager(parsePortRange(options.receiverWildcardPortRange), false);
    this.memory = memory;
    const { cncFile, lossReportBuffer } = memory;

    const cachedEpochClock = new CachedEpochClock();
    cachedEpochClock.update(platform.clock.epochTimeMs());
    const countersManager = new CountersManager(
      cncFile.countersMetaDataBuffer,
      cncFile.countersValuesBuffer,
      cachedEpochClock,
      Math.ceil(options.counterFreeToReuseTimeoutNs / MILLISECOND_NS),
    );
    const systemCounters = new SystemCounters(countersManager, options);
    this.errorCounter = systemCounters.get(SystemCounterDescriptor.ERRORS);
    this.logErrorHandler = this.newErrorHandler(new DistinctErrorLog(cncFile.errorLogBuffer, platform.clock));
    const errorHandler = countedErrorHandler(this.logErrorHandler, this.errorCounter);

    this.toDriverCommands = new ManyToOneRingBuffer(cncFile.toDriverBuffer);
    const eventLog = openDriverEventLog(platform);
    this.clientProxy = new ClientProxy(new BroadcastTransmitter(cncFile.toClientsBuffer), eventLog);
    const bytesMapped = systemCounters.get(SystemCounterDescriptor.BYTES_CURRENTLY_MAPPED);
    bytesMapped.setRelease(this.memory.length);
    this.logFactory = new LogFactory({
      ...options,
      platform,
      aeronDirectoryName,
      onWarning: errorHandler,
      onMapped: (bytes) => bytesMapped.getAndAddRelease(bytes),
    });
    const clock = new CachedNanoClock();
    const invalidPackets = systemCounters.get(SystemCounterDescriptor.INVALID_PACKETS);
    const { credentials } = options;
    const warned = new Set<string>();
    let skipRequests: AtomicCounter | undefined;
    if (options.mtuLength < MAX_PIECE_LENGTH) {
      countersManager.newCounter('Lowered MTU', AeronCounters.LOWERED_MTU_TYPE_ID).setRelease(options.mtuLength);
    }
    this.context = {
      ...options,
      ...system,
      platform,
      aeronDirectoryName,
      security:
        credentials === undefined
          ? undefined
          : new TransportSecurity(credentials, { platform, clock, countersManager, invalidPackets, errorHandler }),
      warnUnsecured: (kind, reason) => {
        if (credentials === undefined && platform.cryptography !== undefined && !warned.has(kind)) {
          warned.add(kind);
          platform.environment.warn(
            `${reason}. Set the option credentials or AERON_CREDENTIALS: see docs/operate/security.md`,
          );
        }
      },
      onSkipRequest: () => {
        try {
          skipRequests ??= countersManager.newCounter('Skip requests', AeronCounters.SKIP_REQUESTS_TYPE_ID);
          skipRequests.increment();
        } catch (error) {
          errorHandler(error); // The other datagrams of the batch must still be read.
        }
      },
      cachedNanoClock: clock,
      cachedEpochClock,
      ...newTrackers(options, systemCounters),
      errorHandler,
      countersManager,
      systemCounters,
      lossReport: new LossReport(lossReportBuffer),
      eventLog,
      senderPortManager,
      receiverPortManager,
      readableSockets: new ReadableSockets(platform.network.createPoller()),
    };
  }

  /** Tells clients that the driver is ready. */
  signalReady(): void {
    // As in upstream, no registration has the id 0.
    this.toDriverCommands.nextCorrelationId();
    this.toDriverCommands.setConsumerHeartbeatTime(this.platform.clock.epochTimeMs());
    this.memory.cncFile.signalReady();
  }

  close(): void {
    if (this.isClosed) {
      return;
    }
    this.isClosed = true;
    this.errorCounter.disconnectCountersManager();
    this.errorCounter.close();
    this.context.readableSockets.poller.close();
    this.memory.close();
    if (this.options.dirDeleteOnShutdown) {
      this.platform.files.removeTree(this.aeronDirectoryName);
    }
  }

  private newErrorHandler(log: DistinctErrorLog): ErrorHandler {
    const { logger = () => {}, errorHandler } = this.options;
    const logging = loggingErrorHandler(log, logger);
    return (error) => {
      const { distinctCount } = log;
      if (this.isClosed) {
        logger(formatError(error));
      } else {
        logging(error);
      }
      // Peers can cause the same error any number of times.
      if (this.isClosed || log.distinctCount > distinctCount) {
        errorHandler?.(error);
      }
    };
  }
}

function newTrackers(options: DriverOptions, counters: SystemCounters) {
  const tracker = (max: SystemCounterDescriptor, exceeded: SystemCounterDescriptor, thresholdNs: number) =>
    new DutyCycleTracker(counters.get(max), counters.get(exceeded), thresholdNs);
  const D = SystemCounterDescriptor;
  return {
    conductorDutyCycleTracker: tracker(
      D.CONDUCTOR_MAX_CYCLE_TIME,
      D.CONDUCTOR_CYCLE_TIME_THRESHOLD_EXCEEDED,
      options.conductorCycleThresholdNs,
    ),
    senderDutyCycleTracker: tracker(
      D.SENDER_MAX_CYCLE_TIME,
      D.SENDER_CYCLE_TIME_THRESHOLD_EXCEEDED,
      options.senderCycleThresholdNs,
    ),
    receiverDutyCycleTracker: tracker(
      D.RECEIVER_MAX_CYCLE_TIME,
      D.RECEIVER_CYCLE_TIME_THRESHOLD_EXCEEDED,
      options.receiverCycleThresholdNs,
    ),
    nameResolverTimeTracker: tracker(
      D.NAME_RESOLVER_MAX_TIME,
      D.NAME_RESOLVER_TIME_THRESHOLD_EXCEEDED,
      options.nameResolverThresholdNs,
    ),
  };
}
