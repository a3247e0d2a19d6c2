import { AeronError, type Procedure, until, untilTrue } from '../../agrona/internal.ts';
import type { Aeron } from '../../client/internal.ts';
import { ChannelUri } from '../../protocol/internal.ts';
import type { MemberLink } from './member-request.ts';
import type { AdminContext } from './options.ts';
import { type BackupOffer, queryBackup } from './query-backup.ts';

/** The client and the options for requests to members. */
export interface Asking<Context = AdminContext> {
  readonly aeron: Aeron;
  readonly context: Context;
  /** Whether the media driver has no credentials, so that secured members ignore it. If this is set, a long wait gets a warning. */
  readonly lacksKey?: boolean | undefined;
}

/** The answer of a member to a backup query. */
export interface MemberAnswer {
  /** The consensus endpoint of the member. */
  readonly endpoint: string;
  /** The address at which the member can reach this machine, with port 0. */
  readonly ownEndpoint: string;
  readonly offer: BackupOffer;
}

/**
 * Asks a member what a backup needs, until it answers. It does not during an election.
 * @param logPosition asks for the latest snapshots at or before this position; by default for the latest ones
 * @throws AeronError UNKNOWN_HOST; ClusterError BACKUP_REFUSED
 */
export function askMember(asking: Asking, endpoint: string, logPosition?: number): Procedure<MemberAnswer> {
  return withMember(asking, endpoint, function* (link, ownEndpoint) {
    return { endpoint, ownEndpoint, offer: yield* queryBackup(asking.aeron, { ...link, logPosition }) };
  });
}

/**
 * Runs a procedure with a connection to the consensus endpoint of a member.
 * @throws AeronError UNKNOWN_HOST
 */
export function* withMember<T>(
  { aeron, context }: Asking,
  endpoint: string,
  use: (link: MemberLink, ownEndpoint: string) => Procedure<T>,
): Procedure<T> {
  const { consensusChannel, consensusStreamId: streamId, credentialsSupplier } = context;
  const { clock, network } = context.platform;
  const host = endpoint.slice(0, endpoint.lastIndexOf(':')).replace(/^\[|\]$/g, '');
  const lookUp = network.lookUp(host);
  const [address] = yield* until(() => lookUp.addresses());
  const own = address && network.sourceTowards(address.withPort(1));
  if (own === undefined) {
    throw new AeronError('UNKNOWN_HOST', `the host name '${host}' cannot be resolved, or there is no route to it`);
  }
  const ownEndpoint = `${own.family === 4 ? own.host : `[${own.host}]`}:0`;
  const uri = ChannelUri.parse(consensusChannel);
  uri.put('term-length', uri.get('term-length') ?? '64k');
  uri.put('endpoint', uri.get('endpoint') ?? ownEndpoint);
  // By this, `aeron explain` tells the member's reply from its links to other members.
  uri.put('alias', 'tool');
  const responseChannel = uri.toString();
  uri.put('endpoint', endpoint);
  const id = aeron.asyncAddExclusivePublication(uri.toString(), streamId);
  try {
    const publication = yield* until(() => aeron.getExclusivePublication(id));
    yield* untilTrue(() => publication.availableWindow > 0);
    const link: MemberLink = {
      responseChannel,
      streamId,
      credentialsSupplier,
      nowNs: () => clock.nanoTime(),
      send: (message, length) => void publication.offer(message, 0, length),
    };
    return yield* use(link, ownEndpoint);
  } finally {
    aeron.asyncRemovePublication(id);
  }
}
