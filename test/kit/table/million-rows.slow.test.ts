import { it } from 'node:test';
import { writeAllRows } from './small-heap.ts';

it('Three members with heaps of 128 MB update and delete a million rows in single commands', () =>
  writeAllRows(3, 1_000_000));
