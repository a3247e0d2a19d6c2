import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import * as fc from 'fast-check';
import type { Platform } from '../../../src/platform/mod.ts';
import { SimulatedWorld } from '../../../src/platform/simulated/mod.ts';
import { damage, damaged } from '../../damage.ts';
import { FIXTURE_VERSIONS, fixtureFiles } from '../fixtures.ts';
import { runTool } from './run-tool.ts';

const FILES = fixtureFiles(FIXTURE_VERSIONS.at(-1)!, 'plain');
const NAMES = [...FILES.keys()];

const COMMANDS = [
  'capacity',
  'checksum CRC-32C -a',
  'compact',
  'count-entries',
  'delete-orphaned-segments',
  'describe',
  'describe 0',
  'describe-all',
  'dump 2',
  'dump',
  'errors',
  'mark-invalid 0',
  'mark-valid 0',
  'migrate',
  'pid',
  'verify',
  'verify -a',
  'verify 1 -a -checksum CRC-32',
];

/** The files of an archive on a simulated machine. */
function place(): Platform {
  const { platform } = new SimulatedWorld({ seed: 1 }).host('a').process('tool');
  platform.files.makeDirectories('/archive');
  for (const [name, content] of FILES) {
    platform.files.writeWhole(`/archive/${name}`, content);
  }
  return platform;
}

/** A platform on which the first segment file of a recording was changed. */
function withSegment(change: (frames: DataView) => void): Platform {
  const platform = place();
  const content = new Uint8Array(FILES.get('0-0.rec')!);
  change(new DataView(content.buffer));
  platform.files.writeWhole('/archive/0-0.rec', content);
  return platform;
}

describe('runArchiveTool on damaged files', () => {
  it('deletes the segment files before the start of a recording and beyond its end, and no others', () => {
    const platform = place();
    const detached = ['4-0.rec', '4-65536.rec'];
    const kept = platform.files.list('/archive').filter((name) => !detached.includes(name));
    platform.files.writeWhole(`/archive/0-${2 ** 30}.rec`, new Uint8Array(32));
    assert.equal(runTool(platform, 'delete-orphaned-segments').exitCode, 0);
    assert.deepEqual(platform.files.list('/archive').sort(), kept.sort());
  });

  it('reports an empty frame before the stop position', () => {
    // An empty frame in the middle: zeros in place of the header and of what follows it.
    const platform = withSegment((frames) => {
      const second = (frames.getInt32(0, true) + 31) & ~31;
      new Uint8Array(frames.buffer).fill(0, second, second + 4096);
    });
    for (const command of ['verify 0', 'verify 0 -a']) {
      const { exitCode, out, err } = runTool(platform, command);
      assert.equal(exitCode, 255);
      assert.match(out, /0-0\.rec\) ERR: empty fragment at position=\d+ \(offset=\d+\), before stopPosition=\d+/);
      assert.match(err, /restore the file/);
    }
  });

  it('reports an impossible frame length', () => {
    const platform = withSegment((frames) => frames.setInt32(0, 0x7fff_ffff, true));
    const verified = runTool(platform, 'verify 0 -a');
    assert.equal(verified.exitCode, 255);
    assert.match(verified.out, /ERR: fragment of length=2147483647 at offset=0 extends beyond its term of 65536 bytes/);
    assert.match(runTool(platform, 'checksum CRC-32 0 -a').out, /ERR: invalid frame length 2147483647 at offset 0/);
  });

  it('dumps all intact recordings, and names the damaged one', () => {
    const platform = withSegment((frames) => frames.setInt32(0, 0x7fff_ffff, true));
    const count = Number(runTool(platform, 'count-entries').out);
    const { exitCode, out } = runTool(platform, 'dump 1');
    assert.equal(exitCode, 255);
    assert.equal(out.match(/^Recording \d+$/gm)?.length, count);
    assert.match(out, /\(recordingId=0\) ERR: no frame at position=0, before stopPosition=\d+; restore the file/);

    const incomplete = place();
    incomplete.files.remove('/archive/1-0.rec');
    const all = runTool(incomplete, 'dump 1');
    assert.equal(all.exitCode, 255);
    assert.equal(all.out.match(/^Recording \d+$/gm)?.length, count);
    assert.match(all.out, /\(recordingId=1\) ERR: failed to open recording segment file 1-0\.rec/);

    runTool(incomplete, 'mark-invalid 1');
    const others = runTool(incomplete, 'dump 1');
    assert.equal(others.exitCode, 0);
    assert.equal(others.out.match(/^Recording \d+$/gm)?.length, count - 1);
  });

  it('always ends with an error message that names the file or recording', async () => {
    await fc.assert(
      fc.property(fc.constantFrom(...NAMES), damage, fc.constantFrom(...COMMANDS), (name, harm, command) => {
        const platform = place();
        platform.files.writeWhole(`/archive/${name}`, damaged(FILES.get(name)!, harm));
        const { exitCode, out, err } = runTool(platform, command);
        assert([0, 1, 255].includes(exitCode), `exit code ${exitCode}`);
        assert(exitCode === 0 || err !== '' || out.includes('ERR'), `${command} fails without a message`);
        assert.doesNotMatch(err, /RangeError|TypeError|undefined|NaN|read -\d+ byte/);
        if (exitCode === 1) {
          assert.match(err, /archive\.catalog|\/archive|recordingId|cnc\.dat/, 'it says where');
        }
      }),
      {
        numRuns: 150,
        examples: [
          ['archive-mark.dat', { kind: 'truncated', at: 0.000119 }, 'describe'],
          ['archive.catalog', { kind: 'flipped bits', at: [0, 0, 0, 0, 0, 0, 0, 15 / 65536] }, 'verify'],
        ],
      },
    );
  });
});
