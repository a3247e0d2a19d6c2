import assert from 'node:assert/strict';
import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, it } from 'node:test';
import { ownDirectory } from '../../src/launch/internal.ts';
import { Child } from '../interop/child.ts';

const MARK_FILE = 'cluster-mark.dat';

describe('The owner of a data directory', () => {
  let directory = '';
  beforeEach(() => {
    directory = mkdtempSync(join(tmpdir(), 'aeron-owner-'));
    writeFileSync(join(directory, MARK_FILE), 'mark');
  });
  afterEach(() => rmSync(directory, { recursive: true, force: true }));

  const own = () => ownDirectory(directory, [MARK_FILE]);
  const hasMarkFile = () => existsSync(join(directory, MARK_FILE));
  const startOwner = async () => {
    const program = `
      import { ownDirectory } from '${new URL('../../src/launch/internal.js', import.meta.url)}';
      ownDirectory('${directory}', []);
      console.log('owns');
      setInterval(() => {}, 1000);`;
    const owner = new Child('owner', process.execPath, ['--input-type=module', '-e', program]);
    await owner.line(/^owns/);
    return owner;
  };

  it('excludes others while it runs, and its mark file is removed when it was killed', async () => {
    const owner = await startOwner();
    assert.throws(own, { code: 'ACTIVE_MARK_FILE', message: new RegExp(`process ${owner.pid} uses the directory`) });
    assert(hasMarkFile());
    await owner.kill('SIGKILL');
    const leave = own();
    assert(!hasMarkFile());
    leave();
    assert(!existsSync(join(directory, 'owner.json')));
  });

  it('does not own copies of the directory', async () => {
    const owner = await startOwner();
    const copy = `${directory}-copy`;
    cpSync(directory, copy, { recursive: true });
    try {
      ownDirectory(copy, [MARK_FILE])();
    } finally {
      rmSync(copy, { recursive: true });
      await owner.kill('SIGKILL');
    }
  });

  it('is found by its mark files if it ran on another machine, or if owner.json is damaged', () => {
    own();
    const file = join(directory, 'owner.json');
    const note = JSON.parse(readFileSync(file, 'utf8'));
    for (const text of [JSON.stringify({ ...note, place: 'another machine', startedAt: 'once' }), '{"pid":', 'null']) {
      writeFileSync(file, text);
      own();
      assert(hasMarkFile(), text);
    }
    writeFileSync(file, JSON.stringify({ ...note, startedAt: 'before the id was given to this process' }));
    own();
    assert(!hasMarkFile());
  });
});
