import {
  BroadcastBufferDescriptor,
  CountersDescriptor,
  defineOptions,
  type ErrorHandler,
  type GivenOptionsOf,
  KIB,
  MIB,
  MICROSECOND_NS,
  MILLISECOND_NS,
  Option,
  type OptionsOf,
  optionsWithoutEffect,
  RingBufferDescriptor,
  SECOND_NS,
  TIMEOUTS,
} from '../agrona/internal.ts';
import type { Platform } from '../platform/mod.ts';
import { describeCredentials, LogBufferDescriptor, SetupFlyweight } from '../protocol/internal.ts';
import { GOSSIP_OPTIONS } from './gossip-options.ts';
import { MODULE_OPTIONS } from './module-options.ts';

const GIB = 1024 * MIB;
const INT32_MAX = 2 ** 31 - 1;

const { TERM_MIN_LENGTH, TERM_MAX_LENGTH, PAGE_MIN_SIZE, PAGE_MAX_SIZE } = LogBufferDescriptor;

/**
 * INVOKER: the caller's loop runs the driver. SHARED: one thread runs it. The others are upstream's, and are equivalent
 * to SHARED.
 */
const THREADING_MODES = ['INVOKER', 'SHARED', 'SHARED_NETWORK', 'DEDICATED'] as const;

/** Returns whether a client may terminate the driver. `token` comes from the client's request. */
export type TerminationValidator = (aeronDirectoryName: string, token: Uint8Array) => boolean;

function powerOfTwo(value: number): string | undefined {
  return Number.isInteger(Math.log2(value)) ? undefined : 'must be a power of two';
}

function powerOfTwoAnd(trailerLength: number): (value: number) => string | undefined {
  return (value) => powerOfTwo(value - trailerLength) && `must be a power of two and ${trailerLength} bytes of trailer`;
}

function frameAligned(value: number): string | undefined {
  return value % 32 === 0 ? undefined : 'must be a multiple of 32';
}

function lossRate(property: string, frames: string) {
  return Option.double({
    property,
    default: 0,
    min: 0,
    max: 1,
    description: `Fraction of ${frames} to drop on purpose, for tests.`,
  });
}

function streamLoss(property: string, kind: string, example: string) {
  return Option.string({
    property,
    default: '',
    defaultText: 'none',
    description: `${kind} of data frames to drop on purpose, for tests: '${example}'.`,
  });
}

function fixedLoss(property: string) {
  return streamLoss(property, 'A range', 'term-id=7|term-offset=0|length=4096');
}

function multiGapLoss(property: string) {
  return streamLoss(property, 'Stretches', 'term-id=7|gap-radix=4096|gap-length=64|total-gaps=10');
}

function lossSeed(property: string, frames: string) {
  return Option.long({
    property,
    default: -1,
    description: `Seed of the loss of ${frames}; -1 takes a random one.`,
  });
}

/**
 * All options of the media driver. Defaults and property names are upstream's (`MediaDriver.Context`,
 * `Configuration`); variables are the C driver's.
 */
export const DRIVER_OPTIONS = defineOptions({
  timeouts: TIMEOUTS,
  platform: Option.object<Platform>({
    defaultText: 'the default platform',
    description: 'The platform to run on: the machine, or a simulated one.',
  }),
  aeronDirectoryName: Option.path({
    property: 'aeron.dir',
    defaultText:
      '`/dev/shm/aeron-<user>`, or `aeron-<user>` in the temporary directory if /dev/shm is missing or read-only',
    description:
      'Directory of the files that the driver and its clients share. Set the same directory for both. Only one ' +
      'driver at a time can use it. Keep it in memory, such as /dev/shm: on a disk, every message causes writes.',
  }),
  driverTimeoutMs: Option.duration({
    property: 'aeron.driver.timeout',
    default: 10_000,
    unit: 'ms',
    description:
      'A driver without a heartbeat for this long is considered dead, and another one may take over its directory. ' +
      'Set the same value for clients.',
  }),
  printConfigurationOnStart: Option.boolean({
    property: 'aeron.print.configuration',
    default: false,
    description: 'Print the value of each option when the driver starts.',
  }),
  warnIfDirectoryExists: Option.boolean({
    property: 'aeron.dir.warn.if.exists',
    default: false,
    description: 'Print a warning at the start if the directory exists, which means that the last driver was killed.',
  }),
  dirDeleteOnStart: Option.boolean({
    property: 'aeron.dir.delete.on.start',
    default: false,
    description:
      'Delete the directory at the start without checking whether a driver uses it. Only for tests: the clients of ' +
      'a running driver lose their streams.',
  }),
  dirDeleteOnShutdown: Option.boolean({
    property: 'aeron.dir.delete.on.shutdown',
    default: false,
    description:
      'Delete the directory when the driver is closed. Keep it to examine counters and errors afterwards. `true` ' +
      'by default in a `ClusterNode` and for `launchEmbedded`.',
  }),
  credentials: {
    ...Option.string({
      property: 'aeron.credentials',
      description:
        'The path or the contents of a file from `aeron credentials`. The driver then encrypts and authenticates all UDP ' +
        'traffic, and refuses multicast. It follows changes of the file within a second.',
    }),
    // The usual complaint would quote the value, such as a Buffer with the keys.
    accept: (given: string): string | undefined => String(given),
    format: (value: string | undefined) => describeCredentials(value ?? ''),
  },
  threadingMode: Option.words(THREADING_MODES, {
    property: 'aeron.threading.mode',
    default: 'SHARED',
    description:
      'SHARED runs the driver in a thread of its own. INVOKER runs it in the loop of the caller, which saves a ' +
      'thread and must not block. SHARED_NETWORK and DEDICATED are accepted and run as SHARED.',
    whyWithoutEffect: (mode) =>
      mode === 'INVOKER' || mode === 'SHARED' ? undefined : 'One thread runs the whole driver, as with SHARED.',
  }),
  sharedIdleStrategy: Option.string({
    property: 'aeron.shared.idle.strategy',
    default: 'backoff',
    description:
      "Idle strategy of the driver's thread. `backoff` sleeps until a datagram or a command arrives, and suits " +
      'most machines. `spin` has the lowest latency and needs a core of its own.',
  }),
  sharedIdleStrategyInitArgs: Option.string({
    property: 'aeron.shared.idle.strategy.init.args',
    defaultText: 'none, or `0-100-50us-1ms` in a node with several threads',
    description:
      "Arguments of `sharedIdleStrategy`: a duration for sleeping strategies ('5us'), or " +
      "spins-yields-minPark-maxPark for backoff ('10-20-1us-1ms').",
  }),
  ...optionsWithoutEffect(
    'One thread runs the whole driver and idles as `sharedIdleStrategy` says (`aeron.shared.idle.strategy`).',
    {
      conductorIdleStrategy: 'aeron.conductor.idle.strategy',
      conductorIdleStrategyInitArgs: 'aeron.conductor.idle.strategy.init.args',
      senderIdleStrategy: 'aeron.sender.idle.strategy',
      senderIdleStrategyInitArgs: 'aeron.sender.idle.strategy.init.args',
      receiverIdleStrategy: 'aeron.receiver.idle.strategy',
      receiverIdleStrategyInitArgs: 'aeron.receiver.idle.strategy.init.args',
      sharedNetworkIdleStrategy: 'aeron.sharednetwork.idle.strategy',
      sharedNetworkIdleStrategyInitArgs: 'aeron.sharednetwork.idle.strategy.init.args',
    },
  ),
  terminationValidator: Option.object<TerminationValidator>({
    defaultText: 'as `terminationPolicy` says',
    description: 'Decides whether a client may terminate the driver, given the token in its request.',
  }),
  terminationPolicy: Option.words(
    [
      'deny',
      'allow',
      'io.aeron.driver.DefaultDenyTerminationValidator',
      'io.aeron.driver.DefaultAllowTerminationValidator',
    ],
    {
      property: 'aeron.driver.termination.validator',
      default: 'deny',
      description: 'Whether clients may terminate the driver. Keep `deny` if others have access to the directory.',
    },
  ),
  terminationHook: Option.object<() => void>({
    defaultText: 'the driver is closed',
    description: 'Called when a client has requested the termination of the driver. It must close the driver.',
  }),
  errorHandler: Option.object<ErrorHandler>({
    defaultText: 'none besides the error log',
    description:
      'Called with each error that is new in the error log. Repeated errors are only counted there, because peers ' +
      'can cause any number of them.',
  }),
  logger: Option.object<(text: string) => void>({
    defaultText: 'no output',
    description:
      'Receives the lines that upstream prints: warnings at the start, and errors that no longer fit into the ' +
      'error log.',
  }),

  termBufferSparseFile: Option.boolean({
    property: 'aeron.term.buffer.sparse.file',
    default: true,
    description:
      'The space of log buffers is allocated only as they are written. With false, the driver allocates all of it ' +
      'in small steps after a stream is added, so that the first pass through a log causes no page faults. Images ' +
      'with terms above `publicationTermBufferLength` are sparse in any case.',
  }),
  imageTermLengthLimit: Option.size({
    property: 'aeron.driver.image.term.length.limit',
    default: TERM_MAX_LENGTH,
    min: TERM_MIN_LENGTH,
    max: TERM_MAX_LENGTH,
    description:
      'Streams of other drivers with longer terms are refused. Lower it if the network is not trusted: an image takes ' +
      'three times its term length.',
  }),
  imagesLengthLimit: Option.size({
    property: 'aeron.driver.images.length.limit',
    default: 256 * GIB,
    description:
      'Maximum total length of the logs of all images, including parts that are not written yet. Further streams ' +
      'are refused. Set it below the size of the file system if the network is not trusted.',
  }),
  performStorageChecks: Option.boolean({
    property: 'aeron.perform.storage.checks',
    default: true,
    description:
      'Check before each new log that the file system has enough space for it. Without the check, a full file ' +
      'system is only noticed later, when a publication cannot continue.',
  }),
  lowStorageWarningThreshold: Option.size({
    property: 'aeron.low.file.store.warning.threshold',
    default: 160 * MIB,
    description: 'Log a warning when a log is created and the free space of the file system is not above this value.',
  }),
  filePageSize: Option.size({
    property: 'aeron.file.page.size',
    default: 4 * KIB,
    min: PAGE_MIN_SIZE,
    max: PAGE_MAX_SIZE,
    check: powerOfTwo,
    description:
      'Log files are padded to a multiple of this. Choose the size of huge pages (2m) on a file system that has ' +
      'them.',
  }),
  conductorBufferLength: Option.size({
    property: 'aeron.conductor.buffer.length',
    default: MIB + RingBufferDescriptor.TRAILER_LENGTH,
    min: MIB + RingBufferDescriptor.TRAILER_LENGTH,
    max: INT32_MAX,
    check: powerOfTwoAnd(RingBufferDescriptor.TRAILER_LENGTH),
    description:
      'Length of the ring buffer for commands of clients: a power of two, and 768 bytes of trailer. Raise it if ' +
      'hundreds of clients add streams at the same time.',
  }),
  toClientsBufferLength: Option.size({
    property: 'aeron.clients.buffer.length',
    default: MIB + BroadcastBufferDescriptor.TRAILER_LENGTH,
    min: MIB + BroadcastBufferDescriptor.TRAILER_LENGTH,
    max: INT32_MAX,
    check: powerOfTwoAnd(BroadcastBufferDescriptor.TRAILER_LENGTH),
    description:
      'Length of the buffer for responses to all clients: a power of two, and 128 bytes of trailer. A client that ' +
      'polls too rarely misses responses that were overwritten.',
  }),
  counterValuesBufferLength: Option.size({
    property: 'aeron.counters.buffer.length',
    defaultText: '`8m`, or `1m` on a file system with less than 256m, as in containers',
    min: MIB,
    max: 500 * MIB,
    check: (value) =>
      value % CountersDescriptor.COUNTER_LENGTH === 0 ? undefined : 'must be a multiple of a counter, 128 bytes',
    description:
      'Length of the buffer for the values of counters. Each takes 128 bytes, and a stream takes several of them. ' +
      'When all are in use, no stream can be added.',
  }),
  errorBufferLength: Option.size({
    property: 'aeron.error.buffer.length',
    default: 4 * MIB,
    min: 4 * MIB,
    max: INT32_MAX,
    description: 'Length of the error log, which records each distinct error once.',
  }),
  lossReportBufferLength: Option.size({
    property: 'aeron.loss.report.buffer.length',
    default: MIB,
    min: MIB,
    max: INT32_MAX,
    description:
      'Length of the report that has one entry for each stream with loss. When it is full, loss of further streams ' +
      'is not reported.',
  }),
  publicationTermBufferLength: Option.size({
    property: 'aeron.term.buffer.length',
    default: 16 * MIB,
    min: TERM_MIN_LENGTH,
    max: TERM_MAX_LENGTH,
    check: powerOfTwo,
    description:
      'Term length of network publications whose channel has no `term-length`. A log has three terms. A message ' +
      'can be as long as an eighth of a term, and a stream ends after 2^31 terms.',
  }),
  ipcTermBufferLength: Option.size({
    property: 'aeron.ipc.term.buffer.length',
    default: 64 * MIB,
    min: TERM_MIN_LENGTH,
    max: TERM_MAX_LENGTH,
    check: powerOfTwo,
    description: 'Term length of IPC publications whose channel has no `term-length`. A log has three terms.',
  }),
  publicationTermWindowLength: Option.size({
    property: 'aeron.publication.term.window.length',
    default: 0,
    max: TERM_MAX_LENGTH,
    description:
      'Maximum number of bytes that are written to a network publication and not sent yet, before `offer` returns ' +
      'BACK_PRESSURED. 0 means half a term, which is also the maximum.',
  }),
  ipcPublicationTermWindowLength: Option.size({
    property: 'aeron.ipc.publication.term.window.length',
    default: 0,
    max: TERM_MAX_LENGTH,
    description:
      'Maximum number of bytes by which an IPC publication may be ahead of its slowest subscriber, before `offer` ' +
      'returns BACK_PRESSURED. 0 means half a term, which is also the maximum.',
  }),
  initialWindowLength: Option.size({
    property: 'aeron.rcv.initial.window.length',
    default: 128 * KIB,
    max: TERM_MAX_LENGTH,
    description:
      'Receiver window: the number of bytes that a publisher may send before the receiver confirms them. For full ' +
      'throughput, choose at least bandwidth x round-trip time: 128k are enough for 10 Gbit/s and 100 us. It must ' +
      'be at least `mtuLength`, and at most `socketRcvbufLength`.',
  }),
  socketSndbufLength: Option.size({
    property: 'aeron.socket.so_sndbuf',
    default: 0,
    max: INT32_MAX,
    description:
      'Send buffer of sockets (SO_SNDBUF), at least `mtuLength`. 0 leaves the default of the system, and takes the longest ' +
      'that it allows for a publication with several destinations, some of which may be off.',
  }),
  socketRcvbufLength: Option.size({
    property: 'aeron.socket.so_rcvbuf',
    default: 128 * KIB,
    max: INT32_MAX,
    description:
      'Receive buffer of sockets (SO_RCVBUF), at least `initialWindowLength`: what does not fit is lost. The ' +
      'system may have a lower limit (net.core.rmem_max), of which the driver warns. 0 leaves the default of the ' +
      'system.',
  }),
  socketTos: Option.int({
    property: 'aeron.socket.tos',
    default: 0,
    min: 0,
    max: 255,
    description: 'The IP type-of-service byte (DSCP times 4) of datagrams on channels without `so-tos=`.',
  }),
  socketMulticastTtl: Option.int({
    property: 'aeron.socket.multicast.ttl',
    default: 0,
    min: 0,
    max: 255,
    description:
      'How many routers a multicast datagram may pass. 0 leaves the default of the system, which is 1: the local ' +
      'network.',
  }),
  mtuLength: Option.size({
    property: 'aeron.mtu.length',
    default: 1408,
    min: 64,
    max: SetupFlyweight.MAX_UDP_PAYLOAD_LENGTH,
    check: frameAligned,
    description:
      'Longest datagram of a network publication, without IP and UDP headers. 1408 fits most networks, and 1344 most ' +
      'VPNs. Use up to 8k where all machines have jumbo frames: fewer datagrams make large messages faster. Longer ' +
      'datagrams are split by IP, and one lost piece loses all of them.',
  }),
  ipcMtuLength: Option.size({
    property: 'aeron.ipc.mtu.length',
    default: 1408,
    min: 64,
    max: SetupFlyweight.MAX_UDP_PAYLOAD_LENGTH,
    check: frameAligned,
    description:
      'Longest fragment of an IPC publication. Longer messages are split, and put together again by a ' +
      '`FragmentAssembler`.',
  }),

  timerIntervalNs: Option.duration({
    property: 'aeron.timer.interval',
    default: SECOND_NS,
    localNetwork: {
      value: 20 * MILLISECOND_NS,
      reason: 'Timeouts are noticed up to this much late.',
    },
    description:
      'Interval at which the conductor checks timeouts, which are noticed with a delay of up to this value. It ' +
      'must be below `clientLivenessTimeoutNs`, `untetheredWindowLimitTimeoutNs` and `untetheredRestingTimeoutNs`.',
  }),
  clientLivenessTimeoutNs: Option.duration({
    property: 'aeron.client.liveness.timeout',
    default: 10 * SECOND_NS,
    description:
      'A client without a heartbeat for this long is closed, with all its streams. Clients send one every 500 ms ' +
      '(`keepAliveIntervalNs`). Raise it if clients block their threads for longer.',
  }),
  imageLivenessTimeoutNs: Option.duration({
    property: 'aeron.image.liveness.timeout',
    default: 10 * SECOND_NS,
    localNetwork: {
      value: SECOND_NS,
      reason: 'Ten heartbeats of a publication. So long a client takes at most to notice that its leader is silent.',
    },
    description:
      'An image without data or heartbeats for this long is closed. Publications send a heartbeat every 100 ms. ' +
      'With 50 publications or more, the interval is a fifth of this value, from 100 to 200 ms.',
  }),
  publicationUnblockTimeoutNs: Option.duration({
    property: 'aeron.publication.unblock.timeout',
    default: 15 * SECOND_NS,
    description:
      'When a publisher dies between `tryClaim` and `commit`, the stream is blocked for this long; then the driver ' +
      'skips the message. It must be above `clientLivenessTimeoutNs`.',
  }),
  publicationConnectionTimeoutNs: Option.duration({
    property: 'aeron.publication.connection.timeout',
    default: 5 * SECOND_NS,
    localNetwork: {
      value: SECOND_NS,
      reason: 'Twenty status messages, or five of a driver with the interval of upstream.',
    },
    description:
      'A publication whose receivers have sent no status message for this long is not connected. Receivers send ' +
      'one every 200 ms at least (`statusMessageTimeoutNs`).',
  }),
  publicationLingerTimeoutNs: Option.duration({
    property: 'aeron.publication.linger.timeout',
    default: 5 * SECOND_NS,
    description: 'How long a closed publication stays, so that receivers can still request what they have lost.',
  }),
  untetheredWindowLimitTimeoutNs: Option.duration({
    property: 'aeron.untethered.window.limit.timeout',
    default: 5 * SECOND_NS,
    localNetwork: {
      value: SECOND_NS,
      reason: 'A subscriber in a local network that stands still for longer is overloaded, or has ended.',
    },
    description:
      'How long a subscriber with `tether=false` may block the publisher. After that, its image becomes ' +
      'unavailable.',
  }),
  untetheredLingerTimeoutNs: Option.duration({
    property: 'aeron.untethered.linger.timeout',
    default: -1,
    min: -1,
    defaultText: 'the window limit timeout (-1)',
    description: 'How long the publisher still waits after that, so that the subscriber can finish its poll.',
  }),
  untetheredRestingTimeoutNs: Option.duration({
    property: 'aeron.untethered.resting.timeout',
    default: 10 * SECOND_NS,
    localNetwork: {
      value: 2 * SECOND_NS,
      reason: 'Long enough for a subscriber that was overloaded to recover.',
    },
    description: 'How long such a subscriber then waits before it rejoins the stream at its current position.',
  }),
  statusMessageTimeoutNs: Option.duration({
    property: 'aeron.rcv.status.message.timeout',
    default: 200 * MILLISECOND_NS,
    localNetwork: {
      value: 50 * MILLISECOND_NS,
      reason: 'Publishers notice a silent receiver by these messages, and several may be lost.',
    },
    description:
      'Receivers send a status message at least this often. Keep it far below `publicationConnectionTimeoutNs` of ' +
      'the publishers, so that several can be lost. With 50 images or more, the driver sends them only every 200 ms, but at ' +
      'least five times in its own `publicationConnectionTimeoutNs`.',
  }),
  counterFreeToReuseTimeoutNs: Option.duration({
    property: 'aeron.counters.free.to.reuse.timeout',
    default: SECOND_NS,
    description:
      'How long the id of a closed counter is not reused, so that readers can notice that the counter was freed. For the ' +
      'position of a subscriber whose image has ended, it is at least `clientLivenessTimeoutNs`.',
  }),
  retransmitUnicastDelayNs: Option.duration({
    property: 'aeron.retransmit.unicast.delay',
    default: 0,
    description: 'How long a publication waits before it retransmits data for which a receiver has sent a NAK.',
  }),
  retransmitUnicastLingerNs: Option.duration({
    property: 'aeron.retransmit.unicast.linger',
    default: 10 * MILLISECOND_NS,
    description: 'How long further NAKs for the same data are ignored after that. Choose about one round-trip time.',
  }),
  nakUnicastDelayNs: Option.duration({
    property: 'aeron.nak.unicast.delay',
    default: 1000,
    description:
      'How long a receiver waits before it sends a NAK to a unicast publisher, at least 1 us. Raise it if the ' +
      'network reorders datagrams, which would be sent twice.',
  }),
  nakUnicastRetryDelayRatio: Option.long({
    property: 'aeron.nak.unicast.retry.delay.ratio',
    default: 100,
    min: 1,
    description:
      'A NAK is repeated after this multiple of `nakUnicastDelayNs`: 100 x 1 us = 100 us. Choose more than a ' +
      'round-trip time; otherwise data is retransmitted that is already on its way.',
  }),
  nakMulticastMaxBackoffNs: Option.duration({
    property: 'aeron.nak.multicast.max.backoff',
    default: 10 * MILLISECOND_NS,
    description:
      'Receivers of a group send a NAK after a random delay of up to this value, at least 1 us, so that one NAK is ' +
      'usually enough for all of them.',
  }),
  nakMulticastGroupSize: Option.int({
    property: 'aeron.nak.multicast.group.size',
    default: 10,
    min: 1,
    description:
      'Expected number of receivers in a multicast group. The higher it is, the longer each of them waits before ' +
      'it sends a NAK.',
  }),
  flowControlReceiverTimeoutNs: Option.duration({
    property: 'aeron.flow.control.receiver.timeout',
    default: 5 * SECOND_NS,
    localNetwork: {
      value: SECOND_NS,
      reason: 'A killed receiver holds up the others for as long.',
    },
    description:
      'With `min` or `tagged` flow control, a receiver without status messages for this long no longer limits the ' +
      'publisher. Until then, a receiver that was killed blocks the stream.',
  }),
  reResolutionCheckIntervalNs: Option.duration({
    property: 'aeron.driver.reresolution.check.interval',
    default: SECOND_NS,
    description:
      'Interval at which the driver resolves the host names of silent and new destinations again, because their addresses ' +
      'may have changed. 0: never.',
  }),
  conductorCycleThresholdNs: Option.duration({
    property: 'aeron.driver.conductor.cycle.threshold',
    default: 100 * MILLISECOND_NS,
    description:
      'Duty cycles of the conductor that take longer are counted. Many of them mean that the driver gets too ' +
      'little processor time.',
  }),
  senderCycleThresholdNs: Option.duration({
    property: 'aeron.driver.sender.cycle.threshold',
    default: 100 * MILLISECOND_NS,
    description: 'Duty cycles of the sender that take longer are counted.',
  }),
  receiverCycleThresholdNs: Option.duration({
    property: 'aeron.driver.receiver.cycle.threshold',
    default: 100 * MILLISECOND_NS,
    description: 'Duty cycles of the receiver that take longer are counted.',
  }),
  nameResolverThresholdNs: Option.duration({
    property: 'aeron.name.resolver.threshold',
    variables: ['AERON_DRIVER_NAME_RESOLVER_THRESHOLD'],
    default: 5 * SECOND_NS,
    description: 'Lookups of host names that take longer are counted.',
  }),

  unicastFlowControlRetransmitReceiverWindowMultiple: Option.int({
    property: 'aeron.unicast.flow.control.rrwm',
    default: 16,
    min: 1,
    description: 'Maximum length of the retransmission for one NAK of a unicast receiver, as a multiple of its window.',
  }),
  multicastFlowControlRetransmitReceiverWindowMultiple: Option.int({
    property: 'aeron.multicast.flow.control.rrwm',
    default: 4,
    min: 1,
    description:
      'Maximum length of the retransmission for one NAK of a receiver in a group, as a multiple of its window.',
  }),
  multicastFlowControlStrategy: Option.words(
    [
      'max',
      'min',
      'tagged',
      'io.aeron.driver.MaxMulticastFlowControlSupplier',
      'io.aeron.driver.MinMulticastFlowControlSupplier',
      'io.aeron.driver.TaggedMulticastFlowControlSupplier',
      'io.aeron.driver.DefaultMulticastFlowControlSupplier',
      'io.aeron.driver.MaxMulticastFlowControl',
      'io.aeron.driver.MinMulticastFlowControl',
      'io.aeron.driver.TaggedMulticastFlowControl',
      'aeron_max_multicast_flow_control_strategy_supplier',
      'aeron_min_flow_control_strategy_supplier',
      'aeron_tagged_flow_control_strategy_supplier',
    ],
    {
      property: 'aeron.multicast.FlowControl.supplier',
      variables: ['AERON_MULTICAST_FLOWCONTROL_SUPPLIER', 'AERON_MULTICAST_FLOW_CONTROL_STRATEGY'],
      default: 'max',
      description:
        'Flow control of streams with several receivers and without `fc=` in their channel. `max`: the fastest ' +
        'receiver limits the publisher, and slow ones lose data. `min`: the slowest one does. `tagged`: the slowest ' +
        'of those with `flowControlGroupTag`. `aeron.multicast.flow.control.strategy` sets the same.',
    },
  ),
  congestionControlSupplier: Option.words(
    [
      'static',
      'cubic',
      'io.aeron.driver.DefaultCongestionControlSupplier',
      'io.aeron.driver.ext.CubicCongestionControlSupplier',
      'default',
      'aeron_congestion_control_default_strategy_supplier',
      'aeron_static_window_congestion_control_strategy_supplier',
      'aeron_cubic_congestion_control_strategy_supplier',
    ],
    {
      property: 'aeron.CongestionControl.supplier',
      default: 'static',
      description:
        'Congestion control of channels without `cc=`: how far a sender may be ahead of the subscribers. `static`: ' +
        'always by `initialWindowLength`. `cubic`: by less after data was lost, as with TCP, so that other traffic ' +
        'keeps its share.',
    },
  ),
  adaptiveCongestionControl: Option.boolean({
    property: 'aeron.adaptive.congestion.control',
    default: false,
    description:
      'Let the window, the timing of NAKs and the pace of sending follow the measured path, in place of ' +
      '`congestionControlSupplier`. Members, standbys and their clients turn this on by default. Loopback stays static.',
  }),
  cubicMeasureRtt: Option.boolean({
    property: 'aeron.CubicCongestionControl.measureRtt',
    default: false,
    description:
      'With `cubic` congestion control, measures the round-trip time to the sender. The counter `rcv-cc-cubic-rtt` ' +
      'shows it, and `cubicTcpMode` needs it.',
  }),
  cubicInitialRttNs: Option.duration({
    property: 'aeron.CubicCongestionControl.initialRtt',
    default: 100 * MICROSECOND_NS,
    min: 1,
    description:
      'With `cubic` congestion control, the round-trip time until it is measured, and the interval at which the ' +
      'window grows.',
  }),
  cubicTcpMode: Option.boolean({
    property: 'aeron.CubicCongestionControl.tcpMode',
    default: false,
    description:
      'With `cubic` congestion control, lets the window grow at least as fast as that of TCP. Without ' +
      '`cubicMeasureRtt`, a long round-trip time is not known, and the window then grows far too fast.',
  }),
  flowControlGroupTag: Option.bigint({
    property: 'aeron.flow.control.group.tag',
    default: -1n,
    description:
      'The tag of the receivers that `tagged` flow control waits for. They set it as `receiverGroupTag`, or with ' +
      '`gtag=`.',
  }),
  flowControlGroupMinSize: Option.int({
    property: 'aeron.flow.control.group.min.size',
    default: 0,
    min: 0,
    description:
      'With `min` or `tagged` flow control, the publication is connected only when it has this many receivers.',
  }),
  receiverGroupTag: Option.bigint({
    property: 'aeron.receiver.group.tag',
    defaultText: 'none',
    description: 'The tag that receivers of this driver send, for publishers with `tagged` flow control.',
  }),
  receiverGroupConsideration: Option.words(['infer', 'true', 'false'], {
    property: 'aeron.receiver.group.consideration',
    default: 'infer',
    description:
      'Whether a receiver belongs to a group, and so delays its NAKs, because another receiver may send one first. ' +
      '`infer` means: if the channel is multicast, or the publisher announces several receivers.',
  }),
  maxResend: Option.int({
    property: 'aeron.max.resend',
    default: 16,
    min: 1,
    max: 256,
    description:
      'Maximum number of losses that a publication can repair at the same time. Further NAKs are ignored until ' +
      'receivers repeat them.',
  }),
  spiesSimulateConnection: Option.boolean({
    property: 'aeron.spies.simulate.connection',
    default: false,
    description:
      'A publication is connected if it has a spy, even without receivers. Needed to record a stream that has no ' +
      'other subscriber.',
  }),
  reliableStream: Option.boolean({
    property: 'aeron.reliable.stream',
    default: true,
    description:
      'Subscriptions without `reliable=` in their channel request lost data again. With false, they skip the gap ' +
      'instead: later messages are not delayed, and some are missing.',
  }),
  tetherSubscriptions: Option.boolean({
    property: 'aeron.tether.subscriptions',
    default: true,
    description:
      'Subscriptions without `tether=` in their channel limit the publisher when they are slow. With false, the ' +
      'stream continues without them.',
  }),
  rejoinStream: Option.boolean({
    property: 'aeron.rejoin.stream',
    default: true,
    description: 'Subscriptions without `rejoin=` in their channel rejoin a stream after they have lost it.',
  }),
  publicationReservedSessionIdLow: Option.int({
    property: 'aeron.publication.reserved.session.id.low',
    default: -1,
    description:
      'First of the session ids that the driver never assigns itself. Programs can use them in `session-id=`.',
  }),
  publicationReservedSessionIdHigh: Option.int({
    property: 'aeron.publication.reserved.session.id.high',
    default: 1000,
    description: 'Last of the session ids that the driver never assigns itself.',
  }),
  sendToStatusMessagePollRatio: Option.int({
    property: 'aeron.send.to.status.poll.ratio',
    default: 6,
    min: 1,
    max: 255,
    description:
      'The sender polls for status messages after this many duty cycles in which it has sent data. A lower value ' +
      'updates the window sooner and costs more system calls.',
  }),
  resourceFreeLimit: Option.int({
    property: 'aeron.driver.resource.free.limit',
    default: 1,
    min: 1,
    description:
      'Maximum number of log buffers that are deleted in one duty cycle. Deleting long ones blocks the driver for ' +
      'a while.',
  }),
  streamSessionLimit: Option.int({
    property: 'aeron.driver.stream.session.limit',
    default: INT32_MAX,
    min: 1,
    description:
      'How many publishers a subscription can receive on one stream at the same time. Lower it if the network ' +
      'is not trusted.',
  }),
  dynamicDestinationsLimit: Option.int({
    property: 'aeron.driver.dynamic.destinations.limit',
    default: 1024,
    min: 1,
    description:
      'How many receivers a channel with `control-mode=dynamic` sends to at the same time. Further ones are ' +
      'refused.',
  }),
  dynamicDestinationsPerSourceLimit: Option.int({
    property: 'aeron.driver.dynamic.destinations.per.source.limit',
    default: 128,
    min: 1,
    description:
      'Maximum number of these receivers with the same address, so that one machine cannot use up the limit.',
  }),
  receiverIoVectorCapacity: Option.int({
    property: 'aeron.receiver.io.vector.capacity',
    default: 64,
    min: 1,
    max: 64,
    description: 'How many datagrams are received with one system call.',
  }),
  networkPublicationMaxMessagesPerSend: Option.int({
    property: 'aeron.network.publication.max.messages.per.send',
    default: 64,
    min: 1,
    max: 64,
    description:
      'How many datagrams of a publication are sent with one system call. A lower value gives other publications ' +
      'their turn sooner.',
  }),
  ...GOSSIP_OPTIONS,
  ...MODULE_OPTIONS,
  senderWildcardPortRange: Option.string({
    property: 'aeron.sender.wildcard.port.range',
    default: '',
    defaultText: 'the ports of the system',
    description:
      "Ports to choose from when the control address of a publication has port 0: first and last, as in '20000 " +
      "20100'. Set it to the ports that a firewall allows.",
  }),
  receiverWildcardPortRange: Option.string({
    property: 'aeron.receiver.wildcard.port.range',
    default: '',
    defaultText: 'the ports of the system',
    description:
      "Ports to choose from when the endpoint of a subscription has port 0: first and last, as in '20000 20100'. " +
      'Set it to the ports that a firewall allows.',
  }),
  sendDataLossRate: lossRate('aeron.debug.send.data.loss.rate', 'data frames sent'),
  sendDataLossSeed: lossSeed('aeron.debug.send.data.loss.seed', 'data frames sent'),
  sendDataFixedLossArgs: fixedLoss('aeron.debug.send.data.fixed.loss.args'),
  sendDataMultiGapLossArgs: multiGapLoss('aeron.debug.send.data.multi.gap.loss.args'),
  sendControlLossRate: lossRate('aeron.debug.send.control.loss.rate', 'status messages and NAKs received by senders'),
  sendControlLossSeed: lossSeed('aeron.debug.send.control.loss.seed', 'status messages and NAKs received by senders'),
  receiveDataLossRate: lossRate('aeron.debug.receive.data.loss.rate', 'data frames received'),
  receiveDataLossSeed: lossSeed('aeron.debug.receive.data.loss.seed', 'data frames received'),
  receiveDataFixedLossArgs: fixedLoss('aeron.debug.receive.data.fixed.loss.args'),
  receiveDataMultiGapLossArgs: multiGapLoss('aeron.debug.receive.data.multi.gap.loss.args'),
  receiveControlLossRate: lossRate('aeron.debug.receive.control.loss.rate', 'status messages and NAKs sent'),
  receiveControlLossSeed: lossSeed('aeron.debug.receive.control.loss.seed', 'status messages and NAKs sent'),
});

/** The validated options of a driver. */
export type DriverOptions = OptionsOf<typeof DRIVER_OPTIONS>;

/** The options that a user can set. The others come from the environment, properties files and defaults. */
export type GivenDriverOptions = GivenOptionsOf<typeof DRIVER_OPTIONS>;
