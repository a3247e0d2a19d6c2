import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { ROOT } from '../../scripts/run.ts';
import { manualPages } from '../../scripts/site/site-pages.ts';

describe('The pages in docs/', () => {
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
