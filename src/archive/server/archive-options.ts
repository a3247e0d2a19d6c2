import {
  AeronError,
  type AgentInvoker,
  type AuthenticatorSupplier,
  type AuthorisationServiceSupplier,
  authenticatorModuleOption,
  BitUtil,
  defineOptions,
  type ErrorHandler,
  type GivenOptionsOf,
  type IdleStrategy,
  KIB,
  MIB,
  missingOption,
  Option,
  type OptionsOf,
  optionsWithoutEffect,
  SECOND_NS,
} from '../../agrona/internal.ts';
import type { Aeron } from '../../client/internal.ts';
import type { Platform } from '../../platform/mod.ts';
import { ChannelUri, LogBufferDescriptor, UNSECURED_OPTIONS } from '../../protocol/internal.ts';
import {
  type AeronArchiveOptions,
  CONTROL_STREAM_ID_DEFAULT,
  LOCAL_CONTROL_OPTIONS,
  RECORDING_EVENTS_CHANNEL_DEFAULT,
  RECORDING_EVENTS_STREAM_ID_DEFAULT,
} from '../client/mod.ts';
import { DEFAULT_CATALOG_CAPACITY } from './catalog/catalog.ts';
import type { SyncedPosition } from './catalog/stop-position.ts';

const INT32_MAX = 2 ** 31 - 1;
const MARK_FILE_HEADER_LENGTH = 8 * KIB;
const { TERM_MIN_LENGTH, TERM_MAX_LENGTH } = LogBufferDescriptor;

/** INVOKER: the caller's own loop runs the archive; the others give it a thread. */
const THREADING_MODES = ['INVOKER', 'SHARED', 'DEDICATED'] as const;

/** The reason why upstream's threading options for the recorder and the replayer have no effect. */
const RECORDER_AND_REPLAYER = 'Recorder and replayer run in the duty cycle of the archive, as with SHARED.';

function powerOfTwo(value: number): string | undefined {
  return BitUtil.isPowerOfTwo(value) ? undefined : 'must be a power of two';
}

function syncLevel<P extends string>(property: P, what: string) {
  return Option.int({
    property,
    default: 0,
    min: 0,
    max: 2,
    description:
      `When ${what} is written to the device. 0: when the operating system decides; a crash of the machine may lose it. ` +
      '1: before it is acknowledged. 2: before it is acknowledged, together with the metadata of the file.',
  });
}

/**
 * All options of an archive. Names, properties and defaults are upstream's (`Archive.Context`,
 * `Archive.Configuration`).
 */
export const ARCHIVE_OPTIONS = defineOptions({
  platform: Option.object<Platform>({
    defaultText: 'the default platform',
    description: 'The platform to run on.',
  }),
  aeronDirectoryName: Option.path({
    property: 'aeron.dir',
    defaultText: 'as for `Aeron.connect`',
    description: 'Directory of the media driver.',
  }),
  aeron: Option.object<Aeron>({
    defaultText: 'the archive connects its own',
    description:
      'The Aeron client to use. It needs `useConductorAgentInvoker` and a `subscriberErrorHandler` that throws. The archive does not close it.',
  }),
  mediaDriverAgentInvoker: Option.object<AgentInvoker>({
    description: 'Invoker of a media driver that runs in the duty cycle of the archive. Needs `threadingMode` INVOKER.',
  }),
  archiveDir: Option.path({
    property: 'aeron.archive.dir',
    default: 'aeron-archive',
    description:
      'Directory of the catalog and the recordings. Only one archive at a time can use it. Choose a disk that is ' +
      'large and fast enough for all recorded streams.',
  }),
  markFileDir: Option.path({
    property: 'aeron.archive.mark.file.dir',
    defaultText: '`archiveDir`',
    description: 'Directory of the mark file, which is written every second: a directory in memory spares the disk.',
  }),
  deleteArchiveOnStart: Option.boolean({
    property: 'aeron.archive.dir.delete.on.start',
    default: false,
    description: 'Delete everything in `archiveDir`, including all recordings, when the archive starts.',
  }),
  ...UNSECURED_OPTIONS,
  archiveId: Option.bigint({
    property: 'aeron.archive.id',
    default: -1n,
    defaultText: '-1: an id that is unique on the driver',
    description: 'Distinguishes the archives of one driver, in counters and for clients.',
  }),

  controlChannelEnabled: Option.boolean({
    property: 'aeron.archive.control.channel.enabled',
    default: true,
    description: 'Accept requests over the network. When false, only `localControlChannel` accepts them.',
  }),
  controlChannel: Option.string({
    property: 'aeron.archive.control.channel',
    description:
      'UDP channel on which the archive accepts requests from other machines. Must be set unless `controlChannelEnabled` is false.',
  }),
  controlStreamId: Option.int({
    property: 'aeron.archive.control.stream.id',
    default: CONTROL_STREAM_ID_DEFAULT,
    description: 'Stream id for `controlChannel`. Clients need the same value.',
  }),
  ...LOCAL_CONTROL_OPTIONS,
  controlTermBufferSparse: Option.boolean({
    property: 'aeron.archive.control.term.buffer.sparse',
    default: true,
    description:
      'Log buffers of control streams take up space only as they are used. A client may choose otherwise for its responses.',
  }),
  controlTermBufferLength: Option.size({
    property: 'aeron.archive.control.term.buffer.length',
    default: 64 * KIB,
    min: TERM_MIN_LENGTH,
    max: TERM_MAX_LENGTH,
    check: powerOfTwo,
    description: 'Term length of response streams for which the client sets none.',
  }),
  controlMtuLength: Option.size({
    property: 'aeron.archive.control.mtu.length',
    default: 1408,
    min: 32,
    max: 65504,
    check: (value) => (value % 32 === 0 ? undefined : 'must be a multiple of 32'),
    description: 'MTU of response streams for which the client sets none.',
  }),
  recordingEventsEnabled: Option.boolean({
    property: 'aeron.archive.recording.events.enabled',
    default: false,
    description: 'Announce the start, progress and stop of recordings on `recordingEventsChannel`.',
  }),
  recordingEventsChannel: Option.string({
    property: 'aeron.archive.recording.events.channel',
    default: RECORDING_EVENTS_CHANNEL_DEFAULT,
    description: 'Channel for recording events.',
  }),
  recordingEventsStreamId: Option.int({
    property: 'aeron.archive.recording.events.stream.id',
    default: RECORDING_EVENTS_STREAM_ID_DEFAULT,
    description: 'Stream id for `recordingEventsChannel`.',
  }),
  replicationChannel: Option.string({
    property: 'aeron.archive.replication.channel',
    description:
      'Channel to which other archives replay when this one replicates from them and the request names no channel, such as `aeron:udp?endpoint=<own host>:0`. Must be set.',
  }),
  archiveClientContext: Option.object<AeronArchiveOptions>({
    defaultText: 'responses go to the host of `controlChannel`, on any free port',
    description: 'Options of the archive client that this archive uses to replicate from others.',
  }),

  segmentFileLength: Option.size({
    property: 'aeron.archive.segment.file.length',
    default: 128 * MIB,
    min: TERM_MIN_LENGTH,
    max: TERM_MAX_LENGTH,
    check: powerOfTwo,
    description:
      'Length of the segment files of a recording, or the term length when that is greater. Space is freed in ' +
      'whole segments: shorter ones free it sooner, longer ones make fewer files.',
  }),
  fileSyncLevel: syncLevel('aeron.archive.file.sync.level', 'recorded data'),
  catalogFileSyncLevel: syncLevel('aeron.archive.catalog.file.sync.level', 'a change of the catalog'),
  catalogCapacity: Option.size({
    property: 'aeron.archive.catalog.capacity',
    default: DEFAULT_CATALOG_CAPACITY,
    min: 32,
    max: INT32_MAX,
    description: 'Initial length of the catalog, which grows as needed.',
  }),
  fileIoMaxLength: Option.size({
    property: 'aeron.archive.file.io.max.length',
    default: MIB,
    min: TERM_MIN_LENGTH,
    max: TERM_MAX_LENGTH,
    check: powerOfTwo,
    description:
      'Maximum length of one read from or write to a file. A lower value gives other sessions their turn sooner.',
  }),
  recordChecksum: Option.string({
    property: 'aeron.archive.record.checksum',
    defaultText: 'none',
    description: 'Checksum to store in place of the session id of each recorded frame: CRC-32 or CRC-32C.',
  }),
  replayChecksum: Option.string({
    property: 'aeron.archive.replay.checksum',
    defaultText: 'none',
    description: 'Checksum to verify in each replayed frame. Must be the one that the recordings were made with.',
  }),
  recordHashes: Option.boolean({
    property: 'aeron.archive.record.hashes',
    default: false,
    description:
      'Write hashes of what is recorded, into a file beside each segment. Replays then refuse data that has changed on the disk, and ' +
      'an idle archive looks for it. ' +
      '`true` by default in a `ClusterNode` and a `ClusteredMediaDriver`. Not used with `recordChecksum`.',
  }),
  syncedPosition: Option.object<SyncedPosition>({
    defaultText: 'the commit position in a member; otherwise none',
    description:
      'A `recordingId` and a `position` before which wrong data is damage, and not a write cut short by a power cut.',
  }),
  lowStorageSpaceThreshold: Option.size({
    property: 'aeron.archive.low.storage.space.threshold',
    default: 128 * MIB,
    description:
      'New recordings are refused when the file system has less free space. Choose at least a segment ' +
      '(`segmentFileLength`) for each recording that runs at the same time.',
  }),
  maxConcurrentRecordings: Option.int({
    property: 'aeron.archive.max.concurrent.recordings',
    default: 20,
    min: 0,
    description:
      'Requests for more recordings are refused. Each publisher of a recorded stream counts, but none of them is ' +
      'rejected.',
  }),
  maxConcurrentReplays: Option.int({
    property: 'aeron.archive.max.concurrent.replays',
    default: 20,
    min: 0,
    description:
      'Requests for more replays are refused. Each member of a cluster needs a few for its services, its followers ' +
      'and its backups.',
  }),

  connectTimeoutNs: Option.duration({
    property: 'aeron.archive.connect.timeout',
    default: 5 * SECOND_NS,
    description:
      'How long to wait for a client to connect or to take a response, and for the subscriber of a replay. Keep it ' +
      'below `messageTimeoutNs` of the clients.',
  }),
  sessionLivenessCheckIntervalNs: Option.duration({
    property: 'aeron.archive.session.liveness.check.interval',
    default: SECOND_NS,
    description:
      'How often the archive pings its clients. One that cannot be reached for `connectTimeoutNs` loses its ' +
      'session.',
  }),
  replayLingerTimeoutNs: Option.duration({
    property: 'aeron.archive.replay.linger.timeout',
    default: 5 * SECOND_NS,
    description:
      'How long a finished replay stays open so that its subscriber can request retransmission of lost data.',
  }),
  conductorCycleThresholdNs: Option.duration({
    property: 'aeron.archive.conductor.cycle.threshold',
    default: SECOND_NS / 10,
    description:
      'Duty cycles of the archive that take longer are counted. Many of them mean that the disk is too slow.',
  }),
  threadingMode: Option.words(THREADING_MODES, {
    property: 'aeron.archive.threading.mode',
    default: 'SHARED',
    description:
      'What runs the archive. INVOKER: the loop of the caller. SHARED: one thread. DEDICATED is accepted and means SHARED.',
    whyWithoutEffect: (mode) => (mode === 'DEDICATED' ? RECORDER_AND_REPLAYER : undefined),
  }),
  idleStrategy: Option.object<IdleStrategy>({
    defaultText: 'as `idleStrategyName` says',
    description: 'How the archive waits for the driver when it starts, and between the duty cycles of its own thread.',
  }),
  idleStrategyName: Option.string({
    property: 'aeron.archive.idle.strategy',
    default: 'backoff',
    description:
      "Name of the idle strategy: 'backoff', 'spin', 'yield', 'sleep-ns', 'sleep-ms', 'noop', or one of upstream's " +
      'class names.',
  }),
  ...optionsWithoutEffect(RECORDER_AND_REPLAYER, {
    recorderCycleThresholdNs: 'aeron.archive.recorder.cycle.threshold',
    replayerCycleThresholdNs: 'aeron.archive.replayer.cycle.threshold',
    recorderIdleStrategyName: 'aeron.archive.recorder.idle.strategy',
    replayerIdleStrategyName: 'aeron.archive.replayer.idle.strategy',
  }),
  authenticatorSupplier: Option.object<AuthenticatorSupplier>({
    defaultText: 'accepts every client',
    description: 'Decides who may connect.',
  }),
  authenticatorModule: authenticatorModuleOption('aeron.archive.authenticator.module'),
  authenticatorSupplierName: Option.words(['io.aeron.security.DefaultAuthenticatorSupplier'], {
    property: 'aeron.archive.authenticator.supplier',
    description:
      "Name of upstream's class that accepts every client. Any other authenticator needs `authenticatorModule` or `authenticatorSupplier`.",
  }),
  authorisationServiceSupplier: Option.object<AuthorisationServiceSupplier>({
    defaultText: 'as `authorisationServiceName` says',
    description: 'Decides what a client may do.',
  }),
  authorisationServiceName: Option.words(['ALLOW_ALL', 'DENY_ALL'], {
    property: 'aeron.archive.authorisation.service.supplier',
    default: 'ALLOW_ALL',
    description: 'Allow or deny every request. Finer rules need `authorisationServiceSupplier`, in code.',
  }),
  errorBufferLength: Option.size({
    property: 'aeron.archive.error.buffer.length',
    default: MIB,
    min: MIB,
    max: INT32_MAX - MARK_FILE_HEADER_LENGTH,
    description: 'Length of the distinct error log in the mark file.',
  }),
  errorHandler: Option.object<ErrorHandler>({
    defaultText: 'none besides the error log',
    description: 'Called with each error that is added to the error log.',
  }),
  logger: Option.object<(text: string) => void>({
    defaultText: 'no output',
    description: 'Receives errors that no longer fit into the error log, which upstream prints.',
  }),
});

/** The options that a user gives to `Archive.launch`. */
export type GivenArchiveOptions = GivenOptionsOf<typeof ARCHIVE_OPTIONS>;

/** The options of an archive with all defaults filled in. */
export type ArchiveOptions = OptionsOf<typeof ARCHIVE_OPTIONS>;

/** Checks the rules that involve more than one option. @throws AeronError CONFIGURATION */
export function checkArchiveOptions(options: ArchiveOptions): void {
  const complain = (what: string): never => {
    throw new AeronError('CONFIGURATION', what);
  };
  const { catalogFileSyncLevel, controlChannel, controlChannelEnabled, fileSyncLevel, localControlChannel } = options;
  if (catalogFileSyncLevel < fileSyncLevel) {
    complain(`catalogFileSyncLevel ${catalogFileSyncLevel} < fileSyncLevel ${fileSyncLevel}`);
  }
  if (controlChannelEnabled && controlChannel === undefined) {
    const { message } = missingOption(ARCHIVE_OPTIONS, 'controlChannel', 'aeron:udp?endpoint=localhost:8010');
    complain(`${message}, or set controlChannelEnabled to false`);
  }
  if (controlChannelEnabled && !ChannelUri.parse(controlChannel!).isUdp) {
    complain(`controlChannel must be UDP media: uri=${controlChannel}`);
  }
  if (!ChannelUri.parse(localControlChannel).isIpc) {
    complain(`localControlChannel must be IPC media: uri=${localControlChannel}`);
  }
  if (options.replicationChannel === undefined) {
    throw missingOption(ARCHIVE_OPTIONS, 'replicationChannel', 'aeron:udp?endpoint=localhost:0');
  }
  if (options.mediaDriverAgentInvoker !== undefined && options.threadingMode !== 'INVOKER') {
    complain('mediaDriverAgentInvoker needs threadingMode INVOKER');
  }
  if (options.aeron !== undefined && options.aeron.conductorAgentInvoker === undefined) {
    complain('aeron must be a client with useConductorAgentInvoker');
  }
  if (!controlChannelEnabled && options.archiveClientContext?.controlResponseChannel === undefined) {
    complain('archiveClientContext.controlResponseChannel must be set when controlChannelEnabled is false');
  }
}

/** Options of the client that replicates from other archives. @throws AeronError CONFIGURATION */
export function archiveClientOptions(options: ArchiveOptions, aeron: Aeron, archiveId: bigint): AeronArchiveOptions {
  const { archiveClientContext, controlChannel } = options;
  return {
    clientName: `archive archiveId=${archiveId}`,
    ...archiveClientContext,
    controlResponseChannel: archiveClientContext?.controlResponseChannel ?? responseChannelBeside(controlChannel!),
    aeron,
    ownsAeronClient: false,
  };
}

/** A channel on the same host, with any free port. */
function responseChannelBeside(controlChannel: string): string {
  const endpoint = ChannelUri.parse(controlChannel).get('endpoint');
  const withAnyPort = ChannelUri.replacePortWithWildcard(endpoint ?? '');
  if (withAnyPort === undefined) {
    throw new AeronError(
      'CONFIGURATION',
      `archiveClientContext.controlResponseChannel must be set: the endpoint of controlChannel, ${endpoint}, is not <host>:<port>`,
    );
  }
  return `aeron:udp?endpoint=${withAnyPort}`;
}
