import { describe } from 'node:test';
import { itPassesSeeds } from '../../simulation/suite-seeds.ts';
import { deploySuite } from './deploy-suite.ts';

describe('A deploy survives kills at any stage', () => {
  itPassesSeeds(deploySuite);
});
