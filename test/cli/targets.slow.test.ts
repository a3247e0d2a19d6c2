import assert from 'node:assert/strict';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { ROOT } from '../../scripts/run.ts';
import { SourceProject } from '../dev/source-project.ts';
import { Child } from '../interop/child.ts';
import { ownPorts } from '../ports.ts';

const SHOP = `import { defineService, effect } from 'aeron-ts/kit';
export const shop = defineService({
  name: 'shop',
  state: () => ({ total: 0 }),
  effects: { mail: effect<string, string>() },
  outcomes: { mail() {} },
  commands: { add: (state, amount: number) => (state.total += amount) },
});`;

describe('commands in a subfolder of a project with a secured cluster', () => {
  const project = new SourceProject({ 'src/shop.ts': SHOP, 'other/package.json': '{}' });
  const port = ownPorts();
  const member = `localhost:${port}`;
  const start = (line: string, folder = 'src'): Child =>
    new Child(
      line,
      process.execPath,
      [join(ROOT, 'build/dist/aeron.js'), ...line.split(' ')],
      {},
      project.pathOf(folder),
    );
  const run = async (line: string, exitCode = 0): Promise<string> => {
    const child = start(line);
    assert.equal(await child.exit(), exitCode, child.output);
    return child.output;
  };
  let dev: Child;
  before(async () => {
    dev = start(`dev --port ${port} --listen 0 --console 0`);
    await dev.line(/shop is ready/);
    await run(`target add production ${member}`);
  });
  after(async () => {
    await dev.kill('SIGTERM');
    project[Symbol.dispose]();
  });

  it('find the dev cluster and its data', async () => {
    assert.equal((await run('call add 5')).trim(), '5');
    assert.match(await run('state total'), /^Cluster: dev .*total at .*: 5/s);
  });

  it('suggest commands for the same target', async () => {
    const [, advice] = /To continue: aeron (.*)/.exec(await run('effects pause --target production'))!;
    const resumed = await run(advice!);
    assert.match(resumed, /^Cluster: production/);
    assert.doesNotMatch(resumed, /paused/);
  });

  it('report a missing key before their timeout, with the flag that helps', async (context) => {
    const elsewhere = start(`members ${member}`, 'other');
    context.after(() => elsewhere.kill('SIGTERM'));
    const keyless = start(`releases ${member}`);
    context.after(() => keyless.kill('SIGTERM'));
    await keyless.line(/without a key: add --target production$/);
    await run(`releases ${member} --target production`);
    await elsewhere.line(/still waiting for a member to answer. No key was given/);
  });

  it('point to the key of another cluster before their timeout, and work with the right one', async (context) => {
    assert.equal(await start('credentials init --dir foreign', 'other').exit(), 0);
    const withWrongKey = (command: string) =>
      start(`${command} --target production --credentials ../other/foreign/operator.key`);
    const children = ['members', 'releases', 'rollout --check'].map(withWrongKey);
    context.after(() => Promise.all(children.map((child) => child.kill('SIGTERM'))));
    await children[0]!.line(/still waiting for a member to answer.*check the key that is given by --credentials/);
    await children[1]!.line(/still waiting for a member to answer.*check the key that is given by --credentials/);
    await children[2]!.line(/no member answers.*check the key that is given by --credentials/);
    assert.doesNotMatch(await run('members --target production'), /still waiting/);
  });
});
