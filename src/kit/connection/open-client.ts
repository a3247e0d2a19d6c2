import { AeronError, printable } from '../../agrona/internal.ts';
import { checkNumber, createSessionOpener, type SessionOptions } from '../../launch/internal.ts';
import { defaultPlatform, type Platform } from '../../platform/mod.ts';
import { clientObject, ServiceCaller } from '../client/mod.ts';
import { type Duration, durationMs } from '../definition/mod.ts';
import { acceptingPieces, MAX_CLIENT_NAME_LENGTH, withClientName } from '../encoding/mod.ts';

/** The maximum number of calls in flight, which is the number of results that a service keeps for a client. */
const MAX_IN_FLIGHT = 4096;

export interface ConnectOptions extends SessionOptions {
  /** The expected name of the service. Without it, connecting to a different service is noticed only at the first call. */
  readonly service?: string;
  /**
   * The version of the service that this program needs. While an earlier one is active, a call that it does not have fails with
   * NOT_ACTIVE_YET. Without this option, the client has no method for such a call until the leader has the new version.
   */
  readonly version?: number;
  /**
   * The name under which the console and the metrics show this client, up to 100 characters. By default, it is that of the
   * program and its host: 'checkout on web-1'. A client may claim any name, so do not base permissions on it.
   */
  readonly name?: string;
  /**
   * How long to keep trying when the cluster cannot be reached, such as '1m'. After that, the client
   * closes; while it has live queries, it stays open and its calls fail. Unlimited by default.
   */
  readonly giveUpAfter?: Duration;
  /** The maximum number of calls in flight, up to 4096; 1024 by default. The client sends fewer if they would wait in the cluster for over 100 ms. Further calls are queued. */
  readonly maxInFlight?: number;
}

/** Opens a client; see `connect`. */
export async function openClient(options: ConnectOptions): Promise<object> {
  const { version, giveUpAfter, maxInFlight = 1024, platform = defaultPlatform() } = options;
  checkNumber('maxInFlight', maxInFlight, 1, MAX_IN_FLIGHT);
  checkNumber('version', version ?? 1, 1, 2 ** 31 - 1);
  const giveUpAfterMs = giveUpAfter === undefined ? Infinity : durationMs(giveUpAfter);
  const name = nameOf(options, platform);
  const extendEgress = (channel: string): string => withClientName(acceptingPieces(channel), name);
  const opener = await createSessionOpener(options, giveUpAfterMs, extendEgress, true);
  const caller = new ServiceCaller({
    platform,
    maxInFlight,
    maxMessageLength: opener.maxMessageLength,
    version,
    giveUpAfterMs,
    isTraced: platform.name !== 'simulated',
    openSession: (signal, onMessage, memberId) => opener.open(signal, { onMessage }, memberId),
  });
  const closed = caller.closed.then(async (reason) => {
    await opener.close();
    return reason;
  });
  const close = async () => {
    await caller.close();
    await closed;
  };
  try {
    await serviceFound(caller, options);
  } catch (error) {
    await close();
    throw options.signal?.aborted ? options.signal.reason : error;
  }
  return clientObject(caller, close, closed);
}

function nameOf({ name }: ConnectOptions, { environment: { programName = 'node', hostName } }: Platform): string {
  if (name === undefined) {
    return `${programName} on ${hostName}`.slice(0, MAX_CLIENT_NAME_LENGTH);
  }
  if (typeof name !== 'string' || name === '' || name.length > MAX_CLIENT_NAME_LENGTH) {
    throw new AeronError(
      'CONFIGURATION',
      `option name = '${printable(String(name).slice(0, 2 * MAX_CLIENT_NAME_LENGTH))}' must be a text of 1 to ${MAX_CLIENT_NAME_LENGTH} characters, such as 'checkout'`,
    );
  }
  return name;
}

/** Waits for the first message of the service, and checks its name. */
async function serviceFound(caller: ServiceCaller, { service, signal }: ConnectOptions): Promise<void> {
  const abort = () => void caller.close();
  signal?.addEventListener('abort', abort, { once: true });
  if (signal?.aborted) {
    // The signal was aborted while the driver started.
    abort();
  }
  try {
    const facts = await Promise.race([caller.facts, caller.closed.then((reason) => Promise.reject(reason))]);
    if (service !== undefined && facts.service !== service) {
      throw new AeronError(
        'WRONG_SERVICE',
        `the cluster runs the service '${facts.service}' instead of '${service}'; correct the option members or service of the client`,
      );
    }
  } finally {
    signal?.removeEventListener('abort', abort);
  }
}
