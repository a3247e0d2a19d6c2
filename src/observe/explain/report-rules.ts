import type { Evidence } from './event-log.ts';
import type { MemberFacts, Report } from './facts.ts';
import { capitalize, type Finding, type Rule } from './rule.ts';
import { SLOW_HANDLER_ADVICE } from './service-rules.ts';

/** A kind of problem that components report themselves. */
interface Kind {
  readonly cause: string;
  /** Matches the messages of this project and of upstream. */
  readonly pattern: RegExp;
  /** @param who 'member 0', or 'a member' if it is unknown */
  readonly explain: (match: RegExpExecArray, who: string) => string;
  readonly advice: string;
  /** Whether the problem prevents a member from participating. Such a problem is over when the member participates. */
  readonly isObstacle?: true;
  /** Whether the counters of a running member give better information. */
  readonly isCounted?: true;
}

const KINDS: readonly Kind[] = [
  {
    cause: 'version mismatch',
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
    advice: 'Follow the advice in the message before clients write more data.',
  },
  {
    cause: 'full disk',
    pattern: /no space\b|ENOSPC|No space left on device|low storage threshold=/,
    explain: (_, who) => `${who} has no space left on its disk`,
    advice:
      'Free space or make the disk larger: the member then continues. If it has stopped, restart it. `aeron cluster-tool <cluster dir> purge` ' +
      'deletes old log and snapshots.',
  },
  {
    cause: 'filling disk',
    pattern: /little space: the disk of \S+ has less than (\d+) bytes left/,
    explain: ([, bytes], who) => `${who} has had less than ${bytes} bytes left on its disk`,
    advice:
      'Free space or make the disk larger. The member deletes old log by itself, and refuses new work when the disk is full.',
  },
  {
    cause: 'broken disk',
    pattern: /clusterDir=\S+ cannot be used|the archive cannot record the log|\bEIO\b|Input\/output error/,
    explain: (_, who) => `${who} cannot write to its disk`,
    advice: 'Repair the disk and restart the member; if its files are lost, with empty directories.',
  },
  {
    cause: 'purged log',
    pattern: /replay start position=(\d+) is less than recording start position=(\d+)/,
    explain: ([, wanted, first]) =>
      `a member cannot catch up: it needs the log from position ${wanted}, which was purged up to ${first}`,
    advice:
      'Delete the archive and cluster directories of the lagging member, and restart it: it then copies the ' +
      'latest snapshot. Members do that by themselves if the log is purged by the option purgeLog, or by `aeron cluster-tool`.',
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
  },
  {
    cause: 'directory in use',
    isObstacle: true,
    pattern: /active mark file detected|active media driver detected|existing consensus module detected/i,
    explain: (_, who) => `${who} does not start, because its directory is in use by a process, or was until recently`,
    advice:
      'Stop that process, or use another directory. After a kill, the directory is free at once, or after ten seconds if the process was one of upstream.',
  },
  {
    cause: 'late service',
    isObstacle: true,
    pattern: /service=(\S+) has not (?:started|joined)/,
    explain: ([, serviceId], who) => `${who} is waiting for its service ${serviceId}`,
    advice: 'Start its service container; if it is running, see its error log.',
  },
  {
    cause: 'slow service',
    isCounted: true,
    pattern: /(\w+(?: '[^']*')?) of (service \S+) took ([\d.]+ s)\b.* waited for it/,
    explain: ([, handler, service, time], who) => `${who} was blocked for ${time} by ${handler} of ${service}`,
    advice: SLOW_HANDLER_ADVICE,
  },
  {
    cause: 'damaged snapshot',
    isObstacle: true,
    pattern: /snapshot at logPosition=(\d+) .*cannot be loaded/,
    explain: ([, position], who) =>
      `${who} does not start, because its snapshot at position ${position} cannot be loaded`,
    advice: '`aeron cluster-tool <cluster dir> invalidate-latest-snapshot` makes it start from an earlier one.',
  },
  {
    cause: 'refused client',
    pattern:
      /(invalid client version [\d.]+, cluster is [\d.]+|concurrent session limit|AUTHENTICATION_REJECTED[^",]*)/,
    explain: ([, why], who) => `${who} has rejected a client: ${why}`,
    advice:
      'Give the client a version of Aeron with the same protocol, or valid credentials, or raise maxConcurrentSessions, as ' +
      'the reason says.',
  },
  {
    cause: 'client with wrong egress',
    pattern: /cannot be answered on responseChannel=(\S+)|failed to connect session response publication: (.*)/,
    explain: ([, channel, why], who) => `${who} cannot answer a client: ${channel ?? why}`,
    advice: 'egressChannel of the client must contain an address of the client that the members can reach.',
  },
];

export const REPORT_RULES: readonly Rule[] = KINDS.map((kind) => ({
  cause: kind.cause,
  find: ({ reports }) => findReports(reports, kind),
}));

/** Creates one finding for each member that reports this problem, with the latest messages. */
function findReports(reports: readonly Report[], kind: Kind): Finding[] {
  const found = new Map<MemberFacts | undefined, { match: RegExpExecArray; evidence: Evidence[] }>();
  for (const { member, source, text, timeMs } of reports) {
    if (kind.isObstacle && member?.isRunning !== false && member?.electionState === 'CLOSED') {
      continue;
    }
    if (kind.isCounted && member?.view?.isAlive) {
      continue;
    }
    // Each message belongs to the first kind that it matches.
    const match = KINDS.find(({ pattern }) => pattern.test(text)) === kind ? kind.pattern.exec(text) : null;
    if (match !== null) {
      const evidence = [...(found.get(member)?.evidence ?? []), { source, text: lineAround(match), timeMs }].slice(-3);
      found.set(member, { match, evidence });
    }
  }
  return [...found].map(([member, { match, evidence }]) => ({
    sentence: `${capitalize(kind.explain(match, member === undefined ? 'a member' : `member ${member.id}`))}.`,
    advice: kind.advice,
    memberIds: member === undefined ? [] : [member.id],
    evidence,
  }));
}

/** Returns the line of a text that contains a match. */
function lineAround({ input, index }: RegExpExecArray): string {
  const end = input.indexOf('\n', index);
  return input.slice(input.lastIndexOf('\n', index) + 1, end < 0 ? undefined : end);
}
