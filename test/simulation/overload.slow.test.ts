import { describe, it } from 'node:test';
import { MILLISECOND_NS } from '../../src/agrona/internal.ts';
import { itPassesSeeds, passes } from './suite-seeds.ts';
import { ClusterRun } from './suites/cluster/cluster-run.ts';
import { drawOverloadScenario, overloadSuite } from './suites/cluster/overload-suite.ts';
import type { Incident } from './suites/cluster/scenario.ts';

/** Runs the checks of the suite on three equal members, with three jobs that each offer twice the capacity. */
function play(incidents: Incident[], { handlerMs = 10, ignoresLimits = false } = {}): void {
  const base = drawOverloadScenario(7);
  const handlerNs = handlerMs * MILLISECOND_NS;
  const bulk = { length: 32, intervalNs: handlerNs / 2, ignoresLimits };
  const clients = base.clients.map((client) => ({ ...client, bulk: client.bulk && bulk }));
  const overload = { handlerNs, otherHandlersShare: 1, costFactors: [1, 1, 1], incidents };
  new ClusterRun({ ...base, clients, overload }, {}).play();
}

describe('A simulated cluster that is offered more than it can do', () => {
  it('answers a modest client, connects and takes a snapshot in time', () => play(['connect', 'snapshot']));

  it('lets an empty follower catch up', () => play(['follower loses its disk']));

  it('fails over in time while a follower lags', () => play(['leader dies while a follower lags'], { handlerMs: 20 }));

  it('transfers the leadership in time although Java clients have full buffers', () =>
    play(['transfer'], { ignoresLimits: true }));

  it('transfers the leadership after limits have expired under a blocked leader', async () => {
    await passes(overloadSuite, 8810008, 'fault: busy', 'fault: transfer');
  });

  it('admits no burst after a long, cheap message while a follower lags', async () => {
    await passes(overloadSuite, 7184039, 'fault: leader dies while a follower lags');
  });

  it('drains the burst of a job whose first leader has died before its first limit', async () => {
    await passes(overloadSuite, 7187076, 'fault: follower loses its disk');
  });

  itPassesSeeds(overloadSuite, 3, ['fault: follower restarts']);
});
