import assert from 'node:assert/strict';
import { chmodSync, existsSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, describe, it } from 'node:test';
import { AERON_MAIN, ROOT } from '../../scripts/run.ts';
import { startInContainer, WITHOUT_CONTAINERS } from '../container.ts';
import { ownPorts } from '../ports.ts';
import { Place } from './place.ts';

describe('In a container', { skip: WITHOUT_CONTAINERS }, () => {
  const place = new Place();
  let TMPDIR: string;
  beforeEach(() => {
    TMPDIR = mkdtempSync(join(tmpdir(), 'aeron-container-'));
    place.undoWhateverHappens(() => rmSync(TMPDIR, { recursive: true }));
  });
  afterEach(() => place.clear());

  function start(shm: string, program: string, ...args: string[]) {
    const child = startInContainer(shm, [join(ROOT, 'build', program), ...args], { TMPDIR });
    place.onClear(() => child.ended || child.kill('SIGKILL'));
    return child;
  }

  async function run(shm: string, program: string, ...args: string[]) {
    const child = start(shm, program, ...args);
    assert.equal(await child.exit(), 0, child.output);
    return child.output;
  }

  it('with 64 MB, a member answers and warns once, and returns to memory when the advice is followed', async () => {
    const members = `localhost:${ownPorts()}`;
    const serve = async (shm: string) => {
      const member = start(shm, 'test/kit/member-main.js', '0', members, join(TMPDIR, 'data'));
      const directory = (await member.line(/^started with/)).split(' ').at(-1)!;
      const answer = await run(shm, AERON_MAIN, 'call', 'deposit', '{"account":"a","amount":1n}', '--members', members);
      await member.kill('SIGKILL');
      return { directory, answer: answer.trim(), advice: member.output.match(/size=\w+/g) };
    };
    const small = await serve('size=64m');
    assert.deepEqual([dirname(small.directory), small.answer, small.advice], [TMPDIR, '{ balance: 1n }', ['size=1g']]);
    const large = await serve(small.advice![0]);
    assert.deepEqual([dirname(large.directory), large.answer, large.advice], ['/dev/shm', '{ balance: 2n }', null]);
    assert.equal(existsSync(small.directory), false);
  });

  it('with a read-only /dev/shm, an embedded driver works and leaves nothing', async () => {
    assert.match(await run('ro', '../samples/hello.ts'), /\/dev\/shm is read-only/);
    assert.deepEqual(
      readdirSync(TMPDIR).filter((name) => name.startsWith('aeron')),
      [],
    );
  });

  it('with room in /dev/shm, an embedded driver needs no access to the temporary directory', async () => {
    chmodSync(TMPDIR, 0);
    place.onClear(() => chmodSync(TMPDIR, 0o700));
    assert.match(await run('size=1g', '../samples/hello.ts'), /^hello$/m);
  });

  it('tools find the default driver in the temporary directory, whatever their own /dev/shm is', async () => {
    await start('ro', AERON_MAIN, 'media-driver').line(/^Started media driver/);
    for (const shm of ['ro', 'size=1g']) {
      assert.match(await run(shm, AERON_MAIN, 'error-stat'), /0 distinct errors/);
    }
  });

  it('doctor advises --shm-size until there is room', async () => {
    const advice = async (shm: string) => {
      const doctor = start(shm, AERON_MAIN, 'doctor');
      await doctor.exit();
      assert.doesNotMatch(doctor.output, /EROFS/);
      return doctor.output.match(/--shm-size=\w+/g);
    };
    assert.deepEqual(await advice('size=64m'), ['--shm-size=1g']);
    assert.deepEqual(await advice('ro'), ['--shm-size=1g']);
    assert.equal(await advice('size=1g'), null);
  });
});
