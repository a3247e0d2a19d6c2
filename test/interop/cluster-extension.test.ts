import assert from 'node:assert/strict';
import { afterEach, describe, it } from 'node:test';
import { encode } from '../../samples/extension/sum-extension.ts';
import { skipBefore } from '../../scripts/java.ts';
import { AeronCluster } from '../../src/cluster/mod.ts';
import { AeronCounters } from '../../src/protocol/mod.ts';
import { until } from '../robustness/place.ts';
import { JavaCluster } from './java-cluster.ts';
import { counterOf, Stage } from './stage.ts';

const PATIENCE_MS = 120_000;
const EXTENSIONS = {
  java: 'SumExtension',
  typescript: new URL('../../../samples/extension/sum-extension.ts', import.meta.url).href,
};
const CALM = {
  'aeron.cluster.appointed.leader.id': 0,
  'aeron.cluster.leader.heartbeat.timeout': '30s',
  'aeron.cluster.startup.canvass.timeout': '60s',
  'aeron.cluster.session.timeout': '120s',
};

describe('extensions and second publications', () => {
  let stage = new Stage();
  afterEach(async () => {
    await stage.clear();
    stage = new Stage();
  });

  async function addInJava({ ingressEndpoints }: JavaCluster, target: 'service' | 'extension') {
    const client = stage.java('SecondPublicationClient', [stage.directory(), ingressEndpoints, target]);
    assert.equal(await client.exit(PATIENCE_MS), 0, client.output);
    return client.output.match(/^sum \d+/gm);
  }

  /** Adds 10 through a second publication of our client. Returns the answer. */
  async function addInTypeScript({ ingressEndpoints, members }: JavaCluster) {
    const client = await AeronCluster.connect({
      aeronDirectoryName: members[1]!.aeronDirectory,
      ingressEndpoints,
      ingressChannel: 'aeron:udp?term-length=64k',
      egressChannel: 'aeron:udp?endpoint=localhost:0',
      egressListener: { onMessage() {} },
      messageTimeoutNs: '120s',
    });
    try {
      const sums: bigint[] = [];
      client.egressListenerExtension = (_blockLength, _templateId, _schemaId, _version, buffer, offset) =>
        sums.push(buffer.getBigInt64(offset + 8));
      const { channel, streamId } = client.ingressPublication!;
      const second = await client.aeron.addExclusivePublication(channel, streamId);
      await until('the offer', () => second.offer(encode(client.clusterSessionId, 10n)) > 0, PATIENCE_MS);
      await until('the answer', () => client.pollEgress() > 0 && sums.length > 0, PATIENCE_MS);
      return sums[0];
    } finally {
      client.close();
    }
  }

  it("our leader passes the messages of a Java client's second publication to its service", async () => {
    const cluster = new JavaCluster(stage, { consensusModules: ['typescript'], hasWholeNodes: true, properties: CALM });
    cluster.start();
    await cluster.members[0]!.service('text').line(/^ROLE LEADER/);
    assert.deepEqual(await addInJava(cluster, 'service'), ['sum 1', 'sum 2']);
  });

  it('our extension answers the second publication of a Java client', async () => {
    const properties = { ...CALM, 'aeron.cluster.consensus.module.extension': EXTENSIONS.typescript };
    const cluster = new JavaCluster(stage, {
      consensusModules: ['typescript'],
      services: 0,
      hasWholeNodes: true,
      properties,
    });
    cluster.start();
    assert.deepEqual(await addInJava(cluster, 'extension'), ['sum 1', 'sum 2']);
  });

  it("each implementation leads the other, and loads the other's snapshot and log", {
    skip: skipBefore('1.51'),
  }, async () => {
    const cluster = new JavaCluster(stage, { members: 2, services: 0, hasWholeNodes: true, properties: CALM });
    const { members } = cluster;
    const start = (javaId: number) => {
      for (const member of members) {
        member.language = member.id === javaId ? 'java' : 'typescript';
        member.configure({ 'aeron.cluster.consensus.module.extension': EXTENSIONS[member.language] });
        member.start();
      }
      return members[javaId]!.node!;
    };
    const end = async (command: string) => {
      await members[0]!.ourTool(command);
      await Promise.all(members.map(({ node }) => node!.exit(PATIENCE_MS)));
    };
    start(0);
    assert.deepEqual(await addInJava(cluster, 'extension'), ['sum 1', 'sum 2']);
    await members[0]!.ourTool('snapshot');
    for (const { aeronDirectory } of members) {
      const hasSnapshot = () => counterOf(aeronDirectory, AeronCounters.CLUSTER_SNAPSHOT_COUNTER_TYPE_ID) === 1;
      await until('the snapshot', hasSnapshot, PATIENCE_MS);
    }
    assert.equal(await addInTypeScript(cluster), 12n);
    await end('abort');

    for (const member of members) {
      member.forgetOwners();
    }
    const follower = start(1);
    await follower.line(/^START 2$/);
    assert.deepEqual(await addInJava(cluster, 'extension'), ['sum 13', 'sum 14']);
    await follower.line(/^SUM 14$/);
    await end('shutdown');
  });
});
