import assert from 'node:assert/strict';
import { it, type TestContext } from 'node:test';
import { connect } from '../../src/kit/mod.ts';
import { Place, until } from '../robustness/place.ts';
import { standby } from './bundled-serve.ts';
import { greedy } from './greedy.ts';
import { MemberProcesses } from './member-processes.ts';

const PATIENCE_MS = 300_000;

/** Starts members with a small heap, and restarts them when they exit, as systemd would. */
async function supervised(context: TestContext, size: number, variables: NodeJS.ProcessEnv = {}) {
  const place = new Place();
  const cluster = new MemberProcesses(place, size);
  const start = (id: number) =>
    cluster.start(id, 'greedy-main', { NODE_OPTIONS: '--max-old-space-size=96', ...variables });
  const supervisor = setInterval(() => {
    for (const [id, { ended }] of cluster.processes.entries()) {
      if (ended) {
        start(id).catch(() => {}); // It may crash before it reports its start.
      }
    }
  }, 100);
  context.after(() => {
    clearInterval(supervisor);
    return place.clear();
  });
  await Promise.all(cluster.members.map((_, id) => start(id)));
  return {
    members: cluster.members,
    dir: cluster.dir,
    /** Waits until a member names the handler, and returns the arguments that it recommends. */
    async advice(title: string): Promise<string[]> {
      const pattern = new RegExp(`while it ran ${title} of service 'greedy'.* aeron skip (\\S+) (\\S+)\n`);
      return (
        await until('a member names the call', () => pattern.exec(cluster.processes.map(({ output }) => output).join()))
      ).slice(1);
    },
    async skip(...words: string[]): Promise<string> {
      const tool = place.aeron(['skip', ...words]);
      return `${await tool.exit(PATIENCE_MS)}: ${tool.output}`;
    },
  };
}

it('names a command that exhausts the heap, and skips it on all members with one command', async (context) => {
  const cluster = await supervised(context, 3);
  await using client = await connect<typeof greedy>({ members: cluster.members });
  await client.add();
  const refused = assert.rejects(client.exhaustHeap(), { code: 'CALL_SKIPPED', outcome: 'not applied' });
  const [members, call] = await cluster.advice("command 'exhaustHeap'");
  assert.match(await cluster.skip(members!, call!), /^0: .*is skipped/s);
  await refused;
  assert.equal(await client.add(), 2);
});

it('names a timer that aborts the whole process, and skips it, also on a standby', async (context) => {
  const cluster = await supervised(context, 1, { IN_THREAD: '1' });
  await using client = await connect<typeof greedy>({ members: cluster.members });
  await client.add();
  const options = {
    members: cluster.members,
    dir: `${cluster.dir}/standby`,
    module: new URL('./greedy.js', import.meta.url),
    giveUpAfter: '2m',
  } as const;
  await using replica = await standby(greedy, options);
  assert.equal(await replica.count(), 1);
  await client.exhaustHeapLater();
  const [members, call] = await cluster.advice("timer 'exhaust'");
  assert.match(await cluster.skip(members!, call!), /^0: /);
  assert.equal(await client.add(), 2);
  assert.equal(await replica.count(), 2);
});
