import assert from 'node:assert/strict';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { it } from 'node:test';
import { ROOT } from '../../../scripts/run.ts';
import { parseRelease, withRules } from '../../../src/kit/code/release/mod.ts';
import { connect } from '../../../src/kit/mod.ts';
import { ClusterAdmin } from '../../../src/operations/mod.ts';
import { SourceProject } from '../../dev/source-project.ts';
import { Child } from '../../interop/child.ts';
import { ownPorts } from '../../ports.ts';
import { issue, MEMBER } from '../../security/keys.ts';
import { type Bank, buildBank } from './bank-project.ts';

const PATIENCE_MS = 120_000;
const PARTS = "state: () => ({}), commands: { noon: () => new Date('2027-01-01T12:00').getUTCHours(), one: () => 1 }";

it('A deploy that changes only the rules says so, and its comparison shows the other time zone', async (test) => {
  const project = new SourceProject({});
  let member: Child | undefined;
  let driver: string | undefined;
  test.after(async () => {
    await member?.kill();
    rmSync(driver ?? image, { recursive: true, force: true });
    project[Symbol.dispose]();
  });
  const [image, members] = [project.pathOf('bank.release'), [`localhost:${ownPorts()}`]];
  const built = parseRelease(readFileSync(await buildBank(image, PARTS)));
  writeFileSync(image, withRules(built, 1).bytes);
  const options = {
    member: 0,
    members,
    dir: project.pathOf('data'),
    credentials: JSON.stringify(MEMBER),
    fileSyncLevel: 0,
  };
  const words = [
    join(import.meta.dirname, 'any-version-main.js'),
    join(ROOT, 'build/dist'),
    image,
    JSON.stringify(options),
  ];
  member = new Child('member', process.execPath, words, { TZ: 'Asia/Tokyo' });
  driver = (await member.line(/^started with/, PATIENCE_MS)).split(' ').at(-1)!;

  const operator = { members, credentials: JSON.stringify(issue('operator:ops')) };
  await using client = await connect<Bank>({ ...operator, giveUpAfter: PATIENCE_MS });
  assert.deepEqual([await client['noon']!(), await client['one']!()], [3, 1]);
  const admin = new ClusterAdmin(operator);
  const notes: string[] = [];
  const { hash, comparison } = await admin.deploy(built.bytes, { onProgress: (text) => notes.push(text) });
  assert.match(notes.join(), /changes the rules: local time is UTC/);
  assert.deepEqual([hash, comparison!.differentCallCount, await client['noon']!()], [built.hash, 1, 12]);

  await admin.rollback({ onProgress: (text) => notes.push(text) });
  assert.match(notes.join(), /has the earlier rules/);
  assert.equal(await client['noon']!(), 3);
});
