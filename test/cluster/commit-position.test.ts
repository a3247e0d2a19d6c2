import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { AtomicBuffer, CountersManager } from '../../src/agrona/internal.ts';
import { CommitPosition } from '../../src/cluster/service/consensus-module/commit-position.ts';
import { AeronCounters } from '../../src/protocol/mod.ts';

describe('the commit position counter of a consensus module', () => {
  it('is used only after the driver has written its registration id', () => {
    const clock = { epochTimeMs: () => 0 };
    const counters = new CountersManager(AtomicBuffer.allocate(4096), AtomicBuffer.allocate(1024), clock);
    const aeron = { countersReader: counters };
    const ofCluster = (clusterId: number) => new Uint8Array(Int32Array.of(clusterId).buffer);
    const id = counters.allocate('Cluster commit-pos', AeronCounters.CLUSTER_COMMIT_POSITION_TYPE_ID, ofCluster(7));
    assert.equal(CommitPosition.find(aeron, 7), undefined);
    counters.setCounterRegistrationId(id, 21);
    const position = CommitPosition.find(aeron, 7)!;
    assert.equal(position.isClosed, false);
    counters.free(id);
    assert.equal(position.isClosed, true);
  });
});
