import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { rateShare } from '../../../../src/cluster/consensus/core/rate-share.ts';

const follower = (lagSeconds: number, pace: number) => ({ lagNs: lagSeconds * 1e9, pace, countsForQuorum: true });
const WELL = follower(0, 1);

describe('The rate share of a leader', () => {
  it('is whole while nobody lags', () => {
    assert.equal(rateShare([], 0), 1);
    assert.equal(rateShare([WELL, follower(0.2, 0.1)], 1), 1);
  });

  it('is at least 40 % whatever a minority does, and is reduced only if that lets it catch up', () => {
    for (let pace = 0; pace < 2; pace += 0.05) {
      assert(rateShare([WELL, follower(100, pace), follower(1, pace), WELL], 2) >= 0.4);
      const share = rateShare([WELL, follower(100, pace)], 1);
      assert(share === 1 || share < pace);
    }
    assert.equal(rateShare([WELL, follower(100, 0.3)], 1), 1);
  });

  it('lets a minority on a slow machine work off a long lag within four times its length', () => {
    for (const pace of [0.65, 0.8, 1]) {
      assert(pace - rateShare([WELL, follower(10, pace)], 1) >= 0.25);
    }
  });

  it('stays at half the pace of a lagging quorum, however long the lag is', () => {
    const absent = { ...WELL, countsForQuorum: false };
    assert.equal(rateShare([absent, follower(1000, 0.3)], 1).toFixed(2), '0.15');
    assert.equal(rateShare([follower(2, 0.1), follower(2, 0.3)], 1).toFixed(2), '0.15');
    assert(rateShare([absent, follower(2, 0)], 1) > 0);
  });
});
