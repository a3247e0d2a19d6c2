import { dateAndTime } from '../../agrona/internal.ts';
import { type Evidence, type Explanation, explain, type MemberView, readMaterial } from '../../observe/mod.ts';
import { nativePlatform } from '../../platform/native/internal.ts';
import { type CommandLine, UsageError } from '../arguments.ts';
import { show } from '../output/show.ts';

/** `aeron explain [directory | event log ...]`: diagnoses the problems of a cluster, with evidence. */
export async function explainCluster(line: CommandLine): Promise<number> {
  return show(line, () => {
    const material = readMaterial(nativePlatform(), line.words);
    const { lines, observation, problems = [] } = material;
    const { members = [] } = observation ?? {};
    checkThatOne(members);
    const data = explain([material]);
    if (
      members.length === 0 &&
      (lines.length === 0 || data.findings.length === 0) &&
      lines.every(({ name }) => name === '')
    ) {
      const reasons = problems.map(({ directory, reason }) => `\n  ${directory}: ${reason}`);
      throw new UsageError(
        `no member of a cluster was found; name directories or event logs of members${reasons.join('')}`,
      );
    }
    return { data, text: describe(data) };
  });
}

/**
 * Checks that all members belong to the same cluster. Otherwise, they would seem to be missing from each other's.
 * @throws UsageError
 */
function checkThatOne(members: readonly MemberView[]): void {
  for (const member of members) {
    const other = members.find(
      (each) =>
        each !== member &&
        (each.clusterId !== member.clusterId || (each.memberId === member.memberId && member.standby === undefined)),
    );
    if (other !== undefined) {
      const [a, b] = [member, other].map(
        (each) => `member ${each.memberId} of cluster ${each.clusterId} in ${each.directory}`,
      );
      const ofOne = members.filter(({ clusterId }) => clusterId === member.clusterId && clusterId !== other.clusterId);
      const directories = (ofOne.length > 0 ? ofOne : [member]).map(({ directory }) => directory).join(' ');
      throw new UsageError(
        `${a} and ${b} cannot be in one cluster: name the directories of one, as in 'aeron explain ${directories}'. All members of a ` +
          'cluster need the same clusterId, and each a clusterMemberId of its own',
      );
    }
  }
}

/**
 *     There is no leader; member 0 looks for one.
 *
 *     Member 1 has no space left on its disk.
 *       node1/events.log:57 (2026-11-22 00:56:19): [332.461] CLUSTER: STATE_CHANGE ...
 *       -> Free space ...
 */
function describe({ findings, leadership, unknown }: Explanation): string {
  const current = ['error', 'warning']
    .flatMap((level) => findings.filter(({ severity }) => severity === level))
    .map(describeFinding);
  const past = findings
    .filter(({ severity }) => severity === 'past')
    .map((finding) => `Earlier: ${describeFinding(finding)}`);
  const paragraphs = [...(current.length === 0 ? ['Nothing wrong was found in what was read.'] : current), ...past];
  const gaps = unknown.map((text) => `Not known: ${text}`);
  return `${[leadership, ...paragraphs, ...gaps].join('\n\n')}\n`;
}

function describeFinding({ advice, evidence, sentence, severity }: Explanation['findings'][number]): string {
  const arrow = severity === 'past' ? '-> If it happens again:' : '->';
  return [sentence, ...evidence.map(describeEvidence), ...(advice === '' ? [] : [`  ${arrow} ${advice}`])].join('\n');
}

function describeEvidence({ source, text, timeMs }: Evidence): string {
  return `  ${source}${timeMs === undefined ? '' : ` (${dateAndTime(timeMs)})`}: ${text}`;
}
