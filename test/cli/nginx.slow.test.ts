import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { it } from 'node:test';
import { fileURLToPath } from 'node:url';
import { Hosts } from '../network/hosts.ts';
import { without } from '../package/deployment/programs.ts';

const skip = Hosts.obstacle ?? without('nginx', 'openssl', 'unshare');

it('the nginx file serves IPv6, redirects all but certificate challenges, and holds the WebSockets that it states', {
  skip,
}, () => {
  const program = fileURLToPath(new URL('nginx-main.js', import.meta.url));
  const { status, stderr } = spawnSync('unshare', [
    '--net',
    '--mount',
    '--pid',
    '--kill-child',
    process.execPath,
    program,
  ]);
  assert.equal(status, 0, String(stderr));
});
