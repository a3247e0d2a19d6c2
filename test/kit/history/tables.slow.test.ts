import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { fileURLToPath } from 'node:url';
import { ROOT } from '../../../scripts/run.ts';
import { Place } from '../../robustness/place.ts';
import { depot } from './depot.ts';
import { served, temporaryDirectory } from './served.ts';

const MODULE = new URL('./depot.js', import.meta.url);

describe('The commands, on a member with a table', () => {
  const place = new Place();
  const dir = temporaryDirectory(place);
  after(() => place.clear());
  before(async () => {
    const first = await served(place, depot, MODULE, dir);
    await first.client.toggle([0, 5000]);
    await first.client.toggle([300, 500]);
    first.snapshot();
    await first.stop();
    // After a restart, the rows that fill this gap go to other pages than in a replay from the beginning.
    const { client, snapshot, stop } = await served(place, depot, MODULE, dir);
    await client.toggle([300, 500]);
    await client.add(7);
    snapshot();
    await client.diverge(4321);
    await stop();
  });

  function aeron(command: string, ...words: string[]): string {
    const line = [join(ROOT, 'build/dist/aeron.js'), command, join(dir, 'depot-0'), '--service', fileURLToPath(MODULE)];
    const { stdout, stderr } = spawnSync(process.execPath, [...line, ...words], { encoding: 'utf8' });
    return stdout + stderr;
  }

  it('list a page of rows', () =>
    assert.match(
      aeron('state', 'items', '--offset', '7', '--limit', '1'),
      /rows: 5000\n +7: \{ id: 7, count: 1, pin: \(hidden\) \}\n.*--offset 8/s,
    ));

  it('find the calls that have changed a row', () =>
    assert.match(aeron('history', 'state.items.get(7)'), /add.*items\.get\(7\)\.count: 0 -> 1.*toggle/s));

  it('name the row in which replays differ, and ignore the layout of pages', () => {
    const output = aeron('verify-determinism');
    assert.match(output, /first replay: state\.items\.get\(4321\)\.count is \d+ instead of \d+/);
    assert.equal(output.match(/the snapshot that this member took/g)?.length, 1, 'only that of the last stop differs');
  });
});
