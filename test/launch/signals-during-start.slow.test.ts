import assert from 'node:assert/strict';
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { it } from 'node:test';
import { ROOT } from '../../scripts/run.ts';
import { Child } from '../interop/child.ts';
import { ownPorts } from '../ports.ts';

it('serveMember stops gracefully after a signal during its start', async (test) => {
  const dir = mkdtempSync(join(tmpdir(), 'aeron-early-signal-'));
  test.after(() => rmSync(dir, { recursive: true, force: true }));
  const service = join(dir, 'service.mjs');
  writeFileSync(service, 'export default { onStart() {}, onSessionMessage() {}, onTakeSnapshot() {} };');
  const options = { member: 0, members: [`localhost:${ownPorts()}`], dir, service };
  writeFileSync(
    join(dir, 'main.mjs'),
    `import { serveMember } from ${JSON.stringify(join(ROOT, 'build/dist/index.js'))};
    const starting = serveMember(${JSON.stringify(options)});
    process.kill(process.pid, 'SIGINT');
    console.log('memory', (await starting).aeronDirectoryName);`,
  );
  const member = new Child('member', process.execPath, [join(dir, 'main.mjs')]);
  await member.exit();
  assert.equal(existsSync((await member.line(/^memory /)).slice('memory '.length)), false);
});
