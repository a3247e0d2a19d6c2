import { printable } from '../../agrona/internal.ts';
import type { MemberView } from '../observation.ts';
import { Facts } from './facts.ts';
import type { Material } from './material.ts';
import { findReports } from './report-rules.ts';
import type { Finding, NamedFinding, Rule } from './rule.ts';
import { RULES } from './rules.ts';

/** Smaller timestamps are relative to the boot of a machine, whose log does not contain an absolute time. */
const FIRST_DATE_MS = Date.UTC(2001);

/** Applies all rules to the data of one or more machines, which may run members of several clusters. */
export function diagnose(materials: readonly Material[]): NamedFinding[] {
  const observations = materials.flatMap(({ observation }) => observation ?? []);
  const groups = groupByCluster(observations.flatMap(({ members }) => members));
  const inClusters =
    groups.length < 2
      ? diagnoseCluster(new Facts(materials))
      : groups.flatMap((group) =>
          diagnoseCluster(new Facts(materials, group)).map((finding) => ({
            ...finding,
            sentence: `${group[0]!.directory}: ${finding.sentence}`,
          })),
        );
  return RULES.flatMap((rule) => [
    ...inClusters.filter(({ cause }) => cause === rule.cause),
    ...observations.flatMap((each) => rule.onMachine?.(each) ?? []).map((finding) => named(finding, rule)),
  ]).map(printableFinding);
}

function diagnoseCluster(facts: Facts): NamedFinding[] {
  const found: NamedFinding[] = [];
  for (const rule of RULES) {
    const current = found.filter(({ severity }) => severity !== 'past');
    const findings = [...findReports(facts, rule.cause), ...(rule.inCluster?.(facts, current) ?? [])];
    found.push(...findings.map((finding) => named(finding, rule)));
  }
  return found;
}

/** Most clusters have the id 0. Members that have the same one, but cannot be in one cluster, are each diagnosed alone. */
function groupByCluster(all: readonly MemberView[]): MemberView[][] {
  const members = all.filter(({ standby }) => standby === undefined);
  return [...new Set(members.map(({ clusterId }) => clusterId))].flatMap((id) => {
    const group = members.filter(({ clusterId }) => clusterId === id);
    const names = new Set(group.flatMap(({ services }) => services[0]?.report?.name ?? []));
    const isOne = names.size < 2 && new Set(group.map(({ memberId }) => memberId)).size === group.length;
    return isOne ? [group] : group.map((member) => [member]);
  });
}

function named(finding: Finding, { cause, isNote = false, severity, topic = 'cluster' }: Rule): NamedFinding {
  return { ...finding, cause, topic, severity: finding.severity ?? severity, isNote: finding.isNote || isNote };
}

function printableFinding(finding: NamedFinding): NamedFinding {
  return {
    ...finding,
    sentence: printable(finding.sentence),
    advice: printable(finding.advice),
    evidence: finding.evidence.map(({ source, text, timeMs = 0 }) => ({
      source: printable(source),
      text: printable(text),
      ...(timeMs > FIRST_DATE_MS && { timeMs: Math.floor(timeMs) }),
    })),
  };
}
