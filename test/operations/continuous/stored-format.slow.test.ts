import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { it } from 'node:test';
import { ClusterAdmin, restore } from 'aeron-ts/admin';
import { connect, serve } from 'aeron-ts/kit';
import { ROOT } from '../../../scripts/run.ts';
import { openStore } from '../../../src/operations/store/mod.ts';
import { unpack } from '../../earlier/packed.ts';
import type { Fees } from '../../kit/releases/fees.ts';
import { newStoreSite } from './store-site.ts';

// record-format-main.ts wrote the files. If this test fails, the package has to change.
for (const file of ['operations/continuous/format-1.gz', 'earlier/e501a48d/data/continuous.gz']) {
  it(`The store in ${file} is restored under another prefix, and continued`, async (test) => {
    const { members, root, s3 } = await newStoreSite(test, 1);
    unpack(`${ROOT}/test/${file}`, root);
    const source = { from: `${s3.url}/copy`, key: `${root}/restore.key` };
    const names = readdirSync(`${root}/objects`, { recursive: true, encoding: 'utf8' });
    for (const name of names.filter((each) => each.includes('.'))) {
      await openStore(source.from).put(name, readFileSync(`${root}/objects/${name}`));
    }
    const timelines = new Set<string | undefined>();
    for (const { position, timeMs } of JSON.parse(readFileSync(`${root}/points.json`, 'utf8'))) {
      const result = await restore({ ...source, until: { timeMs } });
      assert.equal(result.position, position);
      timelines.add(result.timeline);
    }
    assert.equal(timelines.size, 2);

    const { release } = await restore({ ...source, to: `${root}/fees-0` });
    await using _member = await serve(release!, { member: 0, members, dir: root, snapshotOnStop: false });
    await using client = await connect<Fees>({ members });
    assert.deepEqual(await client.pay(), { number: 5, fee: 7 });
    const { position } = await new ClusterAdmin({ members }).backup({ to: source.from, key: `${root}/upload.key` });
    assert.equal((await restore(source)).position, position);
  });
}
