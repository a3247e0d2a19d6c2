import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { AtomicBuffer } from '../../src/agrona/mod.ts';
import { AeronArchive, ReplayMerge, type ReplayMergeParameters, SourceLocation } from '../../src/archive/client/mod.ts';
import { Aeron } from '../../src/client/mod.ts';
import type { SimulatedHost, SimulatedProcess } from '../../src/platform/simulated/mod.ts';
import { AeronCounters } from '../../src/protocol/mod.ts';
import { SimulatedMediaDriver, SimulatedWorld } from '../../src/simulation/internal.ts';
import { SimulatedArchive } from './simulated-archive.ts';

const SECOND_NS = 1_000_000_000;
const STREAM_ID = 10;
const CONTROL = '10.0.0.1:8050';
const REQUEST_CHANNEL = 'aeron:udp?endpoint=10.0.0.1:8010';
const LIVE_CHANNEL = `aeron:udp?control-mode=dynamic|control=${CONTROL}|term-length=64k|ssc=true`;

/** A machine with a publisher and an archive, and one with a subscriber, connected by a lossy network. */
class MergeWorld {
  readonly world: SimulatedWorld;
  readonly #publisherProcess: SimulatedProcess;
  readonly #subscriberProcess: SimulatedProcess;
  readonly publisher: Aeron;
  readonly subscriber: Aeron;
  readonly recorder: AeronArchive;
  readonly archive: AeronArchive;
  sent = 0;
  received = 0;

  constructor(seed: number) {
    this.world = new SimulatedWorld({ seed, links: { latencyNs: 200_000, loss: 0.02 } });
    const launch = (name: string, address: string): SimulatedHost => {
      const host = this.world.host(name, { addresses: [address] });
      SimulatedMediaDriver.launch(host);
      return host;
    };
    const a = launch('a', '10.0.0.1');
    const b = launch('b', '10.0.0.2');
    SimulatedArchive.launch(a, { controlChannel: REQUEST_CHANNEL });
    this.#publisherProcess = a.process('publisher');
    this.#subscriberProcess = b.process('subscriber');
    this.publisher = connect(this.#publisherProcess);
    this.subscriber = connect(this.#subscriberProcess);
    this.recorder = AeronArchive.connectBlocking({
      aeron: this.publisher,
      controlRequestChannel: 'aeron:ipc',
      controlResponseChannel: 'aeron:ipc',
    });
    this.archive = AeronArchive.connectBlocking({
      aeron: this.subscriber,
      controlRequestChannel: REQUEST_CHANNEL,
      controlResponseChannel: 'aeron:udp?endpoint=10.0.0.2:0',
    });
    this.#publisherProcess.run(() => this.publisher.conductorAgentInvoker!.invoke());
    this.#subscriberProcess.run(() => this.subscriber.conductorAgentInvoker!.invoke());
  }

  until<T>(what: string, look: () => T | undefined | false): T {
    let result: T | undefined | false;
    const isDone = () => {
      result = look();
      return result !== undefined && result !== false;
    };
    assert(this.world.runUntil(isDone, 60 * SECOND_NS), `within a minute: ${what}`);
    return result as T;
  }

  /** Records 500 messages of a live stream, and begins to merge them. */
  begin(parameters: Partial<ReplayMergeParameters> = {}) {
    const { archive, publisher, recorder, subscriber } = this;
    const publicationId = publisher.asyncAddExclusivePublication(LIVE_CHANNEL, STREAM_ID);
    const publication = this.until('the publication', () => publisher.getExclusivePublication(publicationId));
    const publish = () => {
      if (publication.offer(AtomicBuffer.ofString(messageOf(this.sent))) > 0) {
        this.sent++;
      }
    };
    const session = `session-id=${publication.sessionId}`;
    recorder.startRecording(`${LIVE_CHANNEL}|${session}`, STREAM_ID, SourceLocation.LOCAL).block();
    this.until('some messages', () => {
      publish();
      return this.sent === 500;
    });
    const id = subscriber.asyncAddSubscription(`aeron:udp?control-mode=manual|${session}`, STREAM_ID);
    const subscription = this.until('the subscription', () => subscriber.getSubscription(id));
    const merge = new ReplayMerge({
      subscription,
      archive,
      replayChannel: `aeron:udp?${session}`,
      replayDestination: 'aeron:udp?endpoint=10.0.0.2:0',
      liveDestination: `aeron:udp?endpoint=10.0.0.2:0|control=${CONTROL}|control-mode=dynamic`,
      recordingId: recorder.awaitRecorded(publication).block(),
      startPosition: 0,
      ...parameters,
    });
    return { merge, publish, subscription };
  }

  get replayCount(): number {
    const counters = this.publisher.countersReader;
    const isCount = (id: number) =>
      counters.getCounterTypeId(id) === AeronCounters.ARCHIVE_REPLAY_SESSION_COUNT_TYPE_ID;
    return counters.getCounterValue(counters.findAllocated(isCount));
  }

  readonly onMessage = (buffer: AtomicBuffer, offset: number, length: number): void => {
    assert.equal(buffer.getStringWithoutLength(offset, length), messageOf(this.received));
    this.received++;
  };
}

describe('a replay merge', () => {
  for (const seed of [1, 2, 3, 4, 5]) {
    it(`switches to the live stream without gaps or duplicates, with seed ${seed}`, () => {
      const world = new MergeWorld(seed);
      const { merge, publish, subscription } = world.begin();
      let round = 0;
      world.until('the streams merge', () => {
        if (round++ % 20 === 0) {
          publish();
        }
        merge.poll(world.onMessage, 10);
        return merge.isMerged;
      });
      const atMerge = world.sent;
      world.until('the live stream', () => {
        // The publisher may not know of the subscriber yet, and would then not wait for it.
        if (world.sent - world.received < 50) {
          publish();
        }
        subscription.poll(world.onMessage, 10);
        return world.received > atMerge + 200;
      });
      assert.deepEqual([merge.hasFailed, merge.isLiveAdded, merge.doWork()], [false, true, 0]);
      world.until('the replay ends, and its socket is closed', () => {
        return world.replayCount === 0 && subscription.localSocketAddresses().length === 1;
      });
      merge.close();
      assert.equal(merge.doWork(), 0);
    });
  }

  it('takes longer than its timeout for a slow reader, from any start, and adds the live stream only near the end', () => {
    const world = new MergeWorld(1);
    const replayDestination = 'aeron:udp?endpoint=10.0.0.2:9999';
    const { merge } = world.begin({ replayDestination, startPosition: 64, mergeProgressTimeoutMs: 300 });
    world.received = 1;
    while (!merge.isMerged) {
      world.world.run(SECOND_NS / 50);
      merge.poll(world.onMessage, 10);
      assert(!merge.isLiveAdded || world.received > 400);
    }
    assert.equal(world.received, 500);
  });

  it('ends its replay and closes its socket when it is closed before it has merged', () => {
    const world = new MergeWorld(1);
    const { merge, subscription } = world.begin();
    world.until('the first message', () => merge.poll(world.onMessage, 1) > 0);
    assert.equal(world.replayCount, 1);
    merge[Symbol.dispose]();
    merge.close();
    world.world.run(SECOND_NS / 2);
    assert.deepEqual([merge.state, world.replayCount, subscription.localSocketAddresses()], ['CLOSED', 0, []]);
  });

  it('fails with the reason when its reader stops, its replay is stopped, or the archive refuses', () => {
    const failureOf = (parameters: Partial<ReplayMergeParameters>, onImage = (_world: MergeWorld) => {}, limit = 0) => {
      const world = new MergeWorld(1);
      const { merge } = world.begin(parameters);
      try {
        world.until('the first message', () => merge.poll(world.onMessage, 1) > 0);
        onImage(world);
        world.until('the failure', () => merge.poll(world.onMessage, limit) < 0);
      } catch (error) {
        assert.deepEqual([merge.hasFailed, merge.doWork()], [true, 0]);
        return (error as Error).message;
      }
      return 'none';
    };
    assert.match(failureOf({}), /within 5000 ms: state=CATCHUP, activeTransportCount=1$/);
    assert.match(
      failureOf({ mergeProgressTimeoutMs: 50_000 }, ({ recorder }) => recorder.stopAllReplays(0).block()),
      /the replay has ended at position 64, before it was merged/,
    );
    assert.match(failureOf({ recordingId: 5 }), /unknown recording id: 5/);
    assert.match(failureOf({ startPosition: 32 }), /does not point to a valid frame/);
  });

  it('refuses channels that cannot be merged', () => {
    const subscription = { channel: 'aeron:udp?endpoint=10.0.0.2:1' } as never;
    for (const [parameters, message] of [
      [{ liveDestination: 'aeron:ipc' }, /only be merged with a UDP stream, not with aeron:ipc/],
      [{ subscription }, /needs control-mode=manual/],
      [{ replayDestination: 'aeron:udp?control=10.0.0.1:1' }, /needs an endpoint/],
    ] as const) {
      assert.throws(() => new MergeWorld(1).begin(parameters), { code: 'CONFIGURATION', message });
    }
  });

  it('fails when it makes no progress, and reports its state', () => {
    const world = new MergeWorld(1);
    const { archive, subscriber } = world;
    const id = subscriber.asyncAddSubscription('aeron:udp?control-mode=manual|session-id=7', STREAM_ID);
    const subscription = world.until('the subscription', () => subscriber.getSubscription(id));
    const merge = new ReplayMerge({
      subscription,
      archive,
      replayChannel: 'aeron:udp?session-id=7',
      replayDestination: 'aeron:udp?endpoint=10.0.0.2:9999',
      liveDestination: 'aeron:udp?endpoint=10.0.0.2:9998',
      recordingId: 0,
      startPosition: 0,
      mergeProgressTimeoutMs: 2_000,
    });
    world.world.partition(['a'], ['b']);
    assert.throws(
      () =>
        world.until('the merge fails', () => {
          merge.poll(world.onMessage, 10);
          return merge.hasFailed;
        }),
      {
        code: 'ARCHIVE_TIMEOUT',
        message: /no progress of a replay merge within 2000 ms: state=GET_RECORDING_POSITION/,
      },
    );
    assert(merge.hasFailed);
    merge.close();
    assert.equal(merge.state, 'CLOSED');
  });
});

function connect(process: SimulatedProcess): Aeron {
  return Aeron.connectBlocking({ platform: process.platform, useConductorAgentInvoker: true });
}

function messageOf(n: number): string {
  return `message ${n} ${'.'.repeat(n % 200)}`;
}
