import { AeronError, type CredentialsSupplier } from '../../agrona/internal.ts';
import type { Platform } from '../../platform/mod.ts';

/** The options that `connectCluster` and the kit's `connect` share. */
export interface SessionOptions {
  /** The addresses of the members, as passed to `serve`: ['a:9000', 'b:9000', 'c:9000']. */
  readonly members: readonly string[];
  /**
   * The address or host name at which the members can reach this machine. By default, it is the source address of
   * packets to the members. It must belong to this machine; for address translation, see `nat`.
   */
  readonly address?: string;
  /**
   * Whether the members cannot reach this machine, as behind NAT, in a container or behind a firewall. They then answer over a
   * response channel that the client opens. By default, the client detects this, which delays its first connection by a second.
   */
  readonly nat?: boolean;
  /**
   * The directory of a running media driver on this machine. By default, all clients of this process share an embedded driver.
   */
  readonly aeronDirectoryName?: string;
  /**
   * The maximum length of the input or the result of a call, in bytes; 128 KiB by default. The client and the leader
   * use up to 48 times as much memory. Inputs are also limited to an eighth of the log's term length: 512 KiB for
   * members started by `serve`.
   */
  readonly maxMessageLength?: number;
  /**
   * 'local-network' (the default): the client notices within a second that the machine of the leader has failed.
   * 'upstream': for networks that may pause for seconds.
   */
  readonly timeouts?: 'local-network' | 'upstream';
  /**
   * The path or the contents of a client's file from `aeron credentials`; by default AERON_CREDENTIALS. All traffic is then
   * encrypted and authenticated. With `aeronDirectoryName`, the credentials of that driver apply instead.
   */
  readonly credentials?: string | undefined;
  /** Provides the credentials for the authenticator of the cluster. */
  readonly credentialsSupplier?: CredentialsSupplier;
  /** Cancels the attempt to connect. */
  readonly signal?: AbortSignal;
  /** The platform to run on: native by default. A simulated platform needs an `aeronDirectoryName`. */
  readonly platform?: Platform;
}

export const SESSION_OPTIONS: Readonly<Record<keyof SessionOptions, true>> = {
  members: true,
  address: true,
  nat: true,
  aeronDirectoryName: true,
  maxMessageLength: true,
  timeouts: true,
  credentials: true,
  credentialsSupplier: true,
  signal: true,
  platform: true,
};

export function checkNumber(option: string, value: number, min: number, max: number): void {
  if (!Number.isInteger(value) || value < min || value > max) {
    throw new AeronError('CONFIGURATION', `option ${option} = ${value} must be a whole number from ${min} to ${max}`);
  }
}
