import { AeronError } from '../../agrona/internal.ts';
import { lengthOf, type MessageBytes } from '../../client/internal.ts';
import { unguarded } from '../../platform/guard/mod.ts';
import { ClusterEvent } from '../protocol/mod.ts';
import type { ClientSession } from './api/client-session.ts';
import type { Cluster } from './api/cluster.ts';
import { ServiceCluster } from './state/service-cluster.ts';
import { describeDropped } from './state/session-replies.ts';

/**
 * Sends a message to a client without blocking. Under back pressure a copy waits for room, in order: up to 32 MiB for
 * one client and 64 MiB for all, and until the client has read nothing for 10 s. A reply beyond these limits is dropped
 * with a warning. So is one that is too long, of which the client learns by a session event. A reply to a client that is
 * gone is dropped silently.
 *
 * Only the leader sends, so the outcome is neither returned nor thrown: state that depended on it would differ between
 * members.
 *
 * @param session undefined, as for a message of a service, sends nothing
 * @throws AeronError CLUSTER_CALL_NOT_ALLOWED, on all members alike
 */
export function sendReply(cluster: Cluster, session: ClientSession | undefined, message: MessageBytes): void {
  if (session === undefined) {
    return;
  }
  try {
    queueReply(cluster, session, message, lengthOf(message));
  } catch (error) {
    if (!AeronError.hasCode(error, 'MESSAGE_TOO_LONG')) {
      throw error;
    }
    const { errorHandler } = cluster instanceof ServiceCluster ? cluster : cluster.aeron.context;
    unguarded(() => errorHandler(new ClusterEvent(describeDropped(error))));
    (cluster as Partial<ServiceCluster>).sessions?.get(session.id)?.tellDropped(error);
  }
}

/**
 * Sends the first `length` bytes of a message, or queues them until the client has room. Returns false if it did neither.
 * @param limit the number of bytes that may already wait for this client, if less than usual
 * @throws AeronError MESSAGE_TOO_LONG, only on the leader; as `ClientSession.offer`
 */
export function queueReply(
  cluster: Cluster,
  session: ClientSession,
  message: MessageBytes,
  length: number,
  limit?: number,
): boolean {
  // Not by `instanceof`, because the container may belong to another copy of this package.
  const replies = (cluster as Partial<ServiceCluster>).sessions?.replies;
  return (replies?.offerOrQueue(session, message, length, limit) ?? session.offer(message, 0, length)) > 0;
}
