import { AgentTerminationError } from '../../agrona/internal.ts';
import type { AnyService } from '../definition/mod.ts';

/** A flag in the result of `appVersionOf`, which distinguishes it from the default version of a consensus module. */
const MARK = 0x8000;

/**
 * Encodes the version of a service as the application version that the leader's consensus module writes to the log at
 * the start of its term. The major version, which determines whether members are compatible, is always 0.
 */
export function appVersionOf(serviceVersion: number): number {
  return MARK | (serviceVersion % MARK);
}

/** Returns the version that a log names; undefined if it names none, or that of this service. */
export function otherVersion({ version }: AnyService, ofLog: number): number | undefined {
  return (ofLog & MARK) === 0 || ofLog === appVersionOf(version) ? undefined : ofLog - MARK;
}

/**
 * Rejects log entries that were first applied by another version of the service, because clients have received the
 * results of that version.
 * @param ofLog the version in the log, or in the preceding snapshot
 * @param ofMember the version of this member; without the flag, nothing is rejected
 * @throws AgentTerminationError
 */
export function checkVersion({ name, version }: AnyService, ofLog: number, ofMember: number): void {
  if (ofLog !== ofMember && (ofLog & ofMember & MARK) !== 0) {
    const other = ofLog - MARK;
    throw new AgentTerminationError(
      `the log has calls that were answered by version ${other} of service '${name}', and this is version ${version}, which might return ` +
        `different results. Shut version ${other} down with a snapshot ('aeron cluster-tool <cluster dir> shutdown') before you start ` +
        `version ${version}. If the other members have that snapshot, empty the directory of this one: it then copies their state`,
    );
  }
}
