import { AeronError } from '../platform/mod.ts';
import { archiveSuite } from './archive/archive-suite.ts';
import { clusterSuite } from './cluster/cluster-suite.ts';
import { graySuite } from './cluster/gray-suite.ts';
import { overloadSuite } from './cluster/overload-suite.ts';
import { standbySuite } from './standby/standby-suite.ts';
import type { Suite } from './suite.ts';
import { transportSuite } from './transport/transport-suite.ts';

/** All simulation suites. */
export const SUITES: readonly Suite[] = [
  transportSuite,
  clusterSuite,
  archiveSuite,
  standbySuite,
  graySuite,
  overloadSuite,
];

/** @throws AeronError UNKNOWN_SUITE, which lists the existing names */
export function findSuite(name: string, suites = SUITES): Suite {
  const suite = suites.find((candidate) => candidate.name === name);
  if (suite === undefined) {
    const known = suites.map((candidate) => candidate.name).join(', ');
    throw new AeronError('UNKNOWN_SUITE', `there is no suite '${name}'; the suites are: ${known}`);
  }
  return suite;
}
