import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { ROOT } from '../../scripts/run.ts';
import { connect, type Service } from '../../src/kit/mod.ts';
import { buildRelease, ClusterAdmin } from '../../src/operations/mod.ts';
import { SourceProject } from '../dev/source-project.ts';
import { Child } from '../interop/child.ts';
import { serve } from '../kit/bundled-serve.ts';
import { snapshotFileIn } from '../kit/history/served.ts';
import { ownPorts } from '../ports.ts';
import { Place, until } from '../robustness/place.ts';
import { issue, MEMBER } from '../security/keys.ts';

const SHOP = `import { defineService } from 'aeron-ts/kit';
export const shop = defineService({
  name: 'shop',
  state: () => ({ total: 0 }),
  commands: { add: (state, amount: number) => (state.total += amount) },
});`;

describe('commands on a machine whose first member is stopped', () => {
  const place = new Place();
  const project = new SourceProject({ 'src/shop.ts': SHOP });
  const members = [0, 1, 2].map((id) => `localhost:${ownPorts() + 10 * id}`);
  const stopped = project.pathOf('data/shop-0');
  const run = async (line: string, exitCode = 0): Promise<string> => {
    const args = [join(ROOT, 'build/dist/aeron.js'), ...line.split(' ')];
    const child = new Child(line, process.execPath, args, {}, project.pathOf('.'));
    assert.equal(await child.exit(), exitCode, child.output);
    return child.output;
  };
  before(async () => {
    const { release } = await buildRelease(project.pathOf('src/shop.ts'));
    const file = project.pathOf('shop.release');
    writeFileSync(file, release.bytes);
    const options = {
      members,
      dir: project.pathOf('data'),
      credentials: JSON.stringify(MEMBER),
      snapshotOnStop: false,
    };
    const served = await Promise.all([0, 1, 2].map((member) => serve(file, { ...options, member, fileSyncLevel: 0 })));
    for (const member of served) {
      place.onClear(member.close);
    }
    const operator = { members, credentials: JSON.stringify(issue('operator:ops')) };
    await using client =
      await connect<Service<unknown, { add(state: unknown, amount: number): number }, object>>(operator);
    await client.add(1);
    await new ClusterAdmin(operator).snapshot();
    await until('member 0 has a snapshot', () => snapshotFileIn(stopped));
    await served[0]!.close();
    await client.add(10);
    // The followers learn with the next call that this one is committed.
    await client.add(0);
    await run(`target add production ${members.join()} --data data`);
  });
  after(async () => {
    await place.clear();
    project[Symbol.dispose]();
  });

  it('read a running member of the target', async () => {
    assert.match(await run('state total --target production'), /total at .*: 11$/m);
  });

  it('warn that the directory of the stopped one may be out of date', async () => {
    const output = await run('state data/shop-0 total');
    assert.match(output, /total at .*: 1$/m);
    assert.match(output, /the others may have newer data/);
  });

  it('name the directories that a repair could mean', async () => {
    assert.match(
      await run(`repair ${members.join()} --dir data`, 1),
      /such as data.shop-0 or data.shop-1 or data.shop-2,/,
    );
  });

  it('report a damaged snapshot as such, although it conceals the release', async () => {
    const path = snapshotFileIn(stopped)!;
    const bytes = readFileSync(path);
    bytes[bytes.indexOf('total')]! ^= 1;
    writeFileSync(path, bytes);
    assert.match(await run('state data/shop-0 total', 1), /a snapshot is damaged/);
  });
});
