import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { it, type TestContext } from 'node:test';
import { ROOT } from '../../scripts/run.ts';
import { connect } from '../../src/kit/mod.ts';
import { skipCall } from '../../src/operations/internal.ts';
import { Child } from '../interop/child.ts';
import { Place } from '../robustness/place.ts';
import { FOREIGN, issue, MEMBER } from '../security/keys.ts';
import type { greedy } from './greedy.ts';
import { MemberProcesses } from './member-processes.ts';

const PATIENCE_MS = 300_000;
const OPERATOR = JSON.stringify(issue('operator:ops'));

/** Nothing restarts these members. */
async function started(context: TestContext, size: number, isSecured: boolean) {
  const place = new Place();
  context.after(() => place.clear());
  const cluster = new MemberProcesses(place, size);
  const { members, processes, dir } = cluster;
  const variables = isSecured ? { AERON_CREDENTIALS: JSON.stringify(MEMBER) } : {};
  await Promise.all(members.map((_, id) => cluster.start(id, 'greedy-main', variables)));
  const client = await connect<typeof greedy>({
    members,
    giveUpAfter: '10m',
    ...(isSecured && { credentials: OPERATOR }),
  });
  place.onClear(client.close);
  await client.add();
  const blockingCall = async (): Promise<string> => {
    const warning = await Promise.any(processes.map((member) => member.line(/has not returned/, PATIENCE_MS)));
    return /aeron skip \S+ (\d+\.\d+)/.exec(warning)![1]!;
  };
  return { place, members, processes, dir, client, blockingCall };
}

it('ends a looping command on three secured members with one skip', async (context) => {
  const { place, members, processes, dir, client, blockingCall } = await started(context, 3, true);
  const targets = { production: { members, credentials: 'operator.key' } };
  writeFileSync(join(dir, 'package.json'), JSON.stringify({ aeron: { targets } }));
  writeFileSync(join(dir, 'operator.key'), OPERATOR, { mode: 0o600 });
  const refused = assert.rejects(client.loop(), { code: 'CALL_SKIPPED', outcome: 'not applied' });
  const words = ['skip', await blockingCall(), '--target', 'production'];
  const skip = new Child('skip', process.execPath, [join(ROOT, 'build/dist/aeron.js'), ...words], {}, dir);
  place.onClear(() => (skip.ended ? undefined : skip.kill('SIGKILL')));
  assert.equal(await skip.exit(PATIENCE_MS), 0, skip.output);
  await refused;
  assert.equal(await client.add(), 2);
  assert(processes.every(({ ended }) => !ended));
});

it('lets a slow command finish, despite requests for another call or without the key of an operator', async (context) => {
  const { members, processes, client, blockingCall } = await started(context, 3, true);
  const slept = client.sleep(33);
  const call = await blockingCall();
  await Promise.all(
    [
      { call },
      { call, credentials: JSON.stringify(issue('client:shop')) },
      { call, credentials: JSON.stringify(issue('operator:ops', FOREIGN)) },
      { call: '32.0', credentials: OPERATOR },
    ].map((request) => assert.rejects(skipCall({ members, ...request, timeoutMs: 10_000 }), { code: 'SKIP_REFUSED' })),
  );
  assert.equal(await slept, 2);
  assert.equal(await client.add(), 3);
  for (const { output } of processes) {
    assert.doesNotMatch(output, /interrupting|on hold/);
  }
});

it('runs an interrupted command again if the skip is not completed', async (context) => {
  const { members, processes, client, blockingCall } = await started(context, 1, false);
  const slept = client.sleep(12);
  const twice = [...members, ...members];
  await assert.rejects(skipCall({ members: twice, call: await blockingCall(), timeoutMs: PATIENCE_MS }), /both member/);
  assert.equal(await slept, 2);
  assert.equal(await client.add(), 3);
  assert.match(processes[0]!.output, /interrupting call/);
});
