import { setTimeout } from 'node:timers/promises';
import { AeronError } from '../agrona/internal.ts';
import { keyAdvice } from '../cluster/admin/mod.ts';
import { type ConnectOptions, connect, type Service, type ServiceClient } from '../kit/mod.ts';
import { nativePlatform } from '../platform/native/internal.ts';
import { findCredentials } from '../protocol/internal.ts';

/** A cluster that serves has usually answered by then. */
const PROBE_DELAY_MS = 2000;

/**
 * Like `connect`, but `giveUpAfter` applies only to silence. If the leader keeps saying why it cannot serve, this fails within
 * seconds, because the operator has to act on that first. Silence gets a warning.
 * @throws AeronError CLUSTER_UNAVAILABLE; as `connect`
 */
export async function connectUnlessUnavailable(options: ConnectOptions): Promise<ServiceClient<Service>> {
  const [unavailable, settled] = [new AbortController(), new AbortController()];
  const probing = probe({ ...options, signal: settled.signal }).then((error) => error && unavailable.abort(error));
  const signal = AbortSignal.any([unavailable.signal, ...(options.signal ? [options.signal] : [])]);
  try {
    return await connect<Service>({ ...options, signal });
  } finally {
    settled.abort();
    await probing;
  }
}

/** Returns the leader's reason, or undefined after the signal. Other errors are left to the real client. */
async function probe(options: ConnectOptions & { readonly signal: AbortSignal }): Promise<AeronError | undefined> {
  const { signal, credentials } = options;
  const platform = nativePlatform();
  let owesHint = true;
  while (!signal.aborted) {
    try {
      await setTimeout(PROBE_DELAY_MS, undefined, { signal });
      await (await connect<Service>({ ...options, giveUpAfter: '3s' })).close();
    } catch (error) {
      if (AeronError.hasCode(error, 'CLUSTER_UNAVAILABLE')) {
        return error;
      }
      if (owesHint && AeronError.hasCode(error, 'CLUSTER_CONNECT_TIMEOUT')) {
        owesHint = false;
        const lacksKey = findCredentials(credentials, platform) === undefined;
        platform.environment.warn(`still waiting for a member to answer. ${keyAdvice(lacksKey)}`);
      }
    }
  }
  return undefined;
}
