import { describe } from 'node:test';
import { explorerSuite } from '../cluster/consensus/explorer/explorer-suite.ts';
import { FAULTS, MISTAKES } from '../kit/mistakes/operator-run.ts';
import { deploySuite } from '../kit/releases/deploy-suite.ts';
import { ALL_SUITES } from '../simulation/all-suites.ts';
import { itPassesSeeds } from '../simulation/suite-seeds.ts';

/** What the seeds of a suite must reach together. */
const VISITS: Record<string, readonly string[]> = {
  archive: ['fault: crash', 'fault: kill'],
  gray: ['fault: hung syncs', 'fault: blocked ports'],
  explorer: explorerSuite.visitable,
  deploy: deploySuite.visitable,
  operator: [
    ...[...MISTAKES, ...FAULTS].map((fault) => `fault: ${fault}`),
    'reported: IDENTITY_MISMATCH',
    'client: timeline changed',
  ],
};

describe('The first ten seeds of each suite', () => {
  for (const suite of ALL_SUITES) {
    itPassesSeeds(suite, 10, VISITS[suite.name]);
  }
});
