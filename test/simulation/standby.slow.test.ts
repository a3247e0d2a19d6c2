import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { formatStoryLine } from '../../src/simulation/internal.ts';
import { itPassesSeeds } from './suite-seeds.ts';
import { StandbyRun } from './suites/standby/standby-run.ts';
import { drawStandbyScenario } from './suites/standby/standby-scenario.ts';
import { findSuite } from './suites/suites.ts';

const standbySuite = findSuite('standby');

describe('a simulated standby with a service', () => {
  it('survives the loss of its source and a power failure, and members and a new cluster start from its snapshot', () => {
    const step = { afterNs: 3e8, forNs: 5e8, snapshots: 0, operations: 40 };
    const steps = [
      { ...step, kind: 'kill source' },
      { ...step, kind: 'crash standby' },
    ] as const;
    const run = new StandbyRun({ ...drawStandbyScenario(1), hasService: true, steps }, {});
    try {
      run.play();
    } catch (cause) {
      throw new Error(run.story.lines.map(formatStoryLine).join('\n'), { cause });
    }
    assert(run.story.visits.has('event: members load its snapshot'));
  });
});

describe('simulated standbys', () => {
  itPassesSeeds(standbySuite);
});
