import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { VotingRight } from '../../../../src/cluster/consensus/core/voting-right.ts';
import { itPassesTenSeeds } from '../../../simulation/suite-seeds.ts';
import { explorerSuite } from './explorer-suite.ts';
import { failureOf } from './shrink-script.ts';

describe('the explorer', () => {
  // Every third seed has five members.
  itPassesTenSeeds(explorerSuite, explorerSuite.visitable);

  it('finds that a member votes without its disk, and shrinks that to a short script which passes without the fault', (t) => {
    const planted = t.mock.method(VotingRight.prototype, 'mayBallotWith', () => true);
    const script = /script:\n\n(.*)\nshow\n/s.exec(explorerSuite.run(1).failure?.message ?? '')?.[1]?.split('\n') ?? [];
    assert.ok(script.length < 20 && script.some((line) => line.startsWith('lose ')), script.join('\n'));
    assert.match(String(failureOf(script)), /without entry \d+, which is committed|second leader/);
    planted.mock.restore();
    assert.equal(failureOf(script), undefined);
  });
});
