import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { ROOT } from '../../scripts/run.ts';
import { SourceProject } from '../dev/source-project.ts';
import { Child } from '../interop/child.ts';
import { ownPorts } from '../ports.ts';
import { InspectorClient } from './inspector-client.ts';

const SHOP = `import { defineService, table } from 'aeron-ts/kit';
import { anyRow } from './row.js';

export const shop = defineService({
  name: 'shop',
  state: () => ({ left: 100, opened: new Date(0), prices: new Map([['A', 5]]), orders: table(anyRow, { key: 'id' }) }),
  timers: {
    restock(state, count: number) {
      state.left += count;
    },
  },
  commands: {
    buy(state, count: number, ctx) {
      const { prices } = state; // A comment.
      const order = state.orders.insert({ id: state.orders.size, total: count * prices.get('A')! + 1 });
      state.left -= count;
      ctx.log.debug('bought', { order });
      return order.total;
    },
    later: (_state, count: number, ctx) => ctx.after(1, 'restock', count) ?? null, parse: (_state, text: string) => JSON.parse(text),
  },
  queries: {
    left(state) {
      return state.left;
    },
  },
});
`;
const ROW = `export const anyRow = { '~standard': { version: 1, vendor: 'test', validate: (value: any) => ({ value }) } } as const;`;
const [TIMER, BUY, LOG, QUERY] = [9, 14, 17, 24];
/** Longer than a query, the leader, a session and a request of the gateway may be silent. `long-pause` waits for minutes. */
const PAUSE_MS = 12_000;

describe('`aeron dev --inspect`', () => {
  const [port, inspectPort] = [ownPorts(), ownPorts() + 100];
  let project: SourceProject;
  let dev: Child;
  let url: string;
  const aeron = (...words: string[]) =>
    new Child(
      `aeron ${words[0]}`,
      process.execPath,
      [join(ROOT, 'build/dist/aeron.js'), ...words],
      {},
      project.directory,
    );
  const call = async (name: string, input?: unknown) =>
    (
      await fetch(`${url}/${name}`, {
        method: 'POST',
        body: JSON.stringify(input ?? null),
        headers: { 'content-type': 'application/json' },
      })
    ).json();
  const start = async () => {
    dev = aeron(
      'dev',
      '--members',
      '3',
      '--port',
      `${port}`,
      '--listen',
      '0',
      '--console',
      '0',
      '--inspect-port',
      `${inspectPort}`,
    );
    await dev.line(/shop is ready/);
    url = /http:\S+/.exec(await dev.line(/Gateway/))![0];
  };
  const deploy = async (before: string, after: string) => {
    const count = dev.output.split('Deployed release').length - 1;
    project.edit('src/shop.ts', { [before]: after });
    await dev.nthLine(/Deployed release/, count);
  };

  before(async () => {
    project = new SourceProject({ 'src/shop.ts': SHOP, 'src/row.ts': ROW });
    await start();
  });
  after(async () => {
    await dev.kill('SIGTERM');
    project[Symbol.dispose]();
  });

  it('stops on a source line of a command, shows the state, and answers after a long pause', async () => {
    using editor = await InspectorClient.attach(inspectPort);
    await editor.breakAt('shop.ts', LOG);
    const answer = call('buy', 2);
    const file = pathToFileURL(project.pathOf('src/shop.ts')).href;
    assert.deepEqual(await editor.paused(), {
      url: file,
      line: LOG,
      text: "      ctx.log.debug('bought', { order });",
    });
    assert.match(await editor.preview('state'), /^left: 98, opened: .*1970.*, prices: Map\(1\), orders: Object$/);
    assert.equal(await editor.preview('prices'), 'A');
    assert.deepEqual(await editor.evaluate('[state.opened.getTime(), state.orders.range()]'), [
      0,
      [{ id: 0, total: 11 }],
    ]);
    assert.match(
      `${await editor.evaluate('try { state.left = 0 } catch ({ message }) { message }')}`,
      /a debugger cannot change/,
    );
    assert.match(
      `${await editor.evaluate('try { ctx.random() } catch ({ message }) { message }')}`,
      /a debugger cannot/,
    );
    await sleep(PAUSE_MS);
    await editor.resume();
    assert.equal(await answer, 11);
    await dev.line(/DEBUG command 'buy' \d+\.0: bought order=\{"id":0,"total":11\}/);
  });

  it('stops in a query and a timer, also after a deploy, and continues when the debugger leaves', async () => {
    using editor = await InspectorClient.attach(inspectPort);
    await editor.breakAt('shop.ts', QUERY);
    await editor.breakAt('shop.ts', TIMER);
    await deploy('+ 1 }', '+ 2 }');
    await editor.bound();
    const answer = call('left');
    assert.equal((await editor.paused()).line, QUERY);
    await sleep(2000);
    assert.equal(await editor.evaluate('state.left'), 98);
    assert.equal(await editor.preview('state.prices'), 'A', 'a Map that the handler has not read');
    await editor.resume();
    assert.equal(await answer, 98);
    void call('later', 10);
    assert.equal((await editor.paused()).line, TIMER);
    assert.equal(await editor.evaluate('count'), 10);
    editor[Symbol.dispose]();
    assert.equal(await call('left'), 108);
    assert.doesNotMatch(dev.output, /crashed|is down|MEMBERS_DIFFER|unhealthy/);
  });

  it('replays a call of two deploys ago with its log lines, and stops in the code that ran', async () => {
    await deploy('export const shop', '// Every line moves.\nexport const shop');
    await deploy('+ 2 }', '+ 3 }');
    assert.equal(await call('buy', 2), 13);
    const [, id] = /'buy' (\S+):/.exec(await dev.line(/bought/))!;
    const history = aeron('history', '--call', id!, '--inspect-port', `${inspectPort + 1}`);
    await history.line(/is waiting for a debugger on 127\.0\.0\.1/);
    using editor = await InspectorClient.attach(inspectPort + 1);
    const stop = await editor.paused();
    assert.match(stop.url, /^aeron:\/\/release-\w+\/src\/shop\.ts$/);
    assert.equal(stop.line, BUY);
    assert.match(await editor.preview('state'), /^left: 100,/);
    await editor.breakAt('shop.ts', BUY + 1);
    await editor.resume();
    assert.match((await editor.paused()).text!, /^ +const order ?= *state\.orders\.insert\(.*\+ *1 *\}\)/);
    await sleep(2000);
    await editor.resume();
    assert.equal(await history.exit(), 0, history.output);
    assert.match(history.output, /buy\(2\) {2}.*11\n {4}DEBUG bought order=\{"id":0,"total":11\}\n/);
    assert.equal(dev.output.split('bought').length - 1, 2);
  });

  it('replays that call over the network, and from a backup', async () => {
    const [, id] = /'buy' (\S+):/.exec(await dev.line(/bought/))!;
    const remote = [
      '--members',
      `localhost:${port},localhost:${port + 10},localhost:${port + 20}`,
      '--credentials',
      'credentials/operator.key',
    ];
    const run = async (exitCode: number, ...words: string[]) => {
      const child = aeron(...words);
      assert.equal(await child.exit(), exitCode, child.output);
      return child.output;
    };
    assert.match(await run(0, 'history', '--call', id!, ...remote), /DEBUG bought/);
    await run(0, 'backup', '--file', 'backup.tar.gz');
    assert.match(await run(1, 'history', 'backup.tar.gz', '--call', id!), /unpack the file with tar -xf/);
    mkdirSync(project.pathOf('unpacked'));
    execFileSync('tar', ['-xf', '../backup.tar.gz'], { cwd: project.pathOf('unpacked') });
    assert.match(await run(0, 'history', 'unpacked', '--call', id!), /DEBUG bought/);
  });

  it('replays a failed call with the command that `aeron call` suggests', async () => {
    const members = `localhost:${port},localhost:${port + 10},localhost:${port + 20}`;
    for (const cluster of [[], ['--members', members, '--credentials', 'credentials/operator.key']]) {
      const failed = aeron('call', 'parse', '"{"', ...cluster);
      assert.equal(await failed.exit(), 1, failed.output);
      const [, advice] = /To replay it: aeron (history --(?:target dev|members) .*)/.exec(failed.output)!;
      const history = aeron(...advice!.replaceAll("'", '').split(' '));
      assert.equal(await history.exit(), 0, history.output);
      assert.match(history.output, /parse\(.*\{/);
    }
  });

  it('names another port if its own is in use', async () => {
    const [, id] = /'buy' (\S+):/.exec(await dev.line(/bought/))!;
    const history = aeron('history', '--call', id!, '--inspect-port', `${inspectPort}`);
    assert.equal(await history.exit(), 1);
    assert.match(history.output, /cannot listen on 127\.0\.0\.1:\d+.*--inspect-port/);
  });
});
