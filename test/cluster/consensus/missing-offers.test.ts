import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { AtomicBuffer, SECOND_NS } from '../../../src/agrona/internal.ts';
import type { Image } from '../../../src/client/mod.ts';
import { ClusterControlToggle } from '../../../src/cluster/consensus/mod.ts';
import { type ClientSession, type Cluster, type ClusteredService, ClusterRole } from '../../../src/cluster/mod.ts';
import { ExpireDataEncoder, MessageHeaderEncoder } from '../../../src/kit/codecs/mod.ts';
import { TextService } from '../text-service.ts';
import { NodeWorld } from './node-world.ts';
import { ThreeMembers } from './three-members.ts';

const REPORT = /has not offered/;

/** Offers a message to the cluster for each message of a client. */
class Forwarder implements ClusteredService {
  received = 0;
  readonly #isLeaderOnly: boolean;
  readonly #message: AtomicBuffer;
  #cluster!: Cluster;

  constructor(isLeaderOnly: boolean, message = AtomicBuffer.ofString('x')) {
    this.#isLeaderOnly = isLeaderOnly;
    this.#message = message;
  }

  onStart(cluster: Cluster, _image: Image | undefined): void {
    this.#cluster = cluster;
  }

  onSessionMessage(session: ClientSession | undefined): void {
    if (session === undefined) {
      this.received++;
    } else if (!this.#isLeaderOnly || this.#cluster.role === ClusterRole.LEADER) {
      while (this.#cluster.offer(this.#message) < 0) {
        this.#cluster.idleStrategy.idle(0);
      }
    }
  }
}

async function forwardThree(newService: () => Forwarder) {
  const reports: Array<readonly [memberId: number, message: string]> = [];
  const services: Forwarder[] = [];
  const members = new ThreeMembers({
    newService: (id) => {
      services[id] = newService();
      return services[id];
    },
    onError: (id, { message }) => void (REPORT.test(message) && reports.push([id, message])),
  });
  await members.connect();
  const forward = async (count: number): Promise<number> => {
    const { id } = await members.leader();
    for (let sent = 0; sent < count; sent++) {
      members.send('go');
      await members.settle(SECOND_NS / 10);
    }
    return services[id]!.received;
  };
  await forward(3);
  return { leader: await members.leader(), reports, forward };
}

function restart(node: NodeWorld, services: readonly ClusteredService[]): void {
  node.stopAll();
  node.startDriver();
  node.startArchive();
  node.startModule({ serviceCount: services.length });
  for (const [id, service] of services.entries()) {
    node.startService(service, id);
  }
}

const reportsOf = (node: NodeWorld): string[] => node.errors.filter((error) => REPORT.test(error));

describe('A service that offers messages only on the leader', () => {
  it('is reported once by each follower, before a failover loses messages', async () => {
    const { leader, reports, forward } = await forwardThree(() => new Forwarder(true));
    assert.deepEqual(
      reports.map(([id]) => id).sort(),
      [0, 1, 2].filter((id) => id !== leader.id),
    );
    assert.match(reports[0]![1], /service=0 has not offered 1 .*logPosition=\d+.*cluster.offer on every member/);
    leader.kill();
    assert.equal(await forward(4), 3 + 1);
    assert.equal(reports.length, 2);
  });

  it('loses nothing, and is not reported, once every member offers', async () => {
    const { leader, reports, forward } = await forwardThree(() => new Forwarder(false));
    leader.kill();
    assert.equal(await forward(4), 3 + 4);
    assert.deepEqual(reports, []);
  });

  it('is not reported if it is the kit, which repeats its offers', async () => {
    const message = AtomicBuffer.allocate(64);
    new ExpireDataEncoder().wrapAndApplyHeader(message, 0, new MessageHeaderEncoder());
    const { reports } = await forwardThree(() => new Forwarder(true, message));
    assert.deepEqual(reports, []);
  });

  it('is reported by a single member after its replay, also beside a correct service', () => {
    const node = new NodeWorld();
    const services = [new Forwarder(false), new Forwarder(true)];
    restart(node, services);
    node.client().send('go', 'go');
    node.until(() => services.every(({ received }) => received === 4));
    assert.deepEqual(reportsOf(node), []);

    restart(node, [new Forwarder(false), new Forwarder(true)]);
    node.client();
    assert.equal(reportsOf(node).length, 1);
    assert.match(reportsOf(node)[0]!, /^NOT_DETERMINISTIC .*service=1 has not offered 2 /);

    restart(node, [new Forwarder(false), new Forwarder(false)]);
    node.client();
    assert.equal(reportsOf(node).length, 1);
  });
});

describe('A service that offers messages on every member', () => {
  it('is not reported after a snapshot with pending messages, or a replay', () => {
    const node = new NodeWorld();
    const service = new Forwarder(false);
    restart(node, [service]);
    node.client().send(...new Array<string>(300).fill('go'));
    node.until(() => service.received > 0);
    node.toggle(ClusterControlToggle.SNAPSHOT);
    node.until(() => service.received === 300);
    restart(node, [new Forwarder(false)]);
    node.client();
    node.pass(SECOND_NS);
    assert.deepEqual(reportsOf(node), []);
  });

  it('is not reported while it is far behind its consensus module', async () => {
    let slowId = -1;
    class Slow extends TextService {
      readonly #memberId: number;
      #cluster!: Cluster;

      constructor(memberId: number) {
        super();
        this.#memberId = memberId;
      }

      override onStart(cluster: Cluster, image: Image | undefined): void {
        super.onStart(cluster, image);
        this.#cluster = cluster;
      }

      override onSessionMessage(...message: Parameters<TextService['onSessionMessage']>): void {
        while (slowId === this.#memberId) {
          this.#cluster.idleStrategy.idle(0);
        }
        super.onSessionMessage(...message);
      }
    }
    const members = new ThreeMembers({ newService: (id) => new Slow(id) });
    await members.connect();
    slowId = ((await members.leader()).id + 1) % 3;
    members.world.after(3 * SECOND_NS, () => {
      slowId = -1;
    });
    for (let sent = 0; sent < 100; sent++) {
      members.send(`tell ${'x'.repeat(900)}`);
    }
    await members.until(() => slowId < 0 && members.messages.length === 100);
    await members.settle();
    assert.deepEqual(
      members.componentErrors.filter((error) => REPORT.test(error)),
      [],
    );
  });
});
