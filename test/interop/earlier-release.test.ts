import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, describe, it } from 'node:test';
import { earlierRelease } from '../../scripts/earlier-release.ts';
import { ROOT } from '../../scripts/run.ts';
import { connect } from '../../src/kit/mod.ts';
import { ownPorts } from '../ports.ts';
import { Child } from './child.ts';

const MEMBERS = [0, 1, 2] as const;
const PATIENCE_MS = 60_000;
const WRITERS = 8;

for (const commit of ['b98a5020', 'cd6ada45', 'ab2abc82'] as const) {
  const earlier = earlierRelease(commit)!;
  const skip =
    earlier === undefined && `NOT TESTED: this clone does not have the commit ${commit}; fetch the whole history`;

  describe(`members of ${commit} in a cluster with members of this release`, { skip }, () => {
    const dir = mkdtempSync(join(tmpdir(), 'aeron-mixed-'));
    const members = MEMBERS.map((id) => `localhost:${ownPorts() + 5 * id}`);
    const processes: Child[] = [];
    const drivers = new Set<string>();
    after(async () => {
      // After a failure, the members would block the ports of the next version.
      await Promise.all(processes.map((child) => child.kill()));
      for (const directory of [dir, ...drivers]) {
        rmSync(directory, { recursive: true, force: true });
      }
    });

    const start = async (id: number, dist: string) => {
      const program = join(ROOT, 'test', 'earlier', 'store', 'member.mjs');
      // b98a5020 takes keys such as '1.5' for array indexes, so it reads no snapshot of this state, not even its own. A slow
      // machine would take one at a stop.
      const variables = commit === 'b98a5020' && dist !== earlier ? { NO_SNAPSHOT_ON_STOP: '1' } : {};
      const args = [program, dist, String(id), members.join(), dir];
      const child = new Child(`member ${id} of ${dist}`, process.execPath, args, variables);
      processes[id] = child;
      drivers.add((await child.line(/^started with/, PATIENCE_MS)).split(' ').at(-1)!);
    };

    it('refuse data of a later release instead of misreading it', async () => {
      const own = mkdtempSync(join(dir, 'later-'));
      const address = `localhost:${ownPorts() + 20}`;
      const program = join(ROOT, 'test', 'earlier', 'store', 'member.mjs');
      const run = (dist: string) => new Child(dist, process.execPath, [program, dist, '0', address, own]);
      const later = run(join(ROOT, 'build', 'dist'));
      drivers.add((await later.line(/^started with/, PATIENCE_MS)).split(' ').at(-1)!);
      const client = (await connect({ members: [address] })) as unknown as Record<
        string,
        (input?: unknown) => Promise<number>
      >;
      assert.equal(await client['write']!('1'), 1);
      await (client as unknown as AsyncDisposable)[Symbol.asyncDispose]();
      await later.kill('SIGTERM');
      const old = run(earlier);
      assert.notEqual(await old.exit(), 0);
      assert.match(old.output, /has the data of a cluster of 1\.9 members|format 9/);
    });

    it('can be replaced one by one and back, without a lost call or a wrong accusation', {
      timeout: 300_000,
    }, async (test) => {
      const current = join(ROOT, 'build', 'dist');
      await Promise.all(MEMBERS.map((id) => start(id, earlier)));
      const client = (await connect({ members })) as unknown as Record<string, (input?: unknown) => Promise<number>>;
      test.after(() => (client as unknown as AsyncDisposable)[Symbol.asyncDispose]());
      let isStopped = false;
      let written = 0;
      const write = async () => {
        while (!isStopped) {
          const entry = String(++written);
          const answer = await client['write']!(entry).catch((error: { code?: string }) => error.code);
          assert.equal(typeof answer, entry.endsWith('0') ? 'string' : 'number', String(answer));
          assert(typeof answer === 'number' || answer === 'TENTH', String(answer));
        }
      };
      const writers = Promise.all(Array.from({ length: WRITERS }, write));
      const outputs: string[] = [];
      for (const dist of [current, earlier]) {
        for (const id of MEMBERS) {
          const before = written;
          processes[id]!.kill('SIGTERM');
          await processes[id]!.exit();
          outputs.push(processes[id]!.output);
          await start(id, dist);
          // The next one ends when this one follows, and the members have compared what they do.
          const deadline = Date.now() + PATIENCE_MS;
          for (const since = Date.now(); written < before + 500 || Date.now() < since + 5000;) {
            assert(Date.now() < deadline, `${written - before} calls since member ${id} was replaced`);
            await Promise.race([writers, new Promise((resolve) => setTimeout(resolve, 100))]);
          }
        }
      }
      isStopped = true;
      await writers;
      const timelines = MEMBERS.map(
        (id) => JSON.parse(readFileSync(join(dir, `journal-${id}/cluster/identity.json`), 'utf8')).timeline,
      );
      assert.match(timelines.join(), /^([0-9a-f]{16}),\1,\1$/, 'the upgrade gives all members one identity');
      // A rejected call has changed nothing.
      assert.equal(await client['count']!(), written - Math.floor(written / 10));
      await (client as unknown as AsyncDisposable)[Symbol.asyncDispose]();
      for (const child of processes) {
        child.kill('SIGTERM');
        await child.exit();
        outputs.push(child.output);
      }
      assert.doesNotMatch(outputs.join('\n'), /MEMBERS_DIFFER|ANSWERS_CHANGED|is wrong/);
    });
  });
}
