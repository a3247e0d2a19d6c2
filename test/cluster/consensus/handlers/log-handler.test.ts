import assert from 'node:assert/strict';
import { it } from 'node:test';
import { ClusterAction } from '../../../../src/cluster/codecs/mod.ts';
import { LogHandler, type LogHandlerParts } from '../../../../src/cluster/consensus/handlers/log-handler.ts';

it('a member takes every snapshot in the log, also after it was candidate for a later term', () => {
  const begun: unknown[] = [];
  const parts = {
    view: { leadershipTermId: 1 },
    snapshots: { beginFromLog: (...what: unknown[]) => begun.push(what) },
  };
  new LogHandler(parts as unknown as LogHandlerParts).onReplayClusterAction(0, 64, 0n, ClusterAction.SNAPSHOT, 0);
  assert.deepEqual(begun, [[0, 64]]);
});
