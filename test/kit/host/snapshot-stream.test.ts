import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { AtomicBuffer } from '../../../src/agrona/mod.ts';
import type { ExclusivePublication } from '../../../src/client/mod.ts';
import { snapshotOf, writeSnapshot } from '../../../src/kit/host/machine/snapshot-stream.ts';

const header = { format: 2, service: 'notes', serviceVersion: 3 };
const bytes = Uint8Array.from({ length: 100_000 }, (_, i) => i % 251);

/** The messages of a snapshot, through a publication that is back-pressured every other time. */
function written(maxMessageLength = 1 << 20): Uint8Array[] {
  const messages: Uint8Array[] = [];
  let offers = 0;
  const offer = (buffer: AtomicBuffer, offset: number, length: number) => {
    assert(length <= maxMessageLength, `a message of ${length} bytes`);
    return offers++ % 2 === 0 ? -2 : messages.push(buffer.copyBytes(offset, length));
  };
  [...writeSnapshot(header, bytes, { offer, maxMessageLength } as unknown as ExclusivePublication)];
  return messages;
}

describe('the snapshot of a service', () => {
  it('is read as it was written, also through the shortest terms', () => {
    assert.deepEqual(snapshotOf(written()), { header, bytes, pages: [] });
    assert.deepEqual(snapshotOf(written(8192)), { header, bytes, pages: [] });
  });

  it('is refused when a message is missing, repeated, changed or foreign', () => {
    const messages = written();
    const damaged = [
      ...messages.map((_, i) => messages.toSpliced(i, 1)),
      messages.toSpliced(1, 0, messages[1]!),
      messages.with(1, messages[1]!.with(500, 255)),
      [...messages, new Uint8Array(32)],
      [messages[0]!, messages.at(-1)!.with(8, 0).with(9, 0).with(10, 0).with(11, 0)],
      [],
    ];
    for (const each of damaged) {
      assert.throws(() => snapshotOf(each), { code: 'INVALID_SNAPSHOT' });
    }
  });
});

describe('the writer of a snapshot', () => {
  it('gives up when the archive has stopped recording', () => {
    const publication = { maxMessageLength: 1 << 20, offer: () => -1 };
    const steps = writeSnapshot(header, bytes, publication as never, [], () => assert.fail('recording stopped'));
    assert.throws(() => steps.next(), /recording stopped/);
  });

  it('lets the service continue after each chunk of 32 KiB, and under back pressure', () => {
    let offers = 0;
    const publication = { maxMessageLength: 1 << 20, offer: () => (++offers === 2 ? -2 : 32 * offers) };
    assert.deepEqual(
      [[...writeSnapshot(header, bytes.subarray(0, 65_536), publication as never)], offers],
      [[undefined, 1, 1], 5],
    );
  });
});
