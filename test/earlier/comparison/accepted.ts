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

/** The only differences that may exist. Each entry must match within the default seeds. */
export const ACCEPTED: readonly Accepted[] = [
  {
    area: 'state',
    as: 'a corrected wrong result',
    reason: 'A call that leaves an object in two places fails. Before, the object became two.',
    matches: ({ step, was, now }) =>
      was.verdict === 'returns' &&
      now.verdict.includes('(NOT_PLAIN_DATA)') &&
      /#new|s\.object\.b = a|copyWithin/.test(step.name),
  },
  {
    area: 'tables',
    as: 'a new ability',
    reason: 'A page of long rows ends early. Before, it failed.',
    matches: ({ step, was, now }) =>
      was.verdict.includes('(INVALID_RANGE)') && now.verdict === 'returns' && step.name.includes('.page('),
  },
];
