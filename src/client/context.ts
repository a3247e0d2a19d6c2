import {
  AeronError,
  type AgentInvoker,
  defineOptions,
  type ErrorHandler,
  type GivenOptionsOf,
  Option,
  type OptionsOf,
  resolveOptions,
  rethrowingErrorHandler,
  SECOND_NS,
  TIMEOUTS,
} from '../agrona/internal.ts';
import { defaultPlatform, type Platform } from '../platform/mod.ts';
import { CommonContext, findAeronDirectory } from '../protocol/internal.ts';
import type {
  AvailableCounterHandler,
  AvailableImageHandler,
  PublicationErrorFrameHandler,
  UnavailableCounterHandler,
  UnavailableImageHandler,
} from './handlers.ts';

/** The options of `Aeron.connect`. Upstream: `Aeron.Context` and `CommonContext`. */
export const AERON_OPTIONS = defineOptions({
  timeouts: TIMEOUTS,
  aeronDirectoryName: Option.path({
    property: 'aeron.dir',
    defaultText: '`/dev/shm/aeron-<user>`, or `<temporary directory>/aeron-<user>` if the driver runs there',
    description: 'Directory of the media driver to connect to. It must be the same as in the options of the driver.',
  }),
  driverTimeoutMs: Option.duration({
    property: 'aeron.driver.timeout',
    default: 10_000,
    unit: 'ms',
    description:
      'How long to wait for the driver to start and to answer a command. A driver without a heartbeat for this ' +
      'long is considered dead, and the client is closed.',
  }),
  keepAliveIntervalNs: Option.duration({
    default: SECOND_NS / 2,
    description:
      "Interval at which the client sends a heartbeat to the driver. It must be below the driver's " +
      '`clientLivenessTimeoutNs` (10 s): choose at most a third of it, so that the client survives a delayed ' +
      'heartbeat.',
  }),
  idleSleepDurationNs: Option.duration({
    property: 'aeron.client.idle.sleep.duration',
    default: 16_000_000,
    max: SECOND_NS,
    localNetwork: {
      value: 1_000_000,
      reason: 'A client finds a new leader when it checks for new streams.',
    },
    description:
      'How long the client sleeps when it has nothing to do. New and ended streams are noticed with a delay of up ' +
      'to this value; messages are not delayed.',
  }),
  resourceLingerDurationNs: Option.duration({
    property: 'aeron.client.resource.linger.duration',
    default: 3 * SECOND_NS,
    description:
      'How long the log of an image stays in memory after the image has become unavailable. It must be longer than ' +
      'any poll takes.',
  }),
  closeLingerDurationNs: Option.duration({
    property: 'aeron.client.close.linger.duration',
    default: 0,
    description:
      'How long all logs stay in memory after the client was closed. Set it if other threads may still use them.',
  }),
  preTouchMappedMemory: Option.boolean({
    property: 'aeron.pre.touch.mapped.memory',
    default: false,
    description:
      'Read every page of a log when a stream is added. Adding takes longer, and the first messages do not wait ' +
      'for page faults.',
  }),
  clientName: Option.string({
    property: 'aeron.client.name',
    default: '',
    description:
      'Name of this client, shown in the label of its heartbeat counter, so that the counters of a driver tell its ' +
      'clients apart.',
    check: CommonContext.checkClientName,
  }),
  useConductorAgentInvoker: Option.boolean({
    default: false,
    description:
      'With true, the caller has to call `aeron.conductorAgentInvoker.invoke()` in every round of its loop. With ' +
      'false, the client runs on the event loop.',
  }),
  driverAgentInvoker: Option.object<AgentInvoker>({
    description:
      'Invoker of a media driver in the same thread, which runs while the client waits for it. Needs ' +
      '`useConductorAgentInvoker`.',
  }),
  platform: Option.object<Platform>({
    defaultText: 'the default platform',
    description: 'The platform to run on: the machine, or a simulated one.',
  }),
  errorHandler: Option.object<ErrorHandler>({
    defaultText: 'throws on the event loop, which ends an ordinary process',
    description:
      'Called with errors that no call can throw, such as the loss of the driver. Set it in programs that must ' +
      'continue without the driver.',
  }),
  subscriberErrorHandler: Option.object<ErrorHandler>({
    defaultText: 'the `errorHandler` when given; otherwise the error is thrown out of the poll',
    description:
      'Called with errors that fragment handlers throw. `rethrowingErrorHandler` throws them out of the poll.',
  }),
  availableImageHandler: Option.object<AvailableImageHandler>({
    description: 'Called when a publisher can be read, for subscriptions without a handler of their own.',
  }),
  unavailableImageHandler: Option.object<UnavailableImageHandler>({
    description: 'Called when a publisher has gone, for subscriptions without a handler of their own.',
  }),
  availableCounterHandler: Option.object<AvailableCounterHandler>({
    description: 'Called when a counter was added to the driver, by any of its clients.',
  }),
  unavailableCounterHandler: Option.object<UnavailableCounterHandler>({
    description: 'Called when a counter of the driver was closed.',
  }),
  publicationErrorFrameHandler: Option.object<PublicationErrorFrameHandler>({
    description: 'Called when a receiver has rejected a stream of this client.',
  }),
  closeHandler: Option.object<() => void>({
    description: 'Called when the client is closed, by the program or because it has lost its driver.',
  }),
});

/** The options of `Aeron.connect`, all optional. */
export type AeronOptions = GivenOptionsOf<typeof AERON_OPTIONS>;

type Resolved = OptionsOf<typeof AERON_OPTIONS>;

/** The options of a client, with all defaults applied. */
export type AeronContext = Resolved & {
  readonly aeronDirectoryName: string;
  readonly platform: Platform;
  readonly errorHandler: ErrorHandler;
  readonly subscriberErrorHandler: ErrorHandler;
};

/** @throws AeronError CONFIGURATION, NO_PLATFORM */
export function createContext(options: AeronOptions): AeronContext {
  const platform = options.platform ?? defaultPlatform();
  const resolved = resolveOptions(AERON_OPTIONS, options, { environment: platform.environment });
  if (resolved.driverAgentInvoker !== undefined && !resolved.useConductorAgentInvoker) {
    throw new AeronError('CONFIGURATION', '`driverAgentInvoker` needs `useConductorAgentInvoker: true`');
  }
  return {
    ...resolved,
    platform,
    aeronDirectoryName: resolved.aeronDirectoryName ?? findAeronDirectory(platform),
    errorHandler: resolved.errorHandler ?? ((error) => throwOnEventLoop(platform, error)),
    subscriberErrorHandler: resolved.subscriberErrorHandler ?? resolved.errorHandler ?? rethrowingErrorHandler,
  };
}

function throwOnEventLoop(platform: Platform, error: unknown): void {
  platform.scheduler.soon(() => {
    throw error;
  });
}
