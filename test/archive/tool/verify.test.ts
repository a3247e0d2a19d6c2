import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { GivenArchiveOptions } from '../../../src/archive/server/mod.ts';
import { ArchiveWorld, messagesOf } from '../archive-world.ts';
import { runTool } from './run-tool.ts';

const TERM = 64 * 1024;
/** The recording begins within its second term, and has two segment files. */
const START = TERM + 64;
const [FIRST, LAST] = [`0-${TERM}.rec`, `0-${3 * TERM}.rec`];
const COUNT = 130;
const FRAME = 1056;
/** Offsets in the catalog, of the first recording. */
const [START_POSITION, STOP_POSITION] = [104, 112];

function stoppedArchive(options: GivenArchiveOptions = {}) {
  const world = new ArchiveWorld(options);
  const { platform } = world;
  const before = { recordingId: 0, position: START, initialTermId: 7, termBufferLength: TERM };
  const { position: stop } = world.record(COUNT, 0, 1000, world.continuing(before));
  world.client.close();
  world.archive.close();
  /** Overwrites 32-bit words of a file, and returns a function that restores it. */
  const damage = (name: string, offset: number, ...words: number[]) => {
    const path = `/archive/${name}`;
    const whole = platform.files.readWhole(path).slice();
    const file = platform.files.open(path, 'r+');
    file.write(new Uint8Array(Int32Array.from(words).buffer), 0, 4 * words.length, offset);
    file.close();
    return () => platform.files.writeWhole(path, whole);
  };
  const run = (line: string) => runTool(platform, line);
  /** The first line of a command, without the recording and the folder; and whether the recording is valid afterwards. */
  const outcomeOf = (line: string) => {
    const { exitCode, out, err } = run(line);
    const isValid = run('count-entries').out === '1\n';
    assert.deepEqual([exitCode, err.slice(0, 26)], isValid ? [0, ''] : [255, '1 recording(s) with faults'], out);
    return out.replace(/^\(recordingId=0(?:, file=\/archive\/(.*?))?\) (?:ERR: )?(.*)\n$/, '$1 $2').trim();
  };
  return { world, stop, damage, run, outcomeOf };
}

describe('the command verify of the archive tool', () => {
  it('marks a recording invalid whose positions are impossible', () => {
    const { damage, outcomeOf, stop } = stoppedArchive();
    const beyond = (start: number, end: number) =>
      `Invariant violation: startPosition=${start} and/or stopPosition=${end} exceed max segment file position=${5 * TERM - 1}`;
    for (const [offset, words, expected] of [
      [START_POSITION, [-32, -1], 'Negative startPosition=-32'],
      [START_POSITION, [START + 8], `Non-aligned startPosition=${START + 8}`],
      [STOP_POSITION, [32], `Invariant violation stopPosition=32 is before startPosition=${START}`],
      [STOP_POSITION, [stop + 8], `Non-aligned stopPosition=${stop + 8}`],
      [STOP_POSITION, [5 * TERM], beyond(START, 5 * TERM)],
      [START_POSITION, [5 * TERM, 0, -1, -1], beyond(5 * TERM, -1)],
    ] as const) {
      const restore = damage('archive.catalog', offset, ...words);
      assert.equal(outcomeOf('verify'), expected);
      restore();
    }
  });

  it('finds a frame of another place or stream, in earlier files only with -a, and marks a repaired recording valid', () => {
    const { damage, outcomeOf } = stoppedArchive();
    const second = 64 + FRAME;
    const fields = (termOffset: number, termId: number, streamId: number) =>
      `${FIRST} fragment termOffset=${termOffset} (expected=${second}), termId=${termId} (expected=8), streamId=${streamId} (expected=33)`;
    for (const [offset, word, expected] of [
      [0, 31, fields(second, 8, 33)],
      [8, 0, fields(0, 8, 33)],
      [16, 34, fields(second, 8, 34)],
      [20, 9, fields(second, 9, 33)],
    ] as const) {
      const restore = damage(FIRST, second + offset, word);
      assert.equal(outcomeOf('verify'), 'OK');
      assert.equal(outcomeOf('verify 0 -a'), expected);
      restore();
      assert.equal(outcomeOf('verify -a'), 'OK');
    }
  });

  it('finds a file that was cut within a header or within a message', () => {
    const { world, outcomeOf } = stoppedArchive();
    const file = world.platform.files.open(`/archive/${FIRST}`, 'r+');
    file.truncate(64 + FRAME + 100);
    assert.equal(outcomeOf('verify -a'), `${FIRST} failed to read 1024 byte(s) of data at offset ${64 + FRAME + 32}`);
    file.truncate(64 + FRAME + 8);
    assert.equal(outcomeOf('verify -a'), `${FIRST} failed to read fragment header`);
  });

  it('finds a file that was cut between two frames, and leaves the stop position as it is', () => {
    for (const [name, base, length, command] of [
      [FIRST, TERM, 64 + FRAME, 'verify -a'],
      [LAST, 3 * TERM, FRAME, 'verify'],
    ] as const) {
      const { world, outcomeOf, stop, run } = stoppedArchive();
      world.platform.files.open(`/archive/${name}`, 'r+').truncate(length);
      const expected = `${name} file ends at position=${base + length} (offset=${length}), before stopPosition=${stop}`;
      assert.equal(outcomeOf(command), expected);
      assert.match(run('describe-all').out, new RegExp(`stopPosition=${stop}\\b`));
    }
  });

  it('finds with -a that a file is missing, or has lost frames, also in a recording that was never stopped', () => {
    for (const isStopped of [true, false]) {
      const { world, damage, outcomeOf } = stoppedArchive();
      if (!isStopped) {
        damage('archive.catalog', STOP_POSITION, -1, -1);
      }
      damage(FIRST, 64 + FRAME, 0);
      assert.match(outcomeOf('verify -a'), new RegExp(`^${FIRST} empty fragment at position=${START + FRAME} `));
      world.platform.files.remove(`/archive/${FIRST}`);
      assert.equal(outcomeOf('verify -a'), `${FIRST} file is missing`);
    }
  });

  it('finds with -a that all files are missing, and leaves the stop position as it is', () => {
    const { world, outcomeOf, stop, run } = stoppedArchive();
    [FIRST, LAST].forEach((name) => void world.platform.files.remove(`/archive/${name}`));
    assert.equal(outcomeOf('verify -a'), `${FIRST} file is missing`);
    assert.match(run('describe-all').out, new RegExp(`stopPosition=${stop}\\b`));
  });

  it('takes a detached file for no fault, although it begins with zeros', () => {
    const { damage, outcomeOf } = stoppedArchive({ recordHashes: true });
    damage('archive.catalog', START_POSITION, 3 * TERM);
    assert.equal(outcomeOf('verify -a'), 'OK');
  });

  it('stores the stop position of a recording that has none, or an earlier one', () => {
    const { world, damage, outcomeOf, stop, run } = stoppedArchive();
    for (const words of [[-1, -1], [stop - FRAME]]) {
      damage('archive.catalog', STOP_POSITION, ...words);
      assert.equal(outcomeOf('verify'), 'OK');
      assert.match(run('describe 0').out, new RegExp(`stopPosition=${stop}\\b`));
    }
    world.restartArchive();
    assert.deepEqual(world.replay(0, COUNT), messagesOf(COUNT, 0, 1000));
  });

  it('finds a changed message by the hashes beside its file', () => {
    const { damage, outcomeOf } = stoppedArchive({ recordHashes: true });
    assert.equal(outcomeOf('verify -a'), 'OK');
    for (const name of [FIRST, LAST]) {
      const restore = damage(name, 200, 0x5555);
      assert.match(outcomeOf('verify -a'), new RegExp(`^${name} failed to verify file: `));
      restore();
    }
  });

  it('keeps a right checksum of a descriptor right when it stores a stop position, and a wrong one wrong', () => {
    const { damage, run, outcomeOf } = stoppedArchive();
    for (const name of ['CRC-32', 'CRC-32C']) {
      const checking = `verify -checksum ${name}`;
      for (const first of [checking, 'verify']) {
        damage('archive.catalog', STOP_POSITION, -1, -1);
        run(`checksum ${name} -a`);
        assert.deepEqual([first, checking].map(outcomeOf), ['OK', 'OK']);
      }
    }
    damage('archive.catalog', STOP_POSITION - 24, 12_345);
    damage('archive.catalog', STOP_POSITION, -1, -1);
    assert.equal(outcomeOf('verify'), 'OK');
    assert.match(outcomeOf('verify -checksum CRC-32C'), /^invalid Catalog checksum/);
  });

  it('finds a changed message or descriptor by the checksums that the command checksum has written', () => {
    const { damage, outcomeOf, run } = stoppedArchive({ recordHashes: true });
    assert.match(outcomeOf('verify -checksum CRC-32'), /^invalid Catalog checksum: expected=-?\d+, actual=0$/);
    assert.deepEqual(run('checksum CRC-32 0'), { exitCode: 0, out: '', err: '' });
    assert.equal(outcomeOf('verify -checksum CRC-32'), 'OK');
    assert.match(outcomeOf('verify -a -checksum CRC-32'), new RegExp(`^${FIRST} checksum failed`));
    run('checksum CRC-32 -a');
    assert.equal(outcomeOf('verify 0 -a -checksum CRC-32'), 'OK');
    damage(LAST, 200, 0x5555);
    assert.equal(outcomeOf('verify -a'), 'OK');
    assert.match(outcomeOf('verify -checksum CRC-32'), new RegExp(`^${LAST} checksum failed`));
  });
});
