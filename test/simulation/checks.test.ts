import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { AtomicBuffer } from '../../src/agrona/mod.ts';
import type { Image, Publication } from '../../src/client/mod.ts';
import { FrameDescriptor } from '../../src/protocol/mod.ts';
import { SimulatedCluster, type SimulatedHost, SimulatedWorld } from '../../src/simulation/mod.ts';
import { RecordedTruth } from './suites/archive/recorded-truth.ts';
import { DiskComparison } from './suites/cluster/disk-comparison.ts';
import { LogJournal } from './suites/cluster/log-journal.ts';
import { RegisterService } from './suites/cluster/register-service.ts';
import { Content } from './suites/transport/content.ts';
import { ImageCheck } from './suites/transport/image-check.ts';
import { EntryState, Journals } from './suites/transport/journal.ts';
import type { StreamScenario, SubscriberScenario } from './suites/transport/scenario.ts';
import type { Stage } from './suites/transport/stage.ts';

const fail = (message: string): never => assert.fail(message);

describe('the check of simulated clusters', () => {
  /** Two members that agree about their first entries. */
  function twoMembers() {
    const journal = new LogJournal(fail);
    const [a, b] = [journal.observerOf('a'), journal.observerOf('b')];
    for (const member of [a, b]) {
      member.onTerm(1, 0);
      member.onApplied(64, 'c1#1 put x=1', 11);
    }
    return { a, b };
  }

  it('fails when a term has two leaders', () => {
    const { b } = twoMembers();
    assert.throws(() => b.onTerm(1, 2), /term 1 has two leaders: 0, and 2 according to b/);
  });

  it('fails when logs or services differ at a position', () => {
    const { a, b } = twoMembers();
    a.onApplied(128, 'c1#2 get x', 12);
    assert.throws(() => b.onApplied(128, 'c2#1 get x', 12), /logs differ at 128/);
    assert.throws(() => b.onApplied(128, 'c1#2 get x', 13), /services differ at 128/);
  });

  it('fails when an operation is applied twice', () => {
    const { a } = twoMembers();
    assert.throws(() => a.onApplied(128, 'c1#1 put x=1', 12), /a applied c1#1 at 64 and again at 128/);
  });

  it('fails when a service starts from a state that differs from the log at that position', () => {
    const { b } = twoMembers();
    b.onStart(64, 11);
    assert.throws(() => b.onStart(64, 10), /b starts from a snapshot at 64 that differs/);
  });
});

describe('the comparison of the disks of simulated members', () => {
  /** Two dead members, which have recorded the same log and taken the same snapshot. */
  function twoDisks(): SimulatedHost[] {
    const world = new SimulatedWorld({ seed: 3 });
    const cluster = SimulatedCluster.launch(world, {
      newService: () => new RegisterService(new LogJournal(fail).observerOf('a member'), 1),
    });
    assert(world.runUntil(() => cluster.leader?.takeSnapshot() === true, 60e9));
    world.run(2e9);
    for (const member of cluster.members) {
      member.kill();
    }
    return cluster.members.slice(0, 2).map(({ host }) => host);
  }

  function flipBit(host: SimulatedHost, path: string, position: number): void {
    const { files } = host.process('bit flipper').platform;
    const content = files.readWhole(path);
    content[position]! ^= 1;
    files.writeWhole(path, content);
  }

  it('fails when logs, terms or snapshots differ', () => {
    const [a, b] = twoDisks() as [SimulatedHost, SimulatedHost];
    const compare = () => {
      const comparison = new DiskComparison(fail);
      comparison.add(a, Number.MAX_SAFE_INTEGER);
      comparison.add(b, Number.MAX_SAFE_INTEGER);
    };
    compare();
    const isLog = (name: string) => /^0-0\.rec$/.test(name);
    const { files } = a.process('reader').platform;
    const recordings = files.list('/archive').filter((name) => name.endsWith('.rec'));
    assert(recordings.some(isLog));
    for (const name of recordings) {
      flipBit(b, `/archive/${name}`, 50);
      assert.throws(compare, isLog(name) ? /the log at 0 differs: member-0 has/ : /the snapshot of service .* differs/);
      flipBit(b, `/archive/${name}`, 50);
    }
    // The position at which the first term begins, and the tag without which its checksum does not count.
    flipBit(b, '/cluster/recording.log', 60);
    flipBit(b, '/cluster/recording.log', 16);
    assert.throws(compare, /term 0 begins at 0 in the log, and member-1 lists 1/);
  });
});

describe('the check of simulated archives', () => {
  const message = AtomicBuffer.allocate(32);
  function recording(): RecordedTruth {
    const truth = new RecordedTruth(7);
    truth.fill(message, 32, false);
    truth.add(64, 32, false);
    return truth;
  }

  it('fails when a recording ends before what was acknowledged, or after what was sent', () => {
    const truth = recording();
    truth.acknowledge(64);
    assert.throws(() => truth.endAt(32), /ends at 32, although 64 was acknowledged/);
    assert.throws(() => truth.endAt(96), /ends at 96, although only 64 was sent/);
  });

  it('fails when a byte of a message has changed', () => {
    const truth = recording();
    truth.check(0, message, 0, 32, 64);
    message.putInt8(31, ~message.getInt8(31));
    assert.throws(() => truth.check(0, message, 0, 32, 64), /altered at its byte 31/);
  });
});

describe('the check of simulated streams', () => {
  const LENGTH = 32;
  const FRAMED_LENGTH = FrameDescriptor.alignFrameLength(32 + LENGTH);
  const message = AtomicBuffer.allocate(LENGTH);
  const content = new Content(1);

  /** A subscriber that has read nothing yet of a stream with three messages. */
  function subscriber(): ImageCheck {
    const journals = new Journals();
    const stream = { streamId: 1001, kind: 'ipc', publicationWindow: 0 } as StreamScenario;
    const publication = { sessionId: 5, maxFramedLength: FRAMED_LENGTH, maxPayloadLength: 1376 } as Publication;
    const journal = journals.open(stream, 'a', publication);
    for (let sequence = 0; sequence < 3; sequence++) {
      journal.add((sequence + 1) * FRAMED_LENGTH, LENGTH, 1, sequence, EntryState.SENT);
    }
    const stage = { journals, content, fail, world: { now: 0 }, excuses: { has: () => false } };
    const scenario = { id: 1, stream, isReliable: true, isCounted: true, isTethered: true, mayBeLeftBehind: false };
    const image = { sessionId: 5, joinPosition: 0, position: 0, subscription: { streamId: 1001 } };
    return new ImageCheck(stage as unknown as Stage, scenario as SubscriberScenario, 'a', image as unknown as Image);
  }

  function deliver(check: ImageCheck, sequence: number): void {
    content.write(message, 0, LENGTH, 1, sequence);
    check.onMessage(message, 0, LENGTH, (sequence + 1) * FRAMED_LENGTH);
  }

  it('fails when a message is missing or comes twice', () => {
    const check = subscriber();
    deliver(check, 0);
    assert.throws(() => deliver(check, 2), /got a message at 192, but expected 1\/1 at 128/);
    assert.throws(() => deliver(check, 0), /got a message at 64, but expected 1\/1 at 128/);
  });

  it('fails when a byte of a message has changed', () => {
    const check = subscriber();
    content.write(message, 0, LENGTH, 1, 0);
    message.putInt8(28, ~message.getInt8(28));
    assert.throws(
      () => check.onMessage(message, 0, LENGTH, FRAMED_LENGTH),
      /byte 28 of 32 of message 1\/0 has changed/,
    );
  });

  it('fails when a publisher is further ahead than the windows allow', () => {
    assert.throws(() => subscriber().checkLag(), /lags 128 bytes .* more than the windows of 64/);
  });
});
