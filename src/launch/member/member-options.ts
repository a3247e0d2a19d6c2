import type { Duration } from '../../platform/options/mod.ts';
import type { ClusterNodeOptions } from '../cluster-node.ts';
import type { ServiceLogOptions } from '../log.ts';

/** The options that `serveMember` and the kit's `serve` share. */
export interface MemberOptions extends ServiceLogOptions {
  /** The index of this member in `members`, starting with 0. */
  readonly member: number;
  /**
   * The addresses of all members, in the same order on each of them: ['a:9000', 'b:9000', 'c:9000']. A member uses five
   * consecutive ports: 9000 for clients, and 9001 to 9004 for the other members.
   */
  readonly members: readonly string[];
  /**
   * Whether this member is new to a cluster that is running. As long as it has no data, it then waits until it is added:
   * `aeron members a:9000 add 1 b:9000`. A member that has data ignores this, and follows the list of members in its log.
   */
  readonly join?: boolean;
  /**
   * The parent directory for the data of the service. Each member creates its own subdirectory, such as 'data/ledger-0'.
   * `serveMember` also takes the directory of a Java member, and uses its data in place.
   */
  readonly dir: string;
  /**
   * When a member acknowledges a message as stored. 1 (the default): after it has been written to disk, so that
   * answered calls survive a power failure of all members. 0: after it has been passed to the operating system, which
   * is faster, and sufficient for tests.
   */
  readonly fileSyncLevel?: 0 | 1 | 2;
  /**
   * The timeouts of the cluster, which must be the same on all members. 'local-network' (the default): a new leader is
   * elected after one second of silence, and at the start, two of three members wait five seconds for the third.
   * 'upstream': ten and sixty seconds, for members in different locations, or on machines that may pause for seconds.
   */
  readonly timeouts?: 'local-network' | 'upstream';
  /**
   * Whether a handler that reads the clock, uses `Math.random()` or is otherwise not deterministic fails, with an
   * error that names the line and the alternative. true by default: without this check, such a handler makes the
   * state of the members diverge.
   */
  readonly determinismGuard?: boolean;
  /**
   * The time after which a command, timer or query is reported as slow, in milliseconds: in the log, by `aeron doctor`
   * and by the other tools. All other calls wait while a handler runs. 100 ms by default; 0 disables the report.
   */
  readonly handlerBudgetMs?: number;
  /**
   * The TCP address at which the member serves `/healthz`, `/readyz` and `/metrics` over HTTP (with `credentials`, metrics need a token):
   * '0.0.0.0:7421', or a port of localhost. By default, it is the value of the variable AERON_MONITOR, or else there is no server.
   */
  readonly monitor?: string | number;
  /**
   * The time within which calls, results, topic messages and deleted state are erased from the disk, such as '30d'; by default
   * AERON_RETENTION, or else no limit. Give the same to all members. See docs/operate/personal-data.md.
   */
  readonly retention?: Duration | undefined;
  /**
   * The path or the contents of `member.key` from `aeron credentials`; by default AERON_CREDENTIALS. All traffic is then
   * encrypted and authenticated. Changes of the file apply within a second.
   */
  readonly credentials?: string | undefined;
  /** A module whose default export returns a custom `Authenticator` for the sessions of clients. See docs/operate/security.md. */
  readonly authenticator?: string | URL;
  /** Further options for the media driver, the archive and the consensus module, as for `ClusterNode.launch`. */
  readonly node?: Partial<Omit<ClusterNodeOptions, 'services'>>;
}

export const MEMBER_OPTIONS: Readonly<Record<keyof MemberOptions, true>> = {
  member: true,
  members: true,
  join: true,
  dir: true,
  fileSyncLevel: true,
  timeouts: true,
  determinismGuard: true,
  handlerBudgetMs: true,
  monitor: true,
  retention: true,
  credentials: true,
  authenticator: true,
  node: true,
  logger: true,
  logFormat: true,
  logLevel: true,
};
