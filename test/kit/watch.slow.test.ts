import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, describe, it } from 'node:test';
import { connect, serve, standby, watch } from '../../src/kit/mod.ts';
import { ownPorts } from '../ports.ts';
import { Place } from '../robustness/place.ts';
import { watchedReports } from './watched-reports.ts';

describe('a live query in another thread', () => {
  const place = new Place();
  after(() => place.clear());

  it('follows the state in the copy for slow queries and on a standby, with a cursor of the timeline', async () => {
    const dir = mkdtempSync(join(tmpdir(), 'aeron-kit-watch-'));
    place.undoWhateverHappens(() => rmSync(dir, { recursive: true, force: true }));
    const options = { members: [`localhost:${ownPorts()}`], module: new URL('./watched-reports.js', import.meta.url) };
    place.onClear((await serve(watchedReports, { ...options, member: 0, dir, fileSyncLevel: 0 })).close);
    await using client = await connect<typeof watchedReports>({ members: options.members });
    await client.add();
    await using replica = await standby(watchedReports, { ...options, dir: join(dir, 'standby') });
    const watches = [watch(client).report(150), watch(replica).report(0)];
    for (let count = 1; count <= 3; count = await client.add()) {
      for (const { value } of await Promise.all(watches.map((each) => each.next()))) {
        assert.equal(value?.count, count);
        assert.match(String(value?.cursor), /^0~\w+\.\w+$/);
      }
    }
  });
});
