import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, describe, it } from 'node:test';
import { ROOT } from '../../scripts/run.ts';
import { devDataOf } from '../../src/dev/project.ts';
import { withRules } from '../../src/kit/code/release/mod.ts';
import { httpClient } from '../../src/kit/remote/mod.ts';
import { buildRelease } from '../../src/operations/mod.ts';
import { Child } from '../interop/child.ts';
import { type Bank, bankSource } from '../kit/releases/bank-project.ts';
import { ownPorts } from '../ports.ts';
import { SourceProject } from './source-project.ts';

const sourceWith = (parts: string) =>
  bankSource(
    `state: () => ({ rows: [] }), effects: { mail: effect() }, commands: { add: (s, n) => s.rows.push(n), mail: (s, text, ctx) => ctx.effect('mail', text) }, queries: { rows: (s) => s.rows }, ${parts}`,
    "import { effect } from 'aeron-ts/kit';",
  );
const times = (factor: number) => `version: 2, migrate: { 1: (s) => ({ rows: s.rows.map((n) => n * ${factor}) }) }`;

describe('`aeron dev` with earlier data', () => {
  const project = new SourceProject({
    'src/bank.ts': sourceWith(''),
    'src/effects.ts': 'export const effects = { mail: async (text) => console.log(text) };',
  });
  const words = ['dev', '--port', String(ownPorts()), '--listen', '0', '--console', '0'];
  const dev = new Child(
    'aeron dev',
    process.execPath,
    [join(ROOT, 'build/dist/aeron.js'), ...words],
    {},
    project.directory,
  );
  const next = (pattern: RegExp) =>
    dev.nthLine(pattern, dev.output.split('\n').filter((line) => pattern.test(line)).length);
  const call = async (name: string, input?: unknown) =>
    httpClient<Bank>(/http:\S+/.exec(await dev.line(/Gateway/))![0])[name]!(input);
  const save = (parts: string, until: RegExp) => {
    project.write('src/bank.ts', sourceWith(parts));
    return next(until);
  };
  const undo = () => {
    dev.type('u\ny\n');
    return next(/is ready/);
  };
  after(async () => {
    await dev.kill('SIGTERM');
    project[Symbol.dispose]();
  });

  it('runs a migration that is added late, and again when it is edited', async () => {
    await call('add', 5);
    await Promise.all([next(/first mail/), call('mail', 'first mail')]);
    await save('version: 2', /Deployed/);
    await save(times(0), /is ready/);
    assert.match(dev.output, /\[0\]: \{ \$value: 5 \} -> \{ \$value: 0 \}.*Not deployed.*press y to lose/s);
    assert.deepEqual(await call('rows'), [5]);
    dev.type('y\n');
    await next(/Deployed/);
    await call('add', 7);
    assert.deepEqual(await call('rows'), [0, 7]);
    await save(times(100), /is ready/);
    assert.deepEqual(await call('rows'), [500]);
    assert.match(dev.output, /without 1 later call/);
  });

  it('undoes a deploy, and then the return to earlier data', async () => {
    await undo();
    assert.deepEqual(await call('rows'), [5]);
    await undo();
    assert.deepEqual(await call('rows'), [0, 7]);
  });

  it('still runs effects', async () => {
    await call('mail', 'second mail');
    assert.equal(await dev.line(/second mail|paused/), 'second mail');
  });

  it('offers the data of an older branch', async () => {
    await save('', /Press u to use the earlier data of version 1/);
    await undo();
    assert.deepEqual(await call('rows'), [5]);
  });
});

it('`aeron dev` keeps earlier release rules until the source changes, and then says so', async (test) => {
  const source = (price: number) =>
    bankSource(`state: () => ({}), commands: { offer: () => [${price}, new Date('2027-01-01T12:00').getUTCHours()] }`);
  const project = new SourceProject({ 'src/bank.ts': source(1) });
  const { bytes } = withRules((await buildRelease(project.pathOf('src/bank.ts'))).release, 1);
  const dir = devDataOf(project.directory, 1);
  mkdirSync(dir, { recursive: true });
  for (const name of ['first.release', 'active.release']) {
    writeFileSync(join(dir, name), bytes);
  }
  const words = [
    join(ROOT, 'build/dist/aeron.js'),
    'dev',
    '--port',
    `${ownPorts()}`,
    '--listen',
    '0',
    '--console',
    '0',
  ];
  const dev = new Child('aeron dev', process.execPath, words, { TZ: 'Asia/Tokyo' }, project.directory);
  test.after(async () => {
    await dev.kill('SIGTERM');
    project[Symbol.dispose]();
  });
  const client = httpClient<Bank>(/http:\S+/.exec(await dev.line(/Gateway/))![0]);
  assert.deepEqual(await client['offer']!(), [1, 3]);
  project.write('src/bank.ts', source(2));
  await dev.line(/Deployed/);
  assert.deepEqual(await client['offer']!(), [2, 12]);
  assert.equal(dev.output.match(/changes the rules: local time is UTC|Deployed/g)!.length, 2, dev.output);
});
