import { checkHosts, checkPaths, checkPorts, checkTemporaryPorts } from './address-checks.ts';
import type { Facts, Finding } from './facts.ts';
import { checkClock, checkOpenFiles } from './machine-checks.ts';
import { checkBusyThreads, checkOptions, checkSocketBuffers, checkTimeouts } from './option-checks.ts';
import { forPowerShell } from './powershell-advice.ts';
import { checkComponents, checkFilesOfProcesses, checkLossySockets, checkRunningThreads } from './running-checks.ts';
import { checkLogs, checkRemains, checkSpace } from './space-checks.ts';

/** The checks, which depend only on the facts. */
const CHECKS: ReadonlyArray<(facts: Facts) => readonly Finding[]> = [
  checkOptions,
  checkComponents,
  checkHosts,
  checkPorts,
  checkTemporaryPorts,
  checkPaths,
  checkSpace,
  checkLogs,
  checkSocketBuffers,
  checkLossySockets,
  checkOpenFiles,
  checkFilesOfProcesses,
  checkBusyThreads,
  checkRunningThreads,
  checkTimeouts,
  checkClock,
  checkRemains,
];

/** Returns all problems, errors first. */
export function examine(facts: Facts): Finding[] {
  const found = CHECKS.flatMap((check) => check(facts));
  const findings = facts.machine.system === 'other' ? found.map(forPowerShell) : found;
  return ['error', 'warning', 'note'].flatMap((severity) =>
    findings.filter((finding) => finding.severity === severity),
  );
}

/** Lists what could not be checked. */
export function findUnchecked({ machine: { system }, running: { unseen } }: Facts): string[] {
  if (unseen.length === 0) {
    return [];
  }
  const why =
    system !== 'linux'
      ? `${system === 'darwin' ? 'macOS' : 'This system'} does not tell about them.`
      : 'They belong to other users or containers: run this command as root, and in those containers.';
  return [`Threads, open files and lost datagrams of the processes ${unseen.join(', ')} were not checked. ${why}`];
}
