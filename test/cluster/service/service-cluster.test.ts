import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { AtomicBuffer, type IdleStrategy } from '../../../src/agrona/mod.ts';
import { type Aeron, BufferClaim, Publication } from '../../../src/client/mod.ts';
import { MessageHeaderDecoder, SessionMessageHeaderDecoder } from '../../../src/cluster/codecs/mod.ts';
import { ClusterRole, LATER_ACK_ID, SESSION_HEADER_LENGTH } from '../../../src/cluster/protocol/mod.ts';
import type { ServiceContext } from '../../../src/cluster/service/api/service-options.ts';
import type { ConsensusModuleProxy } from '../../../src/cluster/service/consensus-module/consensus-module-proxy.ts';
import { ServiceAcks } from '../../../src/cluster/service/service-acks.ts';
import { ContainerClientSession } from '../../../src/cluster/service/state/container-client-session.ts';
import { ServiceCluster } from '../../../src/cluster/service/state/service-cluster.ts';

const SERVICE_ID = 3;
/** An id that does not fit into 32 bits. */
const LARGE_ID = 2 ** 32 + 5;

/** The cluster as a service sees it. Its consensus module and its clients keep what they are told. */
class ClusterUnderTest {
  readonly told: string[] = [];
  readonly errors: string[] = [];
  /** The number of messages that the consensus module cannot take. */
  refusals = 0;
  /** The channels of the publications to clients that exist, by registration id. */
  readonly publications = new Map<number, string>();
  isAdded = true;
  readonly cluster: ServiceCluster;
  readonly acks: ServiceAcks;
  #lastId = 0;

  constructor() {
    const tell = (text: string): boolean => {
      const isTaken = this.refusals-- <= 0;
      if (isTaken) {
        this.told.push(text);
      }
      return isTaken;
    };
    const offer = (header: AtomicBuffer, buffer: AtomicBuffer, offset: number, length: number): number =>
      this.told.push(`${describeHeader(header)}: ${buffer.getStringWithoutLength(offset, length)}`) * 100;
    const proxy = {
      closeSession: (id: number) => tell(`close ${id}`),
      ack: (position: number, _time: bigint, id: number, relevantId: number) =>
        tell(`ack ${id} ${position} ${relevantId}`),
      offer,
    } as unknown as ConsensusModuleProxy;
    const aeron = {
      isClosed: false,
      context: { platform: {} },
      asyncAddPublication: (channel: string) => {
        this.publications.set(++this.#lastId, channel);
        return this.#lastId;
      },
      asyncRemovePublication: (id: number) => this.publications.delete(id),
      getPublication: (id: number) => {
        if (this.publications.get(id) === 'nonsense') {
          throw new Error('no such channel');
        }
        return this.isAdded
          ? {
              offerTwo: (
                header: AtomicBuffer,
                _headerOffset: number,
                _headerLength: number,
                buffer: AtomicBuffer,
                offset: number,
                length: number,
              ) => offer(header, buffer, offset, length),
            }
          : undefined;
      },
    } as unknown as Aeron;
    const report = (error: unknown) => this.errors.push((error as Error).message);
    const idleStrategy = { idle: () => {} } as unknown as IdleStrategy;
    this.cluster = new ServiceCluster({ serviceId: SERVICE_ID } as ServiceContext, aeron, proxy, idleStrategy, report);
    this.cluster.time = 77n;
    this.acks = new ServiceAcks(this.cluster, proxy, report);
  }

  open(id: number, responseChannel = 'aeron:ipc'): ContainerClientSession {
    const parameters = { id, responseStreamId: 102, responseChannel, encodedPrincipal: new Uint8Array(0) };
    const session = new ContainerClientSession(parameters, this.cluster);
    this.cluster.sessions.add(session);
    return session;
  }

  /** Connects all sessions. Returns whether the driver has answered for each. */
  connect(): boolean {
    const { aeron, sessions } = this.cluster;
    const report = (error: unknown) => this.errors.push((error as Error).message);
    sessions.connect(aeron, report);
    sessions.poll(0, report);
    return sessions.connects === undefined;
  }
}

function describeHeader(header: AtomicBuffer): string {
  const decoder = new SessionMessageHeaderDecoder();
  assert(decoder.wrapAndApplyHeader(header, 0, new MessageHeaderDecoder()));
  return `to ${decoder.clusterSessionId()} at ${decoder.timestamp()}`;
}

describe('the cluster of a service', () => {
  it('lists its sessions by their ids, however they came, until they are removed', () => {
    const test = new ClusterUnderTest();
    const ids = () => test.cluster.clientSessions.map(({ id }) => id);
    for (const id of [5, 2, LARGE_ID, 9, 1]) {
      test.open(id);
    }
    assert.deepEqual(ids(), [1, 2, 5, 9, LARGE_ID]);
    assert.equal(test.cluster.sessions.remove(5)?.id, 5);
    assert.equal(test.cluster.sessions.remove(5), undefined);
    assert.deepEqual(ids(), [1, 2, 9, LARGE_ID]);
    assert.equal(test.cluster.getClientSession(5), undefined);
    assert.equal(test.cluster.getClientSession(9)?.id, 9);
  });

  it('closes a session once, also when the consensus module is busy at first, and again under a new leader', () => {
    const test = new ClusterUnderTest();
    const session = test.open(1);
    test.refusals = 3;
    assert.equal(test.cluster.closeClientSession(1), false);
    test.refusals = 2;
    session.close();
    assert.equal(session.isClosing, true);
    session.close();
    assert.deepEqual(test.told, ['close 1']);
    test.cluster.sessions.resetClosing();
    session.close();
    assert.deepEqual(test.told, ['close 1', 'close 1']);
    test.cluster.sessions.remove(1);
    session.close();
    assert.throws(() => test.cluster.closeClientSession(1), { code: 'UNKNOWN_SESSION' });
  });

  it('sends messages to clients from the leader only, with their session and the time of the log', () => {
    const test = new ClusterUnderTest();
    const session = test.open(LARGE_ID);
    const message = AtomicBuffer.ofString('--hello--');
    assert.equal(session.offer(message, 2, 5), 1);
    test.cluster.role = ClusterRole.LEADER;
    assert.equal(session.offer(message, 2, 5), Publication.NOT_CONNECTED);
    test.isAdded = false;
    assert.equal(test.connect(), false);
    test.isAdded = true;
    assert.equal(test.connect(), true);
    assert.equal(session.offer(message, 2, 5), 100);
    assert.equal(session.offer(message, 2), 200);
    assert.deepEqual(test.told, [`to ${LARGE_ID} at 77: hello`, `to ${LARGE_ID} at 77: hello--`]);
    assert.equal(test.publications.size, 1);
    test.cluster.sessions.disconnect(test.cluster.aeron);
    assert.equal(test.publications.size, 0);
    assert.equal(session.offer(message), Publication.NOT_CONNECTED);
  });

  it('connects many sessions in turn, and at once one whose message waits', () => {
    const test = new ClusterUnderTest();
    const { sessions } = test.cluster;
    test.cluster.role = ClusterRole.LEADER;
    const opened = Array.from({ length: 100 }, (_, id) => test.open(id));
    test.isAdded = false;
    test.connect();
    assert.deepEqual([test.publications.size, sessions.connects!.isUnderWay], [32, false]);
    assert.deepEqual([sessions.isAwaited(99), test.publications.size], [true, 33]);
    sessions.remove(98);
    test.isAdded = true;
    assert.equal(sessions.isAwaited(99), false);
    assert(opened[99]!.offer(AtomicBuffer.ofString('hello')) > 0);
    sessions.poll(0, assert.ifError);
    assert.deepEqual([test.publications.size, sessions.connects], [99, undefined]);
  });

  it('serves the other clients when one cannot be answered', () => {
    const test = new ClusterUnderTest();
    test.cluster.role = ClusterRole.LEADER;
    const lost = test.open(1, 'nonsense');
    const good = test.open(2);
    assert.equal(test.connect(), true);
    assert.match(test.errors.join(), /^failed to connect session 1 to nonsense stream 102: no such channel$/);
    const message = AtomicBuffer.ofString('hello');
    assert.deepEqual([lost.offer(message), good.offer(message)], [Publication.NOT_CONNECTED, 100]);
  });

  it('lets members that do not lead write a claim for a client, up to the length that a leader could send', () => {
    const session = new ClusterUnderTest().open(1);
    const claim = new BufferClaim();
    const longest = 65_504 - 32 - SESSION_HEADER_LENGTH;
    assert.equal(session.tryClaim(longest, claim), 1);
    assert.equal(claim.length, SESSION_HEADER_LENGTH + longest);
    assert.throws(() => session.tryClaim(longest + 1, claim), { code: 'MESSAGE_TOO_LONG' });
    assert.throws(() => session.tryClaim(-1, claim), { code: 'MESSAGE_TOO_LONG' });
  });

  it('takes messages of the service up to the maximum length, but none from callbacks outside of the log', () => {
    const { cluster, told } = new ClusterUnderTest();
    cluster.maxMessageLength = 5;
    const message = AtomicBuffer.ofString('hello!');
    cluster.offer(message, 0, 5);
    assert.deepEqual(told, [`to ${SERVICE_ID} at 77: hello`]);
    assert.throws(() => cluster.offer(message), { code: 'MESSAGE_TOO_LONG' });
    assert.throws(
      () =>
        cluster.offerVector([
          { buffer: message, offset: 3 },
          { buffer: message, length: 3 },
        ]),
      {
        code: 'MESSAGE_TOO_LONG',
      },
    );
    const offer = () => cluster.offer(message, 0, 1);
    assert.throws(() => cluster.during('onRoleChange', offer), { code: 'CLUSTER_CALL_NOT_ALLOWED' });
    cluster.during('onStart', () => cluster.during(undefined, offer));
    offer();
    assert.equal(told.length, 3);
  });
});

describe('the acknowledgements of a service', () => {
  it('are numbered without gaps, and wait until the consensus module takes them', () => {
    const test = new ClusterUnderTest();
    test.refusals = 1;
    assert.equal(test.acks.trySend(64), false);
    test.refusals = 5;
    test.acks.send(64, 9);
    test.acks.sendLater(64, 10);
    assert.equal(test.acks.trySend(128), true);
    assert.deepEqual(test.told, ['ack 0 64 9', `ack ${LATER_ACK_ID} 64 10`, 'ack 1 128 -1']);
  });

  it('are sent once when the requested position is reached, and an earlier one is reported', () => {
    const test = new ClusterUnderTest();
    const { acks, cluster, told } = test;
    acks.request(128);
    for (const logPosition of [64, 128, 192]) {
      cluster.logPosition = logPosition;
      acks.sendRequested();
    }
    assert.deepEqual([told, test.errors], [['ack 0 128 -1'], []]);
    acks.request(128);
    test.refusals = 1;
    acks.sendRequested();
    acks.sendRequested();
    assert.deepEqual(told, ['ack 0 128 -1', 'ack 1 192 -1']);
    assert.match(test.errors.join(), /invalid ack request: logPosition=192 > requestedAckPosition=128/);
  });
});
