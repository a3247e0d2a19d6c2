import assert from 'node:assert/strict';
import { cpSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { after, before, describe, it } from 'node:test';
import { pathToFileURL } from 'node:url';
import { type Moment, openState, releaseIn } from '../../../src/kit/history/mod.ts';
import { connect, type Service } from '../../../src/kit/mod.ts';
import { buildRelease, ClusterAdmin } from '../../../src/operations/mod.ts';
import { nativePlatform } from '../../../src/platform/native/mod.ts';
import { SourceProject } from '../../dev/source-project.ts';
import { ownPorts } from '../../ports.ts';
import { Place, until } from '../../robustness/place.ts';
import { issue, MEMBER } from '../../security/keys.ts';
import { serve } from '../bundled-serve.ts';
import { describeLog, snapshotFileIn } from './served.ts';

const safe = (hidden: string[]) => `import { defineService } from 'aeron-ts/kit';
export const safe = defineService({
  name: 'safe',
  hidden: ${JSON.stringify(hidden)},
  state: () => ({ owner: 'ada', pin: '' }),
  commands: { set: (state, pin) => void (state.pin = pin) },
});`;

function flipBit(path: string): void {
  const bytes = readFileSync(path);
  bytes[bytes.indexOf('owner')]! ^= 1;
  writeFileSync(path, bytes);
}

describe('A field that only the latest release hides', () => {
  const place = new Place();
  const project = new SourceProject({ 'module.js': safe([]), 'release.js': safe(['pin']) });
  const original = project.pathOf('data/safe-0');
  /** A moment before the release. */
  let early: Moment;
  let hash: string;

  before(async () => {
    const members = [`localhost:${ownPorts()}`];
    const module = pathToFileURL(project.pathOf('module.js'));
    const member = await serve((await import(module.href)).safe, {
      member: 0,
      members,
      module,
      dir: project.pathOf('data'),
      credentials: JSON.stringify(MEMBER),
      fileSyncLevel: 0,
      snapshotOnStop: false,
      node: {
        archive: { segmentFileLength: 256 * 1024 },
        consensusModule: { logChannel: 'aeron:udp?term-length=128k', purgeLog: false },
      },
    });
    place.onClear(member.close);
    const operator = { members, credentials: JSON.stringify(issue('operator:ops')) };
    await using client = await connect<Service<unknown, { set(state: unknown, pin: string): void }, object>>({
      ...operator,
      maxMessageLength: 8192,
    });
    await client.set('1234');
    early = describeLog({ directory: original }).last;
    const { release } = await buildRelease(project.pathOf('release.js'));
    hash = release.hash;
    const admin = new ClusterAdmin(operator);
    await admin.deploy(release.bytes, { compare: false });
    await Promise.all(Array.from({ length: 400 }, () => client.set('-'.repeat(4000))));
    await admin.snapshot();
    await until('a snapshot', () => snapshotFileIn(original));
    await client.close();
    await member.close();
  });
  after(async () => {
    await place.clear();
    project[Symbol.dispose]();
  });

  for (const [fault, cause] of Object.entries({ damaged: flipBit, missing: rmSync })) {
    it(`stays hidden at earlier moments if the snapshot with that release is ${fault}`, async () => {
      const directory = project.pathOf(fault);
      cpSync(original, directory, { recursive: true });
      cause(snapshotFileIn(directory)!);
      await using state = await openState({ directory }, { at: early });
      assert.equal((await state.look('')).value.text, '{ owner: "ada", pin: (hidden) }');
      assert.equal(releaseIn(directory, nativePlatform()), hash);
    });
  }

  it('is not shown if a part of the log is missing as well, which may have a later release', async () => {
    const directory = project.pathOf('gap');
    cpSync(original, directory, { recursive: true });
    rmSync(snapshotFileIn(directory)!);
    rmSync(project.pathOf('gap/archive/0-524288.rec'));
    await assert.rejects(openState({ directory }, { at: early }), { code: 'DAMAGED_LOG', message: /0-524288\.rec/ });
  });
});
