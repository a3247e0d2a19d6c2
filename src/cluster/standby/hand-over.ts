import { AtomicBuffer, type ErrorHandler, type Procedure, until } from '../../agrona/internal.ts';
import { type Aeron, FragmentAssembler } from '../../client/internal.ts';
import { MessageHeaderEncoder, StandbySnapshotEncoder } from '../codecs/mod.ts';
import { answerTo, type BackupQueryOptions, readResponse } from '../consensus/mod.ts';
import type { Snapshot } from '../files/mod.ts';
import { ClusterEvent, PROTOCOL_SEMANTIC_VERSION } from '../protocol/mod.ts';
import { type Asking, withMember } from './ask-member.ts';
import { Questions } from './questions.ts';
import { positionOf } from './standby-log.ts';

/** The maximum length of the message without its credentials. */
const MAX_LENGTH = 8 * 1024;
const FRAGMENT_LIMIT = 10;

/**
 * Tells all members that the archive of the standby has a set of snapshots. A member answers only to challenge or to
 * refuse, so this takes `clusterBackupResponseTimeoutNs`. A member that is down meanwhile gets the next set.
 */
export function* handOver(
  asking: Asking & { readonly report: ErrorHandler },
  snapshots: readonly Snapshot[],
  archiveEndpoint: string,
): Procedure {
  const { aeron, context, report } = asking;
  const { clock } = context.platform;
  const endNs = clock.nanoTime() + context.clusterBackupResponseTimeoutNs;
  const questions = new Questions(context.endpoints, (endpoint) =>
    withMember(asking, endpoint, (link) => notify(aeron, link, snapshots, archiveEndpoint)),
  );
  yield* questions.run(() => clock.nanoTime() >= endNs);
  if (questions.failures.length > 0) {
    report(
      new ClusterEvent(
        `members have not taken the snapshot at position ${positionOf(snapshots)} (${questions.failures.join('; ')}): start them ` +
          'with acceptStandbySnapshots, or the standby without archiveEndpoint',
      ),
    );
  }
}

/** Sends the message once, and answers challenges until it is cancelled. @throws ClusterError BACKUP_REFUSED */
function* notify(
  aeron: Aeron,
  { credentialsSupplier, responseChannel, send, streamId }: BackupQueryOptions,
  snapshots: readonly Snapshot[],
  archiveEndpoint: string,
): Procedure {
  const id = aeron.asyncAddSubscription(responseChannel, streamId);
  try {
    const subscription = yield* until(() => aeron.getSubscription(id));
    const channel = yield* until(() => subscription.tryResolveChannelEndpointPort());
    const correlationId = BigInt(aeron.nextCorrelationId());
    const credentials = credentialsSupplier.encodedCredentials();
    const buffer = AtomicBuffer.allocate(MAX_LENGTH + credentials.length);
    const message = new StandbySnapshotEncoder()
      .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
      .correlationId(correlationId)
      .version(PROTOCOL_SEMANTIC_VERSION)
      .responseStreamId(streamId);
    const group = message.snapshotsCount(snapshots.length);
    for (const snapshot of snapshots) {
      group
        .next()
        .recordingId(snapshot.recordingId)
        .leadershipTermId(snapshot.leadershipTermId)
        .termBaseLogPosition(snapshot.termBaseLogPosition)
        .logPosition(snapshot.logPosition)
        .timestamp(snapshot.timestamp)
        .serviceId(snapshot.serviceId)
        .archiveEndpoint(archiveEndpoint);
    }
    message.responseChannel(channel).putEncodedCredentials(credentials);
    send(buffer, message.limit);
    const assembler = new FragmentAssembler((answer, offset, length) => {
      const response = readResponse(answer.u8.subarray(offset, offset + length));
      if (response?.correlationId === correlationId && 'encodedChallenge' in response) {
        const proof = answerTo(response, credentialsSupplier);
        send(proof, proof.capacity);
      }
    });
    for (;;) {
      yield subscription.poll(assembler.onFragment, FRAGMENT_LIMIT);
    }
  } finally {
    aeron.asyncRemoveSubscription(id);
  }
}
