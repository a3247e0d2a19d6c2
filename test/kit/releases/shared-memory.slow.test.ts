import assert from 'node:assert/strict';
import { it } from 'node:test';
import { Site } from '../../bench/maintenance/site.ts';
import { Place } from '../../robustness/place.ts';

const TEXT = 'x'.repeat(50_000);
const TABLE_MIB = 300;

it('A snapshot beside timers, a deploy and a slow query need no second copy of a table', {
  skip: process.platform !== 'linux' && 'it reads /proc',
}, async (test) => {
  const place = new Place();
  test.after(() => place.clear());
  const site = await new Site(place, 1).open();
  const { admin, client } = site;
  await site.repeat(Math.round((TABLE_MIB * 2 ** 20) / TEXT.length), () => client['note']!(TEXT));
  await site.repeat(400, () => client['fill']!(500));
  await site.repeat(40, () => client['remind']!(500));
  const release = await site.build({ fee: 1 });
  const restingMib = site.memoryOf(0);
  let peakMib = 0;
  const timer = setInterval(() => (peakMib = Math.max(peakMib, site.memoryOf(0))), 10);
  test.after(() => clearInterval(timer));
  const maintain = async () => {
    await admin.snapshot();
    await admin.deploy(release, { compare: false });
    for (let i = 0; i < 2; i++) {
      assert.equal(await client['audit']!(), 0);
    }
  };
  const { count } = await site.sellDuring(maintain(), 20);
  assert.equal(await client['sell']!(), count + 2);
  assert(peakMib - restingMib < (2 / 3) * TABLE_MIB, `${restingMib} MiB became ${peakMib} MiB`);
});
