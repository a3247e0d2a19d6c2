import assert from 'node:assert/strict';
import { symlinkSync, writeFileSync } from 'node:fs';
import { relative } from 'node:path';
import { afterEach, describe, it } from 'node:test';
import { ROOT } from '../../scripts/run.ts';
import { connectCluster } from '../../src/mod.ts';
import { ownPorts } from '../ports.ts';
import { Place, until } from '../robustness/place.ts';

const SERVICE = `import { AtomicBuffer, readSnapshot, sendReply, writeSnapshot } from 'aeron-ts';
import { replyOf, fee } from 'rules';
const needsSnapshot = process.env.NEEDS_SNAPSHOT;
export default function bank() {
  let cluster, balance = 0;
  return {
    onStart(started, image) {
      if (needsSnapshot && !image) throw new Error('this state is too old');
      readSnapshot((cluster = started), image, (buffer, offset, length) => (balance = Number(buffer.getStringWithoutLength(offset, length))));
    },
    onNewLeadershipTermEvent: () => console.log('the bank has joined'),
    onSessionMessage(session) {
      sendReply(cluster, session, AtomicBuffer.ofString(replyOf((balance += 100 - fee))));
    },
    onTakeSnapshot: (publication) => {
      console.log('the bank takes a snapshot');
      writeSnapshot(cluster, publication, [AtomicBuffer.ofString(String(balance))]);
    },
  };
}`;

describe('serveMember with edited code', () => {
  const place = new Place();
  const port = ownPorts();
  afterEach(() => place.clear());

  /** A project whose rules are in a package. */
  function newProject(count: number, options = {}) {
    const members = Array.from({ length: count }, (_, id) => `127.0.0.1:${port + 10 * id}`);
    const dir = place.directory();
    place.makeDirectory(`${dir}/node_modules/rules`);
    symlinkSync(ROOT, `${dir}/node_modules/aeron-ts`);
    writeFileSync(`${dir}/node_modules/rules/package.json`, '{ "type": "module", "main": "index.js" }');
    writeFileSync(`${dir}/service.mjs`, SERVICE);
    writeFileSync(
      `${dir}/server.mjs`,
      `import { serveMember } from 'aeron-ts';
      const options = ${JSON.stringify({ members, dir: `${dir}/data`, ...options })};
      await (await serveMember({ ...options, member: Number(process.argv[2]), service: new URL('./service.mjs', import.meta.url) })).closed;`,
    );
    const start = (fee: number, replyOf = 'String', environment = {}, ids = [...members.keys()]) => {
      writeFileSync(`${dir}/node_modules/rules/index.js`, `export const fee = ${fee}, replyOf = ${replyOf};`);
      return ids.map((id) => place.node(relative(`${ROOT}/build`, `${dir}/server.mjs`), [`${id}`], environment));
    };
    const deposit = async () => {
      await using client = await connectCluster({ members, giveUpAfter: '100s' });
      await client.send('deposit');
      return Number.parseInt(new TextDecoder().decode((await client.messages().next()).value!.data), 10);
    };
    const end = (running: ReturnType<typeof start>, signal: NodeJS.Signals) =>
      Promise.all(running.map((member) => member.kill(signal)));
    return { start, deposit, end };
  }

  it('keeps the past of a cluster through stop, edit and start', async () => {
    const { start, deposit, end } = newProject(3);
    const first = start(1);
    assert.equal(await deposit(), 99);
    assert.deepEqual(await end(first, 'SIGTERM'), [0, 0, 0]);
    const second = start(10);
    assert.equal(await deposit(), 189);
    assert.deepEqual(await end(second, 'SIGINT'), [0, 0, 0]);
  });

  for (const environment of [{}, { NEEDS_SNAPSHOT: '1' }]) {
    it(`takes no snapshot when one member stops, and gives it one when it returns with other code: ${JSON.stringify(environment)}`, async () => {
      const { start, deposit, end } = newProject(3);
      const [first, second, third] = start(1);
      await until(
        'all members have joined',
        () => [first, second, third].every((each) => /the bank has joined/.test(each!.output)),
        60_000,
      );
      assert.equal(await deposit(), 99);
      assert.equal(await first!.kill('SIGTERM'), 0);
      assert.equal(await deposit(), 198);
      assert.doesNotMatch(first!.output + second!.output + third!.output, /the bank takes a snapshot/);

      const [edited] = start(1, "(balance) => balance + ' EUR'", environment, [0]);
      await until('it has copied', () => edited!.output.includes('has copied log and snapshots'), 60_000);
      assert.match(second!.output, /the bank takes a snapshot/);
      assert.equal(await second!.kill('SIGTERM'), 0);
      assert.equal(await deposit(), 297);
      assert.deepEqual(await end([edited!, third!], 'SIGTERM'), [0, 0]);
      const dearer = start(10);
      assert.equal(await deposit(), 387);
      assert.deepEqual(await end(dearer, 'SIGTERM'), [0, 0, 0]);
    });
  }

  it('refuses other results after a crash, and each way out that it prints works', async () => {
    const { start, deposit, end } = newProject(1);
    const refusalOf = async (fee: number) => {
      const [member] = start(fee);
      assert.equal(await member!.exit(), 1);
      assert.match(member!.output, /refuses to serve: .* onSessionMessage at log position \d+ /);
      return /start once with (\w+)=(\w+)/.exec(member!.output)!;
    };
    let running = start(1);
    assert.equal(await deposit(), 99);
    await end(running, 'SIGKILL');
    await refusalOf(10);

    running = start(1);
    assert.equal(await deposit(), 198);
    await end(running, 'SIGTERM');
    running = start(10);
    assert.equal(await deposit(), 288);
    await end(running, 'SIGKILL');

    running = start(10, "(balance) => '' + balance");
    assert.equal(await deposit(), 378);
    await end(running, 'SIGKILL');
    const [, variable, value] = await refusalOf(20);
    running = start(20, 'String', { [variable!]: value });
    assert.equal(await deposit(), 198 + 3 * 80);
    await end(running, 'SIGTERM');
  });

  it('starts unchanged code whose replies contain the wall clock', async () => {
    const { start, deposit, end } = newProject(1, { determinismGuard: false, snapshotOnStop: false });
    for (const balance of [99, 198]) {
      const running = start(1, "(balance) => balance + ' at ' + Date.now()");
      assert.equal(await deposit(), balance);
      await end(running, 'SIGTERM');
      assert.equal(running[0]!.output.includes('with unchanged code'), balance === 198);
    }
  });
});
