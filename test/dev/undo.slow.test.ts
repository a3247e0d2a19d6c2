import assert from 'node:assert/strict';
import { join } from 'node:path';
import { after, describe, it } from 'node:test';
import { ROOT } from '../../scripts/run.ts';
import { httpClient } from '../../src/kit/remote/mod.ts';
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
