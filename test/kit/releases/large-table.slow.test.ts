import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, describe, it } from 'node:test';
import { differenceLines } from '../../../src/cli/output/history-output.ts';
import { buildRelease } from '../../../src/operations/mod.ts';
import { nativePlatform } from '../../../src/platform/native/mod.ts';
import { MemberFiles } from '../../../src/replay/mod.ts';
import { Site } from '../../bench/maintenance/site.ts';
import { SourceProject } from '../../dev/source-project.ts';
import { Place, until } from '../../robustness/place.ts';

const ROWS = 1_000_000;

const sourceWith = (fields: string, parts = '') => `import { defineService, table } from 'aeron-ts/kit';
  import * as z from 'zod';
  const orders = table(z.object({ id: z.int(), owner: z.string(), at: z.int(), ${fields} }), { key: 'id', indexes: { byOwner: ['owner', 'at'] } });
  export const sales = defineService({ name: 'sales', ${parts} state: () => ({ orders }), commands: {
    fill(s, n) { for (let id = s.orders.size; n-- > 0; id++) s.orders.insert({ id, owner: 'user-' + id * 7919 % 200003, at: id, cents: id % 9973 }); },
    sell: (s, _, ctx) => void s.orders.update(Math.floor(ctx.random() * s.orders.size), { at: ctx.now }),
    show(s, id) {
      const { amount, ...order } = s.orders.get(id);
      return { text: 'Some words. '.repeat(50), ...(amount !== undefined && { cents: amount }), ...order };
    } } });`;

describe('A large table', { skip: process.platform !== 'linux' && 'needs Linux' }, () => {
  const place = new Place();
  afterEach(() => place.clear());

  it('of a million rows gains a field and renames one while commands are answered', async () => {
    const currency = "currency: z.string().default('EUR')";
    using project = new SourceProject({
      'first.js': sourceWith('cents: z.int()'),
      'added.js': sourceWith(`cents: z.int(), ${currency}`),
      'renamed.js': sourceWith(
        `amount: z.int(), ${currency}`,
        'version: 2, migrate: { 1: { orders: ({ cents, ...row }) => ({ ...row, amount: cents }) } },',
      ),
    });
    const site = await new Site(place, 1).open(project.pathOf('first.js'));
    const { admin, client } = site;
    await site.repeat(ROWS / 1000, () => client['fill']!(1000));
    await admin.snapshot();
    const deploy = async (file: string) => {
      await client['show']!(7);
      const { release } = await buildRelease(project.pathOf(file));
      const lines: string[] = [];
      const answered: unknown[] = [];
      const onProgress = (line: string): void => {
        lines.push(line);
        if (line.startsWith('Converting')) {
          void client['show']!(7).then((order) => answered.push(order));
        }
      };
      const before = await client['show']!(7);
      const deploying = admin.deploy(release.bytes, {
        onProgress,
        confirmMigration: ({ losses }) => losses.length === 0,
      });
      await site.sellDuring(deploying, 5);
      assert.deepEqual(answered[0], before, 'the old code answers during the conversion');
      assert.match(lines.join('\n'), /^Calls will pause only while the code loads/m);
      return (await deploying).comparison!;
    };

    const added = await deploy('added.js');
    assert.equal(added.differentCallCount, 2);
    assert.match(differenceLines(added.calls[0]!).at(-1)!, /differs: +result\.currency: \(none\) -> "EUR"/);
    const renamed = await deploy('renamed.js');
    assert.deepEqual([renamed.callCount >= 2, renamed.differentCallCount], [true, 0]);
    const { cents, currency: unit } = Object(await client['show']!(ROWS - 1));
    assert.deepEqual([cents, unit], [(ROWS - 1) % 9973, 'EUR']);
  });

  it('of 200 MiB gets its snapshot two seconds after a conversion, also without calls', async () => {
    const site = await new Site(place, 1).open();
    const { admin, client } = site;
    await site.repeat(40, () => client['fill']!(500));
    await site.repeat(13_500, () => client['note']!('x'.repeat(16_000)));
    await admin.snapshot();
    await admin.deploy(await site.build({ fee: 0, changeCount: 1 }), { compare: false });
    const { position, timeMs } = (await admin.releases()).find(({ active }) => active)!;

    const dir = join(site.dir, readdirSync(site.dir).find((name) => name.endsWith('-0'))!);
    const snapshot = await until('a snapshot follows', () => {
      using files = new MemberFiles(nativePlatform(), dir);
      return files.snapshotsOf(0).find(({ logPosition }) => logPosition > position);
    });
    const delayMs = Number(snapshot.timestamp) - timeMs;
    assert.ok(delayMs >= 2000, `it came after ${delayMs} ms`);
  });
});
