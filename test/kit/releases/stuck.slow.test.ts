import assert from 'node:assert/strict';
import { cpSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { it, type TestContext } from 'node:test';
import { loadRelease } from '../../../src/kit/code/release/mod.ts';
import { historyOf } from '../../../src/kit/history/mod.ts';
import { connect, type Service, standby } from '../../../src/kit/mod.ts';
import { ClusterAdmin, restore } from '../../../src/operations/mod.ts';
import { Place, until } from '../../robustness/place.ts';
import { issue, MEMBER } from '../../security/keys.ts';
import { serve } from '../bundled-serve.ts';
import { MemberProcesses } from '../member-processes.ts';
import { type Fees, feesRelease } from './fees.ts';

const PATIENCE_MS = 300_000;
const credentials = JSON.stringify(issue('operator:ops'));

/** Its repeating timer copies the count to the total, after running `bug` once there is a payment. */
function release(bug: string) {
  return feesRelease(1, {
    parts: `commands: { pay: (state) => ({ number: ++state.count }), remind: (_, __, ctx) => void ctx.every(200, 'sweep') },
      timers: { sweep(state) { if (state.count > 0) { ${bug} } state.total = state.count; } },`,
  });
}

/** Starts a secured cluster whose members are restarted when they exit, and deploys a bug to it. */
async function withBug(context: TestContext, size: number, bug: string) {
  const place = new Place();
  const cluster = new MemberProcesses(place, size);
  const { members, dir, processes } = cluster;
  const fileOf = (name: string, code: string) => {
    writeFileSync(join(dir, `${name}.release`), release(code).bytes);
    return join(dir, `${name}.release`);
  };
  const good = fileOf('good', '');
  const variables = {
    RELEASE: good,
    AERON_CREDENTIALS: JSON.stringify(MEMBER),
    NODE_OPTIONS: '--max-old-space-size=96',
  };
  const start = (id: number) => cluster.start(id, 'releases/member-main', variables);
  const supervisor = setInterval(() => {
    for (const [id, { ended }] of processes.entries()) {
      if (ended) {
        start(id).catch(() => {}); // It may crash before it reports its start.
      }
    }
  }, 100);
  const stop = () => {
    clearInterval(supervisor);
    return Promise.all(processes.map((member) => member.ended || member.kill('SIGKILL')));
  };
  context.after(() => stop().then(() => place.clear()));
  await Promise.all(members.map((_, id) => start(id)));
  const tool = (...words: string[]) => place.aeron(words, { AERON_CREDENTIALS: credentials });
  const aeron = async (...words: string[]) => {
    const child = tool(...words);
    assert.equal(await child.exit(PATIENCE_MS), 0, child.output);
    return child.output;
  };
  const client = await connect<Fees>({ members, credentials });
  place.onClear(client.close);
  await client.remind();
  await aeron('deploy', members.join(), fileOf('bad', bug), '--no-compare');
  return { members, dir, processes, good, client, fileOf, tool, aeron, stop };
}

async function untilSwept(reader: { totals(): Promise<{ total: number }> }, count: number): Promise<void> {
  let totals = await reader.totals();
  while (totals.total < count) {
    totals = await reader.totals();
  }
  assert.deepEqual(totals, { count, total: count });
}

it('backs up, skips and fixes three members whose timer fills the heap at every start', async (context) => {
  const bug = 'for (const rows = []; ; ) rows.push(new Array(100000).fill(0.5));';
  const { members, dir, processes, good, client, fileOf, tool, aeron } = await withBug(context, 3, bug);
  await new ClusterAdmin({ members, credentials }).snapshot();
  // The timer may run before the answer is sent.
  const paid = client.pay();
  const isHeld = ({ output }: { output: string }) => /on hold.*started with/s.test(output);
  await until('all members are held', () => processes.every(isHeld), PATIENCE_MS);
  await aeron('backup', members.join(), '--to', join(dir, 'backups'));
  const check = tool('rollout', members.join(), '--check');
  assert.notEqual(await check.exit(PATIENCE_MS), 0, check.output);
  assert.match(check.output, new RegExp(`member \\d is on hold.* aeron skip ${members.join()} \\d+\\.\\d+`));
  const refused = [tool('rollback', members.join()), tool('deploy', members.join(), good)];
  const advice = /aeron (?:rollback|deploy): .*aeron (skip \S+ \d+\.\d+)/;
  for (const command of refused) {
    assert.equal(await command.exit(PATIENCE_MS), 1, command.output);
    assert.match(command.output, advice);
  }
  await aeron(...advice.exec(refused[0]!.output)![1]!.split(' '));
  assert.deepEqual([await paid, await client.pay()], [{ number: 1 }, { number: 2 }]);
  const admin = new ClusterAdmin({ members, credentials });
  while ((await admin.health()).problem !== undefined) {}
  assert.match(await aeron('releases', members.join()), /suspended: timer 'sweep'/);
  await aeron('deploy', members.join(), fileOf('fixed', '/* fixed */'));
  await untilSwept(client, 2);
  assert.doesNotMatch(processes.map(({ output }) => output).join(), /MEMBERS_DIFFER|ANSWERS_CHANGED|COPY_DIFFERS/);
});

it('rolls back an endless timer after one skip, and its standby, history and backup agree', async (context) => {
  const { members, dir, processes, good, client, tool, aeron, stop } = await withBug(context, 1, 'for (;;);');
  const options = { members, credentials, module: good, dir: join(dir, 'standby'), giveUpAfter: '5m' } as const;
  await using replica = await standby(loadRelease(release('')) as Service as Fees, options);
  await replica.totals();
  const swept = client.pay().then(() => untilSwept(replica, 1));
  const warning = await processes[0]!.line(/timer 'sweep' .* has not returned/, PATIENCE_MS);
  const skip = tool(.../'aeron (skip .*?)'/.exec(warning)![1]!.split(' '));
  const hung = processes[0]!;
  assert.equal(await skip.exit(PATIENCE_MS), 0, skip.output);
  assert(!hung.ended, hung.output);
  await aeron('rollback', members.join());
  await swept;

  await aeron('backup', members.join(), '--to', join(dir, 'backups'));
  await Promise.all([client.close(), replica.close()]);
  await stop();
  const { calls } = await historyOf({ directory: join(dir, 'fees-0') }, { limit: 10_000 });
  assert.equal(calls.filter(({ answer }) => JSON.stringify(answer).includes('CALL_SKIPPED')).length, 1);

  // Without that file, the log hangs like that of a backup from before the skip.
  const unskipped = join(dir, 'unskipped');
  cpSync((await restore({ from: join(dir, 'backups') })).source, unskipped, { recursive: true });
  rmSync(join(unskipped, 'skipped-calls'));
  const check = ['restore', unskipped, '--check', '--service', good];
  const refused = tool(...check, '--timeout', '2s');
  assert.equal(await refused.exit(PATIENCE_MS), 1, refused.output);
  assert.match(refused.output, /timer 'sweep' of service 'fees' has not returned/);
  assert.equal(/aeron skip <members> (\S+)/.exec(refused.output)?.[1], /aeron skip \S+ (\S+)'/.exec(warning)![1]);
  await aeron(...check, .../--until \d+/.exec(refused.output)![0].split(' '));

  const restored = await restore({ from: join(dir, 'backups'), to: join(dir, 'restored', 'fees-0'), memberCount: 1 });
  await using _member = await serve(restored.release!, {
    members,
    member: 0,
    dir: join(dir, 'restored'),
    credentials: JSON.stringify(MEMBER),
  });
  await using again = await connect<Fees>({ members, credentials });
  await again.pay();
  await untilSwept(again, 2);
});
