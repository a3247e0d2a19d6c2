import { it } from 'node:test';
import { testMutants } from './mutant-tests.ts';

it('Tests catch every other planted fault', (test) => testMutants(test, false));
