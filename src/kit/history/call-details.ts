import { decode, OutcomeCode, unorderedHashOf } from '../encoding/mod.ts';
import { type AppliedCall, changeOf } from './applied-call.ts';
import { compare } from './differences.ts';
import type { Change } from './results.ts';
import { SHORT } from './show-value.ts';
import type { Values } from './values.ts';

/** The changes of one call in which a difference is looked for. */
export const MAX_WRITES = 1000;
const MAX_DETAILS = 5;
/** The characters that are shown before the first one in which two long texts differ. */
const CONTEXT_LENGTH = 20;

/** What one version has done in a call. */
export interface Done {
  readonly call: AppliedCall;
  /** Each path that it has changed, with the new value. */
  readonly writes: ReadonlyArray<readonly [path: string, value: unknown]>;
}

/** Returns the first fields in which the answers, changes and outputs of two runs differ. Only parts that both have count. */
export function detailsOf(values: Values, was: Done, wouldBe: Done): Change[] {
  const details: Change[] = [];
  const others = partsOf(wouldBe);
  for (const [title, value] of partsOf(was)) {
    if (others.has(title)) {
      compare(values, title, value, others.get(title), (path, before, after) => {
        if (details.length < MAX_DETAILS) {
          details.push(changeOf(values, path, ...fromDifference(before, after), SHORT));
        }
      });
    }
  }
  return details;
}

/** Whether the answers and outputs of two runs are equal but for the order of fields, which a rename changes. */
export function differOnlyInOrder(was: Done, wouldBe: Done): boolean {
  const hashOf = ({ call: { facts, outputs = [] } }: Done): number =>
    unorderedHashOf([decode(facts.outcome), outputs.map(([kind, name, value]) => [kind, name, decode(value)])], 0);
  return hashOf(was) === hashOf(wouldBe);
}

function partsOf({ call, writes }: Done): Map<string, unknown> {
  const [kind, content] = decode(call.facts.outcome) as [number, unknown];
  const parts = new Map<string, unknown>();
  if (kind === OutcomeCode.RESULT) {
    parts.set('result', content);
  } else if (kind === OutcomeCode.REJECTION) {
    parts.set('details', (content as unknown[])[1]);
  }
  for (const [path, value] of writes) {
    parts.set(path || 'state', value);
  }
  for (const [i, [outputKind, , encoded]] of (call.outputs ?? []).entries()) {
    parts.set(`(${outputKind} ${i + 1})`, decode(encoded));
  }
  return parts;
}

/** Cuts off the common beginning of two long texts. */
function fromDifference(before: unknown, after: unknown): [unknown, unknown] {
  if (typeof before !== 'string' || typeof after !== 'string') {
    return [before, after];
  }
  let common = 0;
  while (common < before.length && before[common] === after[common]) {
    common++;
  }
  const start = common - CONTEXT_LENGTH;
  return common < SHORT / 2 ? [before, after] : [`…${before.slice(start)}`, `…${after.slice(start)}`];
}
