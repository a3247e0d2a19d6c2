import { messageOf } from '../agrona/internal.ts';
import { diagnose } from '../observe/mod.ts';
import type { Finding, MachineView } from './view/mod.ts';

/**
 * Returns the current problems of the machines, alarms first.
 * @param earlier the same machines, some seconds ago
 */
export function findingsOf(machines: readonly MachineView[], earlier: readonly MachineView[] = []): Finding[] {
  const unobserved = machines.flatMap(({ observation, problem, url }) =>
    problem === undefined ? [] : alarm(`${observation?.host ?? url ?? 'this machine'} cannot be observed: ${problem}`),
  );
  const materials = machines.flatMap(({ observation, problem }, i) =>
    problem === undefined ? { observation, earlier: earlier[i]?.observation, lines: [] } : [],
  );
  try {
    const findings = diagnose(materials)
      .filter(({ severity }) => severity !== 'past')
      .map(
        ({ advice, sentence, severity, topic }): Finding => ({
          severity: severity === 'error' ? 'alarm' : 'warning',
          page: topic,
          text: sentence,
          advice,
        }),
      );
    return [...unobserved, ...findings].sort((a, b) => Number(a.severity !== 'alarm') - Number(b.severity !== 'alarm'));
  } catch (error) {
    // The observation of a joined console may be malformed.
    return [...unobserved, alarm(`The observations cannot be diagnosed: ${messageOf(error)}`)];
  }
}

function alarm(text: string): Finding {
  return { severity: 'alarm', page: 'cluster', text, advice: '' };
}
