import { describe } from 'node:test';
import { itPassesTenSeeds } from '../../simulation/suite-seeds.ts';
import { deploySuite } from './deploy-suite.ts';

describe('A deploy survives kills at any stage', () => {
  itPassesTenSeeds(deploySuite, deploySuite.visitable);
});
