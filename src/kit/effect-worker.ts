import { messageOf } from '../agrona/internal.ts';
import { type LogOptions, loadAuthenticator, logTargetOf, newLog } from '../launch/internal.ts';
import { defaultPlatform } from '../platform/mod.ts';
import { callerOf, checkEffects, EffectRunner } from './client/mod.ts';
import { type ConnectOptions, openClient } from './connection/open-client.ts';
import type { AnyEffects, ClientMembers, EffectsOf } from './definition/mod.ts';

export interface EffectWorkerOptions<Defined = unknown>
  extends Omit<ConnectOptions, 'maxInFlight' | 'maxMessageLength' | 'version'>,
    LogOptions {
  /** The functions that perform effects, by name, in an object or a class instance. The worker claims only these. */
  readonly effects: unknown extends Defined ? AnyEffects | object : Partial<EffectsOf<Defined>>;
}

export interface EffectWorker extends AsyncDisposable {
  /** Resolves after `close`. Rejects if the worker has failed, such as after `giveUpAfter`. */
  readonly closed: Promise<void>;
  /** Gives running attempts three seconds to end, aborts the rest, and hands them over to other workers. */
  close(): Promise<void>;
}

/** Starts a worker; see `runEffects`. @param member that of the process, for the log */
export async function openWorker<Defined>(
  options: EffectWorkerOptions<Defined>,
  member?: number,
): Promise<EffectWorker> {
  const { effects, logger, logFormat, ...connection } = options;
  checkEffects(effects);
  const platform = options.platform ?? defaultPlatform();
  const target = logTargetOf({ logger, logFormat, member }, platform.environment);
  const client = (await openClient(connection)) as ClientMembers<unknown>;
  // Neither the runner nor the service knows the addresses for the commands that they suggest.
  const withMembers = (text: string): string =>
    text.replace(/(?<=`aeron\seffects)( <members>)?/g, ` ${options.members}`);
  const caller = callerOf(client);
  const warn = (text: string, stack = ''): void =>
    newLog({ ...target, service: caller.latestFacts?.service }, platform.clock)(
      'warn',
      `${withMembers(text)}\n${stack}`,
    );
  const runner = new EffectRunner(caller, effects, platform, warn);
  let closing: Promise<void> | undefined;
  const close = () => {
    closing ??= runner.stop().then(() => client.close());
    return closing;
  };
  return { closed: runner.ended.finally(close), close, [Symbol.asyncDispose]: close };
}

interface MemberOptions extends Pick<ConnectOptions, 'members' | 'timeouts'>, LogOptions {
  readonly member: number;
  readonly effects?: object;
  readonly authenticator?: string | URL;
}

/**
 * Checks the option `effects` of `serve`. If it is set, returns a function that starts a worker on the member's driver, and so with
 * its credentials. That returns a function that closes the worker.
 * @throws AeronError CONFIGURATION
 */
export function prepareMemberWorker(options: MemberOptions, warn: (text: string) => void) {
  const { member, members, effects, timeouts, logger, logFormat, authenticator } = options;
  if (effects === undefined) {
    return undefined;
  }
  checkEffects(effects);
  return (aeronDirectoryName: string) => {
    const stopping = new AbortController();
    const { signal } = stopping;
    const connection = { members, timeouts, aeronDirectoryName, name: `effects of member ${member}`, signal };
    const opened = loadAuthenticator(authenticator?.toString()).then(({ credentialsSupplier }) =>
      openWorker({ ...connection, credentialsSupplier, effects, logger, logFormat }, member),
    );
    opened
      .then(({ closed }) => closed)
      .catch((error) => signal.aborted || warn(`this member runs no effects: ${messageOf(error)}`));
    return async () => {
      stopping.abort();
      await (await opened.catch(() => undefined))?.close();
    };
  };
}
