import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { after, before, describe, it } from 'node:test';
import { quote, Ssh } from '../../../src/deployment/machines/ssh.ts';
import { Hosts } from '../../network/hosts.ts';
import { Place } from '../../robustness/place.ts';
import { Machines } from './machines.ts';
import { ALL_AT_ONCE, LOGINS, OPENSSH_PROGRAMS, OpenSsh } from './openssh.ts';
import { without } from './programs.ts';
import { Project } from './project.ts';
import { World } from './world.ts';

const TEXT = 'it\'s "$HOME" \\\\ \\\' !! `id` (a) {b,c} ~ * é\nthe next line';
const BYTES = Buffer.from(Array.from({ length: 256 }, (_, byte) => byte));

describe('The steps of a deployment, over OpenSSH', { skip: Hosts.obstacle ?? without(...OPENSSH_PROGRAMS) }, () => {
  const place = new Place();
  const { PATH } = process.env;
  let machines: Machines;
  let server: OpenSsh;
  before(async () => {
    const world = new World(place, Project.createEmpty(place));
    machines = await new Machines(world).start(['a']);
    server = await OpenSsh.start(world, machines, 'a');
    process.env['PATH'] = `${world.tools}:${PATH}`;
  });
  after(() => {
    process.env['PATH'] = PATH;
    return place.clear();
  });

  const others = { 'all of these': ALL_AT_ONCE, "a user's PATH under sudo": { securePath: '/usr/bin:/bin' } };
  for (const [index, [title, login]] of Object.entries({ ...LOGINS, ...others }).entries()) {
    it(`run as root, find Node.js, and keep their text, input and errors, with ${title}`, async (test) => {
      server.use(login);
      const ssh = new Ssh('a', 'shop', new AbortController().signal);
      test.after(() => ssh.unlock());
      await ssh.lock('the test');
      const found = await ssh.read('inspect', 'id -u; command -v node; command -v useradd > /dev/null');
      assert.equal(found, '0\n/usr/local/bin/node\n');
      assert.equal(await ssh.read('read', `printf %s ${quote(TEXT)}`), TEXT);
      await ssh.change('unpack', `cat > /var/tmp/${index}`, { input: BYTES });
      assert.deepEqual(readFileSync(machines.pathOf('a', `/var/tmp/${index}`)), BYTES);
      await assert.rejects(ssh.change('start member-0', 'echo starting; echo no space >&2; exit 3'), {
        message: "the step 'start member-0' on a failed: no space",
        exitCode: 3,
      });
    });
  }
});
