import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { AtomicBuffer } from '../../src/agrona/mod.ts';
import { MessageHeaderEncoder, SessionMessageHeaderEncoder } from '../../src/cluster/codecs/mod.ts';
import { SimulatedWorld } from '../../src/platform/simulated/mod.ts';
import { FrameDescriptor } from '../../src/protocol/mod.ts';
import { lastEntry, type MemberFiles, readEntries } from '../../src/replay/mod.ts';
import { newRecording, payloadOf, Stream, writerOf } from '../archive/server/recorded.ts';

const FRAGMENT_LENGTH = 1376;
const LENGTHS = [40, 1376, 1377, 5000];
const FIRST_MS = 1_700_000_000_000;

/** An active recording of five terms, with entries of one to four fragments, and padding at the ends of terms. */
function recordedLog() {
  const { platform } = new SimulatedWorld({ seed: 1 }).host('a').process('archive');
  platform.files.makeDirectories('/archive');
  const [stream, writer] = [new Stream(), writerOf(platform, '/archive', 0)];
  const entries = Array.from({ length: 140 }, (_, index) => {
    const buffer = AtomicBuffer.copyOf(payloadOf(LENGTHS[index % LENGTHS.length]!, index));
    const timeMs = FIRST_MS + index;
    new SessionMessageHeaderEncoder()
      .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
      .timestamp(BigInt(timeMs));
    const bytes = buffer.copyBytes(0, LENGTHS[index % LENGTHS.length]!);
    if ((stream.position % stream.term.capacity) + bytes.length + 256 > stream.term.capacity) {
      stream.pad();
      stream.writeTo(writer);
    }
    for (let from = 0; from < bytes.length; from += FRAGMENT_LENGTH) {
      const flagsOffset = (stream.position % stream.term.capacity) + 5;
      stream.add(bytes.subarray(from, from + FRAGMENT_LENGTH));
      stream.term.u8[flagsOffset] =
        (from === 0 ? FrameDescriptor.BEGIN_FRAG_FLAG : 0) |
        (from + FRAGMENT_LENGTH >= bytes.length ? FrameDescriptor.END_FRAG_FLAG : 0);
    }
    stream.writeTo(writer);
    return { position: stream.position, timeMs, bytes: [...bytes] };
  });
  writer.finish();
  const catalog = { recordingSummary: () => ({ ...newRecording(), recordingId: 0, stopPosition: -1 }) };
  const member = {
    platform,
    archiveDir: '/archive',
    catalog,
    logRecordingId: 0,
  } as unknown as MemberFiles;
  return { member, entries };
}

describe('the entries of a recorded log', () => {
  const { member, entries } = recordedLog();
  const read = (from: number, count = Infinity) => {
    const found: object[] = [];
    readEntries(
      member,
      from,
      (moment, buffer, offset, length) =>
        found.push({ ...moment, bytes: [...buffer.copyBytes(offset, length)] }) < count,
    );
    return found;
  };

  it('are read whole, with their ends and times, until the reader has enough', () => {
    assert.deepEqual(read(0), entries);
    assert.deepEqual(read(entries[1]!.position, 2), entries.slice(2, 4));
  });

  it('begin after the one in whose middle the reader starts', () => {
    assert.deepEqual(read(entries[2]!.position + FRAGMENT_LENGTH + 32, 4), entries.slice(4, 8));
  });

  it('are found by their time, in any term', () => {
    assert.equal(
      lastEntry(member, () => false),
      undefined,
    );
    for (const { position, timeMs } of entries) {
      assert.deepEqual(
        lastEntry(member, (moment) => moment.timeMs <= timeMs),
        { position, timeMs },
      );
    }
  });
});
