import { join } from 'node:path';
import { ROOT } from '../../scripts/run.ts';

export const EARLIER = join(ROOT, 'test/earlier');

/** The commits of the released states, oldest first. */
export const STATES: readonly string[] = [
  '785cb739',
  'b98a5020',
  'cd6ada45',
  '65bcaec4',
  'ab2abc82',
  '96850643',
  '48f40d10',
  'e501a48d',
];
