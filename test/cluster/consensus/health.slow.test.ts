import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { type Cluster, reportUnhealthy } from '../../../src/cluster/service/mod.ts';
import { Observer } from '../../../src/observe/mod.ts';
import type { SimulatedMember } from '../../../src/simulation/mod.ts';
import { TextService } from '../text-service.ts';
import { ThreeMembers } from './three-members.ts';

const SECOND_NS = 1_000_000_000;

/** Three members with the kit's timeouts. */
async function start(consensusModule = {}) {
  const services: Cluster[] = [];
  const errors: string[] = [];
  const three = new ThreeMembers({
    fileSyncLevel: 1,
    idleNs: SECOND_NS / 100,
    variables: { AERON_TIMEOUTS: 'local-network' },
    consensusModule: { leaderHeartbeatTimeoutNs: SECOND_NS, electionTimeoutNs: SECOND_NS / 10, ...consensusModule },
    onError: (id, { message }) => errors.push(`${id} ${message}`),
    newService: (id, log) =>
      new (class extends TextService {
        override onStart(...args: Parameters<TextService['onStart']>) {
          services[id] = args[0];
          super.onStart(...args);
        }
      })(log),
  });
  await three.connect();
  const leader = await three.leader();
  const add = async () => {
    const count = three.messages.length;
    three.send('add 1');
    await three.until(() => three.messages.length > count);
  };
  await add();
  await three.settle();
  const [first, second] = three.cluster.members.filter((member) => member !== leader);
  const dispute = ({ id }: SimulatedMember, reason?: string) => reportUnhealthy(services[id]!, 'disputed', reason);
  const addFor = async (seconds: number) => {
    for (const endNs = three.world.now + seconds * SECOND_NS; three.world.now < endNs;) {
      three.send('add 1');
      await three.settle(SECOND_NS / 3);
    }
  };
  const terms = () => three.cluster.members.map(({ leadershipTermId }) => leadershipTermId);
  return { three, leader, first: first!, second: second!, errors, add, addFor, dispute, terms };
}

function reasonOf({ host }: SimulatedMember) {
  return new Observer(host.process('tool').platform, { directories: ['/cluster'] }).observe().members[0]!
    .unhealthyReason;
}

describe('The health of a member', () => {
  it('moves leadership away from a slow disk, says why, and recovers with the disk', async () => {
    const { three, leader, first, errors, add, addFor } = await start();
    const term = first.leadershipTermId!;
    leader.disk.set({ syncLatencyNs: 3 * SECOND_NS });
    let laterTerm = term;
    three.world.after(5 * SECOND_NS, () => {
      laterTerm = first.leadershipTermId!;
      leader.disk.set({ syncLatencyNs: 0 });
    });
    await addFor(8);
    assert.equal(laterTerm, term + 1);
    assert.match(errors.join('\n'), new RegExp(`^${leader.id} .*this member is unhealthy: .*check its disk`, 'm'));
    assert.match(reasonOf(leader)!, /records the log too slowly/);
    assert.notEqual(await three.leader(), leader);
    await add();
    await three.settle(12 * SECOND_NS);
    assert.equal(reasonOf(leader), undefined);
  });

  for (const seconds of [0.3, 3]) {
    it(`leaves leadership alone if every sync takes ${seconds} s`, async () => {
      const { three, addFor, terms } = await start();
      const before = terms();
      for (const { disk, id } of three.cluster.members) {
        disk.set({ syncLatencyNs: seconds * SECOND_NS * (1 - id / 10) });
      }
      await addFor(15);
      assert.deepEqual(terms(), before);
      assert.deepEqual(three.cluster.members.map(reasonOf), [undefined, undefined, undefined]);
    });
  }

  it('keeps a slow leader that the quorum needs', async () => {
    const { three, leader, first, add, addFor } = await start();
    const term = leader.leadershipTermId;
    first.kill();
    leader.disk.set({ syncLatencyNs: 3 * SECOND_NS });
    await addFor(7);
    await add();
    assert.deepEqual([three.cluster.leader?.id, leader.leadershipTermId], [leader.id, term]);
  });

  it('keeps an appointed leader', async () => {
    const { leader, addFor, terms } = await start({ appointedLeaderId: 1 });
    const before = terms();
    leader.beBusy(4 * SECOND_NS);
    await addFor(5);
    leader.disk.set({ syncLatencyNs: 3 * SECOND_NS });
    await addFor(5);
    assert.deepEqual(terms(), before);
  });

  it('lets the second leader finish work that blocks whichever member leads', async () => {
    const { three, leader, terms } = await start();
    leader.beBusy(6 * SECOND_NS);
    await three.settle(8 * SECOND_NS);
    const successor = await three.leader();
    assert.notEqual(successor, leader);
    const before = terms();
    successor.beBusy(6 * SECOND_NS);
    await three.settle(8 * SECOND_NS);
    assert.deepEqual(terms(), before);
  });

  it('reports a follower with a hung disk, without an election', async () => {
    const { first, addFor, terms } = await start();
    const before = terms();
    first.disk.set({ syncLatencyNs: 3600 * SECOND_NS });
    await addFor(4);
    assert.match(reasonOf(first)!, /check its disk/);
    assert.deepEqual(terms(), before);
  });

  it('keeps an unhealthy member from standing, or from being named, while a healthy one can lead', async () => {
    const { three, leader, first, second, dispute } = await start();
    const term = leader.leadershipTermId!;
    dispute(first, 'disputed');
    await three.settle();
    const transfer = () => leader.askForChange(1n, { type: 'handOver', memberId: first.id })!;
    await three.until(() => transfer().status !== 'UNDER_WAY');
    assert.match(transfer().text, /cannot serve/);
    leader.kill();
    assert.equal(await three.leader(), second);
    assert.equal(second.leadershipTermId, term + 1);
  });

  it('tells clients the reason while no member can serve, and hands over to the first that can', async () => {
    const { three, leader, second, dispute, terms } = await start();
    const before = terms();
    const reasons = new Set<string>();
    three.client.session.onUnavailable = (reason) => reasons.add(reason);
    const reason = 'größer '.repeat(100);
    for (const member of three.cluster.members) {
      dispute(member, reason);
    }
    await three.settle(3 * SECOND_NS);
    assert.deepEqual(terms(), before);
    assert.deepEqual([...reasons], [`the leader, member ${leader.id}, cannot serve: ${reason}`]);
    assert(reason.startsWith(reasonOf(leader)!));
    dispute(second, undefined);
    await three.until(() => second.isLeader);
  });
});
