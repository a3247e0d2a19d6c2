import { describeClockDifference } from '../../cluster/protocol/mod.ts';
import { inShellQuotes } from '../../platform/traits/mod.ts';
import type { Facts } from './facts.ts';
import { capitalize, type Finding, TARGET_ADVICE } from './rule.ts';

/** Followers learn of a suspension from the log, so the leader may be on another machine. */
export function findSuspension({ leader, representative }: Facts): Finding[] {
  if (representative?.view?.state !== 'SUSPENDED') {
    return [];
  }
  const cluster =
    representative === leader ? inShellQuotes(representative.view.directory) : "<the leader's cluster directory>";
  return [
    {
      sentence: 'The cluster is suspended: all commands wait until it is resumed.',
      advice: `Run \`aeron cluster-tool ${cluster} resume\` on the machine of the leader.`,
      evidence: [representative.counterEvidence('state SUSPENDED')],
    },
  ];
}

export function findWrongClocks({ members }: Facts): Finding[] {
  return members.flatMap((member) => {
    const differenceMs = member.isRunning ? (member.view!.clockDifferenceMs ?? 0) : 0;
    const description = describeClockDifference(member.id, differenceMs);
    if (description === undefined) {
      return [];
    }
    return {
      sentence: `${capitalize(description)}.`,
      advice: 'Synchronize it, for example with chrony. On Linux, `timedatectl` says whether anything does.',
      evidence: [member.counterEvidence(`clock difference ${differenceMs} ms`)],
    };
  });
}

/** Finds a jump of the clocks that the cluster time has not followed. */
export function findClockJump({ members }: Facts): Finding[] {
  const view = members.find((member) => member.isRunning && member.view!.clockJumpMs !== undefined)?.view;
  if (view === undefined) {
    return [];
  }
  return [
    {
      sentence: `The clocks of most members have jumped ${(view.clockJumpMs! / 3_600_000).toFixed(1)} hours ahead of the cluster time.`,
      advice: `Correct them. Only if they are right, run \`aeron cluster-tool <members> confirm-time\`, which cannot be undone. ${TARGET_ADVICE}`,
      evidence: [{ source: view.directory, text: `a jump of ${view.clockJumpMs} ms is not confirmed` }],
    },
  ];
}
