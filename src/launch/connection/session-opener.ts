import { AeronError, KIB, MILLISECOND_NS } from '../../agrona/internal.ts';
import { type Aeron, Wait } from '../../client/internal.ts';
import {
  ClusterClient,
  type ClusterClientOptions,
  ConnectState,
  ConnectTimeoutError,
} from '../../cluster/client/mod.ts';
import { defaultPlatform, type Platform } from '../../platform/mod.ts';
import { parseMembers } from '../member-addresses.ts';
import { ClientMembers } from './client-members.ts';
import { EgressRoute } from './egress-route.ts';
import { checkNumber, type SessionOptions } from './session-options.ts';
import { SharedDriver } from './shared-driver.ts';

/** A message can be at most an eighth of a term long. */
const MESSAGES_PER_TERM = 8;
const MIN_TERM_LENGTH = 64 * KIB;
/** The timeout of one attempt to open a session, in milliseconds. */
const ATTEMPT_MS = 5000;
/** On a local network, a redirect is over by then, and costs less than a publication from every member. */
const ASK_ALL_AFTER_NS: number = 20 * MILLISECOND_NS;

/** The route to each cluster, by the `openings` that its clients share. */
const routes = new WeakMap<object, EgressRoute>();

/** Opens the sessions of one client. It provides the media driver, and derives the channels from the list of members. */
interface SessionOpener {
  readonly maxMessageLength: number;
  /** Makes one attempt. @param memberId the only member to ask */
  open(signal: AbortSignal, options: Partial<ClusterClientOptions>, memberId?: number): Promise<ClusterClient>;
  /** Releases the media driver. */
  close(): Promise<void>;
}

/**
 * @param extendEgress adds parameters to the egress channel
 * @throws AeronError CONFIGURATION; as `MediaDriver.launchEmbedded`; the reason of the signal
 */
export async function createSessionOpener(
  options: SessionOptions,
  giveUpAfterMs: number,
  extendEgress = (channel: string): string => channel,
  prefersEventLoop = false,
): Promise<SessionOpener> {
  const { members, aeronDirectoryName, credentials, credentialsSupplier } = options;
  const { maxMessageLength = 128 * KIB, timeouts = 'local-network', platform = defaultPlatform() } = options;
  const known = new ClientMembers(parseMembers(members));
  checkNumber('maxMessageLength', maxMessageLength, 1024, 16 * KIB * KIB);
  options.signal?.throwIfAborted();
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
    prefersEventLoop,
  });
  const { openings } = driver;
  const termLength = Math.max(MIN_TERM_LENGTH, 2 ** Math.ceil(Math.log2(maxMessageLength * MESSAGES_PER_TERM)));
  const route = routes.get(openings) ?? new EgressRoute();
  routes.set(openings, route);
  // Only for the first session: later, all clients may reconnect at once, and know a member by two names.
  let askAllAfterNs: number | undefined = ASK_ALL_AFTER_NS;
  const open: SessionOpener['open'] = async (signal, clientOptions, memberId) => {
    let address = '';
    const clusterOptions = {
      ...clientOptions,
      platform,
      timeouts,
      ingressChannel: `aeron:udp?term-length=${termLength}`,
      ingressEndpoints: known.ingressEndpoints(memberId),
      credentialsSupplier,
      ...(giveUpAfterMs < ATTEMPT_MS && { messageTimeoutNs: Math.max(1, giveUpAfterMs) * MILLISECOND_NS }),
    };
    const connect = async (aeron: Aeron): Promise<ClusterClient> => {
      address = options.address ?? (await ownAddress(known.hosts, platform, signal));
      const isNat = options.nat ?? route.usesResponses(address);
      const egress = isNat ? 'control-mode=response' : `endpoint=${address}:0`;
      const egressChannel = extendEgress(`aeron:udp?${egress}|term-length=${termLength}`);
      const egressTimeoutNs = options.nat === undefined ? route.probeNs(address) : undefined;
      try {
        const hints = { signal, likelyLeader: openings.leaderMemberId, egressTimeoutNs, askAllAfterNs };
        const session = await ClusterClient.connect({ ...clusterOptions, egressChannel, aeron }, hints);
        // Behind NAT, the next session is usually needed because this leader is gone.
        openings.leaderMemberId = isNat ? undefined : session.leaderMemberId;
        if (!isNat) {
          route.onReached(address);
        }
        askAllAfterNs = undefined;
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
    return driver.open(signal, connect).catch((error) => {
      if (!(error instanceof ConnectTimeoutError)) {
        throw error;
      }
      throw driver.refusal ?? explained(error, members, address, driver.sendError);
    });
  };
  return { maxMessageLength, open, close: () => driver.leave() };
}

/** Adds advice about likely causes to the error when no member has opened a session. */
function explained(error: ConnectTimeoutError, members: readonly string[], address: string, sendError?: Error): Error {
  const refused = sendError === undefined ? '' : `This client ${sendError.message.replace(/^WARN - /, '')}. `;
  const hasAsked = error.state === ConnectState.POLL_RESPONSE;
  return new AeronError(
    'CLUSTER_CONNECT_TIMEOUT',
    hasAsked
      ? `a member of ${members.join(', ')} has received the request of this client, but no leader has answered. ${refused}Check that a ` +
          `majority of the members is running. \`aeron doctor\` on a member says if the cluster is suspended or overloaded. If they cannot reach this client at ${address}, as behind NAT, they need ` +
          'a version of aeron-ts with response channels, and the option nat must not be false; or use socketClient with a gateway'
      : `no member answers at ${members.join(', ')}. ${refused}Check that a majority of the members is running, that all have the same ` +
          'list of members, and that this machine can reach them over UDP. If these members were removed, list one that is left. ' +
          'Members are also silent if they have another ingressStreamId, if the option credentials (AERON_CREDENTIALS) is missing here, or does not match theirs, ' +
          'and while a handler blocks them or they lack CPU time, which their logs and `aeron doctor` on a member show',
    { cause: error },
  );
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
