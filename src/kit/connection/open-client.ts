import { AeronError, type CredentialsSupplier, KIB, MILLISECOND_NS, printable } from '../../agrona/internal.ts';
import { type Aeron, Wait } from '../../client/internal.ts';
import { ClusterClient, ConnectState, ConnectTimeoutError } from '../../cluster/client/mod.ts';
import { defaultPlatform, type Platform } from '../../platform/mod.ts';
import { clientObject, ServiceCaller } from '../client/mod.ts';
import { type Duration, durationMs } from '../definition/mod.ts';
import { MAX_CLIENT_NAME_LENGTH, withClientName } from '../encoding/mod.ts';
import { parseMembers } from '../members.ts';
import { ClientMembers } from './client-members.ts';
import { EgressRoute } from './egress-route.ts';
import { SharedDriver } from './shared-driver.ts';

/** The maximum number of calls in flight, which is the number of results that a service keeps for a client. */
const MAX_IN_FLIGHT = 4096;
/** A message can be at most an eighth of a term long. */
const MESSAGES_PER_TERM = 8;
const MIN_TERM_LENGTH = 64 * KIB;
/** The timeout of one attempt to open a session, in milliseconds. */
const ATTEMPT_MS = 5000;

/** The route to each cluster, by the `openings` that its clients share. */
const routes = new WeakMap<object, EgressRoute>();

export interface ConnectOptions {
  /** The addresses of the members, as passed to `serve`: ['a:9000', 'b:9000', 'c:9000']. */
  readonly members: readonly string[];
  /** The expected name of the service. Without it, connecting to a different service is noticed only at the first call. */
  readonly service?: string;
  /**
   * The version of the service that this program needs. While an earlier one is active, a call that it does not have fails with
   * NOT_ACTIVE_YET. Without this option, the client has no method for such a call until the leader has the new version.
   */
  readonly version?: number;
  /**
   * The name under which the console and the metrics show this client, up to 100 characters. By default, it is that of the
   * program and its host: 'checkout on web-1'. A client may claim any name, so do not base permissions on it.
   */
  readonly name?: string;
  /**
   * The address or host name at which the members can reach this machine. By default, it is the source address of
   * packets to the members. It must belong to this machine; for address translation, see `nat`.
   */
  readonly address?: string;
  /**
   * Whether the members cannot reach this machine, as behind NAT, in a container or behind a firewall. They then answer over a
   * response channel that the client opens. By default, the client detects this, which delays its first connection by a second.
   */
  readonly nat?: boolean;
  /**
   * The directory of a running media driver on this machine. By default, all clients of this process share an embedded driver.
   */
  readonly aeronDirectoryName?: string;
  /**
   * How long to keep trying when the cluster cannot be reached, such as '1m'. After that, the client
   * closes; while it has live queries, it stays open and its calls fail. Unlimited by default.
   */
  readonly giveUpAfter?: Duration;
  /** The maximum number of calls in flight, up to 4096; 1024 by default. Further calls are queued. */
  readonly maxInFlight?: number;
  /**
   * The maximum length of the input or the result of a call, in bytes; 128 KiB by default. The client and the leader
   * use up to 48 times as much memory. Inputs are also limited to an eighth of the log's term length: 512 KiB for
   * members started by `serve`.
   */
  readonly maxMessageLength?: number;
  /**
   * 'local-network' (the default): the client notices within a second that the machine of the leader has failed.
   * 'upstream': for networks that may pause for seconds.
   */
  readonly timeouts?: 'local-network' | 'upstream';
  /**
   * The path or the contents of a client's file from `aeron credentials`; by default AERON_CREDENTIALS. All traffic is then
   * encrypted and authenticated. With `aeronDirectoryName`, the credentials of that driver apply instead.
   */
  readonly credentials?: string | undefined;
  /** Provides the credentials for the authenticator of the cluster. */
  readonly credentialsSupplier?: CredentialsSupplier;
  /** Cancels the attempt to connect. */
  readonly signal?: AbortSignal;
  /** The platform to run on: native by default. A simulated platform needs an `aeronDirectoryName`. */
  readonly platform?: Platform;
}

/** Opens a client; see `connect`. */
export async function openClient(options: ConnectOptions): Promise<object> {
  const {
    members,
    version,
    giveUpAfter,
    maxInFlight = 1024,
    maxMessageLength = 128 * KIB,
    timeouts = 'local-network',
  } = options;
  const known = new ClientMembers(parseMembers(members));
  checkNumber('maxInFlight', maxInFlight, 1, MAX_IN_FLIGHT);
  checkNumber('maxMessageLength', maxMessageLength, 1024, 16 * KIB * KIB);
  checkNumber('version', version ?? 1, 1, 2 ** 31 - 1);
  const giveUpAfterMs = giveUpAfter === undefined ? Infinity : durationMs(giveUpAfter);
  options.signal?.throwIfAborted();
  const platform = options.platform ?? defaultPlatform();
  const name = nameOf(options, platform);
  const { aeronDirectoryName, credentials } = options;
  if (credentials !== undefined && aeronDirectoryName !== undefined) {
    throw new AeronError(
      'CONFIGURATION',
      'the options credentials and aeronDirectoryName exclude each other: give the credentials to that driver',
    );
  }
  const driver = await SharedDriver.enter({
    platform,
    members: members.join(),
    timeouts,
    aeronDirectoryName,
    credentials,
  });
  const termLength = Math.max(MIN_TERM_LENGTH, 2 ** Math.ceil(Math.log2(maxMessageLength * MESSAGES_PER_TERM)));
  const route = routes.get(driver.openings) ?? new EgressRoute();
  routes.set(driver.openings, route);
  const caller = new ServiceCaller({
    platform,
    maxInFlight,
    maxMessageLength,
    version,
    giveUpAfterMs,
    openSession: async (signal, onMessage, memberId) => {
      const address = options.address ?? (await ownAddress(known.hosts, platform, signal));
      const clusterOptions = {
        platform,
        timeouts,
        ingressChannel: `aeron:udp?term-length=${termLength}`,
        ingressEndpoints: known.ingressEndpoints(memberId),
        credentialsSupplier: options.credentialsSupplier,
        onMessage,
        ...(giveUpAfterMs < ATTEMPT_MS && { messageTimeoutNs: Math.max(1, giveUpAfterMs) * MILLISECOND_NS }),
      };
      const { openings } = driver;
      const open = async (aeron: Aeron) => {
        const isNat = options.nat ?? route.usesResponses(address);
        const egress = isNat ? 'control-mode=response' : `endpoint=${address}:0`;
        const egressChannel = withClientName(`aeron:udp?${egress}|term-length=${termLength}`, name);
        const egressTimeoutNs = options.nat === undefined ? route.probeNs(address) : undefined;
        try {
          const hints = { signal, likelyLeader: openings.leaderMemberId, egressTimeoutNs };
          const session = await ClusterClient.connect({ ...clusterOptions, egressChannel, aeron }, hints);
          // Behind NAT, the next session is usually needed because this leader is gone.
          openings.leaderMemberId = isNat ? undefined : session.leaderMemberId;
          if (!isNat) {
            route.onReached(address);
          }
          known.onSession(session, clusterOptions.ingressEndpoints);
          return session;
        } catch (error) {
          openings.leaderMemberId = undefined;
          if (error instanceof ConnectTimeoutError && error.state === ConnectState.POLL_RESPONSE) {
            route.onUnanswered(isNat);
          }
          throw error;
        }
      };
      return driver.open(signal, open).catch((error) => {
        throw error instanceof ConnectTimeoutError ? (driver.refusal ?? explained(error, members, address)) : error;
      });
    },
  });
  const closed = caller.closed.then(async (reason) => {
    await driver.leave();
    return reason;
  });
  const close = async () => {
    await caller.close();
    await closed;
  };
  try {
    await serviceFound(caller, options);
  } catch (error) {
    await close();
    throw options.signal?.aborted ? options.signal.reason : error;
  }
  return clientObject(caller, close, closed);
}

function nameOf({ name }: ConnectOptions, { environment: { programName = 'node', hostName } }: Platform): string {
  if (name === undefined) {
    return `${programName} on ${hostName}`.slice(0, MAX_CLIENT_NAME_LENGTH);
  }
  if (typeof name !== 'string' || name === '' || name.length > MAX_CLIENT_NAME_LENGTH) {
    throw new AeronError(
      'CONFIGURATION',
      `option name = '${printable(String(name).slice(0, 2 * MAX_CLIENT_NAME_LENGTH))}' must be a text of 1 to ${MAX_CLIENT_NAME_LENGTH} characters, such as 'checkout'`,
    );
  }
  return name;
}

/** Adds advice about likely causes to the error when no member has opened a session. */
function explained(error: ConnectTimeoutError, members: readonly string[], address: string): Error {
  const hasAsked = error.state === ConnectState.POLL_RESPONSE;
  return new AeronError(
    'CLUSTER_CONNECT_TIMEOUT',
    hasAsked
      ? `a member of ${members.join(', ')} has received the request of this client, but no leader has answered. Check that a ` +
          `majority of the members is running. If they cannot reach this client at ${address}, as behind NAT, they need ` +
          'a release of aeron-ts with response channels, and the option nat must not be false; or use socketClient with a gateway'
      : `no member answers at ${members.join(', ')}. Check that a majority of the members is running, that all have the same ` +
          'list of members, and that this machine can reach them over UDP. If these members were removed, list one that is left. ' +
          'Members are also silent if the option credentials (AERON_CREDENTIALS) is missing here, or does not match theirs, ' +
          'and while a handler blocks them, which their logs show',
    { cause: error },
  );
}

/** Waits for the first message of the service, and checks its name. */
async function serviceFound(caller: ServiceCaller, { service, signal }: ConnectOptions): Promise<void> {
  const abort = () => void caller.close();
  signal?.addEventListener('abort', abort, { once: true });
  if (signal?.aborted) {
    // The signal was aborted while the driver started.
    abort();
  }
  try {
    const facts = await Promise.race([caller.facts, caller.closed.then((reason) => Promise.reject(reason))]);
    if (service !== undefined && facts.service !== service) {
      throw new AeronError(
        'WRONG_SERVICE',
        `the cluster runs the service '${facts.service}' instead of '${service}'; correct the option members or service of the client`,
      );
    }
  } finally {
    signal?.removeEventListener('abort', abort);
  }
}

/**
 * Returns the address to which the members send their answers. It is resolved for each session, because machines may move.
 * @throws AeronError UNKNOWN_HOST when no member can be reached from here
 */
async function ownAddress(hosts: readonly string[], platform: Platform, signal: AbortSignal): Promise<string> {
  const { network } = platform;
  const lookUps = hosts.map((host) => network.lookUp(host));
  const wait = new Wait(platform, signal);
  while (lookUps.some((lookUp) => lookUp.addresses() === undefined)) {
    await wait.next();
  }
  const sources = lookUps
    .flatMap((lookUp) => lookUp.addresses()!)
    .map((address) => network.sourceTowards(address.withPort(1)))
    .filter((address) => address !== undefined);
  // On this machine, its own name may resolve to a loopback address, at which the other members cannot reach it.
  const own = sources.find(({ isLoopback }) => !isLoopback) ?? sources[0];
  if (own === undefined) {
    const names = hosts.map((host) => `'${host}'`).join(', ');
    throw new AeronError(
      'UNKNOWN_HOST',
      `the host names ${names} cannot be resolved on this machine, or there is no route to them; correct the option members, or the name resolution`,
    );
  }
  return own.family === 4 ? own.host : `[${own.host}]`;
}

function checkNumber(option: string, value: number, min: number, max: number): void {
  if (!Number.isInteger(value) || value < min || value > max) {
    throw new AeronError('CONFIGURATION', `option ${option} = ${value} must be a whole number from ${min} to ${max}`);
  }
}
