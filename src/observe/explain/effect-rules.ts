import { type EffectsReport, serviceReportPath } from '../../cluster/protocol/mod.ts';
import type { Facts } from './facts.ts';
import { type Finding, TARGET_ADVICE } from './rule.ts';

export function findPausedEffects(facts: Facts): Finding[] {
  const reasons = new Map([
    ['restore', 'the cluster was restored, so they may have run already'],
    ['operator', 'an operator has paused them'],
  ]);
  return findInEffects(
    facts,
    'On a copy of another cluster, leave them paused. After a restore, reconcile with your providers first. To continue, run `aeron effects <members> resume`.',
    ({ pausedBy }, service) =>
      pausedBy === undefined ? [] : [`The effects of ${service} are paused: ${reasons.get(pausedBy) ?? pausedBy}.`],
  );
}

export function findFailedEffects(facts: Facts): Finding[] {
  return findInEffects(
    facts,
    'They may have happened nevertheless. `aeron effects <members>` shows the errors. Remove the cause, and run `aeron effects <members> retry`.',
    ({ kinds }, service) =>
      kinds
        .filter(({ gaveUp }) => gaveUp > 0)
        .map(({ name, gaveUp }) => `${count(gaveUp, name)} of ${service} gave up.`),
  );
}

export function findKeptOutcomes(facts: Facts): Finding[] {
  return findInEffects(
    facts,
    '`aeron effects <members>` shows why the outcome handler fails. Remove the cause, and run `aeron effects <members> retry`.',
    ({ kinds }, service) =>
      kinds.flatMap(({ name, kept }) =>
        kept ? `The outcome of ${count(kept, name)} of ${service} cannot be applied.` : [],
      ),
  );
}

export function findMissingWorkers(facts: Facts): Finding[] {
  return findInEffects(
    facts,
    'Start a worker: pass the function to `serve` or `runEffects`, in the option `effects`.',
    ({ kinds }, service) =>
      kinds
        .filter(({ lacksWorker }) => lacksWorker)
        .map(({ name }) => `No worker runs the '${name}' effects of ${service}.`),
  );
}

function findInEffects(
  { representative }: Facts,
  advice: string,
  describe: (effects: EffectsReport, service: string) => readonly string[],
): Finding[] {
  const view = representative?.view;
  return (view?.services ?? []).flatMap(({ report, serviceId }) => {
    if (report?.effects === undefined) {
      return [];
    }
    const source = serviceReportPath(view!.driverDirectory, view!.clusterId, serviceId);
    const text = report.effects.kinds
      .map(({ gaveUp, name, waiting }) => `'${name}': ${waiting} waiting, ${gaveUp} gave up`)
      .join('; ');
    return describe(report.effects, report.name).map((sentence) => ({
      sentence,
      advice: advice.includes('<members>') ? `${advice} ${TARGET_ADVICE}` : advice,
      evidence: [{ source, text }],
    }));
  });
}

function count(effects: number, name: string): string {
  return `${effects} '${name}' effect${effects === 1 ? '' : 's'}`;
}
