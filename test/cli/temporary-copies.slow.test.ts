import assert from 'node:assert/strict';
import fs from 'node:fs';
import { basename, join } from 'node:path';
import { afterEach, beforeEach, describe, it } from 'node:test';
import type { Child } from '../interop/child.ts';
import { freePort } from '../ports.ts';
import { Place, until } from '../robustness/place.ts';

const NOBODY = 65_534;

describe('A temporary copy', () => {
  const place = new Place();
  let TMPDIR: string;
  beforeEach(() => {
    TMPDIR = place.makeDirectory(place.directory());
  });
  afterEach(() => place.clear());

  const hold = async (): Promise<{ child: Child; root: string }> => {
    const child = place.node('test/cli/copy-holder-main.js', [], { TMPDIR });
    return { child, root: await child.line(/aeron-backup-/) };
  };
  const runCommand = async (): Promise<string[]> => {
    const child = place.aeron(['--version'], { TMPDIR, AERON_DIR: join(TMPDIR, 'driver') });
    assert.equal(await child.exit(), 0, child.output);
    return fs.readdirSync(TMPDIR).sort();
  };
  /** Makes another directory like that of a killed process. */
  const imitate = (root: string, name: string, changes: object = {}, parent: string = TMPDIR): string => {
    const path = join(parent, `aeron-backup-${name}`);
    fs.cpSync(root, path, { recursive: true });
    const owner = JSON.parse(fs.readFileSync(join(root, 'owner.json'), 'utf8'));
    fs.writeFileSync(join(path, 'owner.json'), JSON.stringify({ ...owner, name: basename(path), ...changes }));
    return path;
  };

  it('is deleted with the partial file when the terminal of an export closes', async () => {
    const words = ['export', 'rows', join(TMPDIR, 'rows.csv'), '--members', `localhost:${freePort()}`];
    const child = place.aeron(words, { TMPDIR, AERON_DIR: place.directory() });
    await until('the file and the copy', () => fs.readdirSync(TMPDIR).length === 2);
    await child.kill('SIGHUP');
    assert.deepEqual([child.state, fs.readdirSync(TMPDIR)], ['ended by SIGHUP', []]);
  });

  it('is deleted by process.exit()', async () => {
    const { child } = await hold();
    assert.deepEqual([await child.finish(), fs.readdirSync(TMPDIR)], [3, []]);
  });

  it('stays while its owner lives, and is deleted by any command once that was killed', async () => {
    const { child, root } = await hold();
    assert.equal(fs.statSync(root).mode & 0o777, 0o700);
    await runCommand();
    assert.equal(fs.readFileSync(join(root, 'data/log'), 'utf8'), 'secret');
    await child.kill('SIGKILL');
    imitate(root, 'reboot', { bootId: 'earlier' });
    imitate(root, 'docker', { host: 'container' });
    assert.deepEqual(await runCommand(), []);
  });

  it('stays without proof that it is ours and abandoned', async () => {
    const { child, root } = await hold();
    await child.kill('SIGKILL');
    const outside = place.makeDirectory(place.directory());
    const target = imitate(root, 'linked', {}, outside);
    fs.symlinkSync(target, join(TMPDIR, basename(target)));
    fs.symlinkSync(outside, join(root, 'data/link'));
    imitate(root, 'remote', { host: 'other', bootId: 'other' });
    imitate(root, 'copied', { name: basename(root) });
    fs.rmSync(join(imitate(root, 'legacy'), 'owner.json'));
    fs.truncateSync(join(imitate(root, 'nolock'), 'owner.json'));
    if (process.getuid?.() === 0) {
      fs.chownSync(imitate(root, 'nobody'), NOBODY, NOBODY);
    }
    const kept = fs.readdirSync(TMPDIR).filter((name) => name !== basename(root));
    assert.deepEqual(await runCommand(), kept.sort());
    for (const name of kept) {
      assert.equal(fs.readFileSync(join(TMPDIR, name, 'data/log'), 'utf8'), 'secret');
    }
  });

  it('is not needed by a command, whose TMPDIR may be missing', async () => {
    assert.equal(await place.aeron(['--version'], { TMPDIR: join(TMPDIR, 'missing') }).exit(), 0);
  });
});
