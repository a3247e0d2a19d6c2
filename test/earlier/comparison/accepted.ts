import type { Difference } from './upgrade.ts';

export interface Accepted {
  readonly area: string;
  readonly as: 'a corrected wrong result' | 'a new ability';
  readonly reason: string;
  readonly matches: (difference: Difference) => boolean;
}

/** In a replay, no entry can excuse more than another code for a call that fails either way. */
export function leavesReplaysAlone({ was, now }: Difference): boolean {
  const bothFail = was.verdict !== 'returns' && now.verdict !== 'returns';
  return was.when !== 'in the replay' || (bothFail && was.stateHash === now.stateHash);
}

/** Whether the client now gets a reply of a length that the step claims, and that it did not get before. */
function getsWholeClaim({ step, was, now }: Difference): boolean {
  const lengths = [...step.code.matchAll(/claim(?:\(|, (?:s\.offer, )?)(\d+)/g)].map(
    ([, length]) => ` ${length} bytes`,
  );
  return lengths.some((length) => ` ${now.value}`.includes(length) && !` ${was.value}`.includes(length));
}

/** The only differences that may exist. Each entry must match within the default seeds. */
export const ACCEPTED: readonly Accepted[] = [
  {
    area: 'declarations',
    as: 'a corrected wrong result',
    reason: 'A program of 0.4.0 with an index of this name did not load.',
    matches: ({ release, step, now }) =>
      release === '96850643' && step.name.includes(' deleteRange:') && now.verdict === 'returns',
  },
  {
    area: 'tables',
    as: 'a corrected wrong result',
    reason: 'No row has a key that cannot be stored, so looking it up finds none.',
    matches: ({ step, was }) =>
      was.when === 'after an hour' &&
      was.verdict === 'HANDLER_FAILED (INVALID_KEY)' &&
      /\.(get|has|delete|update|range|scan|page|count|deleteRange)\(/.test(step.name),
  },
  {
    area: 'guard',
    as: 'a corrected wrong result',
    reason: 'A logger schedules work only when it is idle, so refusing that failed a call on some members only.',
    matches: ({ release, program, step, was }) =>
      release !== '48f40d10' &&
      /^library\.call\(\w+, '(setTimeout|setImmediate|queueMicrotask|nextTick)'/.test(step.name) &&
      (program.host !== 'kit' || was.when === 'after an hour'),
  },
  {
    area: 'replies',
    as: 'a new ability',
    reason: 'A claim above the MTU is sent. 0.6.0 lost it, and earlier versions threw on the leader only.',
    matches: getsWholeClaim,
  },
  {
    area: 'replies',
    as: 'a new ability',
    reason: 'Such a claim can also be aborted, and the handler continues.',
    matches: ({ step, was, now }) =>
      step.name.includes('s.abort(') && was.verdict === 'no reply' && now.verdict === 'returns',
  },
  {
    area: 'replies',
    as: 'a corrected wrong result',
    reason:
      'The client is told of a reply that is too long for it. An error on the leader only made the members diverge.',
    matches: ({ step, now }) => step.name.includes('#excessive') && now.value!.includes('event ERROR'),
  },
  {
    area: 'tables',
    as: 'a new ability',
    reason: 'Tables had no deleteRange, so no working program calls it.',
    matches: ({ release, step, was }) =>
      release === 'ab2abc82' && step.name.includes('.deleteRange(') && was.verdict === 'HANDLER_FAILED (TypeError)',
  },
  {
    area: 'tables',
    as: 'a new ability',
    reason: 'update() refused every function in place of the changes.',
    matches: ({ release, step, was }) =>
      release === 'ab2abc82' && /^s\.t\.update\(.*=>/.test(step.name) && was.verdict === 'HANDLER_FAILED (INVALID_ROW)',
  },
];
