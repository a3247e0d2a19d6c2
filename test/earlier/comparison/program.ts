import { Prng } from '../../../src/platform/simulated/prng.ts';

export interface Step {
  /** What the step exercises. Differences are grouped by it. */
  readonly name: string;
  /** The body of an arrow function. */
  readonly code: string;
  /** The handler or callback of a service that runs it; by default a command. */
  readonly via?: 'command' | 'query' | 'timer';
}

export interface Program {
  /** The steps of a `kit` program see `s` and `ctx`, and its setup declares `state` and `limits`. A `served` one has a real client. */
  readonly host: 'module' | 'kit' | 'clustered' | 'served';
  readonly setup: string;
  readonly steps: readonly Step[];
  /** An SBE schema, whose generated code the program sees as `codecs`. The steps of such a program share no state. */
  readonly schema?: string;
}

/** What a step did. */
export interface Outcome {
  /** The index of the step, or -1 for the start of the program. */
  readonly step: number;
  readonly when: string;
  /** 'returns', or the codes of a refusal. */
  readonly verdict: string;
  readonly value?: string;
  /** What members compare in a rolling upgrade. */
  readonly stateHash?: number | undefined;
}

/** Draws pieces of source code. */
export class Dice {
  readonly #prng: Prng;

  constructor(seed: number) {
    this.#prng = Prng.seeded(seed);
  }

  below(limit: number): number {
    return this.#prng.below(limit);
  }

  pick<Item>(items: readonly Item[]): Item {
    return items[this.below(items.length)]!;
  }

  /** Returns the text once in `times`, and otherwise nothing. */
  oneIn(times: number, text: string): string {
    return this.below(times) === 0 ? text : '';
  }

  shuffled<Item>(items: readonly Item[]): Item[] {
    const copy = [...items];
    this.#prng.shuffle(copy);
    return copy;
  }

  /** Replaces each `#name` with one of its alternatives, recursively. */
  expand(template: string, grammar: Grammar = {}): string {
    return template.replace(/#(\w+)/g, (_, name) => this.expand(this.pick(grammar[name] ?? VALUES[name]!), grammar));
  }

  /** Returns a step for each template, in random order. */
  steps(templates: readonly string[], grammar?: Grammar): Step[] {
    return this.shuffled(templates).map((name) => ({ name, code: this.expand(name, grammar) }));
  }
}

export type Grammar = Readonly<Record<string, readonly string[]>>;

/** Splits alternatives at line ends and at ' | '. */
export function list(text: string): string[] {
  return text.trim().split(/\s*\n\s*| \| /);
}

const VALUES: Grammar = {
  small: list('0 | 1 | 2 | 3 | 7'),
  size: list('0 | 1 | 7 | 31 | 32 | 127 | 128 | 255 | 256 | 1024 | 4096 | 65535 | 65536'),
  number:
    list(`#small | #size | -0 | -1 | -129 | 0.1 | 2 ** 31 - 1 | 2 ** 31 | -(2 ** 31) | 2 ** 32 | 2 ** 53 - 1 | 2 ** 53
    1 - 2 ** 53 | 5e-324 | 1e300 | NaN | Infinity | -Infinity`),
  bigint: list('0n | 1n | -1n | 2n ** 53n | 2n ** 63n - 1n | -(2n ** 63n) | 2n ** 64n - 1n | 10n ** 40n'),
  text: list(
    String.raw`'' | 'a' | ' ' | '1' | 'é' | '€' | '😀' | '\0' | 'a\0b' | '\ud800' | '\ufeffa' | 'x'.repeat(#size)`,
  ),
  bytes: list('new Uint8Array(0) | Uint8Array.of(0) | Uint8Array.of(255, 0, 1) | new Uint8Array(#size).fill(#small)'),
  date: list('new Date(0) | new Date(-1) | new Date(1772953200000) | new Date(8.64e15) | new Date(NaN)'),
  scalar: list('#small | #number | #bigint | #text | #text | #bytes | #date | true | false | null | undefined'),
  value: list(`#scalar | #scalar | #scalar | #scalar | [] | ({}) | [#value, #value] | ({ a: #value, b: #scalar })
    new Map([[#scalar, #value]]) | new Set([#scalar, #scalar]) | #unusual`),
  unusual:
    list(`[1, , 3] | Object.create(null) | Object.freeze({ a: [] }) | new (class A {})() | (() => 1) | Symbol.for('a') | /a/
    new Float64Array(2) | Buffer.from('a') | ({ get a() { return 1; } }) | JSON.parse('{"__proto__":1}') | Array(#size).fill(0)
    Array(#depth).fill(0).reduce((a) => ({ a }), 0)`),
  depth: list('10 | 63 | 64 | 100 | 256 | 1000'),
};

/** Runs the steps of a kit program in each kind of handler. Some throw at their end, which must undo them. */
export function inHandlers(dice: Dice, steps: readonly Step[]): Step[] {
  return steps.map(({ name, code }) => {
    const undone = `{ throw new kit.Rejection('UNDO', brief((() => ${code})())); }`;
    const via = dice.pick(['command', 'command', 'command', 'timer', 'query'] as const);
    return { name, via, code: dice.oneIn(6, undone) || code };
  });
}
