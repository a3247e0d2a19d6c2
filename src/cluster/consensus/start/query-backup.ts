import { AtomicBuffer, type CredentialsSupplier, type Procedure, SECOND_NS, until } from '../../../agrona/internal.ts';
import { type Aeron, FragmentAssembler } from '../../../client/internal.ts';
import { sbeBuffer } from '../../../sbe/mod.ts';
import {
  BackupQueryEncoder,
  BackupResponseDecoder,
  ChallengeDecoder,
  ChallengeResponseEncoder,
  MessageHeaderDecoder,
  MessageHeaderEncoder,
  SessionEventDecoder,
} from '../../codecs/mod.ts';
import { identityIn, type LogIdentity, parseIdentity, type Snapshot } from '../../files/mod.ts';
import { ClusterError, Members, PROTOCOL_SEMANTIC_VERSION, readTrailer } from '../../protocol/mod.ts';
import { readBytes, readSnapshot } from '../member/wire.ts';

const QUERY_INTERVAL_NS = SECOND_NS;
const FRAGMENT_LIMIT = 10;
const HEADER_LENGTH = MessageHeaderDecoder.ENCODED_LENGTH;
/** The maximum length of a request without its credentials. */
const MAX_REQUEST_LENGTH = 4 * 1024;

/** The log and the snapshots that a member offers to backups. */
export interface BackupOffer {
  readonly correlationId: bigint;
  readonly logRecordingId: number;
  /** The id of the counter of the member's driver with the position up to which its log is committed. */
  readonly commitPositionCounterId: number;
  readonly leaderMemberId: number;
  /** The id of the member that has answered. */
  readonly memberId: number;
  /** The latest snapshots of the services, followed by that of the consensus module; empty when there are none. */
  readonly snapshots: readonly Snapshot[];
  /** The endpoints of all members, in the format of the option `clusterMembers`. */
  readonly clusterMembers: string;
  readonly members: Members;
  /** undefined if the member is Java's or of an earlier release, or its cluster has no identity yet. */
  readonly identity: LogIdentity | undefined;
}

interface ReceivedChallenge {
  readonly correlationId: bigint;
  readonly clusterSessionId: number;
  readonly encodedChallenge: Uint8Array;
}

export interface BackupQueryOptions {
  /** The channel on which the member answers. It may have port 0. */
  readonly responseChannel: string;
  readonly streamId: number;
  /** Asks for the latest snapshots at or before this position of the log; by default for the latest ones. */
  readonly logPosition?: number | undefined;
  readonly credentialsSupplier: CredentialsSupplier;
  readonly nowNs: () => number;
  /** Sends a message to the member, on its consensus channel. A lost message is sent again. */
  readonly send: (message: AtomicBuffer, length: number) => void;
}

/**
 * Asks a member which recordings a backup needs. Repeats the query until it is answered, because a member does not
 * answer during an election.
 * @throws ClusterError BACKUP_REFUSED
 */
export function* queryBackup(aeron: Aeron, options: BackupQueryOptions): Procedure<BackupOffer> {
  const { credentialsSupplier, nowNs, send, streamId } = options;
  const id = aeron.asyncAddSubscription(options.responseChannel, streamId);
  try {
    const subscription = yield* until(() => aeron.getSubscription(id));
    const responseChannel = yield* until(() => subscription.tryResolveChannelEndpointPort());
    const correlationId = BigInt(aeron.nextCorrelationId());
    const credentials = credentialsSupplier.encodedCredentials();
    const query = AtomicBuffer.allocate(MAX_REQUEST_LENGTH + credentials.length);
    const encoder = new BackupQueryEncoder()
      .wrapAndApplyHeader(query, 0, new MessageHeaderEncoder())
      .correlationId(correlationId)
      .responseStreamId(streamId)
      .version(PROTOCOL_SEMANTIC_VERSION)
      .logPosition(options.logPosition ?? Number.MAX_SAFE_INTEGER)
      .responseChannel(responseChannel)
      .putEncodedCredentials(credentials);
    let offer: BackupOffer | undefined;
    let queryNs = nowNs();
    const assembler = new FragmentAssembler((buffer, offset, length) => {
      const response = readResponse(buffer.u8.subarray(offset, offset + length));
      if (response?.correlationId !== correlationId) {
        return;
      }
      if ('encodedChallenge' in response) {
        const answer = answerTo(response, credentialsSupplier);
        send(answer, answer.capacity);
        queryNs = nowNs() + QUERY_INTERVAL_NS;
      } else {
        offer = response;
      }
    });
    while (offer === undefined) {
      if (nowNs() >= queryNs) {
        queryNs = nowNs() + QUERY_INTERVAL_NS;
        send(query, HEADER_LENGTH + encoder.encodedLength());
      }
      subscription.poll(assembler.onFragment, FRAGMENT_LIMIT);
      yield;
    }
    return offer;
  } finally {
    aeron.asyncRemoveSubscription(id);
  }
}

/** Encodes the answer to the challenge of a member. */
export function answerTo(challenge: ReceivedChallenge, credentialsSupplier: CredentialsSupplier): AtomicBuffer {
  const credentials = credentialsSupplier.onChallenge(challenge.encodedChallenge);
  const answer = AtomicBuffer.allocate(MAX_REQUEST_LENGTH + credentials.length);
  const encoder = new ChallengeResponseEncoder()
    .wrapAndApplyHeader(answer, 0, new MessageHeaderEncoder())
    .correlationId(challenge.correlationId)
    .clusterSessionId(challenge.clusterSessionId)
    .putEncodedCredentials(credentials);
  return AtomicBuffer.copyOf(answer.copyBytes(0, HEADER_LENGTH + encoder.encodedLength()));
}

/**
 * Decodes the answer of a member to a backup query; undefined for any other message.
 * @throws ClusterError BACKUP_REFUSED
 */
export function readResponse(bytes: Uint8Array): BackupOffer | ReceivedChallenge | undefined {
  const buffer = sbeBuffer(bytes);
  const header = new MessageHeaderDecoder().wrap(buffer, 0);
  if (header.schemaId() !== BackupResponseDecoder.SCHEMA_ID) {
    return undefined;
  }
  const blockLength = header.blockLength();
  const version = header.version();
  if (header.templateId() === SessionEventDecoder.TEMPLATE_ID) {
    const event = new SessionEventDecoder().wrap(buffer, HEADER_LENGTH, blockLength, version);
    throw new ClusterError(
      'BACKUP_REFUSED',
      `member=${event.leaderMemberId()} has refused to give its snapshots: ${event.detail()}`,
    );
  }
  if (header.templateId() === ChallengeDecoder.TEMPLATE_ID) {
    const challenge = new ChallengeDecoder().wrap(buffer, HEADER_LENGTH, blockLength, version);
    return {
      correlationId: challenge.correlationId(),
      clusterSessionId: challenge.clusterSessionId(),
      encodedChallenge: readBytes(challenge.encodedChallengeLength(), (target) =>
        challenge.getEncodedChallenge(target),
      ),
    };
  }
  if (header.templateId() !== BackupResponseDecoder.TEMPLATE_ID) {
    return undefined;
  }
  const response = new BackupResponseDecoder().wrap(buffer, HEADER_LENGTH, blockLength, version);
  const snapshots: Snapshot[] = [];
  for (const group = response.snapshots(); group.hasNext(); ) {
    snapshots.push(readSnapshot(group.next()));
  }
  // A set of snapshots is valid as soon as it has that of the consensus module. Its id is the lowest, so it is added
  // last.
  snapshots.sort((a, b) => b.serviceId - a.serviceId);
  const clusterMembers = response.clusterMembers();
  const record = parseIdentity(readTrailer(buffer, 0, bytes.length) ?? '');
  return {
    correlationId: response.correlationId(),
    logRecordingId: response.logRecordingId(),
    commitPositionCounterId: response.commitPositionCounterId(),
    leaderMemberId: response.leaderMemberId(),
    memberId: response.memberId(),
    snapshots,
    clusterMembers,
    members: Members.parse(clusterMembers),
    identity: record && identityIn(record),
  };
}
