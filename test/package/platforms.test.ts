import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { describe, it } from 'node:test';
import { ROOT } from '../../scripts/run.ts';
import { PACKAGE } from './packed-project.ts';

/** The entries without a separate file for browsers, because they work there. */
const BROWSER_ENTRIES = Object.entries(PACKAGE.exports)
  .filter(([, target]) => typeof target !== 'string' && target['browser'] === undefined)
  .map(([path]) => PACKAGE.name + path.slice(1));

const FORBID_NODE = `
  import { createRequire, register } from 'node:module';
  // React reads process.env.NODE_ENV, which bundlers replace.
  createRequire(process.cwd() + '/')('react');
  const hook = \`export async function resolve(specifier, context, next) {
    if (/^node:/.test(specifier)) {
      throw new Error(specifier + ' is imported by ' + context.parentURL);
    }
    return next(specifier, context);
  }\`;
  register('data:text/javascript,' + encodeURIComponent(hook));
  delete globalThis.process;
  delete globalThis.Buffer;`;

const PRETEND_FREEBSD = `Object.defineProperty(process, 'platform', { value: 'freebsd' });`;

/** The output of a module that runs after `preparation`, in a process that can import the package. */
function run(preparation: string, program: string, ...flags: readonly string[]): string {
  const url = (text: string) => `data:text/javascript,${encodeURIComponent(text)}`;
  const args = [...flags, '--no-deprecation', '--import', url(preparation), '--input-type=module', '--eval', program];
  const { stdout, stderr } = spawnSync(process.execPath, args, { cwd: ROOT, encoding: 'utf8', timeout: 240_000 });
  return stdout + stderr;
}

describe('the package without a native platform', () => {
  it('works in a browser, except for four entry points, and can run a simulated driver', () => {
    const program = `
      for (const entry of ${JSON.stringify(BROWSER_ENTRIES)}) {
        await import(entry);
      }
      const { SimulatedMediaDriver, SimulatedWorld } = await import('aeron-ts/simulation');
      const { Aeron, messages, send } = await import('aeron-ts/client');
      const world = new SimulatedWorld({ seed: 1 });
      const { host } = SimulatedMediaDriver.launch(world.host('a', { addresses: ['10.0.0.1'] }));
      const { platform } = host.process('client');
      let answer;
      (async () => {
        const aeron = await Aeron.connect({ platform });
        const subscription = await aeron.addSubscription('aeron:ipc', 1);
        await send(await aeron.addPublication('aeron:ipc', 1), 'hello');
        for await (const { data } of messages(subscription)) {
          answer = new TextDecoder().decode(data);
          break;
        }
      })();
      await world.settleUntil(() => answer !== undefined, 10e9);
      console.log(answer);`;
    assert.equal(BROWSER_ENTRIES.length, Object.keys(PACKAGE.exports).length - 5);
    assert.equal(run(FORBID_NODE, program), 'hello\n');
  });

  it('throws an error in a browser at these four entry points, which names the others', () => {
    for (const entry of ['aeron-ts', 'aeron-ts/admin', 'aeron-ts/launch', 'aeron-ts/platform/native']) {
      assert.match(run('', `await import('${entry}')`, '--conditions=browser'), /needs Node\.js; in a/);
    }
  });

  it('can be imported on an unsupported system, and throws an error with advice when a component is launched', () => {
    const program = `
      const { Aeron, AeronCluster, Archive, MediaDriver } = await import('aeron-ts');
      const starts = [
        () => Aeron.connect(),
        () => AeronCluster.connect({ ingressChannel: 'aeron:udp', egressChannel: 'aeron:udp?endpoint=localhost:0' }),
        () => Archive.launch(),
        () => MediaDriver.launch(),
        () => MediaDriver.launch({ threadingMode: 'INVOKER' }),
      ];
      for (const start of starts) {
        await new Promise((resolve) => resolve(start())).catch(({ code, message }) => console.log(code, message));
      }`;
    const lines = run(PRETEND_FREEBSD, program).trim().split('\n');
    assert.equal(lines.length, 5, lines.join('\n'));
    for (const line of lines) {
      assert.match(line, /^NO_NATIVE_PLATFORM .* this is freebsd-\w+; run this program in a Linux container, or/);
    }
  });

  it('tells a Node.js that is too old', () => {
    const pretend = `Object.defineProperty(process.versions, 'node', { value: '24.24.1' });`;
    const program = `
      const { connect } = await import('aeron-ts/kit');
      await connect({ members: ['localhost:9000'], giveUpAfter: 1 }).catch(({ message }) => console.log(message));`;
    assert.equal(run(pretend, program), 'Node.js 24.24.1 is too old for aeron-ts; install Node.js 26 or later\n');
  });
});
