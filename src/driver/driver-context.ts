import type {
  AtomicCounter,
  CachedEpochClock,
  CachedNanoClock,
  CountersManager,
  DutyCycleTracker,
  ErrorHandler,
} from '../agrona/internal.ts';
import type { DriverEventLog } from '../events/mod.ts';
import type { Platform } from '../platform/mod.ts';
import type { LossReport, SystemCounterDescriptor } from '../protocol/internal.ts';
import type { DriverOptions } from './driver-options.ts';
import type { ReadableSockets } from './media/readable-sockets.ts';
import type { TransportSecurity } from './media/transport-security.ts';
import type { WildcardPortManager } from './media/wildcard-port-manager.ts';

/** The context that all parts of a driver share: its options, and the objects created from them. */
export interface DriverContext extends Omit<DriverOptions, 'platform' | 'aeronDirectoryName'> {
  readonly platform: Platform;
  /** The absolute path of the driver's directory. */
  readonly aeronDirectoryName: string;
  /** The time at which the running agent started its duty cycle. */
  readonly cachedNanoClock: CachedNanoClock;
  readonly cachedEpochClock: CachedEpochClock;
  readonly conductorDutyCycleTracker: DutyCycleTracker;
  readonly senderDutyCycleTracker: DutyCycleTracker;
  readonly receiverDutyCycleTracker: DutyCycleTracker;
  readonly nameResolverTimeTracker: DutyCycleTracker;
  /** Counts an error and writes it to the error log. It never throws. */
  readonly errorHandler: ErrorHandler;
  readonly countersManager: CountersManager;
  /** The counters with the ids of `SystemCounterDescriptor`. */
  readonly systemCounters: { get(id: SystemCounterDescriptor): AtomicCounter };
  readonly lossReport: LossReport;
  /** undefined when no event is logged */
  readonly eventLog: DriverEventLog | undefined;
  /** undefined without credentials. */
  readonly security?: TransportSecurity | undefined;
  /** Advises a driver without credentials to use them, once for each kind of reason. */
  readonly warnUnsecured?: (kind: 'exposed' | 'securedPeer', reason: string) => void;
  /** Counts a datagram of `aeron skip`, for a member whose service is on hold. */
  readonly onSkipRequest?: () => void;
  readonly senderPortManager: WildcardPortManager;
  readonly receiverPortManager: WildcardPortManager;
  /** All sockets of the driver. It determines which of them are readable, and wakes an idle driver. */
  readonly readableSockets: ReadableSockets;
  /** The default lengths of socket buffers, and the maximum lengths that the system allows, in bytes. */
  readonly osDefaultSocketSndbufLength: number;
  readonly osMaxSocketSndbufLength: number;
  readonly osDefaultSocketRcvbufLength: number;
  readonly osMaxSocketRcvbufLength: number;
}
