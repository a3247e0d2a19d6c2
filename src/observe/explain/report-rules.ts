import { HEALTH_REASONS } from '../../cluster/protocol/mod.ts';
import type { Facts, MemberFacts, Report } from './facts.ts';
import { capitalize, type Finding, RECENT_MS, REPEAT_MS } from './rule.ts';
import { SLOW_HANDLER_ADVICE } from './service-rules.ts';

/** The latest message of one kind from a member whose files were read. */
interface Message {
  readonly member: MemberFacts;
  readonly match: RegExpExecArray;
  /** Its age now, or when the member was killed. */
  readonly ageMs: number;
}

/** A kind of problem that components report themselves. */
interface Kind {
  readonly cause: string;
  /** Matches the messages of this project and of upstream. */
  readonly pattern: RegExp;
  /** @param who 'member 0', or 'a member' if it is unknown */
  readonly explain: (match: RegExpExecArray, who: string) => string;
  readonly advice: string;
  /** Whether the problem still exists, since a message stays in the error log; `keepsOut` by default. */
  readonly lasts?: (message: Message, facts: Facts) => boolean;
  /** Whether the problem prevents a member from participating. Such a problem is over when the member participates. */
  readonly isObstacle?: true;
  /** Whether the counters of a running member give better information. */
  readonly isCounted?: true;
  /** Whether a service container can report it. */
  readonly isOfService?: true;
}

const KINDS: readonly Kind[] = [
  {
    cause: 'version mismatch',
    isOfService: true,
    pattern: /incompatible version: ([\d.]+)(?: \(appVersion\))? (log|snapshot)=([\d.]+)/,
    explain: ([, own, what, other], who) =>
      `${who} cannot join: its application has version ${own}, and the ${what} is of version ${other}`,
    advice: 'Run the same appVersion on all members.',
  },
  {
    cause: 'other history',
    pattern: /member (\d+) cannot follow: its log is of term|the log of the leader lacks what is committed here/,
    explain: ([, other], who) =>
      `${other === undefined ? who : `member ${other}`} has a log with entries that the leader does not have`,
    advice:
      'Keep its data: it may be the only copy of calls that were answered. If most members were started with wrong directories, ' +
      'stop all, and start them with the right ones. Otherwise, if the others serve and it stays out: stop it, and run ' +
      '`aeron repair`. See "A member cannot follow" in docs/operate/troubleshooting.md.',
    lasts: keepsNamedOut,
  },
  {
    cause: 'different logs',
    isOfService: true,
    pattern: /have committed different logs|has committed another log than|differs from members? [\d, ]+ in its log/,
    explain: (_, who) => `${who} has committed another log than other members`,
    advice:
      'Keep the data of all members: each may have the only copy of calls that were answered. See "A member cannot follow" in ' +
      'docs/operate/troubleshooting.md.',
    lasts: keepsOut,
  },
  {
    cause: 'foreign data',
    pattern: /has the data of .*, but member (\d+) has that of .*: they ignore each other/,
    explain: ([, other], who) => `${who} and member ${other} have the data of different clusters or timelines`,
    advice:
      'Stop the one that stays out while the others serve, and start it with the right directory. If it was left out of a restore, ' +
      'run `aeron repair`.',
    lasts: (message, facts) => keepsOut(message) || keepsNamedOut(message, facts),
  },
  {
    cause: 'different results',
    isOfService: true,
    pattern: /differs from (members? [\d, ]+) in its replies, .*, (first [^;]+)/,
    explain: ([, others, where], who) => `the service of ${who} has had other results than on ${others}, ${where}`,
    advice:
      "Give all members the same code, settings and files, and restart those that had others. Without compareResults 'enforce', a " +
      'failover can change what clients have seen. See "Clustered services" in docs/operate/divergence.md.',
    lasts: isRepeated,
  },
  {
    cause: 'full disk',
    pattern: /no space\b|ENOSPC|No space left on device|low storage threshold=/,
    explain: (_, who) => `${who} has no space left on its disk`,
    advice:
      'Free space or make the disk larger: the member then continues. If it has stopped, restart it. `aeron cluster-tool <cluster dir> purge` ' +
      'deletes old log and snapshots.',
    lasts: (message) =>
      keepsOut(message) ||
      message.member.view!.unhealthyReason === HEALTH_REASONS['full disk'] ||
      hasAtMost(message, /continues when there are more than (\d+)/.exec(message.match.input)?.[1]),
  },
  {
    cause: 'filling disk',
    pattern: /little space: the disk of \S+ has less than (\d+) bytes left/,
    explain: ([, bytes], who) => `${who} has had less than ${bytes} bytes left on its disk`,
    advice:
      'Free space or make the disk larger. The member deletes old log by itself, and refuses new work when the disk is full.',
    lasts: (message) => hasAtMost(message, message.match[1]),
  },
  {
    cause: 'broken disk',
    pattern: /clusterDir=\S+ cannot be used|the archive cannot record the log|\bEIO\b|Input\/output error/,
    explain: (_, who) => `${who} cannot write to its disk`,
    advice: 'Repair the disk and restart the member; if its files are damaged, run `aeron repair` first.',
  },
  {
    cause: 'purged log',
    pattern: /replay start position=(\d+) is less than recording start position=(\d+)/,
    explain: ([, wanted, first]) =>
      `a member cannot catch up: it needs the log from position ${wanted}, which was purged up to ${first}`,
    advice:
      'Take a snapshot. Then stop the lagging member, run `aeron repair`, and start it: it then copies the ' +
      'latest snapshot. Members do that by themselves if the log is purged by the option purgeLog, or by `aeron cluster-tool`.',
    lasts: (message, { members, size }) =>
      isRepeated(message) && members.filter(({ isSettled }) => isSettled).length < size,
  },
  {
    cause: 'fallen behind',
    isObstacle: true,
    pattern: /has fallen behind the log: its own ends at position (\d+), and that of the leader is purged up to (\d+)/,
    explain: ([, own, first], who) =>
      `${who} has ended, because it needs the log from position ${own}, which was purged up to ${first}`,
    advice: 'Start it again: it then copies the latest snapshot. A member of `serve` does that by itself.',
  },
  {
    cause: 'wrong members string',
    pattern:
      /has sent a message as member \d+, which was ignored|clusterMembers '.*' is invalid|not found in clusterMembers/,
    explain: (_, who) => `${who} has an invalid list of members, or a different one than the others`,
    advice: 'Give all members the same clusterMembers (aeron.cluster.members), and each a clusterMemberId of its own.',
    lasts: (message) => keepsOut(message) || isRepeated(message),
  },
  {
    cause: 'directory in use',
    isObstacle: true,
    pattern:
      /active mark file detected|active media driver detected|existing consensus module detected|the member is already running/i,
    explain: (_, who) =>
      `${who} does not start, because its port or its directory is in use by a process, or was until recently`,
    advice:
      'Stop that process, or use another port and directory. After a kill, the directory is free at once, or after ten seconds if the process was one of upstream.',
  },
  {
    cause: 'late service',
    isObstacle: true,
    pattern: /service=(\S+) has not (?:started|joined)/,
    explain: ([, serviceId], who) => `${who} is waiting for its service ${serviceId}`,
    advice: 'Start its service container; if it is running, see its error log.',
    lasts: (message) => message.member.isRunning === true && keepsOut(message),
  },
  {
    cause: 'late snapshot',
    pattern: /service=(\S+) has not finished its snapshot/,
    explain: ([, serviceId], who) => `a snapshot of ${who} is waiting for its service ${serviceId}`,
    advice:
      'Commands wait meanwhile. Unless the service is still writing a large state, see its output and error log, fix the ' +
      'cause, and restart the member.',
    lasts: (message) => isRepeated(message) && message.member.view!.state === 'SNAPSHOT',
  },
  {
    cause: 'slow service',
    isCounted: true,
    isOfService: true,
    pattern: /\b(\w+(?: '[^']*')?) of (service \S+) took ([\d.]+ s)\b.* waited for it/,
    explain: ([, handler, service, time], who) => `${who} was blocked for ${time} by ${handler} of ${service}`,
    advice: SLOW_HANDLER_ADVICE,
    lasts: () => false,
  },
  {
    cause: 'damaged snapshot',
    isObstacle: true,
    pattern: /snapshot (?:of service=\d+ )?at logPosition=(\d+) .*cannot be loaded/,
    explain: ([, position], who) =>
      `${who} does not start, because its snapshot at position ${position} cannot be loaded`,
    advice: '`aeron cluster-tool <cluster dir> invalidate-latest-snapshot` makes it start from an earlier one.',
  },
  {
    cause: 'awaited copy',
    isObstacle: true,
    pattern: /this member (?:(?:looks|waits) for a leader to copy from, because ([^:\n]+)|has no data, and waits)/,
    explain: ([, reason = 'it has no data, and joins a running cluster'], who) =>
      `${who} needs a copy of the leader's data, because ${reason}`,
    advice:
      'Start the other members, so that they have a leader. This one then copies its data, and keeps trying if that fails: see its ' +
      'error log.',
  },
  {
    cause: 'missing commit',
    isObstacle: true,
    pattern: /was committed up to position (\d+), and none of the running members has that much/,
    explain: ([, position], who) =>
      `${who} elects no leader, because the running members lack entries that were committed, up to position ${position}`,
    advice: 'Start the other members. If they are lost, restart this one to continue without those entries.',
    lasts: ({ member }) => member.isElecting,
  },
  {
    cause: 'refused client',
    pattern:
      /(invalid client version [\d.]+, cluster is [\d.]+|concurrent session limit|AUTHENTICATION_REJECTED[^",]*)/,
    explain: ([, why], who) => `${who} has rejected a client: ${why}`,
    advice:
      'Give the client a version of Aeron with the same protocol, or valid credentials, or raise maxConcurrentSessions, as ' +
      'the reason says.',
    lasts: isRepeated,
  },
  {
    cause: 'client with wrong egress',
    pattern: /cannot be answered on responseChannel=(\S+)|failed to connect session response publication: (.*)/,
    explain: ([, channel, why], who) => `${who} cannot answer a client: ${channel ?? why}`,
    advice: 'egressChannel of the client must contain an address of the client that the members can reach.',
    lasts: isRepeated,
  },
];

/** For a message whose first group, if any, names another member. */
function keepsNamedOut(message: Message, { members }: Facts): boolean {
  const named = members.find(({ id }) => id === Number(message.match[1] ?? message.member.id));
  if (named === message.member) {
    return keepsOut(message);
  }
  // A leader reports another member only once.
  const isSameRun = named?.view !== undefined && named.observedMs - named.view.startMs > message.ageMs;
  return !named?.isSettled && (isSameRun || message.ageMs < RECENT_MS);
}

/** Creates one finding for each member that reports this cause, with the latest messages. */
export function findReports(facts: Facts, cause: string): Finding[] {
  const kind = KINDS.find((each) => each.cause === cause);
  if (kind === undefined) {
    return [];
  }
  const reports = facts.reports
    .filter((report) => isOfKind(report, kind))
    .sort((a, b) => (a.timeMs ?? 0) - (b.timeMs ?? 0));
  return [...new Set(reports.map(({ member }) => member))].map((member) => {
    const latest = reports.filter((report) => report.member === member).slice(-3);
    const { text, timeMs = 0 } = latest.at(-1)!;
    const match = kind.pattern.exec(text)!;
    const lasts =
      member?.view === undefined ||
      (kind.lasts ?? keepsOut)(
        { member, match, ageMs: (member.view.heartbeatMs ?? member.observedMs) - timeMs },
        facts,
      );
    return {
      sentence: `${capitalize(kind.explain(match, member === undefined ? 'a member' : `member ${member.id}`))}.`,
      advice: kind.advice,
      memberIds: member === undefined ? [] : [member.id],
      evidence: latest.map((report) => ({ ...report, text: lineAround(kind.pattern.exec(report.text)!) })),
      severity: lasts ? undefined : 'past',
      isNote: member?.isShutDown,
    };
  });
}

/** Each message belongs to the first kind that it matches. */
function isOfKind({ isOfService, member, text }: Report, kind: Kind): boolean {
  const isIgnored =
    (isOfService && !kind.isOfService) ||
    (kind.isObstacle && member?.isSettled) ||
    (kind.isCounted && member?.view?.isAlive);
  return !isIgnored && kind.pattern.test(text) && KINDS.find(({ pattern }) => pattern.test(text)) === kind;
}

/** Whether the message can be the reason why its member neither leads nor follows. */
function keepsOut({ ageMs, member }: Message): boolean {
  const hasExited = member.view!.heartbeatMs === undefined;
  const hasNeverJoined = member.isRunning === true && (member.view!.elections ?? 0) <= 1;
  return !member.isSettled && (hasExited || hasNeverJoined || ageMs < REPEAT_MS);
}

function isRepeated({ ageMs, member }: Message): boolean {
  return member.isRunning === true && ageMs < REPEAT_MS;
}

/** Whether the free space of the member is at most the number of bytes that its message has named. */
function hasAtMost({ member }: Message, bytes: string | undefined): boolean {
  return (member.archive?.diskFree ?? Infinity) <= Number(bytes ?? 0);
}

/** Returns the line of a text that contains a match. */
function lineAround({ input, index }: RegExpExecArray): string {
  const end = input.indexOf('\n', index);
  return input.slice(input.lastIndexOf('\n', index) + 1, end < 0 ? undefined : end);
}
