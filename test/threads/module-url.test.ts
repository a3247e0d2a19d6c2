import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { after, describe, it } from 'node:test';
import { pathToFileURL } from 'node:url';
import { moduleUrl } from '../../src/threads/mod.ts';

describe('The option serviceModule', () => {
  const directory = mkdtempSync(join(tmpdir(), 'aeron-module-'));
  after(() => rmSync(directory, { recursive: true, force: true }));

  for (const folder of ['C#', 'what?', '100%', '%41', 'Zoë & Söhne', 'two  words', 'tab\tname', '[x] {y}', 'c:']) {
    it(`may be a path or a URL in a folder called '${folder}'`, async () => {
      const path = join(directory, folder, 's.mjs');
      mkdirSync(join(directory, folder));
      writeFileSync(path, `export default ${JSON.stringify(folder)};`);
      const url = pathToFileURL(path);
      for (const given of [path, relative('.', path), url, url.href, `file://${path}`, `${url}?version=2`]) {
        assert.equal((await import(moduleUrl(given))).default, folder, String(given));
      }
    });
  }

  it('may be a URL with another scheme than file:', () => {
    assert.equal(moduleUrl('data:text/javascript,export default 1'), 'data:text/javascript,export default 1');
  });
});
