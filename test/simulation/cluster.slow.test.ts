import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { ClusterRun } from '../../src/simulation/cluster/cluster-run.ts';
import { drawClusterScenario } from '../../src/simulation/cluster/draw-cluster-scenario.ts';
import { findSuite, formatStoryLine, type SeedOutcome } from '../../src/simulation/internal.ts';

const suite = findSuite('cluster');

function passes(seed: number): SeedOutcome {
  const outcome = suite.run(seed);
  if (outcome.failure !== undefined) {
    const story = outcome.story.slice(-40).map(formatStoryLine);
    assert.fail([`seed ${seed}: ${outcome.failure.message}`, ...outcome.scenario, ...story].join('\n'));
  }
  return outcome;
}

describe('simulated clusters', () => {
  it('lose no answered message, and behave identically in two runs with the same seed', () => {
    const first = passes(6);
    const second = passes(6);
    assert.equal(second.traceHash, first.traceHash);
    assert.deepEqual(second.story, first.story);
    assert(first.deliveredMessages > 50, `${first.deliveredMessages} messages`);
    assert(first.story.some(({ text }) => /answers are linearizable/.test(text)));
  });

  it('lose none when disks are lost or foreign, and a member falls behind the purged log', () => {
    const story = passes(39)
      .story.map(({ text }) => text)
      .join('\n');
    assert.match(story, /loses all its files/);
    assert.match(story, /on the volume of another cluster/);
    assert.doesNotMatch(story, /that is left out/);
    assert.match(story, /has copied the latest snapshot/);
  });

  it('lose none when members are restored', () => {
    const faults = [{ kind: 'restore', atNs: 4e9, restartAfterNs: 1e8 }] as const;
    const run = new ClusterRun({ ...drawClusterScenario(6), faults, faultsNs: 5e9 }, {});
    run.play();
    assert(run.story.lines.some(({ text }) => text.includes('is restored from')));
  });

  it('elect a leader over slow links, with a member that has fallen behind the purged log', () => {
    assert(passes(2034).visits.has('fault: slowness'));
  });

  it('can be resumed when they lose their leader while suspended (seed of an earlier fault)', () => {
    passes(1080);
  });
});
