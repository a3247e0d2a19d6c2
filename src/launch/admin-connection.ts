import {
  AeronError,
  type CredentialsSupplier,
  type Procedure,
  printable,
  rethrowingErrorHandler,
  SECOND_NS,
} from '../agrona/internal.ts';
import { Aeron, Wait } from '../client/internal.ts';
import { type Asking, createAdminContext } from '../cluster/admin/mod.ts';
import { type MemberEndpoints, Members, parseMemberEndpoints } from '../cluster/protocol/mod.ts';
import { nativePlatform } from '../platform/native/internal.ts';
import { findCredentials } from '../protocol/internal.ts';
import { complete } from './complete.ts';
import { MediaDriver } from './media-driver.ts';
import { catchupChannelFor, withNetworkDefaults } from './network-defaults.ts';

export interface AdminOptions {
  /**
   * The addresses of members, as for `serve`: ['a:9000', 'b:9000'] or 'a:9000,b:9000'. One running member is enough. For
   * other clusters, pass the value of the option `clusterMembers`.
   */
  readonly members: string | readonly string[];
  /**
   * The path or the contents of an operator's file from `aeron credentials`; by default AERON_CREDENTIALS. All traffic is then
   * encrypted and authenticated.
   */
  readonly credentials?: string | undefined;
  /** Credentials for the authenticators of the consensus modules and the archives. */
  readonly credentialsSupplier?: CredentialsSupplier | undefined;
  /** Cancels running and later operations. */
  readonly signal?: AbortSignal | undefined;
}

/** An embedded media driver with a client, for the duration of one operation. */
export interface Connection extends Asking, AsyncDisposable {
  /** Runs a procedure on the event loop. @throws its error, or the reason of the signal */
  run<T>(procedure: Procedure<T>): Promise<T>;
}

/** @param timeoutNs for each response; by default longer than an election with upstream's timeouts */
export async function openConnection(
  { members, credentials, credentialsSupplier, signal }: AdminOptions,
  timeoutNs = 30 * SECOND_NS,
): Promise<Connection> {
  const platform = nativePlatform();
  const endpoints = parseAddresses(members).map(({ consensus }) => consensus);
  const driverOptions = withNetworkDefaults({ credentials }, platform);
  const context = createAdminContext(platform, endpoints, {
    catchupChannel: catchupChannelFor(driverOptions, platform),
    clusterBackupResponseTimeoutNs: timeoutNs,
    clusterBackupProgressTimeoutNs: timeoutNs,
    credentialsSupplier,
    clusterArchiveContext: { credentialsSupplier },
  });
  // A refusal is authenticated, so there is no point in waiting for a timeout.
  const refused = new AbortController();
  const ending = AbortSignal.any([refused.signal, ...(signal ? [signal] : [])]);
  let hasWarned = false;
  const errorHandler = (error: unknown) => {
    if (AeronError.hasCode(error, 'CREDENTIALS_REFUSED')) {
      refused.abort(error);
    } else if (AeronError.hasCode(error, 'SEND_FAILED') && !hasWarned) {
      hasWarned = true;
      platform.environment.warn(error.message);
    }
  };
  const driver = await MediaDriver.launchEmbedded({ ...driverOptions, errorHandler }, { platform });
  try {
    // Members that exit cause errors, which show as missing responses.
    const handlers = { errorHandler: () => {}, subscriberErrorHandler: rethrowingErrorHandler };
    const aeron = await Aeron.connect({ platform, aeronDirectoryName: driver.aeronDirectoryName, ...handlers });
    return {
      aeron,
      context,
      lacksKey: findCredentials(credentials, platform) === undefined,
      run: (procedure) => complete(procedure, new Wait(platform, ending)),
      async [Symbol.asyncDispose]() {
        aeron.close();
        await driver.close();
      },
    };
  } catch (error) {
    await driver.close();
    throw error;
  }
}

/** Parses the option `members`. @throws AeronError CONFIGURATION; ClusterError INVALID_CLUSTER_MEMBERS */
export function parseAddresses(members: AdminOptions['members']): MemberEndpoints[] {
  const text = String(members);
  if (/^\d+,/.test(text)) {
    return Members.parse(text).all.map(({ endpoints }) => endpoints);
  }
  return text.split(',').map((address) => {
    const [, host, port] = /^([^/\s|=]+):(\d+)$/.exec(address.trim()) ?? [];
    if (host === undefined) {
      throw new AeronError('CONFIGURATION', `'${printable(address)}' must have a host and a port, as in a:9000`);
    }
    return parseMemberEndpoints([0, 1, 2, 3, 4].map((offset) => `${host}:${Number(port) + offset}`).join());
  });
}
