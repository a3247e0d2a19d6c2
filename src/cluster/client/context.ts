import {
  AeronError,
  type AgentInvoker,
  BackoffIdleStrategy,
  type CredentialsSupplier,
  defineOptions,
  type ErrorHandler,
  type GivenOptionsOf,
  type IdleStrategy,
  missingOption,
  NullCredentialsSupplier,
  Option,
  type OptionsOf,
  resolveOptions,
  rethrowingErrorHandler,
  SECOND_NS,
  TIMEOUTS,
} from '../../agrona/internal.ts';
import type { Aeron, AeronOptions } from '../../client/internal.ts';
import { defaultPlatform, type Platform } from '../../platform/mod.ts';
import { ChannelUri, CommonContext } from '../../protocol/internal.ts';
import type { ControlledEgressListener, EgressListener } from './egress-listener.ts';
import { parseIngressEndpoints } from './ingress-endpoints.ts';

/** The options of a cluster client. Upstream: `io.aeron.cluster.client.AeronCluster.Context`. */
export const AERON_CLUSTER_OPTIONS = defineOptions({
  timeouts: TIMEOUTS,
  messageTimeoutNs: Option.duration({
    property: 'aeron.cluster.message.timeout',
    default: 5 * SECOND_NS,
    min: 1,
    description:
      'How long connecting may take, and reaching a new leader after it was announced. It should be above the time ' +
      'that the cluster needs for an election, or clients give up during one.',
  }),
  newLeaderTimeoutNs: Option.duration({
    min: 1,
    defaultText: "twice the cluster's leader heartbeat timeout, as it reports it; 20 s for clusters that do not",
    localNetwork: {
      value: 5 * SECOND_NS,
      reason: 'Time for several elections, should the machines be busy.',
    },
    description:
      'How long the client waits for a new leader after it has lost the old one. Then it closes. Choose more than ' +
      'the cluster needs to notice the loss (`leaderHeartbeatTimeoutNs`) and to elect.',
  }),
  ingressEndpoints: Option.string({
    property: 'aeron.cluster.ingress.endpoints',
    description:
      "Addresses of the members for clients, as in '0=host0:9002,1=host1:9002'. List all members: any of them can " +
      'become the leader. Leave it out for multicast and IPC.',
    check: complaintOfEndpoints,
  }),
  ingressChannel: Option.string({
    property: 'aeron.cluster.ingress.channel',
    description:
      "Channel for messages to the cluster: 'aeron:udp' with `ingressEndpoints`, a multicast address, or " +
      "'aeron:ipc' on the machine of the leader. Must be set.",
  }),
  ingressStreamId: Option.int({
    property: 'aeron.cluster.ingress.stream.id',
    default: 101,
    description: 'Stream id for `ingressChannel`. It must be that of the cluster.',
  }),
  egressChannel: Option.string({
    property: 'aeron.cluster.egress.channel',
    description:
      "Channel for messages from the cluster. Must be set: 'aeron:udp?endpoint=<own address>:0' with an address " +
      "that all members can reach. Behind NAT, use 'aeron:udp?control-mode=response', which needs members of aeron-ts " +
      "and ends the session at a failover. On a multicast address, clients can read each other's messages.",
  }),
  egressStreamId: Option.int({
    property: 'aeron.cluster.egress.stream.id',
    default: 102,
    description: 'Stream id for `egressChannel`.',
  }),
  clientName: Option.string({
    property: 'aeron.cluster.client.name',
    default: '',
    description: 'Name of this client, shown by logs and counters of the cluster.',
    check: CommonContext.checkClientName,
  }),
  loadShedding: Option.boolean({
    property: 'aeron.cluster.client.load.shedding',
    default: true,
    description:
      'Refuse queued sends and calls that have a signal with `OVERLOADED` while most of them time out. With false, ' +
      'they wait for their signal, and only a call with a `deadline` can be refused. The variable also applies to ' +
      '`connect` and `connectCluster`.',
  }),
  isIngressExclusive: Option.boolean({
    default: true,
    description:
      'Use an exclusive publication, which is faster. False shares one with others of this client who use the same ' +
      'channel and stream.',
  }),
  aeronDirectoryName: Option.path({
    property: 'aeron.dir',
    defaultText: 'as for `Aeron.connect`',
    description: 'Directory of the media driver. Only used without `aeron`.',
  }),
  aeron: Option.object<Aeron>({
    defaultText: 'one of its own',
    description:
      'The Aeron client to use. It stays open when the cluster client is closed, unless `ownsAeronClient` is set.',
  }),
  ownsAeronClient: Option.boolean({
    default: false,
    description: 'Close the given `aeron` together with the cluster client.',
  }),
  agentInvoker: Option.object<AgentInvoker>({
    description: 'Invoker of a media driver in the same thread, which runs while the client connects.',
  }),
  idleStrategy: Option.object<IdleStrategy>({
    defaultText: 'backs off to 1 us',
    description: 'How the client waits when it repeats an attempt to send, and in `connectBlocking`.',
  }),
  credentialsSupplier: Option.object<CredentialsSupplier>({
    defaultText: 'no credentials',
    description: 'Supplies the credentials for the authenticator of the cluster.',
  }),
  egressListener: Option.object<EgressListener>({
    defaultText: 'none: `pollEgress` fails at a message',
    description: 'Called with each message that `pollEgress` finds.',
  }),
  controlledEgressListener: Option.object<ControlledEgressListener>({
    defaultText: 'none: `controlledPollEgress` fails at a message',
    description: 'Called with each message that `controlledPollEgress` finds.',
  }),
  errorHandler: Option.object<ErrorHandler>({
    defaultText: 'as for `Aeron.connect`',
    description: 'The `errorHandler` of the Aeron client that is connected if `aeron` is not given.',
  }),
  platform: Option.object<Platform>({
    defaultText: 'that of `aeron`, or the default platform',
    description: 'The platform to run on: the machine, or a simulated one.',
  }),
});

/** The options that a user gives to `AeronCluster.connect`. */
export type AeronClusterOptions = GivenOptionsOf<typeof AERON_CLUSTER_OPTIONS>;

/** The options of a cluster client, with defaults filled in for all but the Aeron client. */
export type AeronClusterContext = OptionsOf<typeof AERON_CLUSTER_OPTIONS> & {
  readonly ingressChannel: string;
  /** The given channel, changed so that a lost egress stream is not joined again. */
  readonly egressChannel: string;
  readonly idleStrategy: IdleStrategy;
  readonly credentialsSupplier: CredentialsSupplier;
  readonly egressListener: EgressListener;
  readonly controlledEgressListener: ControlledEgressListener;
  readonly platform: Platform;
};

/** @throws AeronError CONFIGURATION, NO_PLATFORM; ControlProtocolError for a channel that cannot be read */
export function createContext(options: AeronClusterOptions): AeronClusterContext {
  const platform = options.platform ?? options.aeron?.context.platform ?? defaultPlatform();
  const resolved = resolveOptions(AERON_CLUSTER_OPTIONS, options, { environment: platform.environment });
  const { ingressChannel, egressChannel, ingressEndpoints } = resolved;
  if (ingressChannel === undefined || ingressChannel === '') {
    throw missingOption(AERON_CLUSTER_OPTIONS, 'ingressChannel', 'aeron:udp');
  }
  if (egressChannel === undefined || egressChannel === '') {
    throw missingOption(AERON_CLUSTER_OPTIONS, 'egressChannel', 'aeron:udp?endpoint=localhost:0');
  }
  if (ChannelUri.parse(ingressChannel).isIpc && ingressEndpoints !== undefined) {
    throw new AeronError(
      'CONFIGURATION',
      `ingressEndpoints = '${ingressEndpoints}' cannot be used with the IPC ingressChannel '${ingressChannel}'; leave one of them out`,
    );
  }
  return {
    ...resolved,
    platform,
    ingressChannel,
    egressChannel: withoutRejoin(egressChannel),
    idleStrategy:
      resolved.idleStrategy ??
      new BackoffIdleStrategy(platform, { maxSpins: 1, maxYields: 10, minParkPeriodNs: 1000, maxParkPeriodNs: 1000 }),
    credentialsSupplier: resolved.credentialsSupplier ?? new NullCredentialsSupplier(),
    egressListener: resolved.egressListener ?? { onMessage: () => complain('egressListener') },
    controlledEgressListener: resolved.controlledEgressListener ?? {
      onMessage: () => complain('controlledEgressListener'),
    },
  };
}

/** Options of the Aeron client that a cluster client creates for itself. The poll throws the errors of listeners. */
export function aeronOptions(context: AeronClusterContext): AeronOptions {
  return {
    platform: context.platform,
    timeouts: context.timeouts,
    aeronDirectoryName: context.aeronDirectoryName,
    errorHandler: context.errorHandler,
    subscriberErrorHandler: rethrowingErrorHandler,
    clientName: context.clientName === '' ? 'cluster-client' : context.clientName,
  };
}

/** Prevents the client from joining a lost egress stream again: it would miss messages without noticing. */
function withoutRejoin(egressChannel: string): string {
  const uri = ChannelUri.parse(egressChannel);
  if (!uri.isUdp) {
    return egressChannel;
  }
  uri.put('rejoin', 'false');
  return uri.toString();
}

function complaintOfEndpoints(endpoints: string): string | undefined {
  try {
    const bare = [...parseIngressEndpoints(endpoints)].find(([, endpoint]) => !/:\d+$/.test(endpoint));
    return (
      bare && `the endpoint '${bare[1]}' of member ${bare[0]} has no port; write it like '${bare[0]}=localhost:9002'`
    );
  } catch (error) {
    return (error as Error).message;
  }
}

function complain(name: string): never {
  throw new AeronError('CONFIGURATION', `the cluster has sent a message, but option ${name} is not set to receive it`);
}
