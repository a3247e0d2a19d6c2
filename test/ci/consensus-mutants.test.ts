import { it } from 'node:test';
import { testMutants } from './mutant-tests.ts';

it('Tests catch every fault that is planted in the consensus rules', (test) => testMutants(test, true));
