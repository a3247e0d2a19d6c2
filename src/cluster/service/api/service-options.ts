import {
  type CredentialsSupplier,
  defineOptions,
  type ErrorHandler,
  type IdleStrategy,
  Option,
  type OptionsOf,
  SECOND_NS,
  SemanticVersion,
} from '../../../agrona/internal.ts';
import type { AeronArchiveOptions } from '../../../archive/client/mod.ts';
import type { Aeron } from '../../../client/internal.ts';
import type { Platform } from '../../../platform/mod.ts';
import { type AppVersionValidator, semanticVersionValidator } from './app-version-validator.ts';

const MAX_SERVICE_COUNT = 10;

/** The options that a service can read as `cluster.context`: all but the service itself. */
export const SERVICE_CONTEXT_OPTIONS = defineOptions({
  appVersion: Option.int({
    default: SemanticVersion.compose(0, 0, 1),
    defaultText: '0.0.1',
    description:
      'Version of the application, as `SemanticVersion.compose` makes it. It is written to snapshots, and compared ' +
      'with that of snapshots and log. Give the consensus module the same.',
  }),
  appVersionValidator: Option.object<AppVersionValidator, AppVersionValidator>({
    default: semanticVersionValidator,
    defaultText: 'the major version must be the same',
    description: 'Decides whether a log or a snapshot with another `appVersion` can be read.',
  }),
  clusterId: Option.int({
    property: 'aeron.cluster.id',
    default: 0,
    description: 'Number of the cluster. It must be that of the consensus module.',
  }),
  serviceId: Option.int({
    property: 'aeron.cluster.service.id',
    default: 0,
    min: 0,
    max: MAX_SERVICE_COUNT - 1,
    description:
      'Number of this service on its member, from 0. It must be below `serviceCount` of the consensus module, and ' +
      'different for each service.',
  }),
  serviceName: Option.string({
    property: 'aeron.cluster.service.name',
    defaultText: '`clustered-service-<clusterId>-<serviceId>`',
    description: 'Name of this service, shown by the counters of the driver and in its mark file.',
  }),
  clusterDir: Option.path({
    property: 'aeron.cluster.dir',
    default: 'aeron-cluster',
    description:
      'Directory of the member, the same as that of its consensus module. The mark file of the service is in it.',
  }),
  markFileDir: Option.path({
    property: 'aeron.cluster.mark.file.dir',
    defaultText: '`clusterDir`',
    description:
      'Directory of the mark file, which is written every second: a directory in memory spares the disk. A link to ' +
      'it stays in `clusterDir`.',
  }),
  aeronDirectoryName: Option.path({
    property: 'aeron.dir',
    defaultText: 'the default directory of the media driver',
    description: 'Directory of the media driver of the member.',
  }),
  controlChannel: Option.string({
    property: 'aeron.cluster.control.channel',
    default: 'aeron:ipc?term-length=128k',
    description: 'IPC channel between services and consensus module. The consensus module needs the same value.',
  }),
  consensusModuleStreamId: Option.int({
    property: 'aeron.cluster.consensus.module.stream.id',
    default: 105,
    description: 'Stream id for messages to the consensus module, which needs the same value.',
  }),
  serviceStreamId: Option.int({
    property: 'aeron.cluster.service.stream.id',
    default: 104,
    description: 'Stream id for messages of the consensus module, which needs the same value.',
  }),
  replayChannel: Option.string({
    property: 'aeron.cluster.replay.channel',
    default: 'aeron:ipc',
    description: 'IPC channel on which the archive replays a snapshot to the service.',
  }),
  replayStreamId: Option.int({
    property: 'aeron.cluster.replay.stream.id',
    default: 103,
    description: 'Stream id for `replayChannel`.',
  }),
  snapshotChannel: Option.string({
    property: 'aeron.cluster.snapshot.channel',
    default: 'aeron:ipc?alias=snapshot',
    description:
      'IPC channel on which the service writes its snapshot for the archive to record. A message of a snapshot can ' +
      'have an eighth of its term length: raise it with `term-length=` for larger ones.',
  }),
  snapshotStreamId: Option.int({
    property: 'aeron.cluster.snapshot.stream.id',
    default: 106,
    description: 'Stream id for `snapshotChannel`.',
  }),
  isRespondingService: Option.boolean({
    property: 'aeron.cluster.service.responder',
    default: true,
    description:
      'The service can send messages to clients. False saves a publication for each client, and `offer` of a ' +
      'session then fails.',
  }),
  determinismGuard: Option.boolean({
    property: 'aeron.cluster.service.determinism.guard',
    default: false,
    description:
      'Refuse clocks, random numbers, timers, files, promises and the like in the callbacks that all members run, with an ' +
      'error that names the line. Set the same on all members: a refused call ends the callback there.',
  }),
  logFragmentLimit: Option.int({
    property: 'aeron.cluster.log.fragment.limit',
    default: 50,
    min: 1,
    description:
      'How many messages of the log the service handles at a time. While there are more, a duty cycle does that up to 20 times.',
  }),
  errorBufferLength: Option.size({
    property: 'aeron.cluster.service.error.buffer.length',
    default: 1024 * 1024,
    description: 'Length of the log of distinct errors in the mark file.',
  }),
  cycleThresholdNs: Option.duration({
    property: 'aeron.cluster.service.cycle.threshold',
    default: SECOND_NS / 10,
    description:
      'Duty cycles that take longer are counted. Many of them mean that a callback of the service does too much at ' +
      'once.',
  }),
  handlerBudgetNs: Option.duration({
    property: 'aeron.cluster.service.handler.budget',
    default: SECOND_NS / 10,
    description:
      'A callback that takes longer is named in the error log, in counters and by all tools, with how long it took and how often: ' +
      'everything else in its thread waits for it. 0 switches that off.',
  }),
  snapshotDurationThresholdNs: Option.duration({
    property: 'aeron.cluster.service.snapshot.threshold',
    default: SECOND_NS,
    description:
      'Snapshots of the service that take longer are counted. The member handles no messages while a snapshot is ' +
      'taken.',
  }),
  idleStrategy: Option.object<IdleStrategy>({
    defaultText: 'made of `idleStrategyName`',
    description:
      'How the service waits between duty cycles, if it has a thread of its own, and in callbacks that ask ' +
      '`cluster.idleStrategy`.',
  }),
  idleStrategyName: Option.string({
    property: 'aeron.cluster.idle.strategy',
    default: 'backoff',
    description:
      "Name of the idle strategy: 'backoff', 'spin', 'yield', 'sleep-ns', 'sleep-ms', 'noop', or one of upstream's " +
      'class names.',
  }),
  terminationHook: Option.object<() => void>({
    description: 'Called when the service ends by itself: the cluster was shut down, or the consensus module has gone.',
  }),
  errorHandler: Option.object<ErrorHandler>({
    description: 'Called with each error that is added to the error log.',
  }),
  logger: Option.object<(text: string) => void>({
    description: 'Receives messages for the operator, such as errors that no longer fit into the error log.',
  }),
  authenticatorModule: Option.string({
    property: 'aeron.cluster.authenticator.module',
    description:
      "The module of the consensus module's authenticator. Its export `credentialsSupplier` is the default for `archiveContext` and for the option of that name.",
  }),
  credentialsSupplier: Option.object<CredentialsSupplier>({
    defaultText: 'no credentials',
    description: 'Credentials for the sessions that the service opens with its own cluster, as those of the kit do.',
  }),
  archiveContext: Option.object<AeronArchiveOptions>({
    defaultText: '`localControlChannel` and `localControlStreamId` of the archive',
    description: 'Options of the client for the archive of the member. Its channels must be IPC.',
  }),
  aeron: Option.object<Aeron>({
    defaultText: 'a client of its own',
    description:
      'The Aeron client to use. It needs `useConductorAgentInvoker: true` and `subscriberErrorHandler: ' +
      'rethrowingErrorHandler`.',
  }),
  ownsAeronClient: Option.boolean({
    default: false,
    description: 'Close the given `aeron` together with the container.',
  }),
  platform: Option.object<Platform>({
    defaultText: 'the default platform',
    description: 'The platform to run on: the machine, or a simulated one.',
  }),
});

/** The checked options of a container, as its service sees them. */
export type ServiceContext = OptionsOf<typeof SERVICE_CONTEXT_OPTIONS>;
