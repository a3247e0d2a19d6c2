import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { AeronError, AtomicBuffer } from '../../src/agrona/mod.ts';
import type { DirectBufferVector } from '../../src/client/internal.ts';
import { BufferClaim, Publication } from '../../src/client/mod.ts';
import { FrameDescriptor, LogBufferDescriptor } from '../../src/protocol/mod.ts';
import { unblock } from '../../src/protocol/term-unblocker.ts';
import {
  collector,
  MTU_LENGTH,
  payload,
  SESSION_ID,
  STREAM_ID,
  Stream,
  type StreamOptions,
  TERM_LENGTH,
} from './stream.ts';

const MAX_PAYLOAD_LENGTH = MTU_LENGTH - 32;

const kinds = [
  { name: 'ConcurrentPublication', add: (stream: Stream): Publication => stream.concurrent() },
  { name: 'ExclusivePublication', add: (stream: Stream): Publication => stream.exclusive() },
];

function throwsCode(code: string, action: () => unknown): void {
  assert.throws(action, (error) => AeronError.is(error) && error.code === code);
}

/** The words of the frame at an offset, as little-endian integers. */
function frameWords(stream: Stream, termOffset: number, term = 0): number[] {
  return Array.from({ length: 6 }, (_, i) => stream.log.termBuffers[term]!.getInt32(termOffset + 4 * i));
}

for (const { name, add } of kinds) {
  const open = (options?: StreamOptions) => {
    const stream = new Stream(options);
    return { stream, publication: add(stream) };
  };

  describe(name, () => {
    it('reports the stream parameters of its log buffer', () => {
      const { publication } = open();
      assert.equal(publication.sessionId, SESSION_ID);
      assert.equal(publication.streamId, STREAM_ID);
      assert.equal(publication.termBufferLength, TERM_LENGTH);
      assert.equal(publication.maxPayloadLength, MAX_PAYLOAD_LENGTH);
      assert.equal(publication.maxMessageLength, TERM_LENGTH / 8);
      assert.equal(publication.maxPossiblePosition, TERM_LENGTH * 2 ** 31);
      assert.equal(publication.initialTermId, 7);
      assert.equal(publication.isOriginal, false);
      assert.equal(publication.isConnected, true);
      assert.equal(publication.position, 0);
      assert.equal(publication.positionLimit, TERM_LENGTH / 2);
      assert.equal(publication.availableWindow, TERM_LENGTH / 2);
    });

    it('writes a header with the position of the frame, and the payload after it', () => {
      const { stream, publication } = open();
      const message = payload(45);
      assert.equal(publication.offer(message), 96);
      const unfragmentedData = 0x0001_c000;
      assert.deepEqual(frameWords(stream, 0), [77, unfragmentedData, 0, SESSION_ID, STREAM_ID, 7]);
      assert.deepEqual(stream.log.termBuffers[0]!.copyBytes(32, 45), message.u8);
      assert.equal(publication.position, 96);
    });

    it('sends any range of a buffer, at any alignment', () => {
      for (const offset of [0, 1, 4, 8, 9]) {
        for (const length of [0, 1, 7, 8, 31, 32, 33, 100, 1000, MAX_PAYLOAD_LENGTH]) {
          const { stream, publication } = open();
          const source = payload(1500);
          publication.offer(source, offset, length);
          assert.deepEqual(
            stream.log.termBuffers[0]!.copyBytes(32, length),
            source.copyBytes(offset, length),
            `${length} bytes at ${offset}`,
          );
          const { received, handler } = collector();
          stream.image().poll(handler, 1);
          assert.equal(received[0]!.bytes.length, length);
        }
      }
    });

    it('splits a message that is longer than the MTU into fragments', () => {
      const { stream, publication } = open();
      const message = payload(2 * MAX_PAYLOAD_LENGTH + 5);
      const framedLength = 2 * MTU_LENGTH + 64;
      assert.equal(publication.offer(message), framedLength);
      const { received, handler } = collector();
      assert.equal(stream.image().poll(handler, 10), 3);
      assert.deepEqual(
        received.map(({ flags }) => flags),
        [FrameDescriptor.BEGIN_FRAG_FLAG, 0, FrameDescriptor.END_FRAG_FLAG],
      );
      assert.deepEqual(Uint8Array.from(received.flatMap(({ bytes }) => [...bytes])), message.u8);
    });

    it('sends the concatenation of two or more buffers as one message', () => {
      const message = payload(5000);
      for (const cut of [0, 1, 31, MAX_PAYLOAD_LENGTH, 3000, 5000]) {
        for (const length of [cut, Math.min(cut + 500, 5000), 5000]) {
          const whole = open();
          const two = open();
          const many = open();
          whole.publication.offer(message, 0, length);
          two.publication.offerTwo(message, 0, cut, message, cut, length - cut);
          const middle = cut + Math.floor((length - cut) / 2);
          many.publication.offerVector([
            { buffer: message, length: cut },
            { buffer: message, offset: cut, length: middle - cut },
            { buffer: message, offset: middle, length: length - middle },
            { buffer: AtomicBuffer.allocate(0) },
          ]);
          assert.deepEqual(two.stream.log.termBuffers[0]!.u8, whole.stream.log.termBuffers[0]!.u8);
          assert.deepEqual(many.stream.log.termBuffers[0]!.u8, whole.stream.log.termBuffers[0]!.u8);
        }
      }
    });

    it('writes the same log for many messages at once as for one after the other', () => {
      const buffer = payload(2000);
      const messages = [0, 1, 32, 33, MAX_PAYLOAD_LENGTH, 0].map((length, offset) => ({ buffer, offset, length }));
      for (const run of [messages, messages.slice(3), [{ buffer: payload(7) }], [{ buffer, offset: 1990 }], []]) {
        const [single, many] = [open(), open()];
        for (const each of run as DirectBufferVector[]) {
          single.publication.offer(each.buffer, each.offset, each.length);
        }
        assert.equal(many.publication.offerMany(run), single.publication.position);
        assert.equal(many.publication.position, single.publication.position);
        assert.deepEqual(many.stream.log.termBuffers[0]!.u8, single.stream.log.termBuffers[0]!.u8);
      }
    });

    it('takes all of many messages or none, at its limit and at the end of a term', () => {
      const { stream, publication } = open();
      const image = stream.image();
      const { received, handler } = collector();
      const statuses = new Set<number>();
      let sent = 0;
      while (sent < 700) {
        const result = publication.offerMany(Array.from({ length: 7 }, (_, i) => ({ buffer: payload(200, sent + i) })));
        sent += result < 0 ? 0 : 7;
        statuses.add(Math.min(result, 0));
        if (result === Publication.BACK_PRESSURED || sent === 700) {
          while (image.poll(handler, 1000) + image.poll(handler, 1000) > 0) {}
          stream.advance();
        }
      }
      assert.deepEqual(statuses, new Set([0, Publication.BACK_PRESSURED, Publication.ADMIN_ACTION]));
      assert.deepEqual(
        received.map(({ bytes }) => bytes),
        Array.from({ length: sent }, (_, i) => payload(200, i).u8),
      );
    });

    it('leaves nothing of many messages when one of them is refused, or when it dies among them', () => {
      const { stream, publication } = open();
      const good = { buffer: payload(100) };
      throwsCode('OUT_OF_BOUNDS', () => publication.offerMany([good, { ...good, offset: 1, length: 100 }]));
      throwsCode('MESSAGE_TOO_LONG', () => publication.offerMany([good, { buffer: payload(MAX_PAYLOAD_LENGTH + 1) }]));
      throwsCode('MESSAGE_TOO_LONG', () => publication.offerMany(new Array(53).fill(good)));
      assert.equal(publication.position, 0);

      const term = stream.log.termBuffers[0]!;
      const fatal = {
        get buffer() {
          assert.equal(publication.position, 0, 'it dies');
          return good.buffer;
        },
      };
      assert.throws(() => publication.offerMany([good, good, fatal]), /it dies/);
      unblock(stream.log.metaData, term, 0, publication.position, 7);
      const image = stream.image();
      assert.deepEqual([image.poll(() => {}, 10), image.position], [0, 3 * 160]);
    });

    it('claims space in the log to write in place', () => {
      const { stream, publication } = open();
      const claim = new BufferClaim();
      assert.equal(publication.tryClaim(10, claim), 64);
      assert.equal(claim.length, 10);
      assert.deepEqual(frameWords(stream, 0)[0], -42, 'the claimed frame is not published');
      claim.putBytes(0, payload(10), 0, 10);
      claim.reservedValue = 99n;
      const { received, handler } = collector();
      const image = stream.image();
      assert.equal(image.poll(handler, 1), 0);
      claim.commit();
      assert.equal(image.poll(handler, 1), 1);
      assert.deepEqual(received[0]!.bytes, payload(10).u8);
      assert.equal(received[0]!.reservedValue, 99n);
    });

    it('turns an aborted claim into padding', () => {
      const { stream, publication } = open();
      const claim = new BufferClaim();
      publication.tryClaim(10, claim);
      claim.abort();
      publication.offer(payload(3));
      const { received, handler } = collector();
      assert.equal(stream.image().poll(handler, 10), 1);
      assert.equal(received[0]!.bytes.length, 3);
    });

    it('lets a claim be committed or aborted only once, and written only within its bounds', () => {
      const { publication } = open();
      const claim = new BufferClaim();
      throwsCode('CLAIM_NOT_OPEN', () => claim.commit());
      publication.tryClaim(10, claim);
      throwsCode('OUT_OF_BOUNDS', () => claim.putBytes(5, payload(10), 0, 6));
      throwsCode('OUT_OF_BOUNDS', () => claim.putBytes(-1, payload(10), 0, 2));
      claim.commit();
      throwsCode('CLAIM_NOT_OPEN', () => claim.commit());
      throwsCode('CLAIM_NOT_OPEN', () => claim.abort());
    });

    it('calls the reserved value supplier for each fragment, after its payload was written', () => {
      const { stream, publication } = open();
      const seen: [number, number][] = [];
      publication.offer(
        payload(MAX_PAYLOAD_LENGTH + 1),
        0,
        MAX_PAYLOAD_LENGTH + 1,
        (_buffer, termOffset, frameLength) => {
          seen.push([termOffset, frameLength]);
          return -BigInt(termOffset + 1);
        },
      );
      publication.offer(payload(1), 0, 1, () => 2n ** 63n - 1n);
      assert.deepEqual(seen, [
        [0, MTU_LENGTH],
        [MTU_LENGTH, 33],
      ]);
      const { received, handler } = collector();
      stream.image().poll(handler, 10);
      assert.deepEqual(
        received.map(({ reservedValue }) => reservedValue),
        [-1n, -BigInt(MTU_LENGTH + 1), 2n ** 63n - 1n],
      );
    });

    it('writes padding when a reserved value supplier throws', () => {
      const { stream, publication } = open();
      const failing = (after: number) => () => {
        if (after-- === 0) {
          throw new Error('no checksum');
        }
        return 0n;
      };
      assert.throws(() => publication.offer(payload(10), 0, 10, failing(0)), /no checksum/);
      assert.throws(() => publication.offer(payload(5000), 0, 5000, failing(1)), /no checksum/);
      assert(publication.offer(payload(7)) > 0);
      const { received, handler } = collector();
      stream.image().poll(handler, 10);
      assert.deepEqual(
        received.map(({ bytes }) => bytes.length),
        [MAX_PAYLOAD_LENGTH, 7],
      );
    });

    it('returns BACK_PRESSURED or NOT_CONNECTED at the position limit', () => {
      const { stream, publication } = open();
      stream.limit = 64;
      assert.equal(publication.offer(payload(1)), 64);
      assert.equal(publication.offer(payload(1)), Publication.BACK_PRESSURED);
      assert.equal(publication.tryClaim(1, new BufferClaim()), Publication.BACK_PRESSURED);
      assert.equal(publication.offerTwo(payload(1), 0, 1, payload(1), 0, 1), Publication.BACK_PRESSURED);
      LogBufferDescriptor.putIsConnected(stream.log.metaData, false);
      assert.equal(publication.offer(payload(1)), Publication.NOT_CONNECTED);
      assert.equal(publication.isConnected, false);
      assert.equal(publication.position, 64);
      assert.equal(publication.availableWindow, 0);
    });

    it('pads the end of a term when a message does not fit, and continues in the next term', () => {
      const { stream, publication } = open({ termOffset: TERM_LENGTH - 96 });
      assert.equal(publication.offer(payload(100)), Publication.ADMIN_ACTION);
      assert.equal(publication.position, TERM_LENGTH);
      assert.deepEqual(frameWords(stream, TERM_LENGTH - 96), [
        96,
        0x0000_c000,
        TERM_LENGTH - 96,
        SESSION_ID,
        STREAM_ID,
        7,
      ]);
      assert.equal(publication.offer(payload(100)), TERM_LENGTH + 160);
      assert.deepEqual(frameWords(stream, 0, 1), [132, 0x0001_c000, 0, SESSION_ID, STREAM_ID, 8]);
      assert.equal(LogBufferDescriptor.activeTermCount(stream.log.metaData), 1);
      const { received, handler } = collector();
      const image = stream.image();
      assert.equal(image.poll(handler, 10), 0, 'the padding');
      assert.equal(image.poll(handler, 10), 1);
      assert.equal(received[0]!.position, TERM_LENGTH + 160);
    });

    it('fills a term to its last byte', () => {
      const { publication } = open({ termOffset: TERM_LENGTH - 64 });
      assert.equal(publication.offer(payload(32)), TERM_LENGTH);
      assert.equal(publication.position, TERM_LENGTH);
      assert.equal(publication.offer(payload(32)), Publication.ADMIN_ACTION);
      assert.equal(publication.offer(payload(32)), TERM_LENGTH + 64);
    });

    it('continues with negative term ids after 2^31 - 1', () => {
      const { stream, publication } = open({ initialTermId: 0x7fffffff, termOffset: TERM_LENGTH - 32 });
      assert.equal(publication.offer(payload(32)), Publication.ADMIN_ACTION);
      assert.equal(publication.offer(payload(32)), TERM_LENGTH + 64);
      assert.equal(frameWords(stream, 0, 1)[5], -0x80000000);
      assert.equal(publication.position, TERM_LENGTH + 64);
    });

    it('works with term ids whose tail is a NaN as a double', () => {
      const initialTermId = 0x7ff80001;
      const { stream, publication } = open({ initialTermId, termOffset: TERM_LENGTH - 64 });
      assert.equal(publication.offer(payload(32)), TERM_LENGTH);
      assert.equal(publication.offer(payload(32)), Publication.ADMIN_ACTION);
      assert.equal(publication.offer(payload(32)), TERM_LENGTH + 64);
      assert.equal(LogBufferDescriptor.rawTailVolatile(stream.log.metaData, 1), 64);
      assert.equal(LogBufferDescriptor.rawTailTermId(), initialTermId + 1);
    });

    it('continues at positions beyond 2^32', () => {
      const termCount = 2 ** 32 / TERM_LENGTH - 1;
      const { stream, publication } = open({ termCount, termOffset: TERM_LENGTH - 64 });
      assert.equal(publication.offer(payload(32)), 2 ** 32);
      assert.equal(publication.offer(payload(32)), Publication.ADMIN_ACTION);
      assert.equal(publication.offer(payload(32)), 2 ** 32 + 64);
      const { received, handler } = collector();
      const image = stream.image();
      image.poll(handler, 10);
      image.poll(handler, 10);
      assert.deepEqual(
        received.map(({ position }) => position),
        [2 ** 32, 2 ** 32 + 64],
      );
    });

    it('returns MAX_POSITION_EXCEEDED at its last possible position', () => {
      const { stream, publication } = open({ termCount: 2 ** 31 - 1, termOffset: TERM_LENGTH - 128 });
      stream.limit = Number.MAX_SAFE_INTEGER;
      assert.equal(publication.offer(payload(32)), TERM_LENGTH * 2 ** 31 - 64);
      assert.equal(publication.offer(payload(100)), Publication.MAX_POSITION_EXCEEDED);
      assert.equal(publication.offer(payload(1)), Publication.MAX_POSITION_EXCEEDED);
      const { received, handler } = collector();
      stream.image().poll(handler, 10);
      assert.equal(received.length, 1);
    });

    it('refuses invalid buffers and lengths before it claims space', () => {
      const { publication } = open();
      const source = payload(TERM_LENGTH);
      throwsCode('MESSAGE_TOO_LONG', () => publication.offer(source));
      throwsCode('MESSAGE_TOO_LONG', () => publication.offerTwo(source, 0, TERM_LENGTH / 8, source, 0, 1));
      throwsCode('MESSAGE_TOO_LONG', () => publication.tryClaim(MAX_PAYLOAD_LENGTH + 1, new BufferClaim()));
      throwsCode('MESSAGE_TOO_LONG', () => publication.tryClaim(-1, new BufferClaim()));
      throwsCode('MESSAGE_TOO_LONG', () => publication.tryClaim(1.5, new BufferClaim()));
      throwsCode('OUT_OF_BOUNDS', () => publication.offer(payload(10), 0, 1.5));
      for (const message of ['text', new ArrayBuffer(4)]) {
        assert.throws(() => publication.offer(message as unknown as AtomicBuffer), {
          message:
            /a message must be an AtomicBuffer, not \[object (String|ArrayBuffer)\]: .*send\(publication, message\)/,
        });
      }
      throwsCode('OUT_OF_BOUNDS', () => publication.offer(payload(10), 5, 6));
      throwsCode('OUT_OF_BOUNDS', () => publication.offer(payload(10), -1, 6));
      throwsCode('OUT_OF_BOUNDS', () => publication.offer(payload(10), 0, -1));
      throwsCode('OUT_OF_BOUNDS', () => publication.offer(payload(10), Number.NaN, 1));
      throwsCode('OUT_OF_BOUNDS', () => publication.offer(payload(10), 0, 2000));
      throwsCode('OUT_OF_BOUNDS', () => publication.offerVector([{ buffer: payload(10), offset: 11 }]));
      assert.equal(publication.position, 0);
    });

    it('returns CLOSED once it is closed', () => {
      const { stream, publication } = open();
      publication.isClosed = true;
      stream.log.close();
      assert.equal(publication.offer(payload(1)), Publication.CLOSED);
      assert.equal(publication.offer(payload(5000)), Publication.CLOSED);
      assert.equal(publication.offerTwo(payload(1), 0, 1, payload(1), 0, 1), Publication.CLOSED);
      assert.equal(publication.offerVector([]), Publication.CLOSED);
      assert.equal(publication.tryClaim(1, new BufferClaim()), Publication.CLOSED);
      assert.equal(publication.position, Publication.CLOSED);
      assert.equal(publication.positionLimit, Publication.CLOSED);
      assert.equal(publication.availableWindow, Publication.CLOSED);
      assert.equal(publication.isConnected, false);
    });

    it('makes an open claim throw after the log was unmapped', () => {
      const { stream, publication } = open();
      const claim = new BufferClaim();
      publication.tryClaim(10, claim);
      stream.log.close();
      throwsCode('CLAIM_NOT_OPEN', () => claim.commit());
      throwsCode('CLAIM_NOT_OPEN', () => claim.putBytes(0, payload(1), 0, 1));
    });
  });
}

describe('ConcurrentPublication', () => {
  it('shares its log with other concurrent publications of the stream', () => {
    const stream = new Stream();
    const publications = [stream.concurrent(), stream.concurrent(), stream.concurrent()];
    for (let i = 0; i < 30; i++) {
      assert.equal(publications[i % 3]!.offer(payload(20, i)), 64 * (i + 1));
    }
    const { received, handler } = collector();
    stream.image().poll(handler, 100);
    assert.deepEqual(
      received.map(({ bytes }) => bytes),
      Array.from({ length: 30 }, (_, i) => payload(20, i).u8),
    );
  });

  it('lets another publication rotate the log when the term is full', () => {
    const stream = new Stream({ termOffset: TERM_LENGTH - 64 });
    const [first, second] = [stream.concurrent(), stream.concurrent()];
    const claim = new BufferClaim();
    assert.equal(first.tryClaim(32, claim), TERM_LENGTH);
    assert.equal(second.offer(payload(1)), Publication.ADMIN_ACTION);
    assert.equal(first.offer(payload(1)), TERM_LENGTH + 64);
    claim.commit();
  });

  it('continues at the position and term that other publications have reached', () => {
    const stream = new Stream({ termOffset: TERM_LENGTH - 192 });
    const [first, second] = [stream.concurrent(), stream.concurrent()];
    stream.limit = TERM_LENGTH * 8;
    assert.equal(first.offer(payload(1)), TERM_LENGTH - 128);
    for (let term = 1; term <= 3; term++) {
      while (second.position < TERM_LENGTH * term + 64) {
        second.offer(payload(1000));
      }
    }
    const { position } = second;
    assert.equal(first.offer(payload(1)), position + 64, 'in the same partition as before, three terms later');
    assert.equal(frameWords(stream, position % TERM_LENGTH)[5], 10);
    stream.limit = first.position;
    assert.equal(first.offer(payload(1)), Publication.BACK_PRESSURED);
    stream.limit = first.position + 2 ** 32;
    assert.equal(first.offer(payload(1)), position + 128, 'though the low word of the limit is the same');
  });

  it('returns ADMIN_ACTION while another publication rotates the log', () => {
    const stream = new Stream();
    const publication = stream.concurrent();
    LogBufferDescriptor.putActiveTermCountRelease(stream.log.metaData, 1);
    assert.equal(publication.offer(payload(1)), Publication.ADMIN_ACTION);
  });
});

describe('ExclusivePublication', () => {
  it('begins at the initial position that the driver was given', () => {
    const publication = new Stream({ termCount: 4, termOffset: 4096 }).exclusive();
    assert.equal(publication.termId, 11);
    assert.equal(publication.termOffset, 4096);
    assert.equal(publication.position, 4 * TERM_LENGTH + 4096);
  });

  it('appends padding', () => {
    const stream = new Stream();
    const publication = stream.exclusive();
    assert.equal(publication.appendPadding(1000), 1056);
    publication.offer(payload(5));
    const { received, handler } = collector();
    const image = stream.image();
    assert.equal(image.poll(handler, 10), 1);
    assert.equal(image.position, 1056 + 64);
    throwsCode('MESSAGE_TOO_LONG', () => publication.appendPadding(publication.maxFramedLength + 1));
    assert.equal(received.length, 1);
  });

  it('writes a block of frames whose headers match its position', () => {
    const original = new Stream();
    const source = original.exclusive();
    source.offer(payload(100, 1));
    source.offer(payload(200, 2));
    const length = source.position;
    const block = AtomicBuffer.copyOf(original.log.termBuffers[0]!.copyBytes(0, length));

    const copy = new Stream();
    const publication = copy.exclusive();
    assert.equal(publication.offerBlock(block, 0, length), length);
    assert.equal(publication.position, length);
    assert.deepEqual(copy.log.termBuffers[0]!.u8, original.log.termBuffers[0]!.u8);
    throwsCode('MISPLACED_BLOCK', () => publication.offerBlock(block, 0, length));
    throwsCode('OUT_OF_BOUNDS', () => publication.offerBlock(block, 0, TERM_LENGTH));
    throwsCode('OUT_OF_BOUNDS', () => publication.offerBlock(block, 0, 31));
  });

  it('has the pages for long blocks mapped in one step, only in the first pass through a sparse log', () => {
    for (const isSparse of [true, false]) {
      const stream = new Stream({ termCount: 1 });
      stream.log.metaData.putInt8(LogBufferDescriptor.LOG_SPARSE_OFFSET, Number(isSparse));
      const hints: number[][] = [];
      stream.log.memory.prefault = (...range) => hints.push(range);
      const publication = stream.exclusive();
      for (let termCount = 1; termCount <= 4; termCount++) {
        const other = new Stream({ termCount });
        other.exclusive().offer(payload(40));
        stream.limit = (termCount + 1) * TERM_LENGTH;
        const block = other.log.termBuffers[termCount % 3]!;
        assert.equal(publication.offerBlock(block, 0, TERM_LENGTH), stream.limit);
      }
      assert.deepEqual(hints, isSparse ? [1, 2, 0].map((partition) => [partition * TERM_LENGTH, TERM_LENGTH]) : []);
    }
  });

  it('rotates the log when a block does not fit the term', () => {
    const stream = new Stream({ termOffset: TERM_LENGTH - 64 });
    const publication = stream.exclusive();
    publication.offer(payload(32));
    const other = new Stream({ termCount: 1 });
    other.exclusive().offer(payload(40));
    const block = AtomicBuffer.copyOf(other.log.termBuffers[1]!.copyBytes(0, 96));
    assert.equal(publication.offerBlock(block, 0, 96), TERM_LENGTH + 96);
  });
});

describe('Publication.errorString', () => {
  it('names the result of an offer', () => {
    assert.deepEqual([5, 0, -1, -2, -3, -4, -5, -6].map(Publication.errorString), [
      'NONE',
      'NONE',
      'NOT_CONNECTED',
      'BACK_PRESSURED',
      'ADMIN_ACTION',
      'CLOSED',
      'MAX_POSITION_EXCEEDED',
      'UNKNOWN',
    ]);
  });
});
