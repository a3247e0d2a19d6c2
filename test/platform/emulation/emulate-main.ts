import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { EMULATIONS } from './emulate.ts';

/*
 *     node build/test/platform/emulation/emulate-main.js macos npm run tutorial
 *     node build/test/platform/emulation/emulate-main.js arm64 node build/scripts/tutorial.js
 */
const [name = '', command, ...words] = process.argv.slice(2);
if (!Object.hasOwn(EMULATIONS, name) || command === undefined) {
  console.error(`usage: emulate-main.js ${Object.keys(EMULATIONS).join('|')} command [argument ...]`);
  process.exit(2);
}
const directory = mkdtempSync(join(tmpdir(), 'aeron-emulation-'));
try {
  const { env } = EMULATIONS[name as keyof typeof EMULATIONS](directory);
  const { error, status } = spawnSync(command, words, { env, stdio: 'inherit' });
  if (error !== undefined) {
    throw error;
  }
  process.exitCode = status ?? 1;
} finally {
  rmSync(directory, { recursive: true, force: true });
}
