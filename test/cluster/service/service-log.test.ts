import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { type Cluster, type ClusteredService, misspelledCallbacks } from '../../../src/cluster/service/mod.ts';
import { testCluster } from '../../../src/simulation/mod.ts';

function serviceThat(handle: (cluster: Cluster) => void, more: object = {}): () => ClusteredService {
  return () => {
    let cluster: Cluster;
    return {
      ...more,
      onStart(given) {
        cluster = given;
        cluster.log?.debug('started');
      },
      onSessionMessage(session) {
        handle(cluster);
        session?.offer(Uint8Array.of(1));
      },
    };
  };
}

describe('cluster.log', () => {
  it('writes the lines of a message once, and those of onStart on each member', async () => {
    await using cluster = await testCluster(serviceThat((each) => each.log?.debug('got it', { at: each.logPosition })));
    await cluster.request('a');
    await cluster.restart();
    await cluster.request('b');
    const lines = cluster.logs.filter(({ handler }) => handler === 'onSessionMessage');
    assert.equal(lines.length, 2);
    assert.equal(lines[0]!.call, String(lines[0]!.fields['at']));
    assert.equal(cluster.logs.filter(({ handler }) => handler === 'onStart').length, 6);
  });
});

describe('Mistakes in a ClusteredService', () => {
  it('a number as a timer id gets an error that names it', async () => {
    await using cluster = await testCluster(serviceThat((each) => each.scheduleTimer(7 as never, each.time)));
    await assert.rejects(cluster.request('a'), /correlationId of scheduleTimer is the number 7, and must be a bigint/);
  });

  it('a misspelled callback gets a warning', async (test) => {
    test.mock.method(console, 'log', () => {});
    await using cluster = await testCluster(serviceThat(() => {}, { onTimer() {} }));
    assert.match(
      cluster.logs.find(({ level }) => level === 'warn')!.message,
      /onTimer, .* did you mean onTimerEvent\?/,
    );
  });

  it('helpers with similar names get none', () => {
    const warningsOf = (...names: string[]) =>
      misspelledCallbacks(Object.fromEntries(['onSessionMessage', ...names].map((name) => [name, () => {}])) as never);
    assert.deepEqual(
      warningsOf('onTimer', 'onTimerEvent', 'onMessage', 'onOrder', 'onEvent', 'onSessionOpen', 'done'),
      [],
    );
    assert.equal(warningsOf('onSnapshot', 'onSessionOpened', 'ontakesnapshot', 'onNewLeadershipTerm').length, 4);
  });
});
