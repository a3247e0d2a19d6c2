import { it } from 'node:test';
import { writeAllRows } from './small-heap.ts';

it('A member with a heap of 128 MB updates and deletes 250,000 rows in single commands', () =>
  writeAllRows(1, 250_000));
