import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { it } from 'node:test';
import { setTimeout } from 'node:timers/promises';
import { earlierRelease } from '../../scripts/earlier-release.ts';
import { ROOT } from '../../scripts/run.ts';
import { connect } from '../../src/kit/mod.ts';
import { ClusterAdmin } from '../../src/operations/mod.ts';
import { MemberProcesses } from '../kit/member-processes.ts';
import { type Bank, buildBank } from '../kit/releases/bank-project.ts';
import { Place } from '../robustness/place.ts';
import { issue, MEMBER } from '../security/keys.ts';
import { Child } from './child.ts';

const PARTS =
  "state: () => ({ n: 0 }), commands: { add: (s) => ++s.n, noon: () => new Date('2027-01-01T12:00').getUTCHours() }";
const earlier = earlierRelease('65bcaec4');
const skip =
  earlier === undefined && 'NOT TESTED: this clone does not have the commit 65bcaec4; fetch the whole history';

it('A running cluster of 65bcaec4 is upgraded member by member, and its release keeps its rules', {
  skip,
  timeout: 300_000,
}, async (test) => {
  const place = new Place();
  test.after(() => place.clear());
  const { members, dir, processes } = new MemberProcesses(place, 3);
  const credentials = JSON.stringify(issue('operator:ops'));
  const admin = new ClusterAdmin({ members, credentials });
  const old = await buildBank(join(dir, 'old.release'), PARTS, (await import(`${earlier}/admin.js`)).buildRelease);
  const rebuilt = await buildBank(join(dir, 'new.release'), PARTS);
  const start = async (member: number, dist: string) => {
    const options = JSON.stringify({ member, members, dir, fileSyncLevel: 0, credentials: JSON.stringify(MEMBER) });
    const program = join(ROOT, 'build/test/kit/releases/any-version-main.js');
    const child = new Child(`member ${member}`, process.execPath, [program, dist, old, options], {
      TZ: 'Europe/Berlin',
    });
    processes[member] = child;
    const driver = (await child.line(/^started with/, 60_000)).split(' ').at(-1)!;
    place.onClear(() => child.kill().then(() => rmSync(driver, { recursive: true, force: true })));
  };
  const upgrade = async (member: number) => {
    await processes[member]!.kill('SIGTERM', 60_000);
    await start(member, join(ROOT, 'build/dist'));
    while ((await admin.health()).problem !== undefined);
  };

  await Promise.all([0, 1, 2].map((member) => start(member, earlier!)));
  await using client = await connect<Bank>({ members, credentials });
  let isOver = false;
  const load = (async () => {
    for (let count = 1; !isOver; await setTimeout(10)) {
      assert.equal(await client['add']!(), count++);
    }
  })();
  try {
    await upgrade(0);
    await upgrade(1);
    await assert.rejects(
      admin.deploy(rebuilt, { compare: false, rules: 3 }),
      /upgrade aeron-ts|runs an earlier aeron-ts/,
    );
    const parts = "state: () => ({ rows: table((row) => row, { key: 'id' }) }), commands: {}";
    const withTable = await buildBank(
      join(dir, 'table.release'),
      parts,
      undefined,
      "import { table } from 'aeron-ts/kit';",
    );
    // The file is repacked for rules 1, so a leader of the earlier version tries it, and lacks `table`.
    const told: string[] = [];
    await assert.rejects(admin.deploy(withTable, { compare: false, onProgress: (text) => told.push(text) }), (error) =>
      /runs an earlier aeron-ts/.test([...told, error].join()),
    );
    await upgrade(2);
    assert.equal(await client['noon']!(), 11);
    const notes: string[] = [];
    const onProgress = (text: string) => void notes.push(text);
    await admin.deploy(rebuilt, { compare: false, onProgress });
    assert.equal(await client['noon']!(), 11);
    await admin.deploy(rebuilt, { compare: false, rules: 3, onProgress });
    assert.equal(await client['noon']!(), 12);
    await admin.rollback({ onProgress });
    assert.equal(await client['noon']!(), 11);
    assert.match(notes.join(), /keeps rules 1.*changes the rules.*has the earlier rules/);
  } finally {
    isOver = true;
    await load;
  }
  assert.doesNotMatch(processes.map(({ output }) => output).join(), /MEMBERS_DIFFER|ANSWERS_CHANGED/);
});
