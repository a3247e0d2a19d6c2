import { AeronError, AgentTerminationError } from '../../../agrona/internal.ts';
import type { Digest } from '../machine/digest.ts';
import type { LogEntry } from '../machine/handler-context.ts';

/** The log entries between two digests, as this service has applied them. */
export interface Window {
  readonly from: number;
  /** The position of the first entry with a change. Earlier snapshots contain nothing of this window. */
  readonly firstChangeAt?: number | undefined;
  readonly own: Digest;
  /** The ids of the members that led during its calls. */
  readonly leaders: readonly number[];
  /** Whether the hash can be compared; see `Upgrade.isHashUnknown`. */
  readonly isKnown: boolean;
}

/** A window, and what the leader has logged about it. */
export interface Claim {
  readonly window: Window;
  readonly leader: Digest;
}

export interface DisputedClaim extends Claim {
  /** The log position at which this member learned of the difference. */
  readonly openedAt: number;
}

/** A new leader also logs the digests that it took as a follower. No client has seen those results. */
export function isAnswered({ window, leader }: Claim): boolean {
  return window.leaders.includes(leader.memberId);
}

/** Checks that a service produces the state and the results that clients were told. Members, copies and standbys each have one. */
export interface Verifier {
  /** Why the state must not be used, although the service continues. */
  readonly objection?: AeronError | undefined;
  /** Called before the first entry that is applied to an initial or migrated state. */
  onOrigin?(entry: LogEntry, state: unknown): void;
  /** Called with the running hash after each entry that can change it. */
  afterEntry?(entry: LogEntry, hash: number): void;
  /** Called when the log has the leader's digest of a window. */
  onLeaderDigest?(window: Window, leader: Digest): void;
}

export function contradicts({ own, isKnown }: Window, leader: Digest): boolean {
  return isKnown && leader.hash !== 0 && leader.hash !== own.hash;
}

/** Wraps an error so that it terminates the service. */
export function fatal(cause: AeronError): AgentTerminationError {
  return new AgentTerminationError(`${cause.code}: ${cause.message}`, { cause });
}

export function copyDiffers(service: string, how: string): AeronError {
  return new AeronError(
    'COPY_DIFFERS',
    `a copy of service '${service}' is not used, because ${how}. Copies load the service from disk: do not change the files of a ` +
      'running member, and install each build in its own directory. Copies are used again after a graceful restart',
  );
}
