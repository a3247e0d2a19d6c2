import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { VotingRight } from '../../../../src/cluster/consensus/core/voting-right.ts';
import { itPassesSeeds } from '../../../simulation/suite-seeds.ts';
import { explorerSuite } from './explorer-suite.ts';
import { failureOf, ruleOf } from './shrink-script.ts';

describe('the explorer', () => {
  // Every third seed has five members.
  itPassesSeeds(explorerSuite);

  it('finds that a member votes without its disk, and shrinks that to a minimal script which passes without the fault', (t) => {
    // A mock would record each call with its stack, and keep every member of every run alive.
    const { mayBallotWith } = VotingRight.prototype;
    const restore = () => Object.assign(VotingRight.prototype, { mayBallotWith });
    t.after(restore);
    VotingRight.prototype.mayBallotWith = () => true;
    const script = /script:\n\n(.*)\nshow\n/s.exec(explorerSuite.run(1).failure?.message ?? '')?.[1]?.split('\n') ?? [];
    assert.ok(
      script.some((line) => line.startsWith('lose ')),
      script.join('\n'),
    );
    assert.match(String(failureOf(script)), /without entry \d+, which is committed|second leader/);
    const rule = ruleOf(failureOf(script));
    const needless = script.filter((_, i) => i > 0 && ruleOf(failureOf(script.toSpliced(i, 1))) === rule);
    assert.deepEqual(needless, []);
    restore();
    assert.equal(failureOf(script), undefined);
  });
});
