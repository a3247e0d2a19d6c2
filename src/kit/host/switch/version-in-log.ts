import { AgentTerminationError } from '../../../agrona/internal.ts';
import { type AnyService, type Service, versionsOf } from '../../definition/mod.ts';

/** A flag in the result of `appVersionOf`, which distinguishes it from the default version of a consensus module. */
const MARK = 0x8000;
/**
 * The flag in place of `MARK` for a program that has earlier versions too. It lies above the major version, so that earlier
 * releases see no version of a service there, and follow such a leader.
 */
const HAS_PREVIOUS = 0x100_0000;
/** The bits above that flag say how far back the oldest version of the program lies; 0 if that is unknown, or does not fit. */
const SPAN_SHIFT = 25;
const MAX_SPAN = 63;

/** Encodes the version of a service that answers the entries of a log. */
export function versionInLogOf(serviceVersion: number): number {
  return MARK | (serviceVersion % MARK);
}

/**
 * Encodes the version of a service as the application version that the leader's consensus module writes to the log at
 * the start of its term. The major version, which determines whether members are compatible, is always 0.
 */
export function appVersionOf(program: Service): number {
  const { version } = program;
  const span = version - versionsOf(program).at(-1)!.version;
  return span === 0
    ? versionInLogOf(version)
    : HAS_PREVIOUS | ((span > MAX_SPAN ? 0 : span) << SPAN_SHIFT) | (version % MARK);
}

/**
 * Returns the version that answers the entries of a new term. A leader with one version answers with that. A leader with
 * several continues with the version of the log, and begins a new log with its newest one. If the log is older than all of
 * them, as in an old backup, it continues with its oldest one, to which it has migrated the snapshot.
 * @param ofLog the version before the term; 0 at the beginning of the log
 * @param ofLeader the application version of the term
 * @param inUse the version that has answered earlier entries, if there are any
 */
export function versionInTerm(ofLog: number, ofLeader: number, inUse: AnyService | undefined): number {
  if ((ofLeader & HAS_PREVIOUS) !== 0) {
    const span = ofLeader >> SPAN_SHIFT;
    const oldest = (ofLeader % MARK) - span;
    if (span > 0 && (ofLog & MARK) !== 0 && ofLog % MARK < oldest) {
      return versionInLogOf(oldest);
    }
    return ofLog === 0 && inUse === undefined ? versionInLogOf(ofLeader) : ofLog;
  }
  // A member that lacks the new version may be elected before it has applied the switch. It ends there, and answers nothing.
  const isOutdated = inUse?.previous !== undefined && findVersion(inUse.previous, ofLeader) !== undefined;
  return isOutdated ? ofLog : ofLeader;
}

/** Returns the definition of the version that a log names, if a program has it. */
export function findVersion(program: Service, ofLog: number): AnyService | undefined {
  return versionsOf(program).find(({ version }) => versionInLogOf(version) === ofLog);
}

/** Returns the version that a log names; undefined if it names none, or that of this service. */
export function otherVersion({ version }: AnyService, ofLog: number): number | undefined {
  return (ofLog & MARK) === 0 || ofLog === versionInLogOf(version) ? undefined : ofLog - MARK;
}

/** Whether an application version is that of `appVersionOf`. Only such members refuse the entries of other versions. */
export function namesVersion(appVersion: number): boolean {
  return (appVersion & (MARK | HAS_PREVIOUS)) !== 0;
}

/** Creates the error for log entries that another version has applied first: clients have received the results of that one. */
export function answeredByOther({ name, version }: AnyService, other: number): AgentTerminationError {
  const advice =
    other < version
      ? `Give this program version ${other} too, with 'previous' in the definition, or shut version ${other} down with a snapshot ('aeron ` +
        `cluster-tool <cluster dir> shutdown') before you start version ${version}. If the other members have a snapshot of version ` +
        `${version}, run \`aeron repair\` for this one: it then copies their state`
      : `Run version ${other} here`;
  return new AgentTerminationError(
    `the log has calls that were answered by version ${other} of service '${name}', and this is version ${version}, which might return ` +
      `different results. ${advice}`,
  );
}

/** Creates the error for a switch to a version that this program lacks, or else whose migration has this failure here. */
export function cannotFollow(
  { name, version: own }: AnyService,
  version: number,
  position: number,
  failure?: string,
): AgentTerminationError {
  const where = `service '${name}' has switched to version ${version} at position ${position} of the log`;
  if (failure !== undefined) {
    return new AgentTerminationError(
      `${where}, but on this member ${failure}. Install the program that the other members have, or run \`aeron repair\` for this ` +
        'member: it then copies their state',
    );
  }
  const advice =
    own < version
      ? 'Install the program that the other members have: there is no way back after a switch'
      : "Give this program the version before too, with 'previous' in the definition, or run `aeron repair` for this member: it then " +
        'copies the state of the others';
  return new AgentTerminationError(`${where}, and this member has applied the log with version ${own}. ${advice}`);
}
