import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { AeronError } from '../../../src/agrona/mod.ts';
import { BufferClaim, Publication } from '../../../src/client/mod.ts';
import { SessionOpenEventEncoder } from '../../../src/cluster/codecs/mod.ts';
import { readSnapshot, SESSION_HEADER_LENGTH, sendReply, writeSnapshot } from '../../../src/cluster/service/mod.ts';
import { MemoryStream } from '../../../src/replay/memory-stream.ts';
import { sbeBuffer } from '../../../src/sbe/mod.ts';
import { MS } from '../../client/manual-platform.ts';
import { encoded, type FakePublication } from '../client/fake-aeron.ts';
import { CLIENT, Container, fail, ID, opening, PRINCIPAL, term } from './scripted-container.ts';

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
  const MIB = 1024 * 1024;

  it('keeps replies in order until there is room, without blocking', () => {
    const { container, reply, egress } = leader();
    const bytes = Array.from({ length: 250 }, (_, index) => index);
    egress.refusals = pressure(900);
    bytes.forEach(reply);
    container.cycle();
    egress.refusals = [];
    container.cycle(9000 * MS);
    assert.deepEqual([sent(egress), container.idles, container.errors], [bytes.map(String), 0, []]);
  });

  it('keeps a reply until a new leader has reached the client, with the header that it had', () => {
    const { container, reply, egress } = leader();
    reply(1);
    const expected = egress.take();
    egress.isConnected = false;
    reply(1);
    container.apply(opening(ID + 1), term);
    egress.isConnected = true;
    container.cycle();
    assert.deepEqual(egress.take(), expected);
  });

  it('is not overtaken by an offer or a claim', () => {
    const { session, reply, egress } = leader();
    egress.refusals = pressure(4);
    reply(1);
    const results = [session.offer(Uint8Array.of(2)), session.offerVector([]), session.tryClaim(1, new BufferClaim())];
    session.offer(Uint8Array.of(3));
    assert.deepEqual([results, sent(egress)], [pressure(3), ['1', '3']]);
  });

  for (const reads of [true, false]) {
    it(`delays the close of its session ${reads ? 'until it is sent' : 'by at most half a second'}`, () => {
      const { container, session, reply, egress } = leader();
      container.toModule.take();
      egress.refusals = pressure(900);
      reply(1);
      session.close();
      container.cycle();
      assert.deepEqual([session.isClosing, container.toModule.take()], [true, []]);
      egress.refusals = pressure(reads ? 0 : 900);
      container.cycle(reads ? MS : 500 * MS);
      assert.deepEqual([sent(egress), container.toModule.take().length], [reads ? ['1'] : [], 1]);
    });
  }

  it('warns once, and drops the replies of a client that reads nothing for 10 s', () => {
    const { container, reply, egress } = leader();
    egress.refusals = pressure(900);
    reply(1);
    reply(2);
    container.cycle();
    container.cycle(10_000 * MS);
    egress.refusals = [];
    reply(3);
    assert.deepEqual([sent(egress), container.errors.length], [['3'], 1]);
    assert.match(container.errors[0]!.message, /does not read its replies/);
  });

  for (const [offered, expected] of [
    [[40], [32]],
    [
      [20, 30, 20],
      [20, 0, 20],
    ],
  ] as const) {
    it(`keeps ${expected.join(' + ')} MiB of ${offered.join(' + ')} for its clients, and warns`, () => {
      const { container, cluster } = leader();
      const clients = offered.map((count, index) => {
        const id = ID + 1 + index;
        const responseChannel = `aeron:ipc?alias=client-${index}`;
        container.apply(
          encoded(SessionOpenEventEncoder, {
            clusterSessionId: id,
            responseStreamId: 1,
            responseChannel,
            putEncodedPrincipal: PRINCIPAL,
          }),
        );
        const egress = container.aeron.publication(responseChannel);
        egress.refusals = pressure(900);
        for (let i = 0; i < count; i++) {
          sendReply(cluster, cluster.getClientSession(id), new Uint8Array(MIB));
        }
        return egress;
      });
      for (const egress of clients) {
        egress.refusals = [];
      }
      container.cycle();
      assert.deepEqual([clients.map((egress) => egress.take().length), container.errors.length], [expected, 1]);
    });
  }

  it('neither waits nor throws for what only the leader sees', () => {
    const { container, reply, egress } = leader();
    egress.isConnected = false;
    reply(1);
    egress.maxMessageLength = 0;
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
