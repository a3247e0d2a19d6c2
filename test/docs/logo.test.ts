import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { ROOT } from '../../scripts/run.ts';

const read = (path: string) => readFileSync(join(ROOT, path), 'utf8');

describe('The logo', () => {
  const logo = read('docs/pictures/logo.svg');

  it('is the same in the console, whose sources import nothing from docs/', () => {
    assert.equal(read('src/console/page/logo.svg'), logo);
  });

  it('has the accent colour of the console and the site', () => {
    const [, accent] = /<rect [^>]*fill="(#\w+)"/.exec(logo)!;
    assert(read('src/console/page/style.css').includes(`--leader: ${accent};`));
    assert(read('site/.vitepress/theme/style.css').includes(`--vp-c-brand-1: ${accent};`));
    assert(read('site/api.css').includes(`--light-color-link: ${accent};`));
  });
});
