import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { AtomicBuffer } from '../../src/agrona/mod.ts';
import {
  BufferBuilder,
  BufferClaim,
  ControlledFragmentAssembler,
  type ControlledFragmentHandler,
  FragmentAssembler,
  Publication,
} from '../../src/client/mod.ts';
import { LogBufferDescriptor } from '../../src/protocol/mod.ts';
import { partOf } from './manual-platform.ts';
import { collector, payload, SESSION_ID, Stream, TERM_LENGTH } from './stream.ts';

const OUT_OF_BOUNDS = { code: 'OUT_OF_BOUNDS' };

for (const kind of ['exclusive', 'concurrent'] as const) {
  describe(`A publication that is ${kind}`, () => {
    it('checks later messages as it does the first one', () => {
      const stream = new Stream({ termCount: 1 });
      const publication = stream[kind]();
      const [short, long] = [payload(10), payload(2000, 1)];
      publication.offer(short);
      publication.offer(short, 3);
      publication.offer(short, 0, 1, () => 5n);
      publication.offer(long);
      publication.offerTwo(long, 0, 2000, short, 0, 10);
      publication.offerTwo(short, 0, 1, short, 1, 1, () => 6n);
      publication.offerVector([{ buffer: short, offset: 4 }]);
      assert.throws(() => publication.offer(short, 1, 10), OUT_OF_BOUNDS);
      assert.throws(() => publication.offerTwo(short, 1, 10, short, 0, 1), OUT_OF_BOUNDS);
      assert.throws(() => publication.offerTwo(short, 0, 1, short, 1, 10), OUT_OF_BOUNDS);
      const { received, handler } = collector();
      assert.equal(stream.image().poll(new FragmentAssembler(handler).onFragment, 20), 9);
      assert.deepEqual(
        received.map(({ bytes, reservedValue }) => [bytes, reservedValue]),
        [
          [short.u8, 0n],
          [short.u8.slice(3), 0n],
          [short.u8.slice(0, 1), 5n],
          [long.u8, 0n],
          [Uint8Array.of(...long.u8, ...short.u8), 0n],
          [short.u8.slice(0, 2), 6n],
          [short.u8.slice(4), 0n],
        ],
      );
      publication.isClosed = true;
      assert.equal(publication.offer(short), Publication.CLOSED);
    });

    it('shows the driver its tail, and obeys a limit at the start of a term, within it, and one that is lowered', () => {
      const stream = new Stream({ termCount: 1, termOffset: TERM_LENGTH - 160 });
      const publication = stream[kind]();
      const base = 2 * TERM_LENGTH;
      const offers = (limit: number, count: number) => {
        stream.limit = base + limit;
        return Array.from({ length: count }, () => {
          const result = publication.offer(payload(1));
          assert.equal(
            LogBufferDescriptor.activeRawTailVolatile(stream.log.metaData),
            publication.position % TERM_LENGTH,
          );
          return result > 0 ? result - base : Publication.errorString(result);
        }).join();
      };
      assert.deepEqual(
        [offers(0, 4), offers(128, 3), offers(1024, 1), offers(192, 1)],
        ['-96,-32,ADMIN_ACTION,BACK_PRESSURED', '64,128,BACK_PRESSURED', '192', 'BACK_PRESSURED'],
      );
    });

    it('tells back pressure from the end of the stream by the length of the message', () => {
      const stream = new Stream({ termCount: 2 ** 31 - 1, termOffset: TERM_LENGTH - 96 });
      stream.limit = stream.position;
      const publication = stream[kind]();
      for (const [length, result] of [
        [32, Publication.BACK_PRESSURED],
        [33, Publication.MAX_POSITION_EXCEEDED],
      ] as const) {
        assert.deepEqual(
          [publication.offer(payload(length)), publication.offerMany([{ buffer: payload(length) }])],
          [result, result],
        );
      }
    });

    it('refuses a log whose MTU leaves no room for a message', () => {
      const stream = new Stream();
      stream.log.metaData.putInt32(LogBufferDescriptor.LOG_MTU_LENGTH_OFFSET, 32);
      assert.throws(() => stream[kind](), { code: 'INVALID_LOG_BUFFER' });
    });
  });
}

describe('A concurrent publication that others overtake by three terms just before its claim', () => {
  for (const [termOffset, expected] of [
    [128, 3 * TERM_LENGTH + 192],
    [TERM_LENGTH + 64, Publication.ADMIN_ACTION],
  ] as const) {
    it(expected > 0 ? 'writes to the new term' : 'claims nothing when the new term is full', (t) => {
      const stream = new Stream();
      const publication = stream.concurrent();
      const { add } = Atomics;
      publication.offer(payload(1));
      t.mock.method(
        Atomics,
        'add',
        (words: Int32Array, index: number, length: number) => {
          LogBufferDescriptor.initialiseTails(stream.log.metaData, 7, 10, termOffset);
          return add(words, index, length);
        },
        { times: 1 },
      );
      assert.deepEqual(
        [publication.offer(payload(1)), publication.offer(payload(1))],
        [expected, Publication.BACK_PRESSURED],
      );
      assert.deepEqual(
        [publication.position, stream.log.termBuffers[0].getInt32(128 + 20)],
        expected > 0 ? [expected, 10] : [4 * TERM_LENGTH, 0],
      );
    });
  }
});

describe('Claims, padding and blocks', () => {
  it('may be empty, or have the maximum length', () => {
    const publication = new Stream().exclusive();
    const { maxFramedLength } = publication;
    const claim = new BufferClaim();
    assert.deepEqual(
      [
        publication.tryClaim(0, claim),
        publication.tryClaim(1376, claim),
        publication.appendPadding(0),
        publication.appendPadding(maxFramedLength),
        publication.offerMany(new Array(maxFramedLength / 32).fill({ buffer: payload(0) })),
      ],
      [32, 1440, 1472, 1504 + maxFramedLength, 1504 + 2 * maxFramedLength],
    );
  });

  it('let the header of a claim be changed only while it is open', () => {
    const claim = new BufferClaim();
    assert.deepEqual([claim.offset, claim.length, claim.buffer.capacity], [0, 0, 0]);
    new Stream({ termOffset: 64 }).exclusive().tryClaim(4, claim);
    const header = { flags: 0x81, headerType: 9, reservedValue: 5n };
    assert.deepEqual(...partOf(Object.assign(claim, header), header));
    claim.putBytes(4, payload(0), 0, 0);
    claim.abort();
    for (const [name, value] of Object.entries(header)) {
      assert.throws(() => Reflect.set(claim, name, value), { code: 'CLAIM_NOT_OPEN' });
    }
  });

  it('accept a block only if every field of its header fits, up to the end of the term and the limit', () => {
    const start = TERM_LENGTH - 128;
    const [source, target] = [new Stream({ termOffset: start }), new Stream({ termOffset: start })];
    source.exclusive().offerMany([{ buffer: payload(0) }, { buffer: payload(64, 1) }]);
    const block = AtomicBuffer.allocate(160);
    block.putBytes(0, source.log.termBuffers[0], start, 128);
    const publication = target.exclusive();
    for (const fieldOffset of [6, 8, 12, 16, 20]) {
      const wrong = AtomicBuffer.copyOf(block.u8);
      wrong.u8[fieldOffset]! ^= 1;
      assert.throws(() => publication.offerBlock(wrong, 0, 32), { code: 'MISPLACED_BLOCK' });
    }
    assert.throws(() => publication.offerBlock(block, 0, 160), OUT_OF_BOUNDS);
    assert.throws(() => publication.offerBlock(block, 96, 96), OUT_OF_BOUNDS);
    target.limit = start + 32;
    assert.deepEqual(
      [publication.offerBlock(block, 0, 32), publication.offerBlock(block, 32, 96)],
      [start + 32, Publication.BACK_PRESSURED],
    );
    target.limit++;
    assert.deepEqual(
      [publication.offerBlock(block, 32, 96), LogBufferDescriptor.activeRawTailVolatile(target.log.metaData)],
      [TERM_LENGTH, TERM_LENGTH],
    );
    assert.deepEqual(target.log.termBuffers[0].copyBytes(start, 128), block.copyBytes(0, 128));
  });
});

describe('An image in a later term', () => {
  it('gives each kind of poll the place of its fragments', () => {
    const stream = new Stream({ termCount: 1, termOffset: 64 });
    const base = stream.position;
    stream.exclusive().offerMany(new Array(3).fill({ buffer: payload(5) }));
    const seen: number[][] = [];
    const handler: ControlledFragmentHandler = (_buffer, offset, _length, header) => {
      seen.push([offset, header.position - base, stream.position - base]);
      return 'COMMIT';
    };
    assert.throws(() => stream.image().controlledPeek(base - 32, handler, base), { code: 'INVALID_POSITION' });
    stream.image().controlledPeek(base + 64, handler, base + 128);
    stream.image().controlledPoll(handler, 2);
    stream.image().rawPoll((_path, fileOffset) => seen.push([fileOffset]), 1024);
    assert.deepEqual(seen, [[160, 128, 0], [96, 64, 0], [160, 128, 64], [TERM_LENGTH + 192]]);
    const image = stream.image();
    image.close();
    assert.equal(image.controlledPeek(base, handler, base), -1);
  });

  for (const Assembler of [FragmentAssembler, ControlledFragmentAssembler]) {
    it(`gives a ${Assembler.name} the header of a whole message, until it is cleared`, () => {
      const stream = new Stream({ termCount: 1 });
      const image = stream.image();
      const position = stream.exclusive().offer(payload(2000));
      const seen: unknown[] = [];
      const assembler = new Assembler((buffer, _offset, _length, header) => {
        seen.push(buffer.capacity, header.position, header.frameLength, header.image === image);
        return 'CONTINUE';
      }, 2000);
      image.poll(assembler.onFragment, 10);
      assembler.clear();
      assert.deepEqual([seen, assembler.freeSessionBuffer(SESSION_ID)], [[2000, position, 2032, true], false]);
    });
  }
});

describe('The capacity of a BufferBuilder', () => {
  it('grows by half from 4 KB, up to exactly its maximum', () => {
    const builder = new BufferBuilder(undefined, 7000);
    assert.deepEqual([builder.capacity, builder.nextTermOffset, new BufferBuilder(8, 8).capacity], [0, -1, 8]);
    assert.deepEqual(
      [4096, 1, 2903].map((length) => builder.append(payload(length), 0, length).capacity),
      [4096, 6144, 7000],
    );
    builder.limit = 0;
    builder.limit = 7000;
    builder.nextTermOffset = 64;
    assert.deepEqual(...partOf(builder.reset(), { limit: 0, nextTermOffset: -1, capacity: 7000 }));
  });
});
