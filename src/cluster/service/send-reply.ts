import { AeronError, MILLISECOND_NS, messageOf, SECOND_NS } from '../../agrona/internal.ts';
import { type MessageBytes, Publication } from '../../client/internal.ts';
import { unguarded } from '../../platform/guard/mod.ts';
import { ClusterEvent } from '../protocol/mod.ts';
import type { ClientSession } from './api/client-session.ts';
import type { Cluster } from './api/cluster.ts';
import { ServiceCluster } from './state/service-cluster.ts';

/** How long a service may wait in each second, for all its clients together. */
const WAIT_PER_SECOND_NS = 100 * MILLISECOND_NS;

const budgets = new WeakMap<Cluster, { readonly endNs: number; leftNs: number }>();
/** Sessions whose last reply was dropped. Waiting for them again would use up the time of the others. */
const stuck = new WeakSet<ClientSession>();

const mayRetry = (result: number): boolean =>
  result === Publication.BACK_PRESSURED || result === Publication.ADMIN_ACTION;

/**
 * Sends a message to a client, and retries under back pressure for at most 100 ms per second. A reply to a client that
 * is gone is dropped. So is one that is too long or still back-pressured, which is logged as a warning.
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
  const offer = (): boolean => !mayRetry(session.offer(message));
  try {
    // The second attempt is for the end of a term, which needs no wait.
    if (offer() || offer()) {
      stuck.delete(session);
    } else if (!stuck.has(session) && !retry(cluster, offer)) {
      stuck.add(session);
      report(cluster, 'a client does not read its replies fast enough; they are dropped until it catches up');
    }
  } catch (error) {
    if (!AeronError.hasCode(error, 'MESSAGE_TOO_LONG')) {
      throw error;
    }
    report(cluster, `a reply is too long for the egressChannel of its client: ${messageOf(error)}`);
  }
}

function retry(cluster: Cluster, offer: () => boolean): boolean {
  const { clock } = cluster.aeron.context.platform;
  const nowNs = (): number => unguarded(() => clock.nanoTime());
  const startNs = nowNs();
  let budget = budgets.get(cluster);
  if (budget === undefined || startNs >= budget.endNs) {
    budget = { endNs: startNs + SECOND_NS, leftNs: WAIT_PER_SECOND_NS };
    budgets.set(cluster, budget);
  }
  let isDone = false;
  cluster.idleStrategy.reset();
  while (!isDone && nowNs() - startNs < budget.leftNs) {
    cluster.idleStrategy.idle(0);
    isDone = offer();
  }
  budget.leftNs -= nowNs() - startNs;
  return isDone;
}

function report(cluster: Cluster, text: string): void {
  const { errorHandler } = cluster instanceof ServiceCluster ? cluster : cluster.aeron.context;
  unguarded(() => errorHandler(new ClusterEvent(text)));
}
