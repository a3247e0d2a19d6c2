import { AeronError, MILLISECOND_NS } from '../../agrona/internal.ts';
import type { ClusterClient, ClusterClientOptions } from '../../cluster/client/mod.ts';
import { defaultPlatform } from '../../platform/mod.ts';
import { checkNames, type Duration, durationMs } from '../../platform/options/mod.ts';
import { createSessionOpener } from './session-opener.ts';
import { SESSION_OPTIONS, type SessionOptions } from './session-options.ts';

export interface ConnectClusterOptions
  extends SessionOptions,
    Pick<ClusterClientOptions, 'onMessage' | 'maxQueuedMessages'> {
  /** How long to wait for a leader, when connecting and during a failover; '15s' by default. */
  readonly giveUpAfter?: Duration;
  /** The `aeron.cluster.ingress.stream.id` of the members; 101 by default. */
  readonly ingressStreamId?: number;
  /** The stream on which this client gets its replies; 102 by default. */
  readonly egressStreamId?: number;
}

const OPTIONS: Readonly<Record<keyof ConnectClusterOptions, true>> = {
  ...SESSION_OPTIONS,
  giveUpAfter: true,
  ingressStreamId: true,
  egressStreamId: true,
  onMessage: true,
  maxQueuedMessages: true,
};

/**
 * Opens a session with a cluster, given only the ingress endpoints of its members. The clients of a process share an embedded
 * media driver, which closes with the last of them.
 *
 *     await using client = await connectCluster({ members: ['a:9000', 'b:9000', 'c:9000'] });
 *     await client.send('hello');
 *
 * @throws AeronError CONFIGURATION, UNKNOWN_HOST, CREDENTIALS_REFUSED, CLUSTER_CONNECT_TIMEOUT; and as `ClusterClient.connect`
 */
export async function connectCluster(options: ConnectClusterOptions): Promise<ClusterClient> {
  checkNames('connectCluster', options, OPTIONS);
  const {
    onMessage,
    maxQueuedMessages,
    ingressStreamId,
    egressStreamId,
    signal = new AbortController().signal,
  } = options;
  const { clock } = options.platform ?? defaultPlatform();
  const giveUpAfterMs = Math.max(1, durationMs(options.giveUpAfter ?? '15s'));
  const newLeaderTimeoutNs = giveUpAfterMs * MILLISECOND_NS;
  const opener = await createSessionOpener(options, giveUpAfterMs);
  const deadlineNs = clock.nanoTime() + newLeaderTimeoutNs;
  for (;;) {
    try {
      const client = await opener.open(signal, {
        onMessage,
        maxQueuedMessages,
        newLeaderTimeoutNs,
        ingressStreamId,
        egressStreamId,
      });
      const released = client.closed.then(opener.close);
      const closeSession = client.close.bind(client);
      client.close = () => closeSession().then(() => released);
      return client;
    } catch (error) {
      const isTemporary =
        AeronError.hasCode(error, 'CLUSTER_CONNECT_TIMEOUT') || AeronError.hasCode(error, 'CONNECTION_LOST');
      if (!isTemporary || clock.nanoTime() >= deadlineNs) {
        await opener.close();
        throw error;
      }
    }
  }
}
