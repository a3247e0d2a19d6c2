import type { ConnectOptions } from './connection/open-client.ts';
import type { ServiceClient } from './definition/mod.ts';

/**
 * Connects a client to a service. The client has a method for each command and query, typed by the definition.
 *
 *     await using bank = await connect<typeof ledger>({ members: ['a:9000', 'b:9000', 'c:9000'] });
 *     const { balance } = await bank.deposit({ account: 'ada', amount: 5n });
 *
 * Each call is applied and answered exactly once, even if the leader changes or the connection is lost. See
 * `ServiceClient` for the other methods. If the cluster is not available yet, `connect` waits for it.
 *
 * @throws AeronError CONFIGURATION, WRONG_SERVICE, AUTHENTICATION_REJECTED, CLUSTER_CONNECT_TIMEOUT after
 *   `giveUpAfter`; the reason of the signal
 */
export async function connect<Defined>(options: ConnectOptions): Promise<ServiceClient<Defined>> {
  const { openClient } = await import('./connection/open-client.ts');
  return (await openClient(options)) as ServiceClient<Defined>;
}
