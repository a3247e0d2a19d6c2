import { ElectionState } from '../../../../src/cluster/protocol/mod.ts';
import type { Suite } from '../../../simulation/suites/suite.ts';
import { newSuite } from '../../../simulation/suites/suite.ts';
import { FAULT_KINDS } from './draw-faults.ts';
import { Exploration, type ExplorationOptions } from './exploration.ts';

/** The runs of one seed, which take a few seconds. Later ones continue from what earlier ones have reached. */
const RUNS = 2000;

/** Each seed is one search. Every third one has five members, and the others three. */
export const explorerSuite: Suite = newSuite({
  name: 'explorer',
  description:
    "a guided search over the consensus cores: Raft's rules hold at every step, and a majority makes progress",
  visitable: [
    ...Object.keys(FAULT_KINDS).map((kind) => `fault: ${kind}`),
    ...Object.keys(ElectionState).map((state) => `election: ${state}`),
    'ending: recovery',
    'ending: broken minority',
  ],
  draw: (seed): ExplorationOptions => ({ seed, size: seed % 3 === 0 ? 5 : 3, runs: RUNS }),
  describe: ({ runs, size }) => [`${runs} runs of ${size} members`],
  newRun: (options) => new Exploration(options),
  // A failing run has already been shrunk.
  simpler: () => [],
});
