import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { AeronError } from '../../../src/agrona/mod.ts';
import { Publication } from '../../../src/client/mod.ts';
import { readSnapshot, SESSION_HEADER_LENGTH, sendReply, writeSnapshot } from '../../../src/cluster/service/mod.ts';
import { MemoryStream } from '../../../src/replay/memory-stream.ts';
import { sbeBuffer } from '../../../src/sbe/mod.ts';
import { MS } from '../../client/manual-platform.ts';
import type { FakePublication } from '../client/fake-aeron.ts';
import { CLIENT, Container, fail, ID, opening, term } from './scripted-container.ts';

/** A leader with one client. Each wait takes 1 ms. */
function leader() {
  const container = new Container().start().join();
  container.apply(term, opening());
  container.idles = 0;
  container.onIdle = () => {
    container.time.nowNs += MS;
  };
  const { cluster } = container;
  const session = cluster.getClientSession(ID)!;
  const reply = (byte: number): void => sendReply(cluster, session, Uint8Array.of(byte));
  return { container, cluster, session, reply, egress: container.aeron.publication(CLIENT) };
}

const sent = (to: FakePublication): string[] => to.take().map((bytes) => bytes.subarray(SESSION_HEADER_LENGTH).join());
const pressure = (count: number): number[] => Array(count).fill(Publication.BACK_PRESSURED);

/** Like a real image, its image continues after the error of a handler. */
const newStream = (): MemoryStream =>
  new MemoryStream({ termLength: 64 * 1024, initialTermId: 0, streamId: 1, position: 0 }, () => {});

describe('offer', () => {
  it('of a publication takes an sbeBuffer, also on its fast path', () => {
    const { publication, image } = newStream();
    const seen: number[] = [];
    for (const byte of [1, 2, 3]) {
      publication.offer(sbeBuffer(new Uint8Array(16).fill(byte)));
    }
    image.poll((buffer, offset, length) => seen.push(buffer.getUint8(offset + length - 1)), 10);
    assert.deepEqual(seen, [1, 2, 3]);
  });

  it('takes an sbeBuffer or plain bytes, at any alignment', () => {
    const { container, cluster, session, egress } = leader();
    const bytes = Uint8Array.of(0, 1, 2, 3).subarray(1);
    for (const [sender, to] of [
      [session, egress],
      [cluster, container.toModule],
    ] as const) {
      sender.offer(sbeBuffer(bytes));
      sender.offer(sbeBuffer(bytes), 1, 1);
      sender.offer(bytes, 1);
      assert.throws(() => sender.offer(bytes, 1, 3), { code: 'OUT_OF_BOUNDS' });
      assert.deepEqual(sent(to), ['1,2,3', '2', '2,3']);
    }
  });
});

describe('sendReply', () => {
  it('retries under back pressure', () => {
    const { container, reply, egress } = leader();
    egress.refusals = pressure(20);
    reply(1);
    assert.deepEqual([sent(egress), container.errors], [['1'], []]);
  });

  it('waits and warns once for a client that does not read, until it catches up', () => {
    const { container, reply, egress } = leader();
    egress.refusals = pressure(900);
    reply(1);
    container.cycle(2000 * MS);
    reply(2);
    assert.deepEqual([container.idles, container.errors.length], [100, 1]);
    assert.match(container.errors[0]!.message, /does not read its replies/);
    egress.refusals = [];
    reply(3);
    egress.refusals = pressure(20);
    reply(4);
    assert.deepEqual(sent(egress), ['3', '4']);
  });

  it('limits the sum of many short waits', () => {
    const { container, reply, egress } = leader();
    for (let i = 0; i < 50; i++) {
      egress.refusals = pressure(10);
      reply(i);
    }
    assert.equal(container.idles, 100);
  });

  it('neither waits nor throws for what only the leader sees', () => {
    const { container, reply, egress } = leader();
    egress.isConnected = false;
    reply(1);
    egress.offerTwo = () => {
      throw new AeronError('MESSAGE_TOO_LONG', '9000 bytes');
    };
    reply(2);
    assert.equal(container.idles, 0);
    assert.match(container.errors.join(), /a reply is too long .*9000 bytes$/);
  });
});

describe('writeSnapshot and readSnapshot', () => {
  function* filled(count: number): Generator<Uint8Array> {
    const reused = new Uint8Array(4000);
    for (let i = 0; i < count; i++) {
      yield reused.fill(i);
    }
  }

  it('carry messages of several fragments, and stop at the first error of the callback', () => {
    const { cluster } = leader();
    const stream = newStream();
    writeSnapshot(cluster, stream.publication, filled(4));
    stream.end();
    const seen: number[][] = [];
    const read = (): void =>
      readSnapshot(cluster, stream.image, (buffer, offset, length) => {
        if (seen.push([buffer.getUint8(offset + length - 1), length]) === 2) {
          throw new Error('unknown entry');
        }
      });
    assert.throws(read, /unknown entry/);
    assert.deepEqual(seen, [
      [0, 4000],
      [1, 4000],
    ]);
  });

  it('wait for the archive, and fail when it is gone', () => {
    const { container, cluster } = leader();
    const stream = newStream();
    let bytes = 0;
    container.onIdle = () => {
      stream.image.poll((_buffer, _offset, length) => {
        bytes += length;
      }, 1000);
      stream.release();
    };
    writeSnapshot(cluster, stream.publication, filled(100));
    stream.end();
    readSnapshot(cluster, stream.image, (_buffer, _offset, length) => {
      bytes += length;
    });
    assert.equal(bytes, 400_000);
    const { publication } = newStream();
    container.onIdle = fail('recording stopped');
    assert.throws(() => writeSnapshot(cluster, publication, filled(100)), /recording stopped/);
  });

  it('refuse a snapshot that ends between two messages', () => {
    const { cluster } = leader();
    const stream = newStream();
    function* interrupted(): Generator<Uint8Array> {
      yield* filled(3);
      throw new Error('interrupted');
    }
    assert.throws(() => writeSnapshot(cluster, stream.publication, interrupted()), /interrupted/);
    stream.end();
    assert.throws(() => readSnapshot(cluster, stream.image, () => {}), {
      code: 'INVALID_SNAPSHOT',
      message: /truncated at position 8192/,
    });
  });
});
