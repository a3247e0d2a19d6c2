import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { commonEnd, mostComplete } from '../../src/operations/most-complete.ts';

/** @param bases the positions at which the terms 0, 1, ... begin */
const log = (bases: number[], position: number, isCommitted = false) => ({
  position,
  commitPosition: isCommitted ? position : 0,
  snapshotTermId: 0,
  terms: bases.map((termBaseLogPosition, leadershipTermId) => ({ leadershipTermId, termBaseLogPosition })),
});

describe('the most complete log of a lost cluster', () => {
  const chooses = (best: ReturnType<typeof log>, ...others: ReturnType<typeof log>[]) => {
    assert.equal(mostComplete([best, ...others]), best);
    assert.equal(mostComplete([...others, best]), best);
  };

  it('is the longest one of a term', () => {
    chooses(log([0], 300), log([0], 200), log([0], 100, true));
    chooses(log([0], 300, true), log([0], 200));
  });

  it('is the one with the latest term, even if a deposed leader has more', () => {
    const [deposed, later] = [log([0], 900), log([0, 200], 300)];
    chooses(later, deposed, log([0], 200, true));
    assert.equal(commonEnd(deposed, later), 200);
  });

  it('is a member with a snapshot of a later term rather than an old backup', () => {
    // The terms before a snapshot are listed as empty ones.
    const member = { ...log([0, 0, 0, 700], 900), snapshotTermId: 3 };
    chooses(member, log([0, 200], 300, true));
  });

  it('is not one of a later term that lacks what a standby or a member knows to be committed', () => {
    chooses({ ...log([0], 500), commitPosition: 300 }, log([0, 200], 600));
    chooses(log([0], 500, true), log([0, 200], 600));
    chooses(log([0], 700), log([0], 500, true), log([0, 200], 600));
  });
});
