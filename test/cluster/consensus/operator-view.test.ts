import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { AtomicBuffer, SECOND_NS } from '../../../src/agrona/internal.ts';
import { ChangeKind, ChangeRequestEncoder, MessageHeaderEncoder } from '../../../src/cluster/codecs/mod.ts';
import { NodeStateFile } from '../../../src/cluster/files/mod.ts';
import { endpointsOf } from '../../../src/simulation/member-components.ts';
import { SimulatedMember } from '../../../src/simulation/simulated-member.ts';
import { TextService } from '../text-service.ts';
import { NodeWorld } from './node-world.ts';
import { ThreeMembers } from './three-members.ts';

const addition = { type: 'addMember', memberId: 1, endpoints: endpointsOf('10.0.0.2') } as const;

async function runningCluster(memberCount: number) {
  const members = new ThreeMembers({ memberCount });
  await members.connect();
  return { members, leader: await members.leader() };
}

describe('A membership change', () => {
  it('blocks other changes, and is abandoned five seconds after its operator has gone', async () => {
    const { members, leader } = await runningCluster(1);
    const other = { ...addition, memberId: 2 };
    assert.equal(leader.askForChange(1n, addition)?.status, 'UNDER_WAY');
    await members.settle();
    assert.match(leader.askForChange(2n, other)!.text, /another change is under way: member 1 is added/);
    assert.equal(leader.askForChange(3n, addition)?.status, 'UNDER_WAY', 'the same change can be taken up again');
    await members.settle(5.5 * SECOND_NS);
    assert.equal(leader.askForChange(4n, other)?.status, 'UNDER_WAY');
  });

  it("may come from a member's machine by default, but not when an authorisation service denies it", () => {
    for (const isDenied of [false, true]) {
      const node = new NodeWorld().start(isDenied ? { authorisationServiceName: 'DENY_ALL' } : {});
      node.client();
      const { aeron } = node.aeron('operator');
      const responseChannel = 'aeron:udp?endpoint=10.0.0.1:9200';
      const responses = aeron.asyncAddSubscription(responseChannel, 50);
      const requests = aeron.asyncAddExclusivePublication('aeron:udp?endpoint=10.0.0.1:9003', 108);
      const request = AtomicBuffer.allocate(256);
      new ChangeRequestEncoder()
        .wrapAndApplyHeader(request, 0, new MessageHeaderEncoder())
        .kind(ChangeKind.HAND_OVER)
        .responseStreamId(50)
        .responseChannel(responseChannel);
      node.until(() => aeron.getExclusivePublication(requests)?.isConnected === true);
      aeron.getExclusivePublication(requests)!.offer(request);
      node.pass(SECOND_NS);
      const answers: string[] = [];
      aeron
        .getSubscription(responses)!
        .poll((buffer, offset, length) => void answers.push(buffer.getStringWithoutLength(offset, length)), 10);
      assert.deepEqual(
        answers.map((text) => /not authorised/i.test(text)),
        [isDenied],
      );
    }
  });

  it('is refused when the endpoints are too long', async () => {
    const { leader } = await runningCluster(1);
    assert.deepEqual(leader.askForChange(1n, { ...addition, endpoints: 'x'.repeat(2049) }), {
      status: 'REFUSED',
      text: 'the endpoints have more than 2048 characters',
    });
  });
});

describe('A member that waits to be added', () => {
  it('says once how to add it, and once that it was invited with another id', async () => {
    const { members, leader } = await runningCluster(1);
    const reports: string[] = [];
    const joining = new SimulatedMember(members.world.host('new', { addresses: ['10.0.0.2'] }), {
      id: 1,
      settings: { addresses: ['10.0.0.1', '10.0.0.2'], fileSyncLevel: 0, serviceCount: 1, consensusModule: {} },
      onError: (_, error) => reports.push(String(error)),
    });
    joining.joinsCluster = true;
    joining.start([new TextService()]);
    await members.until(() => reports.length > 0);
    leader.askForChange(1n, { ...addition, memberId: 4 });
    await members.settle(2 * SECOND_NS);
    assert.equal(reports.length, 2, reports.join('\n'));
    assert.match(reports[0]!, /waits until it is added: .* add 1 10\.0\.0\.2/);
    assert.match(reports[1]!, /cannot be added as member 4/);
  });
});

describe('A member that has lost files', () => {
  it('does not vote in the next term when the record of its votes is gone', async () => {
    const { members, leader } = await runningCluster(3);
    const termId = leader.leadershipTermId!;
    for (const member of members.cluster.members) {
      member.kill();
    }
    const { platform } = leader.host.process('operator');
    platform.files.remove('/cluster/node-state.dat');
    leader.removeMarkFiles();
    members.cluster.start(leader.id);
    await members.settle();
    assert.equal(new NodeStateFile(platform, '/cluster', false, 0).candidateTermId(), termId + 1);
  });

  it('refuses the snapshots of a leader with another number of services', async () => {
    const { members, leader } = await runningCluster(3);
    await members.until(() => leader.takeSnapshot());
    await members.settle();
    const wiped = members.cluster.members.find((member) => member !== leader)!;
    wiped.wipe();
    const reports: string[] = [];
    const addresses = ['10.0.0.1', '10.0.0.2', '10.0.0.3'];
    new SimulatedMember(wiped.host, {
      id: wiped.id,
      settings: { addresses, fileSyncLevel: 0, serviceCount: 2, consensusModule: {} },
      onError: (_, error) => reports.push(String(error)),
    }).start([new TextService(), new TextService()]);
    await members.until(() => /snapshots of 1 services/.test(reports.join()));
  });
});
