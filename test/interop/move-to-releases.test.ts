import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { it } from 'node:test';
import { setTimeout } from 'node:timers/promises';
import { earlierRelease } from '../../scripts/earlier-release.ts';
import { ROOT } from '../../scripts/run.ts';
import { connect, type Service } from '../../src/kit/mod.ts';
import { buildRelease, ClusterAdmin } from '../../src/operations/mod.ts';
import { ownPorts } from '../ports.ts';
import { Child } from './child.ts';

type Journal = Service<unknown, { write(state: unknown, entry: string): number }, { count(): number }>;

const OLD_PROGRAM = join(ROOT, 'test/earlier/store/member.mjs');
const NEW_PROGRAM = join(ROOT, 'build/test/kit/releases/member-main.js');
const earlier = earlierRelease('cd6ada45');
const skip =
  earlier === undefined && 'NOT TESTED: this clone does not have the commit cd6ada45; fetch the whole history';

it('A running cluster of cd6ada45 moves to releases, and then changes a handler, without a failed call', {
  skip,
  timeout: 300_000,
}, async (test) => {
  const dir = mkdtempSync(join(tmpdir(), 'aeron-move-'));
  const members = [0, 1, 2].map((id) => `localhost:${ownPorts() + 5 * id}`);
  const processes: Child[] = [];
  const directories = new Set([dir]);
  test.after(async () => {
    await Promise.all(processes.map((child) => child.kill()));
    for (const directory of directories) {
      rmSync(directory, { recursive: true, force: true });
    }
  });
  const release = join(dir, 'journal.release');
  const start = async (id: number, ...program: string[]) => {
    const words = [...program, String(id), members.join(), dir];
    processes[id] = new Child(`member ${id}`, process.execPath, words, { RELEASE: release });
    directories.add((await processes[id].line(/^started with/, 60_000)).split(' ').at(-1)!);
  };
  const admin = new ClusterAdmin({ members });
  const ship = async (definition: string) => {
    writeFileSync(
      join(dir, 'journal.js'),
      `import { defineService, Rejection } from 'aeron-ts/kit'; export ${definition}`,
    );
    writeFileSync(release, (await buildRelease(join(dir, 'journal.js'))).release.bytes);
    const replace = async ({ id }: { id: number }) => {
      await processes[id]!.kill('SIGTERM', 60_000);
      assert.doesNotMatch(processes[id]!.output, /MEMBERS_DIFFER|ANSWERS_CHANGED/);
      await start(id, NEW_PROGRAM);
    };
    await admin.rollout({ release, replace, timeout: '1m' });
  };

  await Promise.all([0, 1, 2].map((id) => start(id, OLD_PROGRAM, earlier!)));
  await using client = await connect<Journal>({ members });
  let isOver = false;
  let written = 0;
  const load = (async () => {
    for (; !isOver; await setTimeout(10)) {
      assert.equal(Math.abs(await client.write('1')), ++written);
    }
  })();
  try {
    const [definition] = /const journal = .*?\n\}\);/s.exec(readFileSync(OLD_PROGRAM, 'utf8'))!;
    await ship(definition);
    await ship(definition.replace('return state.count', 'return -state.count'));
  } finally {
    isOver = true;
    await load;
  }
  assert.equal(await client.write('1'), -(written + 1));
  assert.equal((await admin.releases()).length, 2);
});
