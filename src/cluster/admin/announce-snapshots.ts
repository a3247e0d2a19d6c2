import type { ErrorHandler, Procedure } from '../../agrona/internal.ts';
import type { Aeron } from '../../client/internal.ts';
import { MessageHeaderEncoder, StandbySnapshotEncoder } from '../codecs/mod.ts';
import type { Snapshot } from '../files/mod.ts';
import { ClusterEvent, PROTOCOL_SEMANTIC_VERSION } from '../protocol/mod.ts';
import { type Asking, withMember } from './ask-member.ts';
import { type MemberLink, request } from './member-request.ts';
import { positionOf } from './query-backup.ts';
import { Questions } from './questions.ts';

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
function notify(aeron: Aeron, link: MemberLink, snapshots: readonly Snapshot[], archiveEndpoint: string): Procedure {
  const correlationId = BigInt(aeron.nextCorrelationId());
  return request(aeron, link, {
    correlationId,
    retryNs: Infinity,
    encode(buffer, responseChannel, credentials) {
      const message = new StandbySnapshotEncoder()
        .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
        .correlationId(correlationId)
        .version(PROTOCOL_SEMANTIC_VERSION)
        .responseStreamId(link.streamId);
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
      return message.responseChannel(responseChannel).putEncodedCredentials(credentials).limit;
    },
    decode: () => undefined,
  });
}
