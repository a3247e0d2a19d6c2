import { electionSuite } from '../cluster/consensus/core/election-suite.ts';
import { explorerSuite } from '../cluster/consensus/explorer/explorer-suite.ts';
import { operatorSuite } from '../kit/mistakes/operator-suite.ts';
import { deploySuite } from '../kit/releases/deploy-suite.ts';
import { changesSuite, kitSuite } from '../kit/simulation/kit-suite.ts';
import { SUITES } from './suites/suites.ts';

export const ALL_SUITES = [...SUITES, electionSuite, explorerSuite, kitSuite, changesSuite, operatorSuite, deploySuite];
