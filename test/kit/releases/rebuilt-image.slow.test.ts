import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { it } from 'node:test';
import { earlierRelease, skipWithoutHistory } from '../../../scripts/earlier-release.ts';
import { ROOT } from '../../../scripts/run.ts';
import { connect } from '../../../src/kit/mod.ts';
import { ClusterAdmin } from '../../../src/operations/mod.ts';
import { SourceProject } from '../../dev/source-project.ts';
import { Child } from '../../interop/child.ts';
import { ownPorts } from '../../ports.ts';
import { type Bank, bankSource } from './bank-project.ts';

const PATIENCE_MS = 120_000;
const TODAY = join(ROOT, 'build/dist');

const source = (price: number) =>
  bankSource(
    `state: () => ({}), commands: { offer: () => [${price} ** 2, new Date('2027-01-01T12:00').getUTCHours()] }`,
  );

it('An unsecured cluster of e501a48d keeps its zone through a rebuild and a downgrade, until its code changes', {
  skip: skipWithoutHistory(),
}, async (test) => {
  const earlier = earlierRelease()!;
  const project = new SourceProject({ 'bank.ts': source(1) });
  const [image, members] = [project.pathOf('bank.release'), [`localhost:${ownPorts()}`]];
  let member: Child | undefined;
  let driver: string | undefined;
  test.after(async () => {
    await member?.kill();
    rmSync(driver ?? image, { recursive: true, force: true });
    project[Symbol.dispose]();
  });
  const aeron = async (dist: string, ...words: string[]) => {
    const child = new Child('aeron', process.execPath, [join(dist, 'aeron.js'), ...words]);
    assert.equal(await child.exit(PATIENCE_MS), 0, child.output);
    return child.output;
  };
  const build = (dist: string, ...flags: string[]) =>
    aeron(dist, 'build', project.pathOf('bank.ts'), '--out', image, ...flags);
  const restart = async (dist: string) => {
    await member?.kill('SIGTERM', PATIENCE_MS);
    const options = JSON.stringify({ member: 0, members, dir: project.pathOf('data'), fileSyncLevel: 0 });
    const program = join(ROOT, 'build/test/kit/releases/any-version-main.js');
    member = new Child('member', process.execPath, [program, dist, image, options], { TZ: 'Europe/Berlin' });
    driver = (await member.line(/^started with/, PATIENCE_MS)).split(' ').at(-1)!;
  };
  const rollOut = async (dist: string) => {
    const notes: string[] = [];
    await new ClusterAdmin({ members }).rollout({
      release: image,
      replace: () => restart(dist),
      onProgress: (text) => notes.push(text),
    });
    return notes.at(-1)!;
  };
  const offer = async () => {
    await using client = await connect<Bank>({ members, giveUpAfter: PATIENCE_MS });
    return await client['offer']!();
  };

  await build(earlier, '--rules', '1');
  await restart(earlier);
  project.write('bank.ts', source(2));
  await build(earlier);
  await rollOut(earlier);
  assert.deepEqual(await offer(), [4, 11], 'the earlier version has repacked the image');

  await build(TODAY);
  assert.match(await rollOut(TODAY), /runs release \w+, which has the code of release/);
  assert.match(await aeron(TODAY, 'releases', members[0]!), /status\n.* active; rules 1\n/);
  assert.deepEqual(await offer(), [4, 11]);
  await restart(earlier);
  assert.deepEqual(await offer(), [4, 11]);

  project.write('bank.ts', source(3));
  await build(TODAY);
  await rollOut(TODAY);
  await member!.line(/changes the rules/, PATIENCE_MS);
  assert.deepEqual(await offer(), [9, 12]);
});
