import assert from 'node:assert/strict';
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { setTimeout } from 'node:timers/promises';
import { loadRelease } from '../../../src/kit/code/release/mod.ts';
import { historyOf, whatIf } from '../../../src/kit/history/mod.ts';
import { connect, type Service, type ServiceClient, standby } from '../../../src/kit/mod.ts';
import { deployWith, rollBackWith } from '../../../src/operations/deploy.ts';
import { ClusterAdmin, restore } from '../../../src/operations/mod.ts';
import { Place } from '../../robustness/place.ts';
import { issue, MEMBER } from '../../security/keys.ts';
import { serve } from '../bundled-serve.ts';
import { MemberProcesses } from '../member-processes.ts';
import { checkReceipts, type Fees, feesRelease, type Receipt } from './fees.ts';

describe('A cluster of processes with releases', () => {
  const place = new Place();
  const cluster = new MemberProcesses(place, 3);
  const { members, dir } = cluster;
  const first = join(dir, 'first.release');
  const credentials = JSON.stringify(issue('operator:ops'));
  const admin = new ClusterAdmin({ members, credentials });
  const start = (id: number) =>
    cluster.start(id, 'releases/member-main', { RELEASE: first, AERON_CREDENTIALS: JSON.stringify(MEMBER) });
  const untilHealthy = async () => {
    for (;;) {
      const health = await admin.health();
      if (health.problem === undefined) {
        return health.leaderMemberId;
      }
    }
  };
  const receipts: Receipt[] = [];
  let client: ServiceClient<Fees>;
  before(async () => {
    writeFileSync(first, feesRelease(1).bytes);
    await Promise.all([0, 1, 2].map(start));
    client = await connect<Fees>({ members, credentials });
    place.onClear(client.close);
    receipts.push(await client.pay());
  });
  after(() => place.clear());

  it('shows the calls that a release would answer differently, and switches only if that is confirmed', async () => {
    await untilHealthy();
    const seen: number[] = [];
    const confirm = ({ callCount = 0, differentCallCount = 0 }) => seen.push(callCount, differentCallCount) < 0;
    await assert.rejects(admin.deploy(feesRelease(2).bytes, { confirm }), { code: 'DEPLOY_REFUSED' });
    assert.deepEqual(seen, [1, 1]);
    assert.deepEqual(
      (await admin.releases()).map(({ hash }) => hash),
      [feesRelease(1).hash],
    );
  });

  it('loses, repeats and fails no call in twenty deploys and rollbacks with kills, and one that hangs', async () => {
    let isOver = false;
    const load = Promise.all(
      [0, 1, 2, 3].map(async () => {
        for (; !isOver; await setTimeout(10)) {
          receipts.push(await client.pay());
        }
      }),
    );
    const fees = [1];
    try {
      const hanging = feesRelease(0, { before: 'for (;;);' });
      await assert.rejects(deployWith(client, hanging), { code: 'RELEASE_LOAD_FAILED', message: /still loading/ });
      for (let round = 1; round <= 20; round++) {
        const isRollback = round % 3 === 0;
        const victim = round % 5 === 0 ? ((await untilHealthy()) + (round === 10 ? 1 : 0)) % 3 : undefined;
        const plan = { onCopy: victim !== undefined };
        await Promise.all([
          isRollback ? rollBackWith(client, plan) : deployWith(client, feesRelease(round + 1), plan),
          victim !== undefined &&
            setTimeout(5 * round)
              .then(() => cluster.processes[victim]!.kill())
              .then(() => start(victim)),
        ]);
        fees.push(isRollback ? fees.at(-2)! : round + 1);
        receipts.push(await client.pay());
      }
    } finally {
      isOver = true;
      await load;
    }
    assert.deepEqual(await checkReceipts(client, receipts), fees);
  });

  it('replays each call with its own release in history and what-if', async () => {
    const directory = join(dir, `fees-${await untilHealthy()}`);
    const { calls } = await historyOf({ directory }, { path: 'total', limit: 1_000_000 });
    assert.deepEqual(
      calls.map(({ answer }) => Number(/fee: (\d+)/.exec(JSON.stringify(answer))?.[1])),
      receipts.toSorted((a, b) => b.number - a.number).map(({ fee }) => fee),
    );
    const { callCount, differentCallCount } = await whatIf({ directory }, { other: first, answersOnly: true });
    assert.deepEqual(
      [callCount, differentCallCount],
      [receipts.length, receipts.filter(({ fee }) => fee !== 1).length],
    );
  });

  it('gives its code to a standby', async () => {
    await untilHealthy();
    await admin.snapshot();
    receipts.push(await client.pay());
    await using follower = await standby(loadRelease(feesRelease(1)) as Service as Fees, {
      members,
      credentials,
      module: first,
      dir: join(dir, 'standby'),
    });
    await deployWith(client, feesRelease(50), { onCopy: false });
    receipts.push(await client.pay());
    assert.deepEqual(await follower.totals(), await client.totals());
  });

  it('has a backup that shows its history and is restored without any other file', async () => {
    await untilHealthy();
    const { directory } = await admin.backup({ to: join(dir, 'backups') });
    await client.close();
    for (const [id, member] of cluster.processes.entries()) {
      await member.kill();
      assert.doesNotMatch(member.output, /MEMBERS_DIFFER|ANSWERS_CHANGED|COPY_DIFFERS/);
      rmSync(join(dir, `fees-${id}`), { recursive: true });
    }
    await assert.rejects(historyOf({ directory, module: first }), { code: 'MISSING_RELEASE', message: /--service/ });
    rmSync(first);

    const { calls } = await historyOf({ directory }, { limit: 2 });
    assert.match(JSON.stringify(calls.map(({ answer }) => answer)), /fee: 50.*fee: 21/);

    const { release } = await restore({ from: directory, to: join(dir, 'restored', 'fees-0'), memberCount: 1 });
    const compared = await whatIf(
      { directory },
      { other: release!, from: calls[1] && { position: calls[1].position }, answersOnly: true },
    );
    assert.deepEqual([compared.callCount, compared.differentCallCount], [2, 1]);

    const alone = { members: members.slice(0, 1) };
    await using _member = await serve(release!, { ...alone, member: 0, dir: join(dir, 'restored') });
    await using restored = await connect<Fees>(alone);
    receipts.push(await restored.pay());
    assert.equal((await checkReceipts(restored, receipts)).at(-1), 50);
  });
});
