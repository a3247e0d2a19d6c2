import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { SECOND_NS } from '../../../src/agrona/internal.ts';
import { TextService } from '../text-service.ts';
import { NodeWorld } from './node-world.ts';

const SECOND_CLUSTER = {
  clusterId: 2,
  clusterDir: '/second',
  replayStreamId: 2003,
  serviceStreamId: 2004,
  consensusModuleStreamId: 2005,
  snapshotStreamId: 2006,
};

/** Returns the sum of the cluster at an ingress port after it has added 1. */
function addOne(node: NodeWorld, port: number): string {
  const client = node.client({ ingressEndpoints: `0=10.0.0.1:${port}` });
  client.send('add 1');
  node.until(() => client.messages.length > 0);
  return client.messages[0]!;
}

describe('a new cluster in the archive of another one', () => {
  for (const isRunning of [true, false]) {
    it(`starts empty, and leaves the log of the other alone (which runs: ${isRunning})`, () => {
      const node = new NodeWorld().start();
      assert.equal(addOne(node, 9002), 'sum 1');
      if (!isRunning) {
        node.stop('service 0');
        node.stop('module');
        node.pass(2 * SECOND_NS);
      }
      const clusterMembers = `0,${[9102, 9103, 9104, 9105, 9001].map((port) => `10.0.0.1:${port}`)}`;
      node.startModule({ ...SECOND_CLUSTER, clusterMembers }, 'second module');
      node.startService(new TextService(() => {}), 1, { ...SECOND_CLUSTER, serviceId: 0 });
      assert.equal(addOne(node, 9102), 'sum 1');
      if (!isRunning) {
        node.stop('service 1');
        node.stop('second module');
        node.pass(2 * SECOND_NS);
        node.startModule();
        node.startService();
      }
      assert.equal(addOne(node, 9002), 'sum 2');
    });
  }
});
