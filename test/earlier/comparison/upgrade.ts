import assert from 'node:assert/strict';
import type { Outcome, Program, Step } from './program.ts';
import type { Version } from './version.ts';

export type Path = 'from the log' | 'from a snapshot' | 'unchanged' | 'regenerated';

export interface Difference {
  readonly path: Path;
  readonly program: Program;
  readonly step: Step;
  readonly was: Outcome;
  readonly now: Outcome;
}

const MAX_TRIES = 40;
const START: Step = { name: 'the start', code: '' };

/** Compares a release that continues on its own data with the current code on that data. */
export class Upgrade {
  /** Whether each kind of step has ever returned in the release. One that only fails may be a mistake of its generator. */
  readonly hasReturned = new Map<string, boolean>();
  readonly #earlier: Version;
  readonly #current: Version;

  constructor(earlier: Version, current: Version) {
    this.#earlier = earlier;
    this.#current = current;
  }

  /** A difference may change the state, and so all later results. Therefore the program runs again without those steps. */
  async differences(program: Program, path: Path): Promise<Difference[]> {
    const found = await this.#compare(program, path);
    if (found.length === 0 || hasIndependentSteps(program) || found[0]!.step === START) {
      return found;
    }
    const steps = program.steps.filter((step) => found.every((difference) => difference.step !== step));
    return [...found, ...(await this.differences({ ...program, steps }, path))];
  }

  /** Removes steps while the difference remains. */
  async simplify(difference: Difference): Promise<Difference> {
    let best = difference;
    const tryWith = async (keeps: (index: number) => boolean): Promise<void> => {
      const steps = best.program.steps.filter((step, index) => step === best.step || keeps(index));
      if (steps.length < best.program.steps.length) {
        const found = await this.#compare({ ...best.program, steps }, best.path);
        best = found.find((other) => other.step === best.step && kindOf(other) === kindOf(best)) ?? best;
      }
    };
    await tryWith(() => false);
    await tryWith((index) => index === 0);
    let triesLeft = MAX_TRIES;
    for (let length = best.program.steps.length >> 1; length > 0; length >>= 1) {
      for (let end = best.program.steps.length; end > 0 && triesLeft-- > 0; end -= length) {
        await tryWith((index) => index < end - length || index >= end);
      }
    }
    return best;
  }

  async #compare(program: Program, path: Path): Promise<Difference[]> {
    const [earlier, current] = [this.#earlier, this.#current];
    const { schema, steps } = program;
    const codecs = schema && (await earlier.generate(schema));
    const first = await earlier.run({ program, codecs, takesSnapshot: path === 'from a snapshot' });
    const { verdict, value } = first.outcomes[0]!;
    if (verdict !== 'returns') {
      // Nobody has a program that the release refuses to start.
      assert.match(verdict, /SBE_SCHEMA|INVALID_ROW/, `${value}\n${program.setup}`);
      return [];
    }
    const { data } = first;
    const expected = data === undefined ? first : await earlier.run({ program, data });
    const { outcomes } = await current.run({
      program,
      data,
      isUpgrade: true,
      codecs: path === 'regenerated' ? await current.generate(schema!) : codecs,
    });
    const found = expected.outcomes.slice(0, outcomes.length).flatMap((was, index): Difference[] => {
      const [now, step] = [outcomes[index]!, steps[was.step] ?? START];
      this.hasReturned.set(step.name, this.hasReturned.get(step.name) || was.verdict === 'returns');
      const isSame = was.verdict === now.verdict && was.value === now.value && was.stateHash === now.stateHash;
      return isSame ? [] : [{ path, program, step, was, now }];
    });
    return hasIndependentSteps(program) ? found : found.filter((each) => kindOf(each) === kindOf(found[0]!));
  }
}

function hasIndependentSteps({ host, schema }: Program): boolean {
  return schema !== undefined || host === 'served';
}

export function kindOf({ path, program, step, was, now }: Difference): string {
  const other = was.value === now.value ? 'another state hash' : 'another result';
  const change = was.verdict === now.verdict ? other : `${was.verdict} -> ${now.verdict}`;
  return `${path.startsWith('from') ? was.when : path}: ${program.schema ? `${step.name}: ` : ''}${change}`;
}

export function describeDifference({ program, step, was, now }: Difference): string {
  const steps = program.steps.map((each) => `${each === step ? '>' : ' '} ${each.via ?? 'step'}: ${each.code}`);
  const outcomes = Object.entries({ was, now }).map(
    ([name, { verdict, value = '' }]) => `${name}: ${verdict} ${value}`,
  );
  return [program.schema ?? `// ${program.host}`, program.setup, ...steps, ...outcomes]
    .join('\n')
    .replace(/^/gm, '    ');
}
