import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { describe, it } from 'node:test';
import { fileURLToPath } from 'node:url';

const MAIN = fileURLToPath(new URL('./thread-main.js', import.meta.url));
const CALLS = { load: 'loads the C library', view: 'maps memory' };
const ENDS = {
  terminate: 'it is terminated',
  parent: 'its parent is terminated',
  exit: 'the program calls process.exit()',
  end: 'the program ends',
};

for (const [what, does] of Object.entries(CALLS)) {
  describe(`a thread that ${does}`, () => {
    for (const [how, happens] of Object.entries(ENDS)) {
      it(`does not abort the process when ${happens}`, () => {
        const { status, stderr } = spawnSync(process.execPath, [MAIN, what, how], {
          encoding: 'utf8',
          timeout: 60_000,
        });
        assert.equal(status, 0, stderr);
      });
    }
  });
}
