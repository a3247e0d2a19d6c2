import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { build } from 'rolldown';
import { ROOT } from '../../scripts/run.ts';
import { ownPorts } from '../ports.ts';

const SERVICE = `
  import { defineService } from 'aeron-ts/kit';
  export const counter = defineService({
    name: 'counter',
    state: () => ({ count: 0 }),
    commands: { add: (state, by) => (state.count += by) },
  });
`;

const PROGRAM = `
  import { connect, serve } from 'aeron-ts/kit';
  import { counter } from './counter.mjs';
  const members = ['localhost:${ownPorts()}'];
  try {
    const module = new URL('./counter.mjs', import.meta.url);
    const member = await serve(counter, { member: 0, members, dir: 'data', fileSyncLevel: 0, module });
    const client = await connect({ members });
    console.log('count', await client.add(3));
    await client.close();
    await member.close();
  } catch (error) {
    console.log(error.code, error.message);
  }
`;

describe('A program that was bundled into one file', () => {
  const directory = mkdtempSync(join(tmpdir(), 'aeron-bundled-'));
  before(() => {
    mkdirSync(join(directory, 'node_modules'));
    symlinkSync(ROOT, join(directory, 'node_modules', 'aeron-ts'));
    symlinkSync(join(ROOT, 'node_modules', 'koffi'), join(directory, 'node_modules', 'koffi'));
    writeFileSync(join(directory, 'counter.mjs'), SERVICE);
    writeFileSync(join(directory, 'program.mjs'), PROGRAM);
  });
  after(() => rmSync(directory, { recursive: true, force: true }));

  /** Returns what the program prints. */
  const run = async (external: RegExp): Promise<string> => {
    const dir = mkdtempSync(join(directory, 'bundle-'));
    await build({
      input: { program: join(directory, 'program.mjs'), counter: join(directory, 'counter.mjs') },
      platform: 'node',
      external,
      output: { dir, entryFileNames: '[name].mjs' },
      logLevel: 'silent',
    });
    const { stdout, stderr } = spawnSync(process.execPath, ['program.mjs'], {
      cwd: dir,
      encoding: 'utf8',
      timeout: 30_000,
    });
    return stdout + stderr;
  };

  it('serves and calls when this package is external', async () => {
    assert.equal(await run(/^aeron-ts/), 'count 3\n');
  });

  it('reports that this package must be external when it was bundled', async () => {
    assert.match(await run(/^koffi$/), /leave it outside, .* esbuild: --external:aeron-ts; rolldown: external: /);
  });
});
