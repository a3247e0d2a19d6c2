import { hostname } from 'node:os';
import { printable } from '../../agrona/internal.ts';
import {
  compose,
  type Deployment,
  KubernetesRuntime,
  MachinesRuntime,
  type OperationParts,
  type Operator,
  type Runtime,
  systemd,
} from '../../deployment/mod.ts';
import { systemClock } from '../../operations/internal.ts';
import { withTemporaryDirectory } from '../../operations/temporary/mod.ts';
import { type CommandLine, UsageError } from '../arguments.ts';
import { confirmed } from '../confirm.ts';
import { addressesOf as addressesOfPods } from '../deployment/kubernetes.ts';
import { instancesOf, launchOf, type Plan } from '../deployment/plan.ts';
import { sourceOf } from '../deployment/source.ts';
import { readConfiguration, readPlan, timeoutMsOf } from '../deployment/write-deployment.ts';
import { deployedAs, readProject, readTarget } from '../targets/target.ts';

/** With the generated files that each needs. */
const FORMATS: ReadonlyMap<string, RegExp> = new Map([
  ['systemd', /^systemd/],
  ['compose', /^(compose|Dockerfile)/],
  ['kubernetes', /^(kubernetes|Dockerfile)/],
]);

export type DeploymentLine<Values> = CommandLine<Values & { target: string; yes: boolean }>;

/** @throws UsageError unless the project has deployment files for this target */
export function planOfTarget(name: string, flag: string): Plan {
  const project = readProject();
  const settings = deployedAs(readTarget(project, name, flag));
  const plan = settings && readPlan(project.root, name, settings);
  if (plan === undefined) {
    throw new UsageError(
      `target '${printable(name)}' has no deployment, which needs "aeron.processes" in package.json, and members such as a:9000. ` +
        'See docs/operate/going-to-production.md',
    );
  }
  return plan;
}

/** Resolves the command line of `up` or `restore-cluster`, without contacting a machine. */
export async function withDeployedTarget(
  script: string,
  { words, flags, trapSignals }: DeploymentLine<unknown>,
  run: (plan: Plan, parts: OperationParts) => Promise<void>,
): Promise<number> {
  const [format = ''] = words;
  const name = flags.target ?? process.env['AERON_TARGET'];
  if (!name || words.length !== 1 || !FORMATS.has(format)) {
    throw new UsageError(`usage: deploy/${printable(name || '<target>')}/${script} ${[...FORMATS.keys()].join('|')}`);
  }
  const { root } = readProject();
  const plan = planOfTarget(name, '--target');
  const configuration = readConfiguration(root, plan, FORMATS.get(format)!, console.error);
  const deployment = deploymentOf(plan, format === 'kubernetes', timeoutMsOf(plan, configuration));
  const signal = (await trapSignals()).abortSignal;
  const operator: Operator = {
    name: `${process.env['USER'] ?? 'somebody'} on ${hostname()} (process ${process.pid})`,
    clock: systemClock(signal),
    signal,
    report: console.log,
    ask: async (question) => flags.yes ?? (process.stdin.isTTY ? confirmed(question, '', signal) : undefined),
  };
  const manager = format === 'systemd' ? systemd(deployment, plan.userPrefix) : compose(deployment);
  await using runtime: Runtime =
    format === 'kubernetes'
      ? await KubernetesRuntime.open(deployment, { configuration, report: console.log, signal })
      : new MachinesRuntime(deployment, manager, signal);
  await withTemporaryDirectory((directory) =>
    run(plan, { deployment, runtime, operator, source: sourceOf(root, plan, configuration, directory, signal) }),
  );
  return 0;
}

function deploymentOf(plan: Plan, isInPods: boolean, timeoutMs: number): Deployment {
  const instances = plan.processes.flatMap((process) =>
    instancesOf(plan, process).flatMap(({ name, id, hosts }) => {
      const { probe } = launchOf(plan, process, { keys: '', id });
      const instance = { name, process: process.name, memberId: id === '' ? undefined : Number(id), probe };
      return isInPods ? instance : hosts.map((machine) => ({ ...instance, machine }));
    }),
  );
  const workers = plan.processes.filter(({ role }) => role === 'worker').map(({ name }) => name);
  const members = isInPods ? addressesOfPods(plan) : plan.members;
  return { name: plan.name, target: plan.target, members, instances, workers, timeoutMs };
}
