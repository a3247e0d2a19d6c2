import type { EffectsReport } from '../cluster/protocol/mod.ts';
import { callerOf, requestEffects } from '../kit/client/mod.ts';
import type { OperatorRequest } from '../kit/encoding/mod.ts';
import { connect, type Service } from '../kit/mod.ts';
import { type AdminOptions, parseAddresses } from './connection.ts';

/** Applies the request of an operator to the outbox of a service, and describes the outbox afterwards. */
export async function manageEffects(request: OperatorRequest, options: AdminOptions): Promise<EffectsReport> {
  const { members, credentials, credentialsSupplier, signal } = options;
  await using client = await connect<Service>({
    members: parseAddresses(members).map(({ ingress }) => ingress),
    name: 'aeron effects',
    giveUpAfter: '30s',
    ...(signal && { signal }),
    credentials,
    ...(credentialsSupplier && { credentialsSupplier }),
  });
  return (await requestEffects(callerOf(client), request, signal)) as EffectsReport;
}
