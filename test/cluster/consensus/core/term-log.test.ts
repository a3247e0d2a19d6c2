import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { TermLog } from '../../../../src/cluster/consensus/core/term-log.ts';

/** A log whose terms 0, 1, ... begin at these positions. */
function termsAt(...bases: number[]): TermLog {
  const entries = bases.map((termBaseLogPosition, leadershipTermId) => ({
    leadershipTermId,
    termBaseLogPosition,
    logPosition: bases[leadershipTermId + 1] ?? -1,
  }));
  return new TermLog(entries, { appendTerm() {}, commitTerm() {} });
}

describe('a log that is purged up to 1000', () => {
  it('continues another one that reaches there', () => {
    assert.equal(termsAt(0, 500).canContinue(1000, 1, 1000), true);
    assert.equal(termsAt(0, 1500).canContinue(1000, 0, 1200), true);
    assert.equal(termsAt(0, 1000).canContinue(1000, 0, 1200), true);
  });

  it('does not continue a shorter one, or an empty one', () => {
    assert.equal(termsAt(0, 500).canContinue(1000, 1, 968), false);
    assert.equal(termsAt(0, 500).canContinue(1000, -1, 0), false);
    assert.equal(termsAt(0, 500).canContinue(0, -1, 0), true);
  });

  it('does not continue one that reaches there only with entries that were never committed', () => {
    assert.equal(termsAt(0, 500).canContinue(1000, 0, 1200), false);
  });

  it('does not continue one of a term that had ended before this log was copied', () => {
    const copied = termsAt(1000, 1000, 1000, 1500);
    assert.equal(copied.canContinue(1000, 0, 1200), false);
    assert.equal(copied.canContinue(1000, 0, 1000), false);
    assert.equal(copied.canContinue(1000, 2, 1200), true);
  });
});

describe('the terms of a log', () => {
  it('are in order, however they were stored', () => {
    const entries = [2, 0, 1].map((id) => ({ leadershipTermId: id, termBaseLogPosition: 64 * id, logPosition: -1 }));
    const terms = new TermLog(entries, { appendTerm() {}, commitTerm() {} });
    assert.deepEqual([terms.last, terms.endOf(0)], [entries[0], 64]);
  });
});
