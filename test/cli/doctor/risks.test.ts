import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { AtomicBuffer, SECOND_NS } from '../../../src/agrona/internal.ts';
import { describe as format } from '../../../src/cli/doctor/describe.ts';
import { findRisks, type Risk } from '../../../src/cli/doctor/risks.ts';
import { settingsInKey } from '../../../src/protocol/internal.ts';
import { SimulatedCluster, SimulatedWorld } from '../../../src/simulation/mod.ts';
import { IDLE_NS } from '../../idle-time.ts';
import { Capture } from '../../security/capture.ts';
import { MEMBER } from '../../security/keys.ts';
import { namesOf, risksOn } from './risks-on.ts';

type Variables = Readonly<Record<string, string>>;

const ALL = [
  'no fsync',
  'no automatic snapshots',
  'no automatic purge',
  'no determinism guard',
  'no credentials',
  'a limit of 10 sessions',
  'slow failover',
];
const CONFIGURATION: Variables = {
  AERON_CLUSTER_MEMBERS: '0,a:1,a:2,a:3,a:4,a:5',
  AERON_CLUSTER_INGRESS_CHANNEL: 'aeron:udp',
  AERON_CLUSTER_REPLICATION_CHANNEL: 'aeron:udp?endpoint=a:0',
  AERON_ARCHIVE_CONTROL_CHANNEL: 'aeron:udp?endpoint=a:5',
  AERON_ARCHIVE_REPLICATION_CHANNEL: 'aeron:udp?endpoint=a:0',
};

function configured(variables: Variables): Risk[] {
  const host = new SimulatedWorld({ seed: 1 }).host('a');
  return risksOn(host.process('doctor', { variables: { ...CONFIGURATION, ...variables } }).platform);
}

function running(variables: Variables, fileSyncLevel: 0 | 1): Risk[] {
  const world = new SimulatedWorld({ seed: 1, idleNs: IDLE_NS, cryptography: new Capture() });
  const cluster = SimulatedCluster.launch(world, {
    memberCount: 1,
    fileSyncLevel,
    variables,
    newService: () => ({ onSessionMessage() {} }),
  });
  assert(world.runUntil(() => cluster.leader !== undefined, 10 * SECOND_NS));
  return risksOn(cluster.leader!.host.process('doctor').platform);
}

function follow(risks: readonly Risk[]): Variables {
  const properties = risks.flatMap(({ advice }) => [...advice.matchAll(/-D(\S+)=(\S+)/g)]);
  return Object.fromEntries(
    properties.map(([, name, value]) => [
      name!.toUpperCase().replaceAll('.', '_'),
      value === 'member.key' ? JSON.stringify(MEMBER) : value!,
    ]),
  );
}

describe("The risks of upstream's defaults", () => {
  it('are named for a configuration, and each piece of advice removes one', () => {
    const risks = configured({});
    assert.deepEqual(namesOf(risks), ALL);
    assert.match(format([], [], risks), /risk: no fsync.*serveMember/s);
    for (const risk of risks) {
      assert.deepEqual(
        configured(follow([risk])),
        risks.filter((other) => other !== risk),
      );
    }
    assert.deepEqual(namesOf(configured({ AERON_CLUSTER_FILE_SYNC_LEVEL: '1' })), ALL);
  });

  it('are named for a running member, until it follows the advice', () => {
    const risks = running({}, 0);
    assert.deepEqual([namesOf(risks), risks[0]!.appliesTo], [ALL, ['member 0 in /cluster']]);
    assert.deepEqual(running(follow(risks), 1), []);
  });

  it('are not guessed for a member that publishes no settings', () => {
    const consensusModule = settingsInKey('consensusModule', AtomicBuffer.allocate(112));
    assert.deepEqual(
      findRisks([{ name: 'Java', consensusModule, archives: [], services: [], hasCredentials: undefined }]),
      [],
    );
  });
});
