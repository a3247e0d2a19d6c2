import type { GivenDriverOptions } from '../../../../src/driver/internal.ts';
import type { LinkFaults } from '../../../../src/platform/simulated/mod.ts';

/**
 * The scenario of one seed, which is drawn completely before the run. Times are in virtual nanoseconds since the
 * traffic began.
 */
export interface TransportScenario {
  readonly seed: number;
  /** Duration of a duty cycle with work, and maximum duration of an idle one. */
  readonly cycleNs: number;
  readonly idleNs: number;
  /** Quality of all links between hosts until the faults end. */
  readonly links: Partial<LinkFaults>;
  /**
   * Whether links corrupt datagrams. Frames have no checksum, so streams over the network may then contain wrong data,
   * or end. Nothing else may be affected.
   */
  readonly isDamaging: boolean;
  /** Quality of each host's loopback until the faults end. */
  readonly loopback: Partial<LinkFaults>;
  readonly hosts: readonly HostScenario[];
  readonly streams: readonly StreamScenario[];
  readonly clients: readonly ClientScenario[];
  readonly faults: readonly Fault[];
  /** When all faults end and the links become perfect. */
  readonly faultsNs: number;
}

export interface HostScenario {
  readonly name: string;
  readonly address: string;
  /** The host as it appears in channels: its address or its name. */
  readonly channelHost: string;
  readonly clockDriftPpm: number;
  readonly clockOffsetMs: number;
  readonly driver: DriverScenario;
}

/** The driver's options. Timeouts that invariants depend on are always set. */
export type DriverScenario = Omit<GivenDriverOptions, TimeoutOption> & { readonly [O in TimeoutOption]: number };

type TimeoutOption =
  | 'clientLivenessTimeoutNs'
  | 'driverTimeoutMs'
  | 'imageLivenessTimeoutNs'
  | 'publicationUnblockTimeoutNs'
  | 'publicationConnectionTimeoutNs'
  | 'publicationLingerTimeoutNs'
  | 'flowControlReceiverTimeoutNs'
  | 'untetheredRestingTimeoutNs'
  | 'untetheredWindowLimitTimeoutNs'
  | 'timerIntervalNs';

export const STREAM_KINDS = ['ipc', 'unicast', 'multicast', 'mdc-dynamic', 'mdc-manual', 'mds'] as const;
export type StreamKind = (typeof STREAM_KINDS)[number];

/** The sender follows the fastest receiver (max), the slowest one (min), or the slowest one with the tag (tagged). */
export const FLOW_CONTROLS = ['max', 'min', 'tagged'] as const;
type FlowControl = (typeof FLOW_CONTROLS)[number];

/** The group tag for tagged flow control. */
export const GROUP_TAG = 77;

export interface StreamScenario {
  readonly streamId: number;
  readonly kind: StreamKind;
  /** undefined for streams with only one receiver. */
  readonly flowControl: FlowControl | undefined;
  readonly termLength: number;
  readonly mtu: number;
  /** How far the publisher may be ahead of the sender or of IPC subscribers, in bytes. */
  readonly publicationWindow: number;
  /** The window of the receivers, in bytes. */
  readonly receiverWindow: number;
}

/** A process with an Aeron client, and the programs that share it. */
export interface ClientScenario {
  readonly name: string;
  /** Name of its host. */
  readonly host: string;
  /** Whether the program's duty cycle drives the client instead of the event loop. */
  readonly usesInvoker: boolean;
  readonly keepAliveIntervalNs: number;
  readonly publishers: readonly PublisherScenario[];
  readonly subscribers: readonly SubscriberScenario[];
  /** How the client ends after the run. */
  readonly end: 'close' | 'kill';
}

export interface PublisherScenario {
  /** Unique in the scenario. Identifies its messages. */
  readonly id: number;
  readonly stream: StreamScenario;
  readonly channel: string;
  /** Channels of the destinations that the program adds, each at its time. */
  readonly destinations: readonly TimedChannel[];
  readonly isExclusive: boolean;
  readonly startNs: number;
  readonly messageCount: number;
  /** Maximum number of messages per duty cycle. */
  readonly burst: number;
  /** Interval between two bursts. */
  readonly everyNs: number;
  readonly lengths: MessageLengths;
  /** Probability that a message is written with `tryClaim`. */
  readonly claimChance: number;
  /** Probability of padding before a message of an exclusive publication. */
  readonly paddingChance: number;
  /** Probability that a claim is aborted. */
  readonly abortChance: number;
  /** Maximum time until a claim is committed or aborted. */
  readonly claimHoldNs: number;
  /** Whether it closes its publication after its last message, while others continue. */
  readonly closesWhenDone: boolean;
}

export interface TimedChannel {
  readonly channel: string;
  readonly atNs: number;
}

/** Lengths of messages in bytes, on a logarithmic scale. A fraction of the messages has the maximum length. */
export interface MessageLengths {
  readonly min: number;
  readonly max: number;
  readonly maximumChance: number;
}

export interface SubscriberScenario {
  readonly id: number;
  readonly stream: StreamScenario;
  readonly channel: string;
  readonly destinations: readonly TimedChannel[];
  /** Whether it reads the log buffer of a publication of its own driver instead of the network. */
  readonly isSpy: boolean;
  readonly isReliable: boolean;
  readonly isTethered: boolean;
  /** Whether the flow control of the stream waits for it. */
  readonly isCounted: boolean;
  /** Whether the sender may run ahead of it until the flow control knows it, because of other receivers or spies. */
  readonly mayBeLeftBehind: boolean;
  readonly startNs: number;
  readonly poll: 'poll' | 'controlled' | 'block';
  readonly fragmentLimit: number;
  /** Interval between two polls until the faults end, for slow subscribers. */
  readonly everyNs: number;
  /** When it closes its subscription, and for how long. */
  readonly leavesAtNs: number | undefined;
  readonly returnsAfterNs: number;
}

/** The reason given when an image is rejected. */
export const REJECTION = 'simulated';

/** A fault, and when it happens. */
export type Fault =
  | {
      readonly kind: 'partition';
      readonly atNs: number;
      readonly forNs: number;
      readonly from: string;
      readonly to: string;
      readonly isOneWay: boolean;
    }
  | { readonly kind: 'weather'; readonly atNs: number; readonly forNs: number; readonly links: Partial<LinkFaults> }
  | {
      readonly kind: 'kill-client';
      readonly atNs: number;
      /** Kills the process in the middle of its code, after this many more file or network operations. */
      readonly afterOperations: number | undefined;
      readonly client: string;
      readonly restartAfterNs: number | undefined;
    }
  | {
      readonly kind: 'close-client';
      readonly atNs: number;
      readonly client: string;
      readonly restartAfterNs: number | undefined;
    }
  | {
      readonly kind: 'close-publication';
      readonly atNs: number;
      readonly publisher: number;
      readonly isRevoked: boolean;
    }
  | { readonly kind: 'pause-client'; readonly atNs: number; readonly forNs: number; readonly client: string }
  | {
      readonly kind: 'drop-destination';
      readonly atNs: number;
      readonly forNs: number;
      /** Index among the destinations of the program. */
      readonly index: number;
      readonly program: { readonly publisher: number } | { readonly subscriber: number };
    }
  | { readonly kind: 'reject-image'; readonly atNs: number; readonly subscriber: number }
  | { readonly kind: 'pause-driver'; readonly atNs: number; readonly forNs: number; readonly host: string }
  /** The shared memory of a host, which contains the files of the driver, is filled by other programs. */
  | { readonly kind: 'full-memory'; readonly atNs: number; readonly forNs: number; readonly host: string }
  /** The system clock of a host is set to another time, and all its clocks run at another speed afterwards. */
  | {
      readonly kind: 'clock';
      readonly atNs: number;
      readonly host: string;
      readonly offsetMs: number;
      readonly driftPpm: number;
    }
  | {
      readonly kind: 'kill-driver';
      readonly atNs: number;
      readonly host: string;
      readonly afterOperations: number | undefined;
      readonly restartAfterNs: number;
    };
