import { type Dice, list, type Program } from '../program.ts';

const CALLS =
  list(`b.get#read(#at) | b.get#read(#at) | b.get#read(#at) | b.put#write(#at, #number) | b.put#write(#at, #number)
  b.putBigInt64(#at, #bigint) | b.putBigInt64Release(#at, #bigint) | b.getAndAddInt#bits(#at, #number)
  b.compareAndSetInt#bits(#at, 0, #number) | b.compareAndSetBigInt64(#at, 0n, #bigint) | b.boundsCheck(#at, #length)
  b.putBytes(#at, #source, #at, #length) | b.getBytes(#at, #source, #at, #length) | b.copyBytes(#at, #length)
  b.setMemory(#at, #length, #number) | b.slice(#at, #length).u8 | b.putString(#at, #text) | b.getString(#at)
  [b.putString(0, #text), b.getString(0)] | b.putStringWithoutLength(#at, #text) | b.getStringWithoutLength(#at, #length)
  A.AtomicBuffer.ofString(#text).u8 | A.AtomicBuffer.copyOf(#bytes).u8 | A.AtomicBuffer.allocate(#size).capacity
  new A.AtomicBuffer(new ArrayBuffer(64), #at, #length).capacity | A.#crc().compute(b, #small, #small)
  A.BitUtil.align(#number, 8) | A.BitUtil.alignLong(#number, 32) | A.BitUtil.isPowerOfTwo(#number)
  builder.append(b, #at, #length).buffer.copyBytes(0, builder.limit) | builder.compact().capacity | builder.reset().limit
  ring.write(#small, #source, #at, #length) | ring.commit(ring.tryClaim(#small, #length)) | ring.abort(ring.tryClaim(1, #length))
  received((on) => ring.read(on, #small)) | [ring.size(), ring.producerPosition(), ring.unblock()]
  transmitter.transmit(#small, #source, #at, #length) | received((on) => receiver.receive(on))`);

export function buffers(dice: Dice): Program {
  const size = dice.pick([0, 1, 8, 63, 64, 256, 256, 4096]);
  const write = list('Int8 | Int16 | Int32 | Int64 | Float64 | Int32Release | Int64Release');
  const grammar = {
    write,
    read: list(`Int8 | Uint8 | Int16 | Uint16 | Int32 | Int64 | BigInt64 | Float64 | Int32Volatile | Int64Volatile
      BigInt64Volatile`),
    bits: ['32', '64'],
    crc: ['crc32', 'crc32c'],
    at: list(`0 | 0 | 0 | 8 | 16 | #small | ${size - 8} | ${size - 4} | ${size} - #small | #number`),
    length: list(`#small | #small | 8 | 49 | #size | ${size} | ${size + 1} | -1 | 0.5 | NaN`),
    source: list('b | b.u8 | other | other.u8 | #bytes'),
  };
  const setup = `import * as A from 'aeron-ts/agrona';
import { BufferBuilder } from 'aeron-ts/client';
const b = new A.AtomicBuffer(new ${dice.oneIn(2, 'Shared')}ArrayBuffer(${size + 16}), ${dice.pick([0, 8])}, ${size});
const other = A.AtomicBuffer.copyOf(Uint8Array.from({ length: 300 }, (_, i) => i * 37));
const builder = new BufferBuilder();
const ring = new A.ManyToOneRingBuffer(A.AtomicBuffer.allocate(256 + A.RingBufferDescriptor.TRAILER_LENGTH));
const shared = A.AtomicBuffer.allocate(256 + A.BroadcastBufferDescriptor.TRAILER_LENGTH);
const transmitter = new A.BroadcastTransmitter(shared), receiver = new A.CopyBroadcastReceiver(new A.BroadcastReceiver(shared));
const received = (poll, all = []) => [poll((type, from, at, length) => all.push(type, from.copyBytes(at, length))), all];`;
  const steps = dice.steps([...CALLS, ...CALLS, ...CALLS], grammar);
  return { host: 'module', setup, steps: steps.map(({ name, code }) => ({ name, code: `[${code}, b.u8, other.u8]` })) };
}
