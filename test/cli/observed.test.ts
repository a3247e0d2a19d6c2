import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { after, describe, it } from 'node:test';
import { AERON_MAIN, ROOT } from '../../scripts/run.ts';
import type { ArchiveView, Observation } from '../../src/observe/mod.ts';
import { withFixture } from '../archive/fixtures.ts';
import { DriverPlace } from './driver-place.ts';

const MAIN = join(ROOT, 'build', AERON_MAIN);

function aeron(...words: string[]) {
  return spawnSync(process.execPath, [MAIN, ...words], { encoding: 'utf8', timeout: 240_000 });
}

describe('aeron top and archive-tool', () => {
  const place = new DriverPlace();
  after(() => place.remove());

  it('top shows drivers, streams and errors, or everything as JSON', () => {
    const { stdout } = aeron('top', place.directory);
    assert.match(stdout, /^4711 has ended +1 +1 +1\.1 kB +\/.*aeron$/m);
    assert.match(stdout, /^ +1001 +77 +1,000 +aeron:udp\?endpoint=localhost:20121$/m);
    assert.match(stdout, /thrown value: first line\\x0asecond line$/m);
    const { drivers } = JSON.parse(aeron('top', '--json', place.directory).stdout) as Observation;
    assert.deepEqual(
      drivers.map(({ pid, publications }) => [pid, publications.length]),
      [[4711, 1]],
    );
  });

  it('archive-tool describes an archive as JSON', () => {
    withFixture('1.51.0', 'plain', (directory) => {
      const archive = join(directory, 'archive');
      const { recordings } = JSON.parse(aeron('archive-tool', archive, 'describe', '--json').stdout) as ArchiveView;
      assert.deepEqual(recordings[0]?.recordingId, 0);
      const { status, stderr } = aeron('archive-tool', archive, 'verify', '--json');
      assert.equal(status, 1);
      assert.equal(stderr, 'aeron archive-tool: --json and --watch go with `<directory> describe`\n');
    });
  });

  it('print an error when there is nothing to show in the given place', () => {
    const { status, stderr } = aeron('cluster-tool', place.directory, 'describe', '--json');
    assert.equal(status, 1);
    assert.match(stderr, /^aeron cluster-tool: nothing was found in /);
    for (const inspector of ['log-inspector', 'segment-inspector']) {
      assert.equal(aeron(inspector, '/tmp').stderr, `aeron ${inspector}: /tmp is a directory; name a file in it\n`);
    }
    const top = aeron('top', '/nowhere');
    assert.deepEqual([top.status, top.stdout], [1, '']);
    assert.match(top.stderr, /^aeron top: cannot list \/nowhere: /);
  });
});
