import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { ROOT } from '../../scripts/run.ts';
import { brokenLinks, brokenMentions } from '../../scripts/site/links.ts';
import { manualPages } from '../../scripts/site/site-pages.ts';

describe('The pages in docs/', () => {
  it('exist, with their anchors, wherever source files and samples name them', () => {
    assert.deepEqual(brokenMentions(ROOT, ['src', 'samples']), []);
  });

  it('have no broken links', () => {
    const others = ['README.md', 'CHANGELOG.md', 'CONTRIBUTING.md', 'SECURITY.md', 'samples/README.md'];
    assert.deepEqual(brokenLinks(ROOT, ['docs', ...others]), []);
  });

  it('name only files that exist', () => {
    const pages = ['README.md', 'CONTRIBUTING.md', ...manualPages()];
    const missing = pages.flatMap((page) =>
      [...readFileSync(join(ROOT, page), 'utf8').matchAll(/`((?:src|test|samples|scripts|schemas)\/[\w./-]+)`/g)]
        .filter(([, path]) => !existsSync(join(ROOT, path!)))
        .map(([, path]) => `${page}: ${path}`),
    );
    assert.deepEqual(missing, []);
  });
});
