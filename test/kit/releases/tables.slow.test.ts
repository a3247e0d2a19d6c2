import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { callerOf } from '../../../src/kit/client/mod.ts';
import { BY_OWNER, type OrdersEdit, ordersRelease } from './orders.ts';
import { releaseSite } from './release-site.ts';

type Site = ReturnType<typeof releaseSite>;

async function operate(cluster: Site, size: number) {
  const { client, deploy, rollback } = await cluster.open();
  const change = (edit: OrdersEdit, dropUnusedFields = false) => deploy(ordersRelease(edit), { dropUnusedFields });
  const fill = (from: number, to: number) => callerOf(client).call('fill', [from, to]);
  await change({});
  await fill(0, size);
  return {
    ...cluster,
    change,
    deploy,
    rollback,
    fill,
    run: (...call: unknown[]) => callerOf(client).call('run', call),
    refuse: (edit: OrdersEdit, message: RegExp, code = 'STATE_MISMATCH') =>
      assert.rejects(change(edit), { code, message }),
  };
}

/** Ends with a member that replays the whole log. */
function play(size: number, script: (tools: Awaited<ReturnType<typeof operate>>) => Promise<void>, members = 1) {
  const cluster = releaseSite({ members });
  const { site, agree } = cluster;
  return site.play(async () => {
    await script(await operate(cluster, size));
    site.restart(site.cluster.members[0]!);
    await agree();
  });
}

describe('A deploy with tables', () => {
  it('adds and drops indexes and changes the key without a migration', () =>
    play(
      1000,
      async ({ change, refuse, rollback, run, fill }) => {
        await change({ options: BY_OWNER });
        assert.equal(await run('orders.byOwner.count', { prefix: ['user1'] }), 500);
        await rollback();
        await fill(1000, 1002);
        await rollback();
        const options = "key: 'id', unique: { byOwner: 'owner' }";
        await refuse({ options }, /'orders'.*owner = 'user0'/);
        await refuse({ options, parts: "hidden: ['owner']" }, /several rows with the same owner\. Fix/);
        await refuse({ options: "key: 'owner'" }, /owner = 'user0'/);
        await refuse({ options: "key: 'id', indexes: { byDay: 'day' }" }, /'day'.*undefined/);
        assert.equal(await run('orders.byOwner.count', { prefix: ['user1'] }), 501);
        await change({ options: "key: ['owner', 'id']" });
        assert.equal(await run('orders.has', ['user1', 7]), true);
      },
      3,
    ));

  it('adds, renames and removes tables, and drops only unused ones by itself', () =>
    play(3, async ({ change, refuse, rollback, run }) => {
      await change({ fields: 'orders, more: new Map()' });
      await change({ fields: 'orders, more: orders' }, true);
      assert.equal(await run('more.count'), 0);
      await change({}, true);
      await change({ fields: 'orders, more: orders' });
      await run('more.insert', { id: 1 });
      await assert.rejects(rollback(), /state\.more is stored/);
      await refuse({ fields: 'sales: orders' }, /state\.orders is stored/);
      const parts =
        "migrate: { 1: ({ orders, more, ...rest }) => ({ ...rest, sales: orders }) }, drops: { 1: ['more'] }";
      await change({ version: 2, fields: 'sales: orders', parts });
      await assert.rejects(run('sales.insert', { id: 2 }), { details: { table: 'sales', fields: ['id'] } });
    }));

  it('converts between a table and a Map, an array or an object by the migration that its error quotes', () =>
    play(3, async ({ change, run }) => {
      const rows = await run('orders.range');
      let version = 1;
      for (const fields of ['new Map()', '[]', '{}'].flatMap((value) => [`orders: ${value}`, 'orders'])) {
        const message = await change({ version, fields }).then(String, String);
        await change({ version: ++version, fields, parts: /`(.*)`/.exec(message)?.[1] ?? assert.fail(message) });
      }
      assert.deepEqual(await run('orders.range'), rows);
    }));

  it('migrates in place and in several steps, and leaves the rows alone if that fails', () =>
    play(1000, async ({ change, refuse, run }) => {
      const double = 'for (const { id, qty } of s.orders) s.orders.update(id, { qty: 2 * qty });';
      const steps = (last: string) => ({
        version: 3,
        refuses: 'row.qty !== 4',
        parts: `migrate: { 1(s) { ${double} }, 2(s) { ${last} } }, drops: { 1: ['orders.qty'] }`,
      });
      await refuse(steps('s.orders.delete(5); throw new Error("half done");'), /half done/, 'UPGRADE_FAILED');
      await refuse(steps(''), /get\(0\).*field 'qty': is 2; convert the data in migrate\[2\]/);
      await change(steps(double));
      assert.equal(Object(await run('orders.get', 5)).qty, 4);
    }));

  for (const size of [10, 1000]) {
    it(`checks each of ${size} rows against the new schema, in the scope of the release`, () =>
      play(size, async ({ change, refuse, run }) => {
        const last = size - 1;
        const refuses = 'row.qty < new Date(0).getHours()';
        await run('orders.update', last, { qty: -7 });
        await refuse({ refuses }, /state\.orders\.get\(9+\) .* field 'qty': is -7; set version: 2 .* migrate\[1\]/);
        await refuse({ refuses, parts: "hidden: ['id', 'qty']" }, /get\(\(hidden\)\) .* field 'qty'; set/);
        await refuse({ refuses: '(row.qty += 1) < -9' }, /changes field 'qty'/);
        const fixing = (id: number) =>
          `migrate: { 1(s) { s.orders.update(${id}, { qty: 0 }); } }, drops: { 1: ['orders.qty'] }`;
        await refuse({ refuses, version: 2, parts: fixing(0) }, /is -7/);
        await change({ refuses, version: 2, parts: fixing(last) });
        await assert.rejects(run('orders.update', 0, { qty: -1 }), { code: 'INVALID_ROW' });
      }));
  }

  it('scans the rows in its dry run only, and still finds one that was written since', () =>
    play(5000, async ({ services, deploy, refuse, run }) => {
      const edit = { refuses: 'row.qty < 0' };
      const { upgrade } = services[0]!;
      const checkRows = upgrade.checkRows.bind(upgrade);
      let scannedPages = 0;
      upgrade.checkRows = (pageCount) => {
        scannedPages += upgrade.trial?.isScanning ? pageCount : 0;
        return checkRows(pageCount);
      };
      await deploy(ordersRelease(edit), { dryRun: true });
      const once = scannedPages;
      assert(once > 50, `${once} pages`);
      await run('orders.update', 2500, { qty: -7 });
      await refuse(edit, /get\(2500\) .* is -7/);
      assert.equal(scannedPages, once);

      await refuse(edit, /get\(2500\) .* is -7/);
      await run('orders.update', 2500, { qty: 7 });
      await deploy(ordersRelease(edit), { dryRun: true });
      await refuse({ refuses: 'row.qty > 1' }, /get\(2500\) .* is 7/);
      await deploy(ordersRelease(edit), { dryRun: true });
      scannedPages = 0;
      assert.deepEqual([(await deploy(ordersRelease(edit))).changed, scannedPages], [true, 0]);
    }));

  it('begins again if the leader that has checked the rows fails in the pause', () =>
    play(
      1000,
      async ({ site, services, change, run }) => {
        const leader = site.cluster.leader!;
        const { upgrade } = services[leader.id]!;
        upgrade.judge = () => {
          site.beside(site.sleep(0).then(() => site.restart(leader)));
          return undefined;
        };
        await change({ options: BY_OWNER });
        assert.equal(await run('orders.byOwner.count'), 1000);
        const { outcomes } = services[site.cluster.leader!.id]!.core.releases.table;
        assert.equal(outcomes.at(-2)!.failure?.code, 'DEPLOY_INTERRUPTED');
      },
      3,
    ));

  it('respects maxStateLength, at which rows can still be deleted', () =>
    play(1000, async ({ change, refuse, run, fill }) => {
      const options = "key: 'id', indexes: { byNote: 'note' }";
      const parts = 'limits: { maxStateLength: 100_000 }';
      await refuse({ options, parts }, /maxStateLength is 100000; raise/);
      await change({ parts });
      await assert.rejects(fill(1000, 1001), { code: 'STATE_TOO_LARGE' });
      await Promise.all(Array.from({ length: 400 }, (_, id) => run('orders.delete', id)));
      await fill(1000, 1001);
      await change({ options, parts: 'limits: { maxStateLength: 300_000 }' });
    }));
});
