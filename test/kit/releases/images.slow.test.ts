import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { withRules } from '../../../src/kit/code/release/mod.ts';
import { MEMBER } from '../../security/keys.ts';
import { buildFees } from './builds.ts';
import { feesRelease } from './fees.ts';
import { releaseSite } from './release-site.ts';

const COMMENT = { before: '/*! Copyright */\n// A comment.\n' };
const MIGRATION = { parts: "version: 2, migrate: { 1(state) { state.total = 0; } }, drops: { 1: ['total'] }" };

describe('An image with the same program', () => {
  for (const tool of ['65bcaec4', 'ab2abc82', 'today'] as const) {
    it(`as a build of ${tool} causes no switch, and replaces neither a deploy nor a rollback`, async () => {
      const [image, fix] = [await buildFees(tool, 1), await buildFees(tool, 2)];
      const [rebuilt, rebuiltFix] = [await buildFees('today', 1, COMMENT), await buildFees('today', 2, COMMENT)];
      const { site, open, ship, services, warnings } = releaseSite({ image, members: tool === '65bcaec4' ? 3 : 1 });
      await site.play(async () => {
        const { client, deploy, rollback, list } = await open();
        const history = async () => (await list()).map(({ hash }) => hash);
        await ship(rebuilt);
        assert.deepEqual(await history(), [image.hash]);
        assert.equal(services[0]!.core.releases.table.installed, image.hash, 'a downgrade finds its image installed');

        const deployed = await deploy(fix);
        await ship(rebuilt);
        assert.equal((await client.pay()).fee, 2);
        assert.match(warnings.join(), /has the same code as the last image, so release \w+ keeps running/);

        await ship(rebuiltFix);
        await rollback();
        await ship(fix);
        await ship(rebuiltFix);
        assert.deepEqual(await history(), [image.hash, deployed.hash, image.hash]);
        assert.doesNotMatch(site.reports.join(), /UPGRADE_FAILED|refused/);
      });
    });
  }

  it('as one that was refused is not tried again after a deploy', async () => {
    const misfit = { parts: 'state: () => ({ count: 0, sum: 0 })' };
    const [image, fix] = [await buildFees('today', 1), await buildFees('today', 3)];
    const [bad, rebuilt] = [
      await buildFees('ab2abc82', 2, misfit),
      await buildFees('today', 2, { ...misfit, ...COMMENT }),
    ];
    const { site, open, ship, services } = releaseSite({ members: 1, image: withRules(image, 2) });
    await site.play(async () => {
      const { client, deploy } = await open();
      await client.pay();
      await ship(bad);
      assert.match(site.reports.join(), /was refused/);
      await deploy(fix);
      const attemptCount = services[0]!.core.releases.table.lastId;
      await ship(rebuilt);
      assert.equal(services[0]!.core.releases.table.lastId, attemptCount);
    });
  });
});

describe('An image with changed code', () => {
  it('replaces a deploy or a rollback, and says so', async () => {
    const fees = await Promise.all([1, 2, 3, 4].map((fee) => buildFees('today', fee)));
    const { site, open, ship, warnings } = releaseSite({ members: 1, image: fees[0]! });
    await site.play(async () => {
      const { client, deploy, rollback, list } = await open();
      await deploy(fees[1]!);
      await ship(fees[2]!);
      assert.match(
        warnings.join(),
        /has changed code, and replaces the deploy of release \w+ by 'ops'.*aeron rollback/,
      );
      await rollback();
      assert.equal((await client.pay()).fee, 2);
      await ship(fees[3]!);
      assert.match(warnings.join(), /replaces the rollback of/);
      assert.equal((await client.pay()).fee, 4);
      assert.deepEqual(
        (await list()).map(({ replaced }) => replaced),
        ['rollback', undefined, 'deploy', undefined, undefined],
      );
    });
  });

  for (const way of ['a deploy', 'a copy of the last image']) {
    it(`replaces no deploy while the last image is missing, until ${way}`, async () => {
      const fees = await Promise.all([1, 2, 3, 4, 5, 6, 7].map((fee) => buildFees('today', fee)));
      const { site, open, ship, warnings, filesOf, pathOf } = releaseSite({ members: 1, image: fees[0]! });
      await site.play(async () => {
        const { client, deploy } = await open();
        for (const release of fees.slice(1, 5)) {
          await deploy(release);
        }
        site.cluster.leader!.takeSnapshot();
        await site.sleep(500);
        filesOf(0).remove(pathOf(fees[0]!));
        await ship(fees[5]!);
        assert.equal((await client.pay()).fee, 5);
        assert.match(warnings.join(), new RegExp(`cannot be compared.*aeron deploy.*releases/${fees[0]!.hash}`));
        if (way === 'a deploy') {
          await deploy(fees[5]!);
          await site.sleep(1000);
        } else {
          filesOf(0).writeWhole(pathOf(fees[0]!), fees[0]!.bytes);
          await ship(fees[5]!);
        }
        assert.equal((await client.pay()).fee, 6);
        await ship(fees[6]!);
        assert.equal((await client.pay()).fee, 7);
      });
    });
  }

  it('replaces no deploy if no build has made the last image', async () => {
    const built = await buildFees('today', 1);
    const { site, open, ship } = releaseSite({ members: 1 });
    await site.play(async () => {
      const { client, deploy } = await open();
      await deploy(feesRelease(2));
      await ship(built);
      assert.equal((await client.pay()).fee, 2);
    });
  });
});

describe('Earlier rules', () => {
  for (const [rules, key, members] of [
    [1, null, 3],
    [1, MEMBER, 1],
    [2, null, 1],
  ] as const) {
    it(`${rules} stay with unchanged source, end with changed code, and return with its image (${key ? '' : 'un'}secured)`, async () => {
      const [image, changed] = [await buildFees('today', 1), await buildFees('today', 2)];
      const rebuilt = await buildFees('today', 1, COMMENT);
      // As 0.7.0 has stored the image.
      const stored = withRules(image, rules);
      const { site, open, ship, warnings } = releaseSite({ image: stored, key, members });
      await site.play(async () => {
        const { client, list } = await open();
        const afterShipping = async (release: typeof image) => {
          await ship(release);
          const [active] = await list();
          return [(await client.pay()).fee, active!.rules, active!.hash];
        };
        assert.deepEqual(await afterShipping(image), [1, rules, stored.hash]);
        assert.deepEqual(await afterShipping(rebuilt), [1, rules, stored.hash]);
        assert.doesNotMatch(warnings.join(), /rules/);
        assert.deepEqual(await afterShipping(changed), [2, 3, changed.hash]);
        assert.match(
          warnings.join(),
          rules === 1 ? /changes the rules: local time is UTC/ : /changes the rules.*parseInt/,
        );
        assert.deepEqual(await afterShipping(image), [1, rules, stored.hash]);
      });
    });
  }

  it('do not come with an image of an earlier tool, which the cluster has never run', async () => {
    const [image, old] = [await buildFees('today', 1), await buildFees('65bcaec4', 2)];
    const { site, open, ship } = releaseSite({ members: 1, image });
    await site.play(async () => {
      const { client, list } = await open();
      await ship(old);
      assert.deepEqual([(await client.pay()).fee, (await list())[0]!.rules], [2, 3]);
    });
  });

  for (const [tool, rules, change] of [
    ['65bcaec4', 1, /changes the rules: local time is UTC/],
    ['ab2abc82', 2, /changes the rules.*parseInt/],
  ] as const) {
    it(`${rules} end at a deploy, which says so, and return with a rollback`, async () => {
      const [image, old, changed] = [await buildFees(tool, 1), await buildFees(tool, 2), await buildFees('today', 3)];
      const { site, open } = releaseSite({ members: 1, image });
      await site.play(async () => {
        const { client, deploy, rollback, list } = await open();
        const active = async () => [(await client.pay()).fee, (await list())[0]!.rules];
        const notesOf = async (release: typeof image, dryRun = false): Promise<string> => {
          const notes: string[] = [];
          await deploy(release, { dryRun, onProgress: (text) => notes.push(text) });
          return notes.join();
        };
        assert.equal(await notesOf(image), '');
        assert.match(await notesOf(changed, true), change);
        assert.deepEqual(await active(), [1, rules]);
        assert.match(await notesOf(changed), change);
        assert.deepEqual(await active(), [3, 3]);
        await rollback();
        assert.deepEqual(await active(), [1, rules]);

        assert.match(await notesOf(old), /was built with earlier rules.*changes the rules/);
        assert.deepEqual(await active(), [2, 3]);
        assert.doesNotMatch(await notesOf(changed), /rules/);
        await deploy(image);
        assert.deepEqual(await active(), [1, rules], 'a deploy of an earlier release is a rollback');
      });
    });
  }
});

describe('After a restore', () => {
  for (const key of [MEMBER, null]) {
    it(`the release of the backup runs, through failovers and snapshots (${key ? '' : 'un'}secured)`, async () => {
      const [image, migration] = [await buildFees('today', 1), await buildFees('today', 2, MIGRATION)];
      const rebuilt = await buildFees('today', 2, { ...MIGRATION, ...COMMENT });
      const { site, open, ship, agree, warnings, markRestored, startAll } = releaseSite({
        image,
        key,
        members: key ? 3 : 1,
      });
      await site.play(async () => {
        const { client, list } = await open();
        await client.pay();
        await agree();
        markRestored();
        startAll(migration);
        await site.until('the leader says why', () => /a restore keeps the code of the backup/.test(warnings.join()));
        site.restart(site.cluster.leader!);
        await client.pay();
        await ship(migration);
        site.cluster.leader!.takeSnapshot();
        await site.sleep(1000);
        await ship(rebuilt);
        assert.deepEqual(await client.totals(), { count: 2, total: 2 });
        assert.equal((await list()).length, 1);

        await ship(image);
        await ship(migration);
        assert.deepEqual(await client.totals(), { count: 2, total: 0 }, 'the advised way runs the image');
      });
    });
  }

  it('with the earlier image, the next changed one ships', async () => {
    const [image, fix] = [await buildFees('today', 1), await buildFees('today', 2)];
    const { site, open, ship, markRestored } = releaseSite({ members: 1, image });
    await site.play(async () => {
      const { client } = await open();
      await client.pay();
      markRestored();
      await ship(image);
      await ship(fix);
      assert.equal((await client.pay()).fee, 2);
    });
  });

  it('neither the release of the backup nor the usual image undoes a deploy', () => {
    const { site, open, ship, markRestored } = releaseSite({ members: 1 });
    return site.play(async () => {
      const { client, deploy } = await open();
      const feeAfterStartWith = async (fee: number) => {
        await ship(feesRelease(fee));
        return (await client.pay()).fee;
      };
      await deploy(feesRelease(2));
      markRestored();
      assert.equal(await feeAfterStartWith(2), 2);
      assert.equal(await feeAfterStartWith(1), 2);
      await deploy(feesRelease(3));
      assert.equal(await feeAfterStartWith(2), 3);
      assert.equal(await feeAfterStartWith(1), 3);
      assert.equal(await feeAfterStartWith(4), 4);
    });
  });
});
