import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { it } from 'node:test';
import { fileURLToPath } from 'node:url';
import { ROOT } from '../../scripts/run.ts';
import { ownPorts } from '../ports.ts';

const MAIN = fileURLToPath(new URL('./vm-context-main.js', import.meta.url));

/** The package is loaded before the timers are replaced, and what it needs of the machine after that. */
const program = (directory: string) => `
  import { connect, defineService, serve } from '${ROOT}/build/dist/kit.js';
  const counter = defineService({
    name: 'counter',
    state: () => ({ count: 0 }),
    commands: { add: (state, by) => (state.count += by) },
  });
  globalThis.setTimeout = globalThis.setImmediate = () => ({ unref() {}, ref() {} });
  Date.now = () => 0;
  performance.now = () => 0;
  const members = ['localhost:${ownPorts()}'];
  const member = await serve(counter, { member: 0, members, dir: ${JSON.stringify(directory)}, fileSyncLevel: 0 });
  const client = await connect({ members });
  console.log('count', await client.add(3));
  await client.close();
  await member.close();
`;

it('A member and a client run in a vm context with fake timers, as in tests with Jest and vitest', () => {
  const directory = mkdtempSync(join(tmpdir(), 'aeron-context-'));
  try {
    const file = join(directory, 'program.mjs');
    writeFileSync(file, program(directory));
    const { stdout, stderr } = spawnSync(process.execPath, ['--no-warnings', '--experimental-vm-modules', MAIN, file], {
      encoding: 'utf8',
      timeout: 30_000,
    });
    assert.equal(stdout, 'count 3\n', stderr);
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
});
