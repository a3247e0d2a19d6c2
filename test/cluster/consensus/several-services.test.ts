import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { SECOND_NS } from '../../../src/agrona/internal.ts';
import { ClusterControlToggle } from '../../../src/cluster/consensus/mod.ts';
import { RecordingLog } from '../../../src/cluster/files/mod.ts';
import { AeronCounters } from '../../../src/protocol/mod.ts';
import { TextService } from '../text-service.ts';
import { NodeWorld } from './node-world.ts';

/** Starts or restarts a member with two services. Without a snapshot, they begin with these sums. */
function start(node: NodeWorld, sums = [0, 0]) {
  node.stopAll();
  node.startDriver();
  node.startArchive();
  node.startModule({ serviceCount: 2 });
  const services = sums.map((sum) => Object.assign(new TextService(), { sum }));
  for (const [id, service] of services.entries()) {
    node.startService(service, id);
  }
  const client = node.client();
  const run = (line: string) => {
    client.send(line);
    node.pass(SECOND_NS / 2);
  };
  /** Returns the number of snapshots that have succeeded since the start. */
  const snapshot = () => {
    node.toggle(ClusterControlToggle.SNAPSHOT);
    node.pass(SECOND_NS);
    return node.counter(AeronCounters.CLUSTER_SNAPSHOT_COUNTER_TYPE_ID).get();
  };
  return { services, run, snapshot, sums: () => services.map(({ sum }) => sum) };
}

describe('A member with two services', () => {
  it('discards the whole snapshot when one service fails, and takes the next one', () => {
    const node = new NodeWorld();
    const { files } = node.host.process('operator').platform;
    const { services, run, snapshot } = start(node, [100, 200]);
    services[1]!.onTakeSnapshot = () => assert.fail('cannot serialise');
    assert.equal(snapshot(), 0);
    node.untilError(/service=1 failed to take snapshot/);
    assert(
      !files.list('/archive').some((name) => name.endsWith('.rec') && name !== '0-0.rec'),
      `${files.list('/archive')}`,
    );

    services[1]!.onTakeSnapshot = TextService.prototype.onTakeSnapshot;
    run('add 1');
    assert.equal(snapshot(), 1);
    assert.deepEqual(start(node).sums(), [101, 201]);
  });

  it('rebuilds a lost recording log with all terms, and gives each service its own latest snapshot', () => {
    const node = new NodeWorld();
    const { platform } = node.host.process('operator');
    const entries = () =>
      RecordingLog.read(platform, '/cluster').map(
        ({ type, leadershipTermId, termBaseLogPosition, serviceId, recordingId }) =>
          `${type} ${leadershipTermId} ${termBaseLogPosition} ${serviceId} ${recordingId}`,
      );
    start(node, [100, 200]).snapshot();
    const [, ...earlierSnapshot] = entries();
    const { run, snapshot } = start(node);
    run('add 1');
    snapshot();
    run('add 2');
    node.stopAll();
    const expected = entries().filter((entry) => !earlierSnapshot.includes(entry));

    platform.files.remove('/cluster/recording.log');
    assert.deepEqual(start(node).sums(), [103, 203]);
    node.untilError(/recording.log was missing or empty/);
    assert.deepEqual(entries().slice(0, expected.length), expected);
  });
});
