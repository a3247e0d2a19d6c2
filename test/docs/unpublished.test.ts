import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { describe, it } from 'node:test';
import { filesBelow } from '../../scripts/check/imports.ts';
import { ROOT } from '../../scripts/run.ts';

const files = [
  ...readdirSync(ROOT).map((name) => join(ROOT, name)),
  ...['docs', 'samples', 'create'].flatMap((folder) => filesBelow(join(ROOT, folder))),
].filter((file) => /(\.md|package\.json)$/.test(file));

describe('While nothing is published, no page or manifest', () => {
  for (const [what, pattern, example] of [
    [
      'installs aeron-ts by its name',
      /\b(npm|pnpm|yarn|bun) (create|init|install|i|add|dlx) (-\S+ )*(create-)?aeron|\b(npx|bunx) (create-)?aeron-ts/,
      'npm create aeron-ts@latest my-service',
    ],
    ['runs `npx aeron new` outside a clone', /npx aeron new (?!\.\.\/)/, 'npx aeron new tickets'],
    ['names a repository on GitHub as ours', /github\.com[/:]aeron-ts/, 'github.com/aeron-ts'],
  ] as const) {
    it(what, () => {
      assert.match(example, pattern);
      const found = files.filter((file) => pattern.test(readFileSync(file, 'utf8')));
      assert.deepEqual(
        found.map((file) => relative(ROOT, file)),
        [],
      );
    });
  }
});
