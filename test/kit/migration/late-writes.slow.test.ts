import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { callerOf } from '../../../src/kit/client/mod.ts';
import type { MigrationReport } from '../../../src/operations/mod.ts';
import { releaseSite } from '../releases/release-site.ts';
import { type Kind, stockRelease } from './stock.ts';

const SIZE = 700;

async function operate(cluster: ReturnType<typeof releaseSite>) {
  const { site, services } = cluster;
  const { client, deploy } = await cluster.open();
  let size = SIZE;
  await callerOf(client).call('fill', [0, size]);
  const addCoupon = () => callerOf(client).call('fill', [size, ++size, { coupon: 'spring' }]);
  const addCouponInTrial = async (): Promise<void> => {
    const { upgrade } = services[site.cluster.leader!.id]!;
    const { checkRows } = upgrade;
    let hasBegun = false;
    upgrade.checkRows = () => {
      hasBegun = true;
      return false; // The trial lasts until the write.
    };
    await site.until('the trial has its copy', () => hasBegun);
    await addCoupon();
    upgrade.checkRows = checkRows;
  };
  /** Lets the leader fail in the next pause, before its verdict. */
  const failInPause = (): void => {
    const leader = site.cluster.leader!;
    const { upgrade } = services[leader.id]!;
    upgrade.judge = () => {
      upgrade.judge = () => 'pending';
      site.beside(site.sleep(1).then(() => site.restart(leader)));
      return 'pending';
    };
  };
  return { ...cluster, deploy, addCoupon, addCouponInTrial, failInPause };
}

/** Returns the version with which the members end. */
async function play(
  kind: Kind,
  members: number,
  script: (tools: Awaited<ReturnType<typeof operate>>) => Promise<void>,
): Promise<number> {
  const cluster = releaseSite({ members, image: stockRelease(kind, 1) });
  await cluster.site.play(async () => {
    await script(await operate(cluster));
    await cluster.agree();
  });
  return cluster.services[0]!.version;
}

for (const kind of ['table', 'Map'] as const) {
  describe(`A loss in a large ${kind} that is written to during a switch`, () => {
    const next = stockRelease(kind, 2);

    it('fails a deploy, and passes under continuous writes after one confirmation', async () => {
      const version = await play(kind, 1, async ({ site, deploy, addCoupon, addCouponInTrial }) => {
        await Promise.all([assert.rejects(deploy(next), /loses 1 value of rows\.coupon/), addCouponInTrial()]);
        const reports: MigrationReport[] = [];
        let isOver = false;
        const deployed = deploy(next, { confirmMigration: (report) => reports.push(report) > 0 }).finally(() => {
          isOver = true;
        });
        while (!isOver) {
          await addCoupon();
          await site.sleep(5);
        }
        await deployed;
        assert.equal(reports.length, 1);
      });
      assert.equal(version, 2);
    });

    it('refuses an image', async () => {
      const version = await play(kind, 1, async ({ site, services, replace, addCouponInTrial }) => {
        await replace(0, next);
        await addCouponInTrial();
        await site.until('the switch ends', () => services[0]!.core.releases.pending === undefined);
        assert.match(site.reports.join(), /previous code keeps serving: .* 1 value of rows\.coupon/);
      });
      assert.equal(version, 1);
    });
  });
}

describe('A leader that takes over in the pause of a migration', () => {
  const next = stockRelease('Map', 2);

  it('finds a loss that the earlier one had no time to report', async () => {
    const version = await play('Map', 3, async ({ deploy, addCouponInTrial, failInPause }) => {
      failInPause();
      await Promise.all([assert.rejects(deploy(next), /loses 1 value of rows\.coupon/), addCouponInTrial()]);
    });
    assert.equal(version, 1);
  });

  it('allows a confirmed loss, although its snapshot lacks the confirmation', async () => {
    const version = await play('Map', 3, async ({ site, services, deploy, addCoupon, failInPause }) => {
      let questionCount = 0;
      const confirmMigration = (): boolean => {
        for (const { core } of services.filter((_, id) => id !== site.cluster.leader!.id)) {
          const reviewOf = core.releases.reviewOf.bind(core.releases);
          const id = services[site.cluster.leader!.id]!.core.releases.table.lastId + 1;
          core.releases.reviewOf = (each) => (each?.id === id ? undefined : reviewOf(each));
        }
        return ++questionCount === 1;
      };
      await addCoupon();
      failInPause();
      await deploy(next, { confirmMigration });
    });
    assert.equal(version, 2);
  });
});
