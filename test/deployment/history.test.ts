import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { latestOf, withVersion } from '../../src/deployment/history.ts';

describe('The history of deployments', () => {
  const after = (ids: string) =>
    [...ids].reduce(
      (history, id, timeMs) => ({ serial: timeMs + 1, versions: withVersion(history, { id, timeMs, processes: [] }) }),
      latestOf([]),
    );
  const kept = (ids: string) =>
    after(ids)
      .versions.map(({ id }) => id)
      .join('');

  it('keeps the last five versions, newest first', () => {
    assert.equal(kept('abcdefg'), 'gfedc');
  });

  it('records a rollback, but not a repeated deployment', () => {
    assert.equal(kept('abba'), 'aba');
  });

  it('is the latest copy, when some machines have missed a deployment', () => {
    assert.deepEqual(latestOf(['a', 'abc', 'ab'].map((ids) => JSON.stringify(after(ids)))), after('abc'));
  });
});
