import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { AtomicBuffer, SemanticVersion } from '../../../src/agrona/mod.ts';
import { Aeron, ControlledFragmentAssembler, FragmentAssembler } from '../../../src/client/mod.ts';
import { IngressSessionDecorator } from '../../../src/cluster/client/mod.ts';
import {
  AdminRequestEncoder,
  AdminRequestType,
  MessageHeaderEncoder,
  RequestVoteEncoder,
  SessionCloseRequestEncoder,
} from '../../../src/cluster/codecs/mod.ts';
import { ClusterControlToggle } from '../../../src/cluster/consensus/mod.ts';
import type { FileSystem } from '../../../src/platform/mod.ts';
import { SimulatedMediaDriver, SimulatedMember } from '../../../src/simulation/mod.ts';
import { TextService } from '../text-service.ts';
import { NodeWorld } from './node-world.ts';
import { HEARTBEAT_TIMEOUT_NS, ThreeMembers } from './three-members.ts';

const { NEUTRAL, SNAPSHOT } = ClusterControlToggle;
const SECOND_NS = 1_000_000_000;

describe('a service that blocks its whole node for longer than the heartbeat timeout', () => {
  for (const victim of ['a follower', 'the leader'] as const) {
    it(`lets ${victim} rejoin afterwards, while the other two continue`, async () => {
      const three = new ThreeMembers();
      await three.connect();
      const first = await three.leader();
      const blocked = victim === 'the leader' ? first : three.cluster.members.find((member) => member !== first)!;
      blocked.pause();
      await three.settle(HEARTBEAT_TIMEOUT_NS);
      await three.until(() => three.cluster.members.some((member) => member !== blocked && member.isLeader));
      await three.until(() => three.client.session.leaderMemberId === three.cluster.leader!.id);
      three.send('add 1');
      await three.until(() => three.messages.includes('sum 1'));
      blocked.resume();
      await three.settle(2 * HEARTBEAT_TIMEOUT_NS);
      three.toggle(await three.leader(), NEUTRAL, SNAPSHOT);
      const isTaken = (log: readonly string[]) => log.includes('SNAPSHOT sum=1 messages=1 ballast=0');
      await three.until(() => three.logs.every(isTaken), 'it goes on where it was');
    });
  }
});

describe('a member with another major version of the application', () => {
  it('reports why it does not follow the leader, and the others continue', async () => {
    const three = new ThreeMembers();
    await three.connect();
    const leader = await three.leader();
    const follower = three.cluster.members.find((member) => member !== leader)!;
    follower.wipe();
    await three.settle(11 * SECOND_NS);
    const errors: string[] = [];
    const settings = {
      addresses: ['10.0.0.1', '10.0.0.2', '10.0.0.3'],
      fileSyncLevel: 0,
      serviceCount: 1,
      consensusModule: { appVersion: SemanticVersion.compose(2, 0, 0) },
    };
    const other = new SimulatedMember(follower.host, {
      id: follower.id,
      settings,
      onError: (_, error) => errors.push(String(error)),
    });
    other.start([new TextService()]);
    const isRefused = (error: string) =>
      /incompatible version: 2\.0\.0 \(appVersion\) log=0\.0\.1: this member does not follow the leader/.test(error);
    await three.until(() => errors.some(isRefused));
    await three.settle(10 * SECOND_NS);
    assert.equal(errors.filter(isRefused).length, 1, 'told once');
    assert.equal(other.isRunning, true);
    three.send('add 1');
    await three.until(() => three.messages.includes('sum 1'));
  });
});

describe('a program that is no member, on the consensus channel', () => {
  it('cannot start an election by a request for votes', async () => {
    const three = new ThreeMembers();
    await three.connect();
    await three.leader();
    const { host } = SimulatedMediaDriver.launch(three.world.host('stranger', { addresses: ['10.0.0.200'] }));
    const process = host.process('stranger');
    const aeron = Aeron.connectBlocking({ platform: process.platform, useConductorAgentInvoker: true });
    process.run(() => aeron.conductorAgentInvoker!.invoke());
    const request = AtomicBuffer.allocate(64);
    for (const { id } of three.cluster.members) {
      const channel = `aeron:udp?endpoint=10.0.0.${id + 1}:9003`;
      const publicationId = aeron.asyncAddExclusivePublication(channel, 108);
      await three.until(() => aeron.getExclusivePublication(publicationId)?.isConnected === true);
      new RequestVoteEncoder()
        .wrapAndApplyHeader(request, 0, new MessageHeaderEncoder())
        .logLeadershipTermId(7)
        .logPosition(2 ** 40)
        .candidateTermId(8)
        .candidateMemberId((id + 1) % 3);
      await three.until(() => aeron.getExclusivePublication(publicationId)!.offer(request) > 0);
    }
    await three.settle(10 * SECOND_NS);
    three.send('add 1');
    await three.until(() => three.messages.includes('sum 1'));
    assert.deepEqual(
      three.logs.map((log) => log.filter((line) => line.startsWith('TERM')).length),
      [1, 1, 1],
    );
  });
});

describe('a program that is killed after a long message', () => {
  for (const [where, port, streamId, assembler] of [
    ['the consensus channel', 9003, 108, FragmentAssembler],
    ['the ingress', 9002, 101, ControlledFragmentAssembler],
    ['the archive', 9001, 10, FragmentAssembler],
  ] as const) {
    it(`leaves no reassembly buffer: ${where}`, (context) => {
      const freed = context.mock.method(assembler.prototype, 'freeSessionBuffer');
      const node = new NodeWorld().start();
      const { aeron, process } = node.aeron('stranger');
      const id = aeron.asyncAddExclusivePublication(`aeron:udp?endpoint=10.0.0.1:${port}|term-length=64k`, streamId);
      node.until(() => aeron.getExclusivePublication(id)?.isConnected === true);
      const publication = aeron.getExclusivePublication(id)!;
      node.until(() => publication.offer(AtomicBuffer.allocate(4000)) > 0);
      node.pass(SECOND_NS);
      process.kill();
      const hasFreed = () =>
        freed.mock.calls.some((call) => call.arguments[0] === publication.sessionId && call.result);
      node.until(hasFreed);
    });
  }
});

describe('a cluster message from a client', () => {
  /** Sends a message in the name of another client's session, and then the other messages. */
  function intrude(node: NodeWorld, sessionId: number, leadershipTermId: number, ...others: AtomicBuffer[]): void {
    const { aeron } = node.aeron(`stranger of ${sessionId} in ${leadershipTermId}`);
    // With `interface`, it has another socket than the client, like a stranger with its own driver on the same host.
    const id = aeron.asyncAddExclusivePublication(
      'aeron:udp?endpoint=10.0.0.1:9002|interface=10.0.0.1|term-length=64k',
      101,
    );
    node.until(() => aeron.getExclusivePublication(id)?.isConnected === true);
    const message = AtomicBuffer.ofString('add 1000');
    const session = new IngressSessionDecorator(sessionId, leadershipTermId);
    node.until(() => session.offer(aeron.getExclusivePublication(id)!, message, 0, message.capacity) > 0);
    for (const other of others) {
      node.until(() => aeron.getExclusivePublication(id)!.offer(other) > 0);
    }
  }

  it('that contains the session id of another client has no effect', () => {
    const node = new NodeWorld().start({ authorisationServiceName: 'ALLOW_ALL' });
    const client = node.client();
    const header = new MessageHeaderEncoder();
    const [snapshot, close] = [AtomicBuffer.allocate(64), AtomicBuffer.allocate(24)];
    new AdminRequestEncoder()
      .wrapAndApplyHeader(snapshot, 0, header)
      .clusterSessionId(1)
      .requestType(AdminRequestType.SNAPSHOT);
    new SessionCloseRequestEncoder().wrapAndApplyHeader(close, 0, header).clusterSessionId(1);
    intrude(node, 1, 0, snapshot, close);
    node.untilError(/10\.0\.0\.1:\d+ has sent a message for the session of another client, which was ignored/);
    node.pass(SECOND_NS);
    client.send('state');
    node.until(() => client.messages.includes('state sum=0 messages=1 ballast=0'));
    assert.deepEqual(client.admin, []);
    assert(!node.serviceLog.some((line) => line.startsWith('SNAPSHOT')));
  });

  it('does not reach the log with an earlier term, or with a closed or unknown session', () => {
    const node = new NodeWorld().start();
    const first = node.client();
    first.cluster!.close();
    node.until(() => node.serviceLog.includes('CLOSE 1 CLIENT_ACTION'));
    const client = node.client();
    intrude(node, 2, -1);
    intrude(node, 2, 1);
    intrude(node, 1, 0);
    intrude(node, 77, 0);
    client.send('add 1');
    node.until(() => client.messages.includes('sum 1'));
    node.pass(SECOND_NS);
    client.send('state');
    node.until(() => client.messages.includes('state sum=1 messages=2 ballast=0'));
  });

  it('does not reach the log before its session is authenticated', () => {
    let isTrusted = false;
    const node = new NodeWorld().start({
      authenticatorSupplier: () => ({
        onConnectRequest: () => {},
        onChallengeResponse: () => {},
        onConnectedSession: (session) => void session.challenge(new Uint8Array([1])),
        onChallengedSession: (session) => {
          if (isTrusted) {
            session.authenticate(new Uint8Array([7]));
          }
        },
      }),
    });
    const credentials = {
      encodedCredentials: () => new Uint8Array(0),
      onChallenge: () => new Uint8Array(0),
    };
    const client = node.newClient({ credentialsSupplier: credentials });
    node.pass(SECOND_NS);
    intrude(node, 1, 0);
    node.pass(SECOND_NS);
    isTrusted = true;
    node.until(() => client.isConnected);
    client.send('state');
    node.until(() => client.messages.includes('state sum=0 messages=1 ballast=0'));
  });
});

describe('a consensus module with damaged files', () => {
  /** A node with a snapshot and two messages after it, which is stopped, and whose files are then changed. */
  function damaged(damage: (files: FileSystem) => void): NodeWorld {
    const node = new NodeWorld().start();
    const client = node.client();
    client.send('add 5');
    node.until(() => client.messages.includes('sum 5'));
    node.toggle(SNAPSHOT);
    node.until(() => node.serviceLog.some((line) => line.startsWith('SNAPSHOT')));
    node.pass(SECOND_NS);
    client.send('add 1');
    client.send('add 2');
    node.until(() => client.messages.includes('sum 8'));
    node.stopAll();
    damage(node.host.process('vandal').platform.files);
    node.start();
    return node;
  }

  /** Changes a recording of an archive that notes no hashes, such as Java's. */
  function change(files: FileSystem, recordingId: number, how: (bytes: Uint8Array) => Uint8Array): void {
    const path = `/archive/${recordingId}-0.rec`;
    files.remove(`${path}.sums`);
    files.writeWhole(path, how(files.readWhole(path)));
  }

  /** Flips the last bit that was recorded. Only zeros follow it. */
  function flipLastBit(bytes: Uint8Array): Uint8Array {
    bytes[bytes.findLastIndex((byte) => byte !== 0)]! ^= 1;
    return bytes;
  }

  const refusals: [string, (files: FileSystem) => void, RegExp][] = [
    [
      'the snapshot of the consensus module is cut short',
      (files) => change(files, 2, (bytes) => bytes.subarray(0, 96)),
      /START_FAILED .*\(recordingId=2\) cannot be loaded: .*unexpected end of recording at position=96 .*invalidate-latest-snapshot/,
    ],
    [
      'the snapshot of the consensus module is garbage',
      (files) => change(files, 2, (bytes) => bytes.fill(0xee, 40, 64)),
      /START_FAILED .*\(recordingId=2\) cannot be loaded: unexpected snapshot type.*invalidate-latest-snapshot/,
    ],
    [
      'the snapshot of its service is cut short',
      (files) => change(files, 1, (bytes) => bytes.subarray(0, 96)),
      /START_FAILED .*snapshot of service=0 .*\(recordingId=1\) cannot be loaded: .*position=96 .*invalidate-latest-snapshot/,
    ],
    [
      'a bit of the snapshot of its service has flipped',
      (files) => change(files, 1, flipLastBit),
      /START_FAILED .*snapshot of service=0 .*\(recordingId=1\) cannot be loaded: it is damaged: .*invalidate-latest-snapshot/,
    ],
    [
      'the log after its snapshot is cut short',
      (files) => change(files, 0, (bytes) => bytes.subarray(0, Buffer.from(bytes).indexOf('add 2') - 64)),
      /the log after logPosition=448 \(recordingId=0\) cannot be read: .*aeron restore/,
    ],
    [
      'a frame of the log after its snapshot is garbage',
      (files) => change(files, 0, (bytes) => bytes.fill(0xee, 544, 576)),
      /the log after logPosition=448 \(recordingId=0\) cannot be read: .*aeron restore/,
    ],
    [
      'its log is missing',
      (files) => files.remove('/archive/0-0.rec'),
      /the log after logPosition=448 \(recordingId=0\) cannot be read: .*segment file is missing.*aeron restore/,
    ],
  ];
  for (const [name, damage, error] of refusals) {
    it(`does not start when ${name}`, () => {
      const node = damaged(damage);
      node.untilError(error);
      node.until(() => !node.isRunning('module'));
    });
  }

  it('does not start when its log ends before its snapshot', () => {
    const node = damaged((files) => change(files, 0, (bytes) => bytes.subarray(0, 128)));
    node.untilError(/does not point to a valid frame.*recordingId=0/);
    node.until(() => !node.isRunning('module'));
  });

  it('does not start when a segment of its log is missing, until that is restored', () => {
    let sound = new Uint8Array(0);
    const node = damaged((files) => {
      sound = files.readWhole('/archive/0-0.rec').slice();
      change(files, 0, (bytes) => bytes.fill(0, Buffer.from(bytes.buffer).indexOf('add 2') - 64));
    });
    node.untilError(/unexpected end of recording/);
    node.untilError(/cannot be read: .*stop all members, .*aeron restore/);
    node.until(() => !node.isRunning('module'));
    node.stopAll();
    change(node.host.process('healer').platform.files, 0, () => sound);
    node.start();
    const client = node.client();
    client.send('state');
    node.until(() => client.messages.includes('state sum=8 messages=4 ballast=0'));
  });
});
