import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import type { AeronError, AtomicBuffer } from '../../../src/agrona/mod.ts';
import { AeronCluster, AuthenticationError, type Cluster, ClusterRole } from '../../../src/cluster/mod.ts';
import type { AnyService } from '../../../src/kit/definition/mod.ts';
import { NEWEST_FORMAT } from '../../../src/kit/encoding/mod.ts';
import { KnownMembers } from '../../../src/kit/host/divergence/known-members.ts';
import { MemberWatch } from '../../../src/kit/host/divergence/member-watch.ts';
import type { Digest } from '../../../src/kit/host/machine/digest.ts';
import { decodeMessage } from '../../../src/kit/host/mod.ts';

const ENDPOINTS = ['a:1', 'b:2', 'c:3'];
const digestOf = (buffer: AtomicBuffer, length: number) => decodeMessage(buffer, 0, length) as Digest;

/** The watch of member 1, with its cluster and the other members played by the test. */
class Watched {
  readonly watch: MemberWatch;
  /** What the member has done, each with the time in milliseconds. */
  readonly events: string[] = [];
  readonly offered: Digest[] = [];
  readonly sent: Digest[] = [];
  readonly cluster;
  /** Why no session can be opened. */
  failure: Error | undefined;
  session = { isClosed: false, state: 'CONNECTED' };
  /** Whether the cluster has ended the session, which that learns when it is polled. */
  isSessionEnded = false;
  connectOptions: unknown;
  counter = 0;
  nowMs = 0;

  constructor(test: TestContext) {
    const tell = (what: string) => this.events.push(`${what} ${this.nowMs}`);
    test.mock.method(AeronCluster, 'asyncConnect', (options: unknown) => {
      tell('connect');
      this.connectOptions = options;
      let polls = 0;
      this.isSessionEnded = false;
      const session: { isClosed: boolean } = Object.assign((this.session = { isClosed: false, state: 'CONNECTED' }), {
        pollEgress: () => (session.isClosed = this.isSessionEnded),
        sendKeepAlive: () => tell('keep alive'),
        offer: (buffer: AtomicBuffer, _offset: number, length: number) => this.sent.push(digestOf(buffer, length)),
        close: () => tell('close'),
      });
      const poll = () => {
        if (this.failure !== undefined) {
          throw this.failure;
        }
        return ++polls < 3 ? undefined : session;
      };
      return { poll, close: () => polls < 3 && tell('cancel') };
    });
    let offers = 0;
    this.cluster = {
      memberId: 1,
      context: {},
      role: ClusterRole.FOLLOWER as ClusterRole,
      logPosition: 100,
      idleStrategy: { idle() {} },
      offer: (buffer: AtomicBuffer, _offset: number, length: number) =>
        offers++ % 2 === 0 ? -2 : this.offered.push(digestOf(buffer, length)),
      aeron: {
        context: { platform: { random: { nextDouble: () => 0 } }, errorHandler: () => tell('error') },
        asyncAddCounter: () => 5,
        getCounter: () => ({ get: () => this.counter, setRelease: (value: number) => (this.counter = value) }),
      },
    };
    const service = { name: 'notes', version: 4 } as AnyService;
    this.watch = new MemberWatch(
      this.cluster as unknown as Cluster,
      service,
      new KnownMembers(ENDPOINTS),
      ({ code }: AeronError) => tell(code),
    );
  }

  /** Returns what has happened since the last call. */
  run(ms: number): string[] {
    for (const endMs = this.nowMs + ms; this.nowMs < endMs; this.nowMs++) {
      this.watch.doBackgroundWork(this.nowMs * 1e6);
    }
    return this.events.splice(0);
  }

  /** All members compare, and this one has the hash 1. Member 0 leads. */
  compare(hashOfOthers: number): void {
    const facts = { position: this.cluster.logPosition, memberId: 1, serviceVersion: 4, newestFormat: NEWEST_FORMAT };
    const hashes = { hash: 1, snapshotPosition: 64, snapshotHash: 9 };
    this.watch.check({ ...facts, ...hashes, token: 0, nextVersion: 0, nextHash: 0 });
    for (const memberId of [0, 2]) {
      this.watch.hear({ ...this.offered.at(-1)!, memberId, token: 77, hash: hashOfOthers }, memberId === 0);
    }
  }
}

describe('a member that compares its state with the others', () => {
  it('has a session only for three seconds after it has found a leader, as long as all agree', (test) => {
    const member = new Watched(test);
    member.cluster.memberId = -1;
    assert.deepEqual(member.run(100), []);
    member.cluster.memberId = 1;
    const alive = [103, 1103, 2103].map((ms) => `keep alive ${ms}`);
    assert.deepEqual(member.run(5000), ['connect 100', ...alive, 'close 3103']);
    const { ingressChannel, ingressEndpoints, egressChannel, aeron } = member.connectOptions as Record<string, unknown>;
    assert.deepEqual(
      [ingressChannel, ingressEndpoints, egressChannel, aeron],
      ['aeron:udp', '0=a:1,1=b:2,2=c:3', 'aeron:udp?endpoint=b:0', member.cluster.aeron],
    );
    member.compare(1);
    assert.deepEqual([member.run(5000), member.counter, member.watch.isInDoubt], [[], 0, false]);
  });

  it('offers its whole digest to the log, and knows which format all members have', (test) => {
    const member = new Watched(test);
    member.run(1);
    member.compare(1);
    const digest = {
      position: 100,
      token: 1,
      memberId: 1,
      serviceVersion: 4,
      hash: 1,
      snapshotPosition: 64,
      snapshotHash: 9,
    };
    assert.deepEqual(member.offered, [
      { kind: 'digest', ...digest, newestFormat: NEWEST_FORMAT, nextVersion: 0, nextHash: 0 },
    ]);
    assert.equal(member.watch.knownFormat, 1);
    member.watch.hear({ ...member.offered[0]!, token: 77 }, false);
    assert.equal(member.watch.knownFormat, NEWEST_FORMAT);
  });

  it('keeps its session while it has a next version, and leads with a random token and a counter', (test) => {
    const member = new Watched(test);
    const { aeron } = Object.assign(member.cluster, { memberId: 0, role: ClusterRole.LEADER });
    aeron.context.platform.random.nextDouble = () => 0.5;
    const counters = test.mock.method(aeron, 'asyncAddCounter');
    assert.deepEqual([member.watch.doBackgroundWork(0), member.watch.doBackgroundWork(1)], [0, 0]);
    member.compare(1);
    member.watch.check({ ...member.offered[0]!, position: 200, nextVersion: 5 });
    member.run(4000);
    assert.deepEqual([member.run(1000), member.offered[0]!.token], [['keep alive 4003'], 2 ** 52]);
    assert.match(`${counters.mock.calls.map((call) => call.arguments)}`, /^1211,[^,]* notes memberId=0$/);
  });

  it('tries again each second without a leader, and when its session is closed', (test) => {
    const member = new Watched(test);
    member.failure = new Error('no leader');
    member.compare(2);
    assert.deepEqual(member.run(1500), ['connect 0', 'cancel 0', 'connect 1000', 'cancel 1000']);
    member.failure = undefined;
    assert.deepEqual(member.run(1000), ['connect 2000', 'keep alive 2003']);
    member.isSessionEnded = true;
    assert.deepEqual(member.run(1002), ['close 2500', 'connect 3500']);
    member.session.state = 'AWAIT_NEW_LEADER';
    member.run(2000);
    assert.equal(member.sent.length, 1);
  });

  it('judges itself only when the others have had time to speak, shows that, and keeps running as the leader', (test) => {
    const member = new Watched(test);
    member.compare(2);
    assert.deepEqual([member.run(3003).filter((event) => /DIFFER/.test(event)), member.counter], [[], 0]);
    assert.deepEqual(
      [member.run(1).at(-1), member.counter, member.watch.isInDoubt],
      ['MEMBERS_DIFFER 3003', 100, true],
    );
    assert.deepEqual(
      member.sent.map(({ token, hash }) => `${token} ${hash}`),
      Array(4).fill('77 1'),
    );
    member.watch.hear(member.sent[0]!, false);
    member.run(2000);
    assert.equal(member.sent.length, 4);
    member.watch.startTerm();
    member.run(10);
    assert.equal(member.sent.length, 5);
    member.cluster.role = ClusterRole.LEADER;
    member.run(10);
    assert.equal(member.watch.comparison.isOutvoted, true);
  });

  it('says once that the cluster wants credentials, and judges all the same', (test) => {
    const member = new Watched(test);
    member.failure = new AuthenticationError('no credentials');
    member.compare(2);
    assert.deepEqual(
      member.run(5000).filter((event) => !/^c/.test(event)),
      ['error 0', 'MEMBERS_DIFFER 3000'],
    );
  });
});
