import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { brokenLinks, brokenMentions } from '../../scripts/site/links.ts';

describe('brokenLinks', () => {
  it('finds missing files and anchors, and links that work only at the root of a server', (t) => {
    const root = mkdtempSync(join(tmpdir(), 'aeron-links-'));
    t.after(() => rmSync(root, { recursive: true }));
    writeFileSync(join(root, 'a.md'), '# Is it `so`?\n[1](#is-it-so) [2](#is-it) [3](b.md)');
    const links = ['./#top', 'index.html?embed#top', 'https://example.com/x', './#end', 'b.html', '/index.html'];
    writeFileSync(join(root, 'index.html'), `<h1 id="top">${links.map((link) => `<a href="${link}">`).join('')}`);
    assert.deepEqual(brokenLinks(root, ['.']), [
      'a.md: #is-it',
      'a.md: b.md',
      'index.html: ./#end',
      'index.html: b.html',
      'index.html: /index.html',
    ]);
  });
});

describe('brokenMentions', () => {
  it('finds missing pages and anchors in messages', (t) => {
    const root = mkdtempSync(join(tmpdir(), 'aeron-links-'));
    t.after(() => rmSync(root, { recursive: true }));
    mkdirSync(join(root, 'docs'));
    writeFileSync(join(root, 'docs/a.md'), '# Replace a disk');
    writeFileSync(join(root, 'a.ts'), "'See docs/a.md. Or docs/a.md#replace-a-disk, docs/a.md#disk, docs/b/a.md.'");
    assert.deepEqual(brokenMentions(root, ['a.ts']), ['a.ts: docs/a.md#disk', 'a.ts: docs/b/a.md']);
  });
});
